package io.quorate.tso.oracle;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ReservedIdsTest {
    private final ReservedIds ids = new ReservedIds();

    @Test
    void consecutiveBlocksLeaveNoGap() {
        assertThat(ids.take(1, 1)).isNull();
        assertThat(ids.addAndTake(1, 100, 5, 2)).isEqualTo(100);
        assertThat(ids.take(1, 2)).isEqualTo(102);
        assertThat(ids.take(1, 2)).isNull();
        assertThat(ids.addAndTake(1, 105, 5, 2)).isEqualTo(104);
        assertThat(ids.take(1, 4)).isEqualTo(106);
        assertThat(ids.take(1, 1)).isNull();
    }

    @Test
    void aLaterTermSkipsWhatIsLeft() {
        ids.addAndTake(1, 100, 5, 1);
        assertThat(ids.take(3, 1)).isNull();
        assertThat(ids.addAndTake(3, 105, 5, 1)).isEqualTo(105);
        assertThat(ids.take(1, 1)).isNull();
    }

    @Test
    void anOvertakenBlockServesOnlyItsRequest() {
        assertThat(ids.addAndTake(1, 105, 5, 1)).isEqualTo(105);
        assertThat(ids.addAndTake(1, 100, 5, 1)).isEqualTo(100);
        assertThat(ids.take(1, 1)).isEqualTo(106);
    }
}
