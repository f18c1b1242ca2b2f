package io.quorate.tests.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.raftstore.api.ClusterMap;
import io.quorate.sim.SimRandom;
import io.quorate.sim.SimWorld;
import io.quorate.tso.NodeRegistry;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// Changes a cluster's membership through whichever node answers, and tries again until a change is made. Its methods
/// block a thread of the world.
public final class Administrator {
    private static final long ATTEMPT_NANOS = 12_000_000_000L;
    private static final long PAUSE_NANOS = 200_000_000L;
    private static final int REPLICAS = 3;

    private final SimWorld world;
    private final Cluster cluster;
    private final SimRandom random;

    public Administrator(SimWorld world, Cluster cluster) {
        this.world = world;
        this.cluster = cluster;
        random = world.random("administrator");
    }

    /// Has the cluster admit a spare machine, which must get its own number as its id.
    public void join(NodeId spare) {
        ClusterMap map =
                insist(node -> {
                    NodeRegistry registry = node.tso().registry();
                    assertThat(registry.admit(spare.toString(), "", VersionRange.SUPPORTED))
                            .isEqualTo(spare);
                    return registry.map();
                });
        cluster.admitted(spare, map);
    }

    /// Waits for enough live nodes, too.
    public void decommission(NodeId leaving) {
        insist(node -> {
            node.tso().registry().decommission(leaving, REPLICAS);
            return true;
        });
    }

    private <T> T insist(Function<Cluster.Node, T> request) {
        while (true) {
            List<Cluster.Node> running = cluster.running();
            if (!running.isEmpty()) {
                Cluster.Node node = running.get(random.nextInt(running.size()));
                Promise<Optional<T>> answer = new Promise<>();
                node.env()
                        .tasks()
                        .start("administer", () -> answer.complete(attempt(node, request)));
                Optional<T> result = answer.await(world.env(), ATTEMPT_NANOS);
                if (result != null && result.isPresent()) {
                    return result.get();
                }
            }
            world.env().tasks().sleepNanos(PAUSE_NANOS);
        }
    }

    private static <T> Optional<T> attempt(Cluster.Node node, Function<Cluster.Node, T> request) {
        try {
            return Optional.of(request.apply(node));
        } catch (QuorateException error) {
            assertThat(error.code())
                    .isIn(ErrorCode.CANNOT_CONNECT_NOW, ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE);
            return Optional.empty();
        }
    }
}
