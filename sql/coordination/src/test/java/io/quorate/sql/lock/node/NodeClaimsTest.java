package io.quorate.sql.lock.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.Clock;
import io.quorate.sql.lock.model.Claim;
import io.quorate.sql.lock.model.LockSpace;
import io.quorate.sql.lock.model.LockTag;
import io.quorate.sql.lock.model.TableLockMode;
import io.quorate.sql.lock.rpc.LockSync;
import io.quorate.tso.api.Timestamp;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class NodeClaimsTest {
    private static final LockTag TABLE = LockTag.relation(1);
    private static final TableLockMode WEAK = TableLockMode.ROW_EXCLUSIVE;

    @Test
    void aWeakLockThatRacesWithAMarkIsReportedWithItOrWaits() throws InterruptedException {
        for (int round = 0; round < 100; round++) {
            NodeClaims claims = new NodeClaims(LockSpace.TABLES, new StoppedClock());
            mark(claims, Map.of());
            Queue<Long> granted = new ConcurrentLinkedQueue<>();
            CountDownLatch started = new CountDownLatch(4);
            List<Thread> sessions =
                    IntStream.range(0, 4)
                            .mapToObj(id ->
                                    Thread.ofPlatform()
                                            .start(() -> {
                                                LocalClaim held =
                                                        claims.add(
                                                                new Session(id),
                                                                TABLE,
                                                                WEAK,
                                                                Claim.State.WAITING);
                                                started.countDown();
                                                granted.add(relockUntilMarked(claims, held).id);
                                            }))
                            .toList();
            started.await();
            mark(claims, Map.of(TABLE, WEAK.bit()));
            List<Claim> reported = claims.begin(false).sync().claims().get(TABLE);
            for (Thread session : sessions) {
                session.join();
            }
            assertThat(granted).hasSize(4).doesNotHaveDuplicates();
            assertThat(reported).extracting(Claim::id).containsAll(granted);
            assertThat(claims.list()).as("one held and one waiting for each session").hasSize(8);
        }
    }

    @Test
    void aReplyThatNewsHasOvertakenRemovesNoMark() {
        NodeClaims claims = new NodeClaims(LockSpace.TABLES, new StoppedClock());
        mark(claims, Map.of());
        NodeClaims.Report report = claims.begin(false);
        assertThat(claims.receive(stateOf(1, 3, Map.of(TABLE, WEAK.bit())))).isTrue();
        claims.finish(report, stateOf(1, 2, Map.of()));
        assertThat(claims.isContended(TABLE, WEAK)).isTrue();
    }

    @Test
    void newsOfAnotherTermRemovesNoMark() {
        NodeClaims claims = new NodeClaims(LockSpace.TABLES, new StoppedClock());
        mark(claims, Map.of(TABLE, WEAK.bit()));
        assertThat(claims.receive(stateOf(2, 9, Map.of()))).isFalse();
        assertThat(claims.isContended(TABLE, WEAK)).isTrue();
    }

    /// Returns the last claim that the node granted by itself.
    private static LocalClaim relockUntilMarked(NodeClaims claims, LocalClaim first) {
        LocalClaim held = first;
        while (true) {
            LocalClaim next = claims.add(held.owner, TABLE, WEAK, Claim.State.WAITING);
            if (!next.isLocal()) {
                return held;
            }
            claims.remove(List.of(held));
            held = next;
            Thread.yield();
        }
    }

    private static void mark(NodeClaims claims, Map<LockTag, Integer> modes) {
        claims.finish(claims.begin(true), stateOf(1, 1 + modes.size(), modes));
    }

    private static LockSync.Reply.Renewed stateOf(
            long term, long version, Map<LockTag, Integer> modes) {
        LockSync.Marks marks = new LockSync.Marks(version, true, modes);
        return new LockSync.Reply.Renewed(
                1, term, Timestamp.ZERO, Timestamp.MAX, marks, false, List.of(), null, null);
    }

    private record Session(int processId) implements LocalClaim.Owner {
        @Override
        public void advisoryLocksLost() {
            throw new AssertionError("it has none");
        }
    }

    private record StoppedClock(long nanos, long bootNanos, long wallMillis) implements Clock {
        StoppedClock() {
            this(0, 0, 0);
        }
    }
}
