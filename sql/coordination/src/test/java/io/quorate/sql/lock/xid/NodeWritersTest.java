package io.quorate.sql.lock.xid;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tso.api.Timestamp;
import org.junit.jupiter.api.Test;

class NodeWritersTest {
    private final NodeWriters writers = new NodeWriters();

    @Test
    void aSharedNumberStaysUntilItsLastWriterEnds() {
        writers.add(5);
        writers.add(5);
        writers.end(5, Timestamp.ZERO);
        assertThat(writers.runningAt(new Timestamp(8))).containsExactly(5L);
        writers.end(5, new Timestamp(9));
        assertThat(writers.runningAt(new Timestamp(8))).containsExactly(5L);
        assertThat(writers.runningAt(new Timestamp(10))).isEmpty();
    }

    @Test
    void anOldSnapshotListsTheLowestNumberOfItsSecond() {
        commit(3 * NodeWriters.COMMITS_MAX, 1);
        assertThat(writers.knows(Timestamp.of(2_500, 2))).isTrue();
        assertThat(writers.runningAt(Timestamp.of(2_500, 2)))
                .containsExactly(Timestamp.of(2_000, 1).value());
    }

    @Test
    void theOldestSecondsAreForgotten() {
        commit(NodeWriters.COMMITS_MAX + NodeWriters.SECONDS_MAX + 1, 1_000);
        assertThat(writers.knows(Timestamp.of(1_000, 2))).isFalse();
        assertThat(writers.knows(Timestamp.of(1_000, 4))).isTrue();
    }

    private void commit(int count, long stepMillis) {
        for (int i = 1; i <= count; i++) {
            long number = Timestamp.of(i * stepMillis, 1).value();
            writers.add(number);
            writers.end(number, new Timestamp(number + 2));
        }
    }
}
