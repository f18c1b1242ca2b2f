package io.quorate.sql.history;

/// A kind of history. The ordinals are stored and sent between nodes.
enum Series {
    METRICS(1),
    STATEMENTS(24),
    SLOW_STATEMENTS(32),
    TABLES(8),
    CONTENTION(4),
    KEY_RANGES(16);

    private static final int HELD_STATEMENTS_BYTES_MAX = 256 << 10;

    private final int kibibytes;

    Series(int kibibytes) {
        this.kibibytes = kibibytes;
    }

    /// The room for the entries of one stored step.
    int stepBytesMax() {
        return kibibytes << 10;
    }

    /// The room for the entries of one step in memory, where each statement has its text.
    int heldBytesMax() {
        return this == STATEMENTS ? HELD_STATEMENTS_BYTES_MAX : stepBytesMax();
    }
}
