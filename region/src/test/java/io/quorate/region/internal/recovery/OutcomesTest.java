package io.quorate.region.internal.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.CommitProtocol;
import io.quorate.region.api.LockKind;
import io.quorate.region.api.RowLock;
import io.quorate.region.format.LockRecord;
import io.quorate.region.format.WriteRecord;
import io.quorate.tso.api.Timestamp;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Each transaction here writes the keys `a` and `b`, of which `a` is the primary.
class OutcomesTest {
    private static final long FIRST = 0;
    private static final long ROLLED_BACK = 0;

    private final Outcomes outcomes = new Outcomes();
    private final Map<Long, LockRecord> byStart = new LinkedHashMap<>();

    @Test
    void aCompleteQueueCommitsInOrder() {
        for (String key : List.of("a", "b")) {
            lock(key, 14, 21, FIRST);
            lock(key, 12, 31, 21);
            lock(key, 10, 41, 31);
        }

        assertThat(commits()).containsExactly(21L, 31L, 41L);
    }

    @Test
    void anIncompleteTransactionRollsBackThoseBehindIt() {
        lock("a", 10, 21, FIRST);
        lock("a", 12, 31, 21);
        lock("a", 14, 41, 31);
        lock("b", 10, 21, FIRST);
        lock("b", 14, 41, 21);

        assertThat(commits()).containsExactly(21L, ROLLED_BACK, ROLLED_BACK);
    }

    @Test
    void aCommitAboveTheFloorRollsBackTheQueue() {
        lock("a", 10, 21, FIRST);
        lock("a", 12, 31, 21);
        lock("b", 12, 31, FIRST);
        committed(10, 23);

        assertThat(commits()).containsExactly(23L, ROLLED_BACK);
    }

    @Test
    void aCommitRecordProvesThoseAheadWhoseOtherKeysAreLost() {
        lock("a", 10, 19, FIRST);
        lock("a", 12, 31, 21);
        lock("a", 14, 41, 31);
        lock("a", 16, 51, 41);
        committed(14, 41);

        assertThat(commits()).containsExactly(21L, 31L, 41L, ROLLED_BACK);
    }

    private void lock(String key, long start, long minCommit, long queueFloor) {
        LockRecord lock =
                new LockRecord(
                        LockKind.PUT,
                        new Timestamp(start),
                        ByteSlice.utf8("a"),
                        3_000,
                        Timestamp.ZERO,
                        new Timestamp(minCommit),
                        ByteSlice.EMPTY,
                        RowLock.NO_KEY_UPDATE,
                        CommitProtocol.ASYNC,
                        key.equals("a") ? List.of(ByteSlice.utf8("b")) : List.of(),
                        false,
                        queueFloor == FIRST ? null : new Timestamp(queueFloor));
        byStart.put(start, lock);
        outcomes.add(ByteSlice.utf8(key), lock);
    }

    private void committed(long start, long commit) {
        outcomes.add(
                new Timestamp(commit),
                new WriteRecord(
                        WriteRecord.Kind.PUT, new Timestamp(start), false, ByteSlice.EMPTY));
    }

    /// Returns the outcomes in the order of the transactions' first locks.
    private List<Long> commits() {
        outcomes.decide();
        return byStart.values().stream()
                .map(outcomes::commitOf)
                .map(commit -> commit == null ? ROLLED_BACK : commit.value())
                .toList();
    }
}
