package io.quorate.txn.call;

/// How much one request carries at most, and how many such requests are under way at once.
public record BatchLimit(int keys, int bytes, int parallel) {
    /// A transaction of so many keys or bytes yields to short ones.
    public static final int LARGE_KEYS = 8_192;

    public static final int LARGE_BYTES = 4 << 20;

    /// A Raft entry is written, sent and applied in one piece, and everything behind it in the log waits for that.
    public static final BatchLimit USUAL = new BatchLimit(4_096, 512 << 10, Fanout.WIDTH);

    /// For a large transaction without row locks. Regions can replicate such a batch as SST files, whose cost is that of their syncs.
    public static final BatchLimit BULK = new BatchLimit(16_384, 4 << 20, 4);
}
