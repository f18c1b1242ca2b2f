package io.quorate.raftstore.log;

/// How the log of a store is kept.
///
/// @param clusterId which cluster the store belongs to; a log of another one is refused
/// @param segmentBytes a segment takes no further record beyond this size
/// @param extentBytes the room in a new spare, and the step in which unused space is released
/// @param syncSkipped a planted fault: claim durability without syncing. Only tests that prove that
///     they would notice set it
public record LogConfig(long clusterId, int segmentBytes, int extentBytes, boolean syncSkipped) {
    private static final int AHEAD_BYTES_MAX = 512 << 10;

    public static LogConfig standard(long clusterId) {
        return new LogConfig(clusterId, 64 << 20, 4 << 20, false);
    }

    /// How much of a segment is filled with zeros ahead of the writes. Syncing a record then changes no file size, which halves
    /// its cost. These bytes reach the disk twice, so they are much fewer than a page of a bulk load has.
    int aheadBytes() {
        return Math.min(extentBytes, AHEAD_BYTES_MAX);
    }
}
