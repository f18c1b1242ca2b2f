package io.quorate.region;

import static io.quorate.region.testing.RegionCluster.NODES;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.Promise;
import io.quorate.region.api.Mutation;
import io.quorate.region.api.RegionError;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.testing.RegionCluster;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// A split is applied after a command has checked its keys and before it proposes its writes.
class SplitRaceTest extends ReshapedStores {
    private final Promise<Boolean> held = new Promise<>();
    private final Promise<Boolean> released = new Promise<>();
    private @Nullable Thread writer;

    @Test
    void aWriteIsNotAppliedToKeysThatHaveLeftItsRegion() {
        cluster =
                new RegionCluster(1).beforeEngineCalls((_, method) -> holdWriterAtSnapshot(method));
        NODES.forEach(cluster::awaitRunning);
        commit("x", "old");
        RegionCluster.Node leader = cluster.node(cluster.awaitLeader(key("x")));
        Mutation late = put("x", "late");
        RegionRequest request =
                prewrite(
                        RegionLeaders.headerOf(regionsOn(ONE).getFirst()),
                        late,
                        cluster.oracle().next());
        Promise<RegionReply> reply = new Promise<>();
        leader.env()
                .tasks()
                .start(
                        "writer",
                        () -> {
                            writer = Thread.currentThread();
                            reply.complete(leader.store().handle(request));
                        });
        await(held::isDone);

        split("m", SOURCE);
        commit("y", "new");
        released.complete(true);
        await(reply::isDone);

        assertThat(reply.peek()).isInstanceOf(RegionError.EpochNotMatch.class);
        assertThat(cluster.counted("quorate_region_stale_entries_total")).isEqualTo(1);
        assertThat(read("x")).isEqualTo("old");
    }

    private void holdWriterAtSnapshot(String method) {
        if (Thread.currentThread() == writer && method.equals("snapshot")) {
            held.complete(true);
            released.await();
        }
    }
}
