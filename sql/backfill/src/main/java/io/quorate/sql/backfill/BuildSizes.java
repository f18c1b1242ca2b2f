package io.quorate.sql.backfill;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Shortcut;
import org.jspecify.annotations.Nullable;

/// The bounds of a build's steps.
///
/// @param smallBytes a table up to this size is not worth tasks
/// @param scanBytes the rows that one scan task reads
/// @param roundBytesMax the most that [#roundBytes] returns
/// @param regionBytes about what a new region gets
/// @param pageBytes one log entry
record BuildSizes(
        long smallBytes, long scanBytes, long roundBytesMax, long regionBytes, long pageBytes) {
    /// What a version takes in a region besides its key and value.
    private static final int VERSION_BYTES = 24;

    /// Runs leave this many times their size free, for the replicas that are loaded from them.
    private static final int FREE_BYTES_PER_RUN_BYTE = 3;

    private static final long UNKNOWN_DISK_ROUND_BYTES = 4L << 30;

    private static final int SAMPLES_PER_REGION = 256;
    private static final long LOAD_BYTES_MIN = 32 << 20;

    /// Several blocks, since the two at the ends of a task's range are read partly in vain.
    private static final long LOAD_BYTES_PER_RUN = 256 << 10;

    /// Gives the small tables of simulations several tasks, rounds and pages.
    private static final BuildSizes TINY = new BuildSizes(0, 2 << 10, 1 << 10, 8 << 10, 1 << 10);

    static BuildSizes of(BuildNode node, boolean isConcurrent) {
        return node.env().allows(Shortcut.LOCAL_BUILD)
                ? forRegionsOf(node.loader().regionBytesMax(), isConcurrent)
                : TINY;
    }

    static BuildSizes forRegionsOf(long regionBytesMax, boolean isConcurrent) {
        long regionBytes = Math.min(1L << 30, regionBytesMax);
        // A writer of one of a page's keys waits for the whole page.
        long pageBytes = isConcurrent ? 192 << 10 : Math.min(7 << 20, regionBytes / 8);
        return new BuildSizes(1 << 20, 128 << 20, 1L << 40, regionBytes / 2, pageBytes);
    }

    /// Returns the size of one node's runs at which a round takes no further region. Larger rounds
    /// are cheaper, because each one after the first loads its keys among those of the others.
    ///
    /// @param freeBytes of that node's disk; null if the node does not report it
    long roundBytes(@Nullable Long freeBytes) {
        long bytes =
                freeBytes == null ? UNKNOWN_DISK_ROUND_BYTES : freeBytes / FREE_BYTES_PER_RUN_BYTE;
        return Math.min(roundBytesMax, Math.max(scanBytes, bytes));
    }

    /// The unit of `regionBytes`, `pageBytes` and [#sampleBytes].
    static long storedBytes(ByteSlice key, ByteSlice value) {
        return (long) VERSION_BYTES + key.length() + value.length();
    }

    /// The distance between the samples of a run.
    int sampleBytes() {
        return (int) Math.max(1, regionBytes / SAMPLES_PER_REGION);
    }

    /// How many load tasks share a new region of so many bytes.
    int loadsFor(long bytes, int runs) {
        long loadBytes = Math.max(LOAD_BYTES_MIN, runs * LOAD_BYTES_PER_RUN);
        return (int)
                Math.max(1, Math.ceilDiv(bytes, Math.min(loadBytes, Math.ceilDiv(regionBytes, 2))));
    }
}
