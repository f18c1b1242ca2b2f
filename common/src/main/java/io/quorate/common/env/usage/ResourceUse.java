package io.quorate.common.env.usage;

/// A reading of a node's processors and disk. The times only grow; their differences give the use in between.
///
/// @param processorSet equal for nodes that run on the same processors
/// @param processors how many the node may use
/// @param cpuNanos the processor time of the node's process
/// @param hostCpu the share of these processors, from 0 to 1, that all processes used since the last reading
/// @param diskReadNanos the summed durations of all reads from the node's disk; 0 if the system does not tell
public record ResourceUse(
        long processorSet, int processors, long cpuNanos, double hostCpu, long diskReadNanos) {
    /// The most reads that a node has waiting for its disk at once.
    public static final int DISK_READS_MAX = 128;

    /// Of an environment that measures nothing: idle, and on the same processors as every other such node.
    public static final ResourceUse UNKNOWN = new ResourceUse(0, 1, 0, 0, 0);
}
