package io.quorate.common.trace;

/// The blocks of data files that some work has used.
///
/// @param reads the blocks that were read from their files
/// @param readNanos the time of those reads, summed over all threads
/// @param cacheHits the blocks that were found in the block cache
public record BlockReads(long reads, long readNanos, long cacheHits) {}
