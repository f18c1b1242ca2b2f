package io.quorate.sql.monitor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.env.Clock;
import io.quorate.common.trace.Breakdown;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.Test;

class StatementTableTest {
    private final LongAdder evictions = new LongAdder();
    private final StatementTable table = new StatementTable(new Ticks(), evictions);

    @Test
    void aFloodOfStatementsDoesNotEvictOneInUse() {
        for (int id = 2; id < 5_000; id++) {
            table.add(run(id, 1));
            table.add(run(1, 1));
        }
        assertThat(table.totals()).hasSizeBetween(900, StatementTable.ENTRIES_MAX);
        assertThat(evictions.sum() + table.totals().size()).isEqualTo(4_999);
        assertThat(table.totals())
                .filteredOn(totals -> totals.key().queryId() == 1)
                .extracting(totals -> totals.execution().count())
                .containsExactly(4_998L);
    }

    @Test
    void theTotalsOfNodesAddUpToThoseOfAllRuns() {
        StatementTable other = new StatementTable(new Ticks(), evictions);
        long[] millis = {2, 4, 4, 4, 5, 5, 7, 9};
        for (int i = 0; i < millis.length; i++) {
            (i < 3 ? table : other).add(run(1, millis[i]));
        }
        ByteWriter wire = new ByteWriter();
        StatementWire.SERVICE.replies().write(StatementWire.Reply.of(other.totals()), wire);
        var received = StatementWire.SERVICE.replies().read(new ByteReader(wire.toSlice()));
        assertThat(received.withWork()).isEqualTo(other.totals());
        assertThat(table.totals().getFirst().plus(received.totals().getFirst()).roundTrips())
                .isEqualTo(2L * millis.length);

        Timing sum = table.totals().getFirst().plus(received.totals().getFirst()).execution();
        assertThat(
                        new double[] {
                            sum.total(), sum.min(), sum.max(), sum.mean(), sum.standardDeviation()
                        })
                .containsExactly(new double[] {40, 2, 9, 5, 2}, within(1e-9));
    }

    @Test
    void concurrentRunsAreAllCounted() {
        try (ExecutorService threads = Executors.newFixedThreadPool(8)) {
            for (int thread = 0; thread < 8; thread++) {
                threads.execute(() -> {
                    for (int i = 0; i < 50_000; i++) {
                        table.add(run(1 + i / 5_000, 1));
                    }
                });
            }
        }
        assertThat(table.totals())
                .hasSize(10)
                .allMatch(each -> each.execution().count() == 40_000 && each.rows() == 40_000);
    }

    private static StatementRun run(long queryId, long millis) {
        return new StatementRun(
                new StatementKey(10, 5, queryId),
                "SELECT 1",
                null,
                -1,
                1,
                null,
                new StatementRun.Cost(
                        0,
                        millis * 1_000_000,
                        2,
                        new Breakdown(1, 2, 3, 4, 5, 6, 7, 1, 8, 2, 1, "newer_row"),
                        List.of()));
    }

    private static final class Ticks implements Clock {
        private long nanos;

        @Override
        public long nanos() {
            return ++nanos;
        }

        @Override
        public long bootNanos() {
            return nanos;
        }

        @Override
        public long wallMillis() {
            return 0;
        }
    }
}
