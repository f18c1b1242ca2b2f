package io.quorate.txn.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.WaitGraph.Blocker;
import io.quorate.txn.api.WaitGraph.Verdict;
import io.quorate.txn.api.WaitGraph.Waiter;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DeadlockDetectorTest {
    private static final long TTL_NANOS = 1_000;
    private static final Verdict WAIT = new Verdict.KeepWaiting();

    private final DeadlockDetector detector = new DeadlockDetector();
    private long nowNanos;

    @Test
    void theYoungestOfACycleIsToldAtItsOwnRegistration() {
        assertThat(waits(transaction(3), row(1))).isEqualTo(WAIT);
        assertThat(waits(transaction(2), row(3))).isEqualTo(WAIT);
        assertThat(waits(transaction(1), row(2))).as("not the youngest").isEqualTo(WAIT);
        assertThat(waits(transaction(2), row(3))).isEqualTo(WAIT);
        assertThat(waits(transaction(3), row(1)))
                .isEqualTo(deadlock(transaction(3), transaction(1), transaction(2)));
        assertThat(waits(transaction(1), row(2))).as("the cycle is broken").isEqualTo(WAIT);
    }

    @Test
    void aWaiterOutsideACycleIsNoPartOfIt() {
        waits(transaction(1), row(2));
        assertThat(waits(transaction(9), row(2))).isEqualTo(WAIT);
        assertThat(waits(transaction(2), row(1)))
                .isEqualTo(deadlock(transaction(2), transaction(1)));
    }

    @Test
    void aWaitThatIsNotRepeatedIsForgotten() {
        waits(transaction(1), row(2));
        nowNanos = TTL_NANOS;
        assertThat(waits(transaction(2), row(1))).isEqualTo(WAIT);
        assertThat(detector.size()).isEqualTo(1);
    }

    @Test
    void anEndedWaitClosesNoCycle() {
        waits(transaction(1), row(2));
        detector.remove(Contender.of(transaction(1)));
        assertThat(waits(transaction(2), row(1))).isEqualTo(WAIT);
    }

    @Test
    void eachHolderOfASharedLockCanCloseACycle() {
        waits(transaction(1), row(7), row(5));
        assertThat(waits(transaction(5), row(1))).as("not confirmed yet").isEqualTo(WAIT);
        assertThat(waits(transaction(7), row(1))).as("not confirmed yet").isEqualTo(WAIT);
        waits(transaction(1), row(7), row(5));
        assertThat(waits(transaction(5), row(1)))
                .isEqualTo(deadlock(transaction(5), transaction(1)));
        assertThat(waits(transaction(7), row(1)))
                .isEqualTo(deadlock(transaction(7), transaction(1)));
    }

    @Test
    void aHolderThatLetGoClosesNoCycle() {
        waits(session(1, 1), new Blocker.Holder(2), new Blocker.Holder(3));
        assertThat(waits(session(2, 2), row(1))).isEqualTo(WAIT);
        waits(session(1, 1), new Blocker.Holder(3));
        assertThat(waits(session(2, 2), row(1))).isEqualTo(WAIT);
    }

    @Test
    void anEdgeCountsOnlyIfItWasObservedAfterTheHoldersRelease() {
        waits(transaction(1), row(2));
        detector.noteRelease(transaction(2).transactions().getFirst(), nowNanos);
        assertThat(waits(transaction(2), row(1))).as("reported before").isEqualTo(WAIT);
        waits(transaction(1), row(2));
        assertThat(waits(transaction(2), row(1))).as("perhaps observed before").isEqualTo(WAIT);
        waits(transaction(1), row(2));
        assertThat(waits(transaction(2), row(1)))
                .isEqualTo(deadlock(transaction(2), transaction(1)));
    }

    @Test
    void sessionsAndTransactionsFormOneGraph() {
        waits(session(20, 2), row(1));
        waits(session(10, 1), new Blocker.Holder(20));
        assertThat(waits(session(20, 2), row(1))).as("perhaps observed before").isEqualTo(WAIT);
        waits(session(10, 1), new Blocker.Holder(20));
        assertThat(waits(session(20, 2), row(1)))
                .isEqualTo(deadlock(session(20, 2), session(10, 1)));
    }

    @Test
    void withoutTransactionsTheLongestWaiterGivesUp() {
        waits(session(1), new Blocker.Holder(2));
        assertThat(waits(session(2), new Blocker.Holder(1))).isEqualTo(WAIT);
        assertThat(waits(session(1), new Blocker.Holder(2))).isEqualTo(WAIT);
        assertThat(waits(session(2), new Blocker.Holder(1))).isEqualTo(WAIT);
        assertThat(waits(session(1), new Blocker.Holder(2)))
                .isEqualTo(deadlock(session(1), session(2)));
    }

    @Test
    void aCycleThroughAQueueIsBrokenByOvertaking() {
        for (int round = 0; round < 3; round++) {
            assertThat(waits(session(1, 1), new Blocker.Holder(3))).isEqualTo(WAIT);
            assertThat(waits(session(2, 2), new Blocker.Holder(1))).isEqualTo(WAIT);
            assertThat(waits(session(3, 3), new Blocker.Queued(2)))
                    .isEqualTo(round < 2 ? WAIT : new Verdict.Overtake());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 1_000})
    void registeringAgainCostsTheSameInAQueueOfAnyLength(int waiters) {
        for (int holder = -1; holder >= -3; holder--) {
            long before = detector.steps();
            for (int i = 1; i <= waiters; i++) {
                assertThat(waits(session(i), new Blocker.Holder(holder), new Blocker.Queued(i - 1)))
                        .isEqualTo(WAIT);
            }
            if (holder < -1) {
                assertThat(detector.steps() - before).isLessThanOrEqualTo(3L * waiters);
            }
            nowNanos++;
        }
    }

    /// Edges come, change and go at random. Then the waiters repeat theirs, and no cycle may outlast that.
    @Test
    void everyCycleIsFoundHoweverItCameAbout() {
        SplittableRandom random = new SplittableRandom(1);
        Map<Long, List<Long>> edges = new TreeMap<>();
        int deadlocks = 0;
        for (int round = 0; round < 500; round++) {
            for (int change = 0; change < 4; change++) {
                long waiter = random.nextLong(1, 12);
                if (random.nextInt(4) == 0) {
                    edges.remove(waiter);
                    detector.remove(Contender.of(transaction(waiter)));
                } else {
                    edges.put(
                            waiter,
                            random.longs(random.nextInt(1, 3), 1, 12)
                                    .filter(holder -> holder != waiter)
                                    .boxed()
                                    .toList());
                    deadlocks += register(edges, waiter);
                }
            }
            for (int repeat = 0; repeat < 3; repeat++) {
                for (long waiter : List.copyOf(edges.keySet())) {
                    deadlocks += register(edges, waiter);
                }
            }
            assertThat(edges.keySet())
                    .as("%s", edges)
                    .noneMatch(waiter -> isInCycle(edges, waiter));
        }
        assertThat(deadlocks).isGreaterThan(100);
    }

    /// Returns 1 if the waiter had to give up.
    private int register(Map<Long, List<Long>> edges, long waiter) {
        Blocker[] blockers =
                edges.get(waiter).stream().map(DeadlockDetectorTest::row).toArray(Blocker[]::new);
        if (waits(transaction(waiter), blockers).equals(WAIT)) {
            return 0;
        }
        assertThat(isInCycle(edges, waiter)).as("%d in %s", waiter, edges).isTrue();
        edges.remove(waiter);
        return 1;
    }

    private static boolean isInCycle(Map<Long, List<Long>> edges, long waiter) {
        Set<Long> reached = new HashSet<>(edges.get(waiter));
        for (int hop = 0; hop < edges.size(); hop++) {
            List.copyOf(reached)
                    .forEach(each -> reached.addAll(edges.getOrDefault(each, List.of())));
        }
        return reached.contains(waiter);
    }

    @Test
    void messagesAreReadAsTheyWereWritten() {
        Codec<DetectorRequest> requests = DetectorRequest.SERVICE.requests();
        List<Blocker> blockers = List.of(row(2), new Blocker.Holder(3), new Blocker.Queued(4));
        assertRoundTrip(
                requests,
                new DetectorRequest.Waits(Contender.of(session(1, 1, 9)), blockers, 1_500));
        assertRoundTrip(requests, new DetectorRequest.WaitsNoMore(Contender.of(transaction(1))));
        for (Verdict verdict :
                List.of(WAIT, new Verdict.Overtake(), deadlock(session(1), transaction(2)))) {
            assertRoundTrip(DetectorRequest.SERVICE.replies(), verdict);
        }
    }

    @Test
    void aYieldingWaiterTravelsAsReleasedDetectorsExpect() {
        Contender yielding = new Contender(session(1, 4), true);
        ByteSlice released =
                Codecs.encode(Codecs.of(Waiter.class), session(1, Timestamp.MAX.value(), 4));
        assertThat(Codecs.encode(Contender.CODEC, yielding)).isEqualTo(released);
        assertThat(Codecs.decode(Contender.CODEC, released)).isEqualTo(yielding);
        assertThat(Codecs.decode(Contender.MEMBER, released)).isEqualTo(session(1, 4));
    }

    private static <T> void assertRoundTrip(Codec<T> codec, T message) {
        ByteWriter out = new ByteWriter();
        codec.write(message, out);
        ByteReader in = new ByteReader(out.toSlice());
        assertThat(codec.read(in)).isEqualTo(message);
        in.expectEnd();
    }

    private Verdict waits(Waiter waiter, Blocker... blockers) {
        return detector.register(Contender.of(waiter), List.of(blockers), nowNanos, TTL_NANOS);
    }

    private static Verdict deadlock(Waiter... cycle) {
        return new Verdict.Deadlock(List.of(cycle));
    }

    private static Waiter transaction(long start) {
        return Waiter.of(new Timestamp(start));
    }

    private static Waiter session(int processId, long... starts) {
        return new Waiter(processId, Arrays.stream(starts).mapToObj(Timestamp::new).toList());
    }

    private static Blocker row(long start) {
        return new Blocker.RowHolder(new Timestamp(start));
    }
}
