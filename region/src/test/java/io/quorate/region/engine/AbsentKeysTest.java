package io.quorate.region.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import org.junit.jupiter.api.Test;

class AbsentKeysTest {
    private static final int KEYS = 5_000;

    private final AbsentKeys absent = new AbsentKeys();
    private int lookups;
    private int seeks;

    @Test
    void ascendingNewKeysNeedFewLookups() {
        for (int number = 0; number < KEYS; number++) {
            miss(number, true);
        }
        assertThat(lookups).isEqualTo(16);
        assertThat(seeks).isEqualTo(2);
    }

    @Test
    void seeksThatFindKeysBecomeRare() {
        for (int number = 0; number < KEYS; number++) {
            miss(number, false);
        }
        assertThat(lookups).isEqualTo(KEYS);
        assertThat(seeks).isEqualTo(10);
    }

    @Test
    void keysInAnotherOrderCauseNoSeek() {
        for (int number = KEYS; number > 0; number--) {
            miss(number, true);
        }
        assertThat(seeks).isZero();
    }

    private void miss(int number, boolean isEmptyAhead) {
        ByteSlice key = ByteSlice.of('k', number >> Byte.SIZE, number & 0xff);
        if (!absent.contains(key)) {
            lookups++;
            absent.addMiss(
                    key,
                    _ -> {
                        seeks++;
                        return isEmptyAhead;
                    });
        }
    }
}
