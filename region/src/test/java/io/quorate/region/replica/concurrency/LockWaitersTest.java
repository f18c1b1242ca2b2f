package io.quorate.region.replica.concurrency;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.CommitProtocol;
import io.quorate.region.api.LockInfo;
import io.quorate.region.api.LockKind;
import io.quorate.region.api.RegionError;
import io.quorate.region.api.RowLock;
import io.quorate.region.replica.concurrency.LockWaiters.Claim;
import io.quorate.region.replica.concurrency.LockWaiters.Waiter;
import io.quorate.region.replica.concurrency.LockWaiters.Wake;
import io.quorate.tso.api.Timestamp;
import java.util.List;
import org.junit.jupiter.api.Test;

class LockWaitersTest {
    private static final ByteSlice KEY = ByteSlice.utf8("k");
    private static final Timestamp FIRST = new Timestamp(2);
    private static final Timestamp SECOND = new Timestamp(4);

    private final Latches latches = new Latches();
    private final LockWaiters waiters = new LockWaiters(latches);

    @Test
    void oneIsWokenAtATimeTheOldestTransactionFirst() {
        Waiter second = enlist(KEY, SECOND, RowLock.UPDATE, RowLock.UPDATE);
        Waiter first = enlist(KEY, FIRST, RowLock.UPDATE, RowLock.UPDATE);
        waiters.wakeFirst(KEY);
        assertThat(first.wake().peek()).isEqualTo(new Wake.Released(true, null));
        assertThat(second.wake().isDone()).isFalse();
        waiters.wakeFirst(KEY);
        assertThat(second.wake().isDone()).isTrue();
        assertThat(waiters.isEmpty()).isTrue();
    }

    @Test
    void oneThatLeftIsNotWoken() {
        Waiter first = enlist(KEY, FIRST, RowLock.UPDATE, RowLock.UPDATE);
        Waiter second = enlist(KEY, SECOND, RowLock.UPDATE, RowLock.UPDATE);
        waiters.delist(first);
        waiters.wakeFirst(KEY);
        assertThat(first.wake().isDone()).isFalse();
        assertThat(second.wake().isDone()).isTrue();
    }

    @Test
    void allAreSentAwayTogether() {
        RegionError error = new RegionError.NotLeader(null);
        Waiter first = enlist(KEY, FIRST, RowLock.UPDATE, RowLock.UPDATE);
        Waiter second = enlist(ByteSlice.utf8("l"), SECOND, RowLock.UPDATE, RowLock.UPDATE);
        waiters.rerouteAll(error);
        assertThat(first.wake().peek()).isEqualTo(new Wake.Rerouted(error));
        assertThat(second.wake().peek()).isEqualTo(new Wake.Rerouted(error));
        assertThat(waiters.isEmpty()).isTrue();
    }

    @Test
    void allThatCanShareTheLockAreWokenTogether() {
        Waiter first = enlist(KEY, FIRST, RowLock.SHARE, RowLock.UPDATE);
        Waiter second = enlist(KEY, SECOND, RowLock.NO_KEY_UPDATE, RowLock.UPDATE);
        Waiter third = enlist(KEY, new Timestamp(6), RowLock.KEY_SHARE, RowLock.UPDATE);
        waiters.wakeFirst(KEY);
        assertThat(List.of(first, second, third))
                .map(each -> each.wake().isDone())
                .containsExactly(true, false, true);
    }

    @Test
    void oneBehindASharerTakesNobodysTurn() {
        Waiter first = enlist(KEY, FIRST, RowLock.UPDATE, RowLock.KEY_SHARE);
        Waiter second = enlist(KEY, SECOND, RowLock.NO_KEY_UPDATE, RowLock.NO_KEY_UPDATE);
        waiters.wakeFirst(KEY);
        assertThat(List.of(first, second)).allMatch(each -> each.wake().isDone());
    }

    @Test
    void aPrewriteIsWokenOutOfTurnButKeepsOthersBehindItWaiting() {
        Waiter first =
                enlist(KEY, new Claim(FIRST, RowLock.UPDATE, Claim.Kind.PREWRITE), RowLock.UPDATE);
        Waiter second = enlist(KEY, SECOND, RowLock.UPDATE, RowLock.UPDATE);
        Waiter third =
                enlist(
                        KEY,
                        new Claim(new Timestamp(6), RowLock.UPDATE, Claim.Kind.PREWRITE),
                        RowLock.UPDATE);

        waiters.wakeFirst(KEY);

        assertThat(first.wake().peek()).isEqualTo(new Wake.Released(true, null));
        assertThat(second.wake().isDone()).isFalse();
        assertThat(third.wake().peek()).isEqualTo(new Wake.Released(false, null));
    }

    private Waiter enlist(ByteSlice key, Timestamp start, RowLock wanted, RowLock held) {
        return enlist(key, new Claim(start, wanted, Claim.Kind.SEVERAL_KEYS), held);
    }

    private Waiter enlist(ByteSlice key, Claim claim, RowLock held) {
        Timestamp holder = Timestamp.ZERO;
        LockInfo blocking =
                new LockInfo(
                        key,
                        LockKind.PESSIMISTIC,
                        holder,
                        key,
                        1,
                        holder,
                        FIRST,
                        held,
                        CommitProtocol.TWO_PHASE,
                        List.of());
        return waiters.enlist(blocking, claim);
    }
}
