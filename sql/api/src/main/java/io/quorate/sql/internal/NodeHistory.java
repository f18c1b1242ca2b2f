package io.quorate.sql.internal;

import java.util.List;
import java.util.function.BiFunction;

/// The running recorder of a node's history.
public interface NodeHistory {
    /// For how long single seconds are kept, in memory.
    int SECONDS_MAX = 300;

    /// The times of a node's threads in one step, added up.
    ///
    /// @param startMillis since 1970
    /// @param coveredMillis for how much of the step the node ran
    /// @param waitMicros ready to run, but without a processor
    record CpuStep(
            long startMillis, int node, long coveredMillis, long runMicros, long waitMicros) {}

    /// The work of a node's storage engine in one step.
    ///
    /// @param startMillis since 1970
    /// @param coveredMillis for how much of the step the node ran
    /// @param reads of data files
    /// @param cacheHits the blocks that were found in the block cache
    record StorageStep(
            long startMillis,
            int node,
            long coveredMillis,
            long reads,
            long readMicros,
            long cacheHits,
            long compactedBytes) {}

    /// When the newest second ended, in seconds since 1970, counted from the wall clock at the start.
    long newestSecond();

    /// Newest first. Needs neither the disk nor other nodes.
    ///
    /// @param second takes a second's statements by bucket of latency, and its errors
    <T> List<T> latestSeconds(int count, BiFunction<long[], Long, T> second);

    /// Stores what is recorded so far, and stops.
    void close();
}
