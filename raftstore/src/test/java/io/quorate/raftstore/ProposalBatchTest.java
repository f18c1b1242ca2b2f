package io.quorate.raftstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Env;
import io.quorate.common.env.Mailbox;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.api.ProposeResult;
import io.quorate.raftstore.api.RaftGroup;
import io.quorate.raftstore.internal.Proposal;
import io.quorate.sim.SimWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Batches of proposals on a store with four groups, each on its own loop.
class ProposalBatchTest {
    private static final NodeId NODE = new NodeId(1);
    private static final int LOOPS = 4;
    private static final long MILLI = 1_000_000;

    private final SimWorld world = new SimWorld(1);
    private final List<RaftGroup> groups = new ArrayList<>();
    private final List<ListMachine> machines = new ArrayList<>();
    private final Promise<RaftStore> store = new Promise<>();

    @BeforeEach
    void start() {
        world.machine(NODE)
                .start(env -> {
                    RaftStore opened =
                            new RaftStore(
                                    env,
                                    RaftStoreConfig.standard(7)
                                            .withSegments(1 << 20, 64 << 10)
                                            .withLoops(LOOPS, 2));
                    for (int i = 0; i < LOOPS; i++) {
                        machines.add(new ListMachine(new Mailbox<>(), true));
                        groups.add(opened.open(new GroupId(2 + i), List.of(NODE), machines.get(i)));
                    }
                    store.complete(opened);
                });
        world.runFor(Duration.ofSeconds(4));
    }

    @AfterEach
    void close() {
        assertThat(world.halts()).isEmpty();
        world.close();
    }

    @Test
    void aBatchIsOneLogWriteEvenIfALoopIsLate() {
        world.run(
                env(),
                () -> {
                    delayFirstLoop(5);
                    long before = fsyncs();
                    assertThat(resultsOf(batch()))
                            .allMatch(ProposeResult.Applied.class::isInstance);
                    assertThat(fsyncs() - before).isEqualTo(1);
                });
    }

    @Test
    void aLoopThatIsStuckDoesNotStopTheOthers() {
        world.run(
                env(),
                () -> {
                    delayFirstLoop(500);
                    List<Proposal> batch = batch();
                    store.await().propose(batch);
                    assertThat(batch.getLast().result().await(env(), 100 * MILLI))
                            .isInstanceOf(ProposeResult.Applied.class);
                    assertThat(batch.getFirst().result().await())
                            .isInstanceOf(ProposeResult.Applied.class);
                });
    }

    @Test
    void eachGroupTakesOrRefusesItsOwnEntry() {
        world.run(
                env(),
                () -> {
                    List<Proposal> batch = new ArrayList<>(batch());
                    batch.set(
                            1,
                            new Proposal(
                                    groups.get(1), 99, ByteSlice.utf8("late"), new Promise<>()));
                    assertThat(resultsOf(batch))
                            .map(ProposeResult.Applied.class::isInstance)
                            .containsExactly(true, false, true, true);
                });
    }

    /// Returns when the loop has begun to stand still.
    private void delayFirstLoop(long millis) {
        Promise<Boolean> begun = new Promise<>();
        machines.getFirst().onLoop =
                () -> {
                    if (begun.complete(true)) {
                        env().tasks().sleepNanos(millis * MILLI);
                    }
                };
        store.await().propose(batch().subList(0, 1));
        begun.await();
    }

    private List<Proposal> batch() {
        return groups.stream()
                .map(group ->
                        new Proposal(
                                group,
                                group.status().term(),
                                ByteSlice.utf8("entry"),
                                new Promise<>()))
                .toList();
    }

    private List<ProposeResult> resultsOf(List<Proposal> batch) {
        store.await().propose(batch);
        return batch.stream().map(each -> each.result().await()).toList();
    }

    private Env env() {
        return world.machine(NODE).env();
    }

    private long fsyncs() {
        return env().metrics().snapshot().getOrDefault("quorate_raftstore_fsyncs_total", 0L);
    }
}
