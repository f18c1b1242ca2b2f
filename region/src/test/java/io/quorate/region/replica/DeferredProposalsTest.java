package io.quorate.region.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.Promise;
import io.quorate.sim.SimWorld;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class DeferredProposalsTest {
    private final SimWorld world = new SimWorld(1);
    private final DeferredProposals deferred = new DeferredProposals(world.env());

    @AfterEach
    void close() {
        world.close();
    }

    private Promise<Boolean> defer(boolean isAwaited) {
        Promise<Boolean> proposed = new Promise<>();
        world.env()
                .tasks()
                .start(
                        "command",
                        () -> {
                            deferred.defer(() -> isAwaited);
                            proposed.complete(true);
                        });
        world.runFor(Duration.ofMillis(1));
        return proposed;
    }

    @Test
    void entriesLeaveTogetherWithTheNextUrgentOne() {
        List<Promise<Boolean>> held = List.of(defer(false), defer(false));
        assertThat(held).noneMatch(Promise::isDone);
        world.run(world.env(), deferred::release);
        world.runFor(Duration.ofMillis(1));
        assertThat(held).allMatch(Promise::isDone);
    }

    @Test
    void oneThatIsAwaitedTakesTheOthersAlong() {
        assertThat(List.of(defer(false), defer(false), defer(true))).allMatch(Promise::isDone);
    }

    @Test
    void withoutCompanyTheyLeaveAtTheFirstOnesLimit() {
        List<Promise<Boolean>> held = List.of(defer(false), defer(false), defer(false));
        world.runFor(Duration.ofMillis(8));
        assertThat(held).allMatch(Promise::isDone);
    }
}
