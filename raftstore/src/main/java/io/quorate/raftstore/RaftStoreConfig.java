package io.quorate.raftstore;

import io.quorate.common.check.Check;
import io.quorate.raftstore.api.SnapshotConfig;
import io.quorate.raftstore.driver.DriverConfig;
import io.quorate.raftstore.liveness.SupportTimes;

/// How a store runs its groups. The same on all stores of a cluster, save for the sizes.
///
/// @param clusterId which cluster the store belongs to; a log of another one is refused
/// @param tickMillis the unit of the two that follow
/// @param electionTicks a follower campaigns after this many ticks, up to twice as many, without a
///     leader
/// @param heartbeatTicks how often a leader says that it is there
/// @param shards loops among which the groups are divided
/// @param appliers threads among which applying is divided
/// @param segmentBytes size of a log file
/// @param extentBytes the room in a spare log file; at most so much is filled with zeros ahead of the writes
/// @param entryCacheBytesMax log entries held in memory for followers that lag a little
/// @param uncommittedBytesMax entries of one group proposed and not yet committed; beyond it,
///     proposals are refused as busy
/// @param writeBytesMax the log writer gathers about this much for one write
/// @param snapshots how replicas that the log does not reach any more get the state itself
/// @param faults built-in faults for tests of the tests
public record RaftStoreConfig(
        long clusterId,
        int tickMillis,
        int electionTicks,
        int heartbeatTicks,
        int shards,
        int appliers,
        int segmentBytes,
        int extentBytes,
        long entryCacheBytesMax,
        long uncommittedBytesMax,
        long writeBytesMax,
        SnapshotConfig snapshots,
        FaultSwitches faults) {
    private static final long NANOS_PER_MILLI = 1_000_000L;
    private static final int THREADS_MAX = 16;

    /// A loop's cache has to hold a few bulk entries until they are committed.
    private static final long LOOP_CACHE_BYTES_MIN = 8 << 20;

    public RaftStoreConfig {
        Check.that(tickMillis > 0, "a tick takes time");
        Check.that(shards > 0 && appliers > 0, "a store has at least one loop of each kind");
        Check.that(extentBytes > 0 && extentBytes <= segmentBytes, "extents fit into segments");
    }

    /// How long stores support each other: one and a half election timeouts.
    SupportTimes supportTimes() {
        return SupportTimes.lasting(3L * electionTicks * tickMillis * NANOS_PER_MILLI / 2);
    }

    DriverConfig driver() {
        return new DriverConfig(
                tickMillis,
                electionTicks,
                heartbeatTicks,
                shards,
                appliers,
                entryCacheBytesMax / shards,
                uncommittedBytesMax);
    }

    public static RaftStoreConfig standard(long clusterId) {
        return new RaftStoreConfig(
                clusterId,
                100,
                10,
                2,
                1,
                1,
                64 << 20,
                4 << 20,
                16 << 20,
                16 << 20,
                1 << 20,
                SnapshotConfig.STANDARD,
                FaultSwitches.NONE);
    }

    /// With other times: for tests that want elections soon.
    public RaftStoreConfig withTicks(int millis, int election, int heartbeat) {
        return new RaftStoreConfig(
                clusterId,
                millis,
                election,
                heartbeat,
                shards,
                appliers,
                segmentBytes,
                extentBytes,
                entryCacheBytesMax,
                uncommittedBytesMax,
                writeBytesMax,
                snapshots,
                faults);
    }

    /// With other sizes of log files.
    public RaftStoreConfig withSegments(int segment, int extent) {
        return new RaftStoreConfig(
                clusterId,
                tickMillis,
                electionTicks,
                heartbeatTicks,
                shards,
                appliers,
                segment,
                extent,
                entryCacheBytesMax,
                uncommittedBytesMax,
                writeBytesMax,
                snapshots,
                faults);
    }

    /// With a loop for every four processors, and an applier for every two.
    public RaftStoreConfig withProcessors(int processors) {
        int loops = Math.clamp(processors / 4, 1, THREADS_MAX);
        return new RaftStoreConfig(
                clusterId,
                tickMillis,
                electionTicks,
                heartbeatTicks,
                loops,
                Math.clamp(processors / 2, 1, THREADS_MAX),
                segmentBytes,
                extentBytes,
                Math.max(entryCacheBytesMax, loops * LOOP_CACHE_BYTES_MIN),
                uncommittedBytesMax,
                writeBytesMax,
                snapshots,
                faults);
    }

    /// With another number of threads.
    public RaftStoreConfig withLoops(int shardLoops, int applierLoops) {
        return new RaftStoreConfig(
                clusterId,
                tickMillis,
                electionTicks,
                heartbeatTicks,
                shardLoops,
                applierLoops,
                segmentBytes,
                extentBytes,
                entryCacheBytesMax,
                uncommittedBytesMax,
                writeBytesMax,
                snapshots,
                faults);
    }

    /// With other bounds for snapshots.
    public RaftStoreConfig withSnapshots(SnapshotConfig other) {
        return new RaftStoreConfig(
                clusterId,
                tickMillis,
                electionTicks,
                heartbeatTicks,
                shards,
                appliers,
                segmentBytes,
                extentBytes,
                entryCacheBytesMax,
                uncommittedBytesMax,
                writeBytesMax,
                other,
                faults);
    }

    /// With built-in faults.
    public RaftStoreConfig withFaults(FaultSwitches switches) {
        return new RaftStoreConfig(
                clusterId,
                tickMillis,
                electionTicks,
                heartbeatTicks,
                shards,
                appliers,
                segmentBytes,
                extentBytes,
                entryCacheBytesMax,
                uncommittedBytesMax,
                writeBytesMax,
                snapshots,
                switches);
    }
}
