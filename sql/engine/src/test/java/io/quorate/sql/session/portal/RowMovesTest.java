package io.quorate.sql.session.portal;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.memory.MemoryAccount;
import io.quorate.common.memory.MemoryPool;
import org.junit.jupiter.api.Test;

final class RowMovesTest {
    private static final ByteSlice A = ByteSlice.utf8("a");
    private static final ByteSlice B = ByteSlice.utf8("b");

    private final RowMoves moves =
            new RowMoves(new MemoryAccount(new MemoryPool("session state", 64 << 10, null)));

    @Test
    void followsRowsThatSwapKeysInOneStatement() {
        moves.watch();
        moves.add(A, null);
        moves.add(B, null);
        moves.add(A, B);
        moves.add(B, A);
        assertThat(moves.follow(A, 0)).isEqualTo(B);
        assertThat(moves.follow(B, 0)).isEqualTo(A);
        assertThat(moves.follow(A, moves.now())).isEqualTo(A);
    }

    @Test
    void aFullLogServesOnlyLaterCursors() {
        moves.watch();
        for (int i = 0; i < 1_000; i++) {
            moves.add(A, null);
        }
        assertThat(moves.isCompleteSince(0)).isFalse();
        assertThat(moves.isCompleteSince(moves.now())).isTrue();
    }
}
