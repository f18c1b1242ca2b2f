package io.quorate.tests.sim.progress;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.common.env.Disk;
import io.quorate.common.env.Env;
import io.quorate.common.env.MachineEnv;
import io.quorate.common.env.Network;
import io.quorate.common.env.Network.CallResult;
import io.quorate.common.env.NodeId;
import io.quorate.server.internal.fault.FaultInjector;
import io.quorate.sim.LinkQuality;
import io.quorate.sim.SimWorld;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// The injector of the bank demo and the embedded cluster, timed by the simulator's clock.
class FaultInjectorTest {
    public record Note(int number) {}

    private static final Codec<Note> CODEC = Codecs.of(Note.class);
    private static final Network.Service<Note, Note> ECHO =
            new Network.Service<>("echo", CODEC, CODEC);
    private static final Network.Topic<Note> NOTES = new Network.Topic<>("notes", CODEC);
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final SimWorld world = new SimWorld(1);
    private final FaultInjector faults = new FaultInjector();
    private final List<Integer> arrived = new ArrayList<>();
    private final Env a = start(new NodeId(1));
    private final Env b = start(new NodeId(2));

    @AfterEach
    void close() {
        world.close();
    }

    @Test
    void aSlowDiskDelaysSyncsAndAStalledOneHoldsThemUntilItsRepair() {
        faults.slowDisk(a.node(), Duration.ofMillis(700));
        assertThat(millis(() -> sync(a))).isBetween(700L, 702L);
        assertThat(millis(() -> sync(b))).isLessThan(2);
        faults.stallDisk(a.node());
        world.after(Duration.ofSeconds(30), faults::repairAll);
        assertThat(millis(() -> sync(a))).isBetween(30_000L, 30_020L);
    }

    @Test
    void aSlowLinkDelaysCallsWithinTheirTimeout() {
        faults.delay(a.node(), b.node(), Duration.ofMillis(200));
        faults.delay(b.node(), a.node(), Duration.ofMillis(300));
        assertThat(millis(() -> assertThat(isAnswered(a, b, 1)).isTrue())).isBetween(500L, 502L);
        faults.delay(b.node(), a.node(), SECOND);
        assertThat(millis(() -> assertThat(isAnswered(a, b, 2)).isFalse())).isEqualTo(1_000);
    }

    @Test
    void aSlowLinkKeepsTheOrderOfMessages() {
        world.network().quality(new LinkQuality(1_000, 1_000, 0, 0, 0, 0));
        faults.delay(a.node(), b.node(), SECOND);
        world.run(
                a,
                () ->
                        IntStream.range(0, 50)
                                .forEach(i -> a.network().send(b.node(), NOTES, new Note(i))));
        world.runFor(Duration.ofMillis(990));
        assertThat(arrived).isEmpty();
        world.runFor(Duration.ofMillis(20));
        assertThat(arrived).hasSize(50).isSorted();
    }

    @Test
    void aOneWayCutDropsRequestsRepliesAndMessagesOfOneDirection() {
        faults.cut(a.node(), b.node());
        world.run(
                a,
                () -> {
                    a.network().send(b.node(), NOTES, new Note(1));
                    b.network().send(a.node(), NOTES, new Note(2));
                    assertThat(isAnswered(a, b, 3)).isFalse();
                    assertThat(isAnswered(b, a, 4)).isFalse();
                    faults.repairLinks();
                    assertThat(isAnswered(a, b, 5)).isTrue();
                });
        assertThat(arrived).containsExactly(2, 4, 5);
    }

    @Test
    void aSlowNodeRunsForATenthOfItsPause() {
        faults.slowNode(a.node(), Duration.ofMillis(100));
        assertThat(
                        millis(() ->
                                IntStream.range(0, 100)
                                        .forEach(_ -> a.tasks().sleepNanos(1_000_000))))
                .isBetween(900L, 1_200L);
    }

    private Env start(NodeId node) {
        world.machine(node).start();
        Env plain = world.machine(node).env();
        Env env =
                faults.wrap(
                        new MachineEnv(
                                node,
                                plain.clock(),
                                plain.random(),
                                plain.disk(),
                                plain.network(),
                                plain.tasks(),
                                plain.metrics(),
                                (_, reason, cause) -> plain.halt(reason, cause)));
        env.network().listen(NOTES, (_, note) -> arrived.add(note.number()));
        env.network()
                .serve(
                        ECHO,
                        (_, note) -> {
                            arrived.add(note.number());
                            return note;
                        });
        return env;
    }

    private long millis(Runnable work) {
        long startNanos = world.nowNanos();
        world.run(world.env(), work);
        return Duration.ofNanos(world.nowNanos() - startNanos).toMillis();
    }

    private static boolean isAnswered(Env from, Env to, int number) {
        return from.network().call(to.node(), ECHO, new Note(number), SECOND.toNanos())
                instanceof CallResult.Answered<Note>;
    }

    private static void sync(Env env) {
        try (Disk.DiskFile file = env.disk().open("file")) {
            file.sync();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
