package io.quorate.sql.lock.model;

/// PostgreSQL's lock modes, and two of our own that let a transaction which cannot write run beside
/// a schema change. Advisory locks use [#SHARE] and [#EXCLUSIVE]. The ordinals are sent between nodes.
public enum TableLockMode {
    /// What a reader takes that cannot write: as [#ACCESS_SHARE], but compatible with [#ALTER].
    READ("AccessShareLock", "........#..."),
    ACCESS_SHARE("AccessShareLock", "........##.."),
    ROW_SHARE("RowShareLock", ".......###.."),
    ROW_EXCLUSIVE("RowExclusiveLock", ".....#####.."),
    SHARE_UPDATE_EXCLUSIVE("ShareUpdateExclusiveLock", "....######.."),
    SHARE("ShareLock", "...##.####.."),
    SHARE_ROW_EXCLUSIVE("ShareRowExclusiveLock", "...#######.."),
    EXCLUSIVE("ExclusiveLock", "..########.."),
    ACCESS_EXCLUSIVE("AccessExclusiveLock", "############"),
    /// What a schema change takes: as [#ACCESS_EXCLUSIVE], but compatible with [#READ].
    ALTER("AccessExclusiveLock", ".###########"),
    // Sent only by nodes without ClusterFeature.READER_LOCKS. Both conflict as ACCESS_SHARE does.
    TIMED_SHARE("AccessShareLock", "........##.."),
    YIELDING_SHARE("AccessShareLock", "........##..");

    /// The bits of the modes that [#isWeak].
    public static final int WEAK = 0b1100_0000_1111;

    private final String label;
    private final int conflicts;

    /// @param row of the conflict table, with a column for each mode
    TableLockMode(String label, String row) {
        this.label = label;
        int bits = 0;
        for (int i = 0; i < row.length(); i++) {
            bits |= row.charAt(i) == '#' ? 1 << i : 0;
        }
        this.conflicts = bits;
    }

    /// Its name in `pg_locks`.
    public String label() {
        return label;
    }

    /// This mode in a set of modes.
    @SuppressWarnings("EnumOrdinal")
    public int bit() {
        return 1 << ordinal();
    }

    /// The set of modes that it conflicts with.
    public int conflicts() {
        return conflicts;
    }

    /// Whether it is one of the modes of ordinary statements, no two of which conflict.
    public boolean isWeak() {
        return (WEAK & bit()) != 0;
    }
}
