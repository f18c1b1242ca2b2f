package io.quorate.raftstore.internal;

/// Compares the names of zones, which are paths such as `eu/de/a`. A name without a slash has one level.
public final class ZonePaths {
    /// The levels that spreading tells apart. Deeper ones count as part of the last.
    static final int LEVELS_MAX = 6;

    /// Each level outweighs the next by this many bits, which is more than a group has replicas.
    private static final int BITS_PER_LEVEL = 10;

    private ZonePaths() {}

    /// Whether `zone` is `outer` or lies inside it.
    public static boolean contains(String outer, String zone) {
        return zone.startsWith(outer)
                && (zone.length() == outer.length() || zone.charAt(outer.length()) == '/');
    }

    /// Returns how much replicas in two zones crowd each other; 0 if the zones differ in their first level. A sum of these
    /// values orders by the replicas that share the first level, then by those that share the second, and so on.
    public static long crowding(String one, String other) {
        long crowding = 0;
        for (int level = sharedLevels(one, other); level > 0; level--) {
            crowding += 1L << (BITS_PER_LEVEL * (LEVELS_MAX - level));
        }
        return crowding;
    }

    /// Counts the leading levels that two zones have in common. Only equal zones share [#LEVELS_MAX].
    static int sharedLevels(String one, String other) {
        if (one.equals(other)) {
            return LEVELS_MAX;
        }
        int levels = contains(one, other) || contains(other, one) ? 1 : 0;
        int length = Math.min(one.length(), other.length());
        for (int i = 0; i < length && one.charAt(i) == other.charAt(i); i++) {
            levels += one.charAt(i) == '/' ? 1 : 0;
        }
        return Math.min(levels, LEVELS_MAX - 1);
    }
}
