package io.quorate.sql.backfill;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.NodeId;
import io.quorate.region.api.KeyRange;
import io.quorate.sql.exec.spill.Workspace;
import io.quorate.sql.internal.job.Job;
import java.util.function.Supplier;

/// What the rounds of a build that runs as tasks have in common.
///
/// @param nodes how many lead regions of the source
record BuildJob(
        BuildNode node,
        Job job,
        BuildPlan plan,
        RowMapping mapping,
        BuildOwner owner,
        Workspace limits,
        BuildSizes sizes,
        BuildProgress progress,
        int nodes,
        int longValueBytesMin) {
    /// How many tasks are submitted at a time: enough for all processors, though neighbouring regions share leaders.
    int window() {
        return 4 * nodes * node.processors();
    }

    /// Asks the region of a key for its range, which also brings its leader up to date.
    KeyRange locate(ByteSlice key) {
        return node.regions()
                .askLeadersOf(new KeyRange(key, key.successor()))
                .getFirst()
                .region()
                .range();
    }

    /// @param isHere whether the task must run on the coordinator's node
    Supplier<NodeId> place(KeyRange range, boolean isHere) {
        return () -> isHere ? node.env().node() : job.tasks().leaderOf(range);
    }
}
