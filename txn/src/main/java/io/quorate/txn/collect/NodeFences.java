package io.quorate.txn.collect;

import io.quorate.common.broadcast.Broadcast;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.region.internal.CollectionSurvey;
import io.quorate.tso.api.Timestamp;
import io.quorate.tso.api.TimestampOracle;
import io.quorate.tso.api.TimestampOracle.Marks;
import io.quorate.txn.call.RegionCalls;
import java.util.List;

/// Fences the regions with one call to each node, and finds those that need no visit.
record NodeFences(Env env, TimestampOracle oracle) {
    /// The keys that the nodes have answered for; see [CollectionSurvey].
    record Covered(RangeSet lockFree, RangeSet clean) {}

    /// Stores a safe point in the oracle's group, and then has the nodes refuse older locks. The
    /// nodes also learn how far the cluster is collected.
    Covered raise(Timestamp safePoint, List<NodeId> nodes) {
        Covered covered = new Covered(new RangeSet(), new RangeSet());
        Timestamp collected = oracle.raiseMarks(new Marks(safePoint, Timestamp.ZERO)).collected();
        new Broadcast<>(env, CollectionSurvey.SERVICE, RegionCalls.TIMEOUT_NANOS)
                .ask(nodes, new Marks(safePoint, collected))
                .forEach((_, survey) -> {
                    survey.lockFree().forEach(covered.lockFree()::add);
                    survey.clean().forEach(covered.clean()::add);
                });
        return covered;
    }

    /// Records that every region with garbage has logged its collection up to a timestamp.
    void collectedEverywhere(Timestamp horizon) {
        oracle.raiseMarks(new Marks(horizon, horizon));
    }
}
