package io.quorate.raftstore.placement.report;

import io.quorate.common.codec.Fixed;
import io.quorate.common.codec.OneByte;

/// How busy a node is, as its [UsageMeter] measures it. Uses are in percent of its capacity. *Recent* is the mean of the
/// last 5 rounds, and *sustained* the greater of that and the mean of the last 30.
///
/// @param processorSet equal for nodes that run on the same processors
/// @param cpu the recent use of its processors by its own process
/// @param disk the recent use of its storage, by reads, by cache misses or by applying entries, whichever is greatest
/// @param recent of its scarcest resource, including what other processes take of its processors
/// @param sustained likewise
/// @param ofLeaders the sustained use of what moves with leaders: its own processor time, its busiest event loop or Raft loop, and disk reads
/// @param isShort whether it has been short of capacity for ten rounds, or of cache for sixty
/// @param hasAmpleRoom whether its disk has room for more than its share of replicas
/// @param meanLoad [Greeting.Stats#load] over the last 30 rounds, rounded up
/// @param pinnedLoad the part of its present load that is in groups placed by hand
/// @param statements of its SQL clients, per second over the last 30 rounds
/// @param hasSteadyClients whether they sent some in each of the last ten rounds
public record Usage(
        @Fixed long processorSet,
        int processors,
        @OneByte int cpu,
        @OneByte int disk,
        @OneByte int recent,
        @OneByte int sustained,
        @OneByte int ofLeaders,
        boolean isShort,
        boolean hasAmpleRoom,
        long meanLoad,
        long pinnedLoad,
        long statements,
        boolean hasSteadyClients) {

    /// From this use a node is short of capacity.
    public static final int SHORT = 80;

    /// Leaders come together if their node will stay below this. The distance to [#SHORT] keeps them from flapping.
    public static final int GATHERED_MAX = 70;

    /// A node that is short hands over leaders until it is down to this.
    public static final int RELIEVED = 60;

    /// Whether reads may be what this node is short of: its storage is busy, and so is something that
    /// moves with its leaders.
    public boolean isShortOfReads() {
        return isShort && disk >= SHORT && ofLeaders >= SHORT;
    }

    public boolean sharesProcessorsWith(Usage other) {
        return processorSet == other.processorSet;
    }

    /// What a use of this node amounts to on another. It is never taken for less: the disks may be alike.
    public double scaledTo(Usage other, double use) {
        return use * Math.max(1, (double) processors / other.processors);
    }
}
