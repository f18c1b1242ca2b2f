package io.quorate.common.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.common.memory.MemoryAccount.Reservation;
import org.junit.jupiter.api.Test;

final class MemoryAccountTest {
    private static final long MIB = 1 << 20;

    private final MemoryPool parent = new MemoryPool("parent", 16 * MIB, null);
    private final MemoryPool child = new MemoryPool("child", 8 * MIB, parent);
    private final MemoryAccount account = new MemoryAccount(child);

    @Test
    void refusalNamesTheFullPoolAndLeavesRoomForSmallConsumers() {
        assertThatThrownBy(() -> account.reserve("a row", 8 * MIB))
                .hasMessage("a row exceeds the child limit of 7 MiB");
        new MemoryAccount(parent).reserve("a sort", 14 * MIB);
        assertThatThrownBy(() -> account.reserve("a row", 2 * MIB))
                .hasMessage("out of memory for a row: the parent limit of 14 MiB is reached");
        assertThat(child.heldBytes()).isZero();
        account.reserve("a row", MIB);
        assertThat(parent.heldBytes()).isEqualTo(15 * MIB);
    }

    @Test
    void closingReleasesEverythingOnce() {
        Reservation reservation = account.reserve("a row", 3 * MIB + 5);
        account.close();
        reservation.release();
        account.close();
        assertThat(parent.heldBytes()).isZero();
    }
}
