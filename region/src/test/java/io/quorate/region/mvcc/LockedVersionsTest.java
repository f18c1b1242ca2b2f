package io.quorate.region.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.KeyRange;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LockedVersionsTest {
    private static final ByteSlice ROW = ByteSlice.wrap(new byte[10_000]);

    private final LockedVersions versions = new LockedVersions(35_000);
    private final HeldLocks term = new HeldLocks(() -> 0, versions, false);

    @Test
    void theOldestRowsGoAtTheMemoryLimit() {
        IntStream.range(0, 5).forEach(key -> term.newPredecessors().keep(ByteSlice.of(key), ROW));

        assertThat(IntStream.range(0, 5).filter(key -> take(term, key))).containsExactly(2, 3, 4);
    }

    @Test
    void aRowServesOneCommit() {
        term.newPredecessors().keep(ByteSlice.of(1), ROW);

        assertThat(take(term, 1)).isTrue();
        assertThat(take(term, 1)).isFalse();
    }

    @Test
    void aRowServesNeitherAnotherTermNorOtherBoundaries() {
        term.newPredecessors().keep(ByteSlice.of(1), ROW);
        term.newPredecessors().keep(ByteSlice.of(2), ROW);

        assertThat(take(new HeldLocks(() -> 0, versions, false), 1)).isFalse();
        term.keepOnly(KeyRange.ALL);
        assertThat(take(term, 2)).isFalse();
    }

    private static boolean take(HeldLocks leader, int key) {
        return leader.newPredecessors().takeKept(ByteSlice.of(key)) != null;
    }
}
