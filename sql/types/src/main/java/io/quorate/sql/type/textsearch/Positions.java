package io.quorate.sql.type.textsearch;

/// A position of a lexeme with its weight, packed into 16 bits as on the wire. The weights are 3 for A down to 0 for D.
public final class Positions {
    /// Later words of a document all get this position.
    public static final int MAX = (1 << 14) - 1;

    /// How many positions one lexeme keeps.
    public static final int COUNT_MAX = 256;

    private static final int WEIGHT_SHIFT = 14;

    private Positions() {}

    public static int pack(int position, int weight) {
        return weight << WEIGHT_SHIFT | Math.min(position, MAX);
    }

    public static int position(int packed) {
        return packed & MAX;
    }

    public static int weight(int packed) {
        return packed >> WEIGHT_SHIFT;
    }

    /// The weight that a letter of either case names, or -1.
    public static int weightOf(int letter) {
        int lower = letter | 0x20;
        return lower >= 'a' && lower <= 'd' ? 'd' - lower : -1;
    }

    public static char letterOf(int weight) {
        return (char) ('D' - weight);
    }
}
