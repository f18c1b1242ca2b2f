package io.quorate.tests.sim.hot;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.Network.CallResult;
import io.quorate.common.env.NodeId;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.internal.CollectionSurvey;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.Statements;
import io.quorate.tests.sim.StoredLocks;
import io.quorate.tso.api.Timestamp;
import io.quorate.tso.api.TimestampOracle;
import java.time.Duration;
import java.util.function.Consumer;

/// Takes the first steps of garbage collection at the present time, as if all running transactions
/// had exceeded their age limit. They may fail, but each is whole or absent.
record SafePoints(Cluster cluster) {
    private static final long TIMEOUT_NANOS = 1_000_000_000L;
    private static final int INSPECTIONS = 20;

    /// Logs a safe point in the region of a key range, which voids the entries of older transactions.
    void log(NodeId leader, KeyRange range) {
        Cluster.Node node = cluster.node(leader);
        atPresent(
                node,
                now ->
                        node.router()
                                .send(
                                        range.start(),
                                        TIMEOUT_NANOS,
                                        header -> new RegionRequest.Collect(header, now, false)));
    }

    /// Raises the safe point of a node, and checks that no older lock turns up where it reports none.
    void survey(NodeId leader) {
        Cluster.Node node = cluster.node(leader);
        atPresent(
                node,
                now -> {
                    TimestampOracle.Marks marks = new TimestampOracle.Marks(now, Timestamp.ZERO);
                    if (node.env()
                                    .network()
                                    .call(leader, CollectionSurvey.SERVICE, marks, TIMEOUT_NANOS)
                            instanceof CallResult.Answered(CollectionSurvey survey)) {
                        inspect(node, survey, now);
                    }
                });
    }

    private void inspect(Cluster.Node node, CollectionSurvey survey, Timestamp safePoint) {
        for (int left = INSPECTIONS; left > 0; left--) {
            for (KeyRange range : survey.lockFree()) {
                assertThat(StoredLocks.olderThan(safePoint, cluster, node.id(), range))
                        .as("locks that outlive collection")
                        .isEmpty();
            }
            node.env().tasks().sleepNanos(Duration.ofMillis(2).toNanos());
        }
    }

    private static void atPresent(Cluster.Node node, Consumer<Timestamp> step) {
        node.env()
                .tasks()
                .start(
                        "collection",
                        () -> {
                            try {
                                step.accept(node.tso().oracle().next());
                            } catch (QuorateException error) {
                                Statements.checkAborted(error);
                            }
                        });
    }
}
