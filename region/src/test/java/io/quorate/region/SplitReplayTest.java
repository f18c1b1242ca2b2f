package io.quorate.region;

import static io.quorate.region.testing.RegionCluster.NODES;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.NodeId;
import io.quorate.region.api.Mutation;
import io.quorate.region.api.RegionClient.SendResult;
import io.quorate.region.api.RegionId;
import io.quorate.region.testing.RegionCluster;
import io.quorate.sim.SimRandom;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import io.quorate.tso.api.Timestamp;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// A restarted store replays splits slowly, while the leaders of the new regions invite it to join them. Then another
/// store dies for good.
@Scaled
class SplitReplayTest extends ReshapedStores {
    private static final List<String> KEYS = List.of("a", "p", "x");

    private long applyNanos;

    static IntStream seeds() {
        return Seeds.of(3, 40).ints();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void theStoreKeepsItsVotesInChildrenAndGrandchildren(int seed) {
        cluster = new RegionCluster(seed).beforeEngineCalls(this::delayApplying);
        SimRandom random = cluster.world().random("delays");
        NODES.forEach(cluster::awaitRunning);
        split("m", SOURCE);
        split("t", new RegionId(101));
        KEYS.forEach(key -> commit(key, "old"));
        cluster.awaitSameEverywhere();

        cluster.losePower(THREE);
        run(random.nextInt(3));
        applyNanos = random.between(1_000_000_000L, 2_000_000_000L);
        cluster.restart(THREE);
        run(2 + random.nextInt(4));
        cluster.losePower(ONE);
        applyNanos = 0;

        for (String key : KEYS) {
            SendResult result = cluster.world().call(cluster.node(TWO).env(), () -> write(key));
            assertThat(result).as(key).isInstanceOf(SendResult.Answered.class);
        }
    }

    private SendResult write(String key) {
        Timestamp start = cluster.oracle().next();
        Mutation put = put(key, "new");
        return cluster.node(TWO)
                .router()
                .send(key(key), TIMEOUT_NANOS, header -> prewrite(header, put, start));
    }

    private void delayApplying(NodeId node, String method) {
        if (applyNanos > 0 && node.equals(THREE) && method.equals("write") && isApplying()) {
            cluster.world().machine(THREE).env().tasks().sleepNanos(applyNanos);
        }
    }

    private static boolean isApplying() {
        return StackWalker.getInstance()
                .walk(frames ->
                        frames.anyMatch(frame -> frame.getClassName().endsWith(".RegionMachine")));
    }
}
