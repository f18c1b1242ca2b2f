package io.quorate.region.replica.concurrency;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionFaults;
import io.quorate.tso.api.Timestamp;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ReadGuardTest {
    private static final ByteSlice A = ByteSlice.utf8("a");
    private static final ByteSlice M = ByteSlice.utf8("m");

    private final ReadGuard guard =
            new ReadGuard(Timestamp.ZERO, new AtomicLong(), () -> {}, RegionFaults.NONE);

    @Test
    void newestReadNeverFalls() {
        guard.read(new Timestamp(20));
        guard.read(new Timestamp(10));
        assertThat(guard.newestRead()).isEqualTo(new Timestamp(20));
    }

    @Test
    void readerOfTheNewestVersionsIsNoTimestamp() {
        guard.read(Timestamp.MAX);
        assertThat(guard.newestRead()).isEqualTo(Timestamp.ZERO);
    }

    @Test
    void readerMeetsACommitWhoseTimestampIsNotKnown() {
        ReadGuard.Publication commit = guard.publish(List.of(A));
        assertThat(guard.obstacle(List.of(M, A), new Timestamp(10))).isSameAs(commit);
        assertThat(guard.obstacle(List.of(M), new Timestamp(10))).isNull();
        assertThat(guard.obstacle(new KeyRange(A, M), new Timestamp(10))).isSameAs(commit);
        assertThat(guard.obstacle(new KeyRange(A.successor(), null), new Timestamp(10))).isNull();
        assertThat(guard.obstacle(new KeyRange(M, A), new Timestamp(10))).isNull();
    }

    @Test
    void readerMeetsALoadAnywhereInItsRange() {
        ByteSlice inside = ByteSlice.utf8("f");
        Timestamp read = new Timestamp(10);
        ReadGuard.Publication load = guard.publish(new KeyRange(A, M));
        assertThat(guard.hasPublications()).isTrue();
        assertThat(guard.obstacle(List.of(M, inside), read)).isSameAs(load);
        assertThat(guard.obstacle(new KeyRange(inside, inside.successor()), read)).isSameAs(load);
        assertThat(guard.obstacle(new KeyRange(M, null), read)).isNull();
        guard.withdraw(load);
        assertThat(guard.hasPublications()).isFalse();
    }

    @Test
    void readerMeetsALargeCommitOnlyAtItsKeys() {
        Timestamp read = new Timestamp(10);
        List<ByteSlice> keys =
                IntStream.range(0, 200).mapToObj(i -> ByteSlice.utf8("f" + 2 * i)).toList();
        ReadGuard.Publication commit = guard.publish(keys);
        for (ByteSlice key : keys) {
            ByteSlice next = key.successor();
            assertThat(guard.obstacle(List.of(A, key), read)).isSameAs(commit);
            assertThat(guard.obstacle(new KeyRange(key, next), read)).isSameAs(commit);
            assertThat(guard.obstacle(List.of(next), read)).isNull();
            assertThat(guard.obstacle(new KeyRange(next, next.successor()), read)).isNull();
        }
        assertThat(guard.obstacle(new KeyRange(A, null), read)).isSameAs(commit);
        assertThat(guard.obstacle(new KeyRange(M, null), read)).isNull();
        guard.withdraw(commit);
        assertThat(guard.hasPublications()).isFalse();
    }

    @Test
    void readerBeforeTheCommitPasses() {
        ReadGuard.Publication commit = guard.publish(List.of(A));
        commit.willCommitAt(new Timestamp(21));
        assertThat(guard.obstacle(List.of(A), new Timestamp(20))).isNull();
        assertThat(guard.obstacle(List.of(A), new Timestamp(22))).isSameAs(commit);
    }

    @Test
    void readerMeetsEachPendingCommitOfAKey() {
        ReadGuard.Publication first = guard.publish(List.of(A, M));
        first.willCommitAt(new Timestamp(21));
        ReadGuard.Publication second = guard.publish(List.of(A));
        second.willCommitAt(new Timestamp(31));
        assertThat(guard.obstacle(List.of(A), new Timestamp(22))).isSameAs(first);
        assertThat(guard.obstacle(new KeyRange(A, M), new Timestamp(32))).isSameAs(second);
        guard.withdraw(first);
        assertThat(guard.obstacle(List.of(A, M), new Timestamp(22))).isNull();
        assertThat(guard.obstacle(List.of(A), new Timestamp(32))).isSameAs(second);
        guard.withdraw(second);
        assertThat(guard.hasPublications()).isFalse();
    }

    @Test
    void withdrawnCommitLetsReadersGo() {
        ReadGuard.Publication commit = guard.publish(List.of(A, M));
        guard.withdraw(commit);
        assertThat(commit.gone().isDone()).isTrue();
        assertThat(guard.obstacle(List.of(A, M), new Timestamp(10))).isNull();
    }
}
