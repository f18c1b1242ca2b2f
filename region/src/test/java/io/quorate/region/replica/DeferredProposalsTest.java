package io.quorate.region.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Promise;
import io.quorate.raftstore.api.ProposeResult;
import io.quorate.raftstore.api.RaftGroup;
import io.quorate.raftstore.internal.Proposal;
import io.quorate.sim.SimWorld;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class DeferredProposalsTest {
    private static final RaftGroup UNUSED =
            (RaftGroup)
                    Proxy.newProxyInstance(
                            RaftGroup.class.getClassLoader(),
                            new Class<?>[] {RaftGroup.class},
                            (_, method, _) -> {
                                throw new AssertionError(method);
                            });

    private final SimWorld world = new SimWorld(1);

    /// The batches that the store got.
    private final List<List<String>> proposed = new ArrayList<>();

    private final DeferredProposals deferred = new DeferredProposals(world.env(), this::propose);

    @AfterEach
    void close() {
        world.close();
    }

    private void propose(List<Proposal> batch) {
        proposed.add(batch.stream().map(each -> each.data().toUtf8()).toList());
        batch.forEach(each -> each.result().complete(new ProposeResult.Applied(1, 1, "done")));
    }

    private static List<Proposal> entry(String data) {
        return List.of(new Proposal(UNUSED, 1, ByteSlice.utf8(data), new Promise<>()));
    }

    private void defer(String data, boolean isAwaited) {
        world.env().tasks().start("command", () -> deferred.defer(entry(data), () -> isAwaited));
        world.runFor(Duration.ofMillis(1));
    }

    @Test
    void entriesLeaveTogetherWithTheNextUrgentOne() {
        defer("a", false);
        defer("b", false);
        assertThat(proposed).isEmpty();
        world.run(world.env(), () -> deferred.propose(entry("c")));
        world.runFor(Duration.ofMillis(20));
        assertThat(proposed).containsExactly(List.of("a", "b", "c"));
    }

    @Test
    void oneThatIsAwaitedTakesTheOthersAlong() {
        defer("a", false);
        defer("b", true);
        assertThat(proposed).containsExactly(List.of("a", "b"));
    }

    @Test
    void withoutCompanyTheyLeaveAtTheFirstOnesLimit() {
        defer("a", false);
        defer("b", false);
        defer("c", false);
        world.runFor(Duration.ofMillis(8));
        assertThat(proposed).containsExactly(List.of("a", "b", "c"));
    }
}
