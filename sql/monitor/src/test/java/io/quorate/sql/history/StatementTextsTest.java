package io.quorate.sql.history;

import static io.quorate.sql.history.HistoryFiles.HOUR_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.sim.SimDisk;
import io.quorate.sim.SimRandom;
import io.quorate.sql.history.StatementSeries.Detail;
import io.quorate.sql.monitor.StatementKey;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// Statements in the files of the history, whose second sum counts their calls.
class StatementTextsTest {
    private static final long START = 500_000 * HOUR_MILLIS;
    private static final String FILE = "history/500000";
    private static final Codec<StatementKey> KEY = Codecs.of(StatementKey.class);
    private static final Codec<Detail> DETAIL = Codecs.of(Detail.class);

    private final SimDisk disk = new SimDisk(new SimRandom(1));

    @Test
    void aTextIsStoredOnceAndFoundFromALaterPeriod() throws IOException {
        append(START, statements(100, 1));
        long first = disk.usedBytes();
        append(START + 10_000, statements(100, 1));
        assertThat(disk.usedBytes() - first).isLessThan(first / 20);
        assertThat(read(START + 10_000)).containsExactlyInAnyOrderElementsOf(statements(100, 1));
    }

    @Test
    void theCallsOfALostTextCountForTheRest() throws IOException {
        append(START, statements(3, 1));
        append(START + 10_000, statements(3, 1));
        disk.flipBit(FILE, 100, 0);
        assertThat(read(START)).extracting(StatementTextsTest::queryIdOf).containsOnly(0L);
        assertThat(calls()).isEqualTo(3);
    }

    @Test
    void coarseStepsKeepTheHeaviestStatementsAndAllCalls() throws IOException {
        append(START, statements(200, 200));
        append(START + 10_000, statements(200, 200));
        for (int hour = 1; hour <= 50; hour++) {
            append(START + hour * HOUR_MILLIS, List.of());
        }
        assertThat(calls()).isEqualTo(400);
        assertThat(read(START)).extracting(StatementTextsTest::queryIdOf).contains(200L, 0L);
        assertThat(disk.usedBytes()).isLessThan(45_000);
    }

    @Test
    void aRoleSeesItsOwnRestButNotThatOfAllRoles() {
        List<Entry> kept = StatementSeries.fit(statements(300, 300), 8_000, Entry::bytes);
        assertThat(kept.stream().mapToLong(Entry::bytes).sum()).isLessThanOrEqualTo(8_000);
        assertThat(kept.stream().mapToLong(entry -> entry.sum(1)).sum()).isEqualTo(300);
        HistoryQuery ofRole = new HistoryQuery(Series.STATEMENTS, 0, 1, 0, 20_290);
        assertThat(kept)
                .filteredOn(ofRole::admits)
                .singleElement()
                .matches(entry -> queryIdOf(entry) == 0 && entry.sum(1) == 1);
    }

    /// Returns one call each of long statements, whose weights are their query ids.
    private static List<Entry> statements(int count, int roles) {
        return LongStream.rangeClosed(1, count)
                .mapToObj(id -> {
                    long role = 20_000 + id % roles;
                    Detail detail = new Detail("role " + role, "shop", id + "x".repeat(900), null);
                    return new Entry(
                            Codecs.encode(KEY, new StatementKey(role, 1, id)),
                            role,
                            Codecs.encode(DETAIL, detail),
                            0,
                            List.of(id, 1L));
                })
                .toList();
    }

    private static long queryIdOf(Entry entry) {
        return Codecs.decode(KEY, entry.key()).queryId();
    }

    /// Appends a step as a process does that has just started.
    private void append(long startMillis, List<Entry> entries) throws IOException {
        Step step = new Step(Series.STATEMENTS, startMillis, Step.SHORTEST_MILLIS, entries);
        new HistoryFiles(disk).append(List.of(step));
    }

    private List<Entry> read(long sinceMillis) throws IOException {
        List<Entry> entries = new ArrayList<>();
        new HistoryFiles(disk)
                .read(
                        new HistoryQuery(
                                Series.STATEMENTS, sinceMillis, 2 * START, 0, Entry.ANY_ROLE),
                        step -> entries.addAll(step.entries()));
        return entries;
    }

    private long calls() throws IOException {
        return read(START).stream().mapToLong(entry -> entry.sum(1)).sum();
    }
}
