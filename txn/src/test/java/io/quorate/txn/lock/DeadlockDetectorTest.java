package io.quorate.txn.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.Codec;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.WaitGraph.Blocker;
import io.quorate.txn.api.WaitGraph.Verdict;
import io.quorate.txn.api.WaitGraph.Waiter;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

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
        detector.remove(transaction(1));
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
    void sessionsAndTransactionsFormOneGraph() {
        waits(session(20, 2), row(1));
        waits(session(10, 1), new Blocker.Holder(20));
        assertThat(waits(session(20, 2), row(1)))
                .isEqualTo(deadlock(session(20, 2), session(10, 1)));
    }

    @Test
    void withoutTransactionsTheLongestWaiterGivesUp() {
        waits(session(1), new Blocker.Holder(2));
        assertThat(waits(session(2), new Blocker.Holder(1))).isEqualTo(WAIT);
        assertThat(waits(session(2), new Blocker.Holder(1))).isEqualTo(WAIT);
        assertThat(waits(session(1), new Blocker.Holder(2)))
                .isEqualTo(deadlock(session(1), session(2)));
    }

    @Test
    void aCycleThroughAQueueIsBrokenByOvertaking() {
        for (int round = 0; round < 2; round++) {
            assertThat(waits(session(1, 1), new Blocker.Holder(3))).isEqualTo(WAIT);
            assertThat(waits(session(2, 2), new Blocker.Holder(1))).isEqualTo(WAIT);
            assertThat(waits(session(3, 3), new Blocker.Queued(2)))
                    .isEqualTo(round == 0 ? WAIT : new Verdict.Overtake());
        }
    }

    @Test
    void messagesAreReadAsTheyWereWritten() {
        Codec<DetectorRequest> requests = DetectorCodecs.service().requests();
        List<Blocker> blockers = List.of(row(2), new Blocker.Holder(3), new Blocker.Queued(4));
        assertRoundTrip(requests, new DetectorRequest.Waits(session(1, 1, 9), blockers, 1_500));
        assertRoundTrip(requests, new DetectorRequest.WaitsNoMore(transaction(1)));
        for (Verdict verdict :
                List.of(WAIT, new Verdict.Overtake(), deadlock(session(1), transaction(2)))) {
            assertRoundTrip(DetectorCodecs.service().replies(), verdict);
        }
    }

    private static <T> void assertRoundTrip(Codec<T> codec, T message) {
        ByteWriter out = new ByteWriter();
        codec.write(message, out);
        ByteReader in = new ByteReader(out.toSlice());
        assertThat(codec.read(in)).isEqualTo(message);
        in.expectEnd();
    }

    private Verdict waits(Waiter waiter, Blocker... blockers) {
        return detector.register(waiter, List.of(blockers), nowNanos, TTL_NANOS);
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
