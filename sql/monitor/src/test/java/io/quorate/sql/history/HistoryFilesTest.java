package io.quorate.sql.history;

import static io.quorate.sql.history.HistoryFiles.HOUR_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.Codecs;
import io.quorate.common.env.Disk;
import io.quorate.sim.SimDisk;
import io.quorate.sim.SimRandom;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HistoryFilesTest {
    private static final long START = 500_000 * HOUR_MILLIS;
    private static final String FIRST_FILE = "history/500000";

    private final SimDisk disk = new SimDisk(new SimRandom(1));
    private HistoryFiles files = new HistoryFiles(disk);

    @Test
    void stepsGrowWithAgeAndKeepTheirSumsForFourteenDays() throws IOException {
        for (int hour = 0; hour < 15 * 24; hour++) {
            for (long second : List.of(0, 10, 600)) {
                append(START + hour * HOUR_MILLIS + second * 1000, 1);
            }
        }
        assertThat(disk.files()).hasSize(14 * 24 + 1);
        assertThat(
                        steps().stream()
                                .collect(
                                        Collectors.groupingBy(Step::millis, Collectors.counting())))
                .isEqualTo(Map.of(10_000L, 3 * 3L, 300_000L, 46 * 2L, HOUR_MILLIS, 12 * 24L));
        assertThat(sum()).isEqualTo(3 * (14 * 24 + 1));
    }

    @Test
    void fullStepsFitTheStatedSize() {
        long stepBytes =
                Arrays.stream(Series.values()).mapToLong(each -> each.stepBytesMax() + 32L).sum();
        long steps =
                LongStream.rangeClosed(0, HistoryFiles.KEPT_HOURS)
                        .map(age -> HOUR_MILLIS / HistoryFiles.stepMillisAt(age))
                        .sum();
        long extraBytes =
                LongStream.rangeClosed(0, HistoryFiles.KEPT_HOURS)
                        .map(age -> StatementTexts.extraBytesMax(HistoryFiles.stepMillisAt(age)))
                        .sum();
        assertThat(steps * stepBytes + extraBytes).isLessThan(180_000_000);
        assertThat(360 * stepBytes + StatementTexts.extraBytesMax(Step.SHORTEST_MILLIS))
                .isLessThan(HistoryFiles.FILE_BYTES_MAX);
    }

    @Test
    void aTornStepIsCutOffWhereverItEnds() throws IOException {
        append(START, 1);
        long bytes = disk.usedBytes();
        append(START, 10);
        for (long kept = 0; kept < bytes; kept++) {
            try (Disk.DiskFile file = disk.open(FIRST_FILE)) {
                file.truncate(bytes + kept);
            }
            files = new HistoryFiles(disk);
            assertThat(sum()).isEqualTo(1);
            append(START, 10);
            assertThat(sum()).isEqualTo(11);
        }
    }

    @Test
    void aFlippedBitNeverGivesAWrongFigure() throws IOException {
        append(START, 1);
        long bytes = disk.usedBytes();
        append(START, 10);
        append(START, 100);
        for (int bit = 0; bit < 8 * bytes; bit++) {
            disk.flipBit(FIRST_FILE, bytes + bit / 8, bit % 8);
            assertThat(sum()).isIn(1L, 101L);
            disk.flipBit(FIRST_FILE, bytes + bit / 8, bit % 8);
        }
    }

    @Test
    void aFailedRewriteKeepsTheOldFile() throws IOException {
        appendHours(0, 3);
        disk.limitBytes(disk.usedBytes() + 5);
        assertThatIOException().isThrownBy(() -> append(START + 3 * HOUR_MILLIS, 10));
        disk.limitBytes(Long.MAX_VALUE);
        append(START + 3 * HOUR_MILLIS, 100);
        assertThat(sum()).isEqualTo(103);
        assertThat(disk.files()).hasSize(4);
    }

    @ParameterizedTest
    @ValueSource(ints = {-499_999, -30 * 24, -50, 10 * 24, 30 * 24})
    void aJumpOfTheClockNeitherDeletesNorCoarsens(int hours) throws IOException {
        appendHours(0, 100);
        append(START + (99 + hours) * HOUR_MILLIS, 1000);
        files = new HistoryFiles(disk);
        append(START + 99 * HOUR_MILLIS, 1);
        assertThat(sum() % 1000).as("what the right clock recorded").isEqualTo(101);
        assertThat(steps())
                .filteredOn(step -> step.startMillis() == START + 98 * HOUR_MILLIS)
                .extracting(Step::millis)
                .containsExactly(Step.SHORTEST_MILLIS);
    }

    @ParameterizedTest
    @ValueSource(ints = {-30 * 24, 30 * 24})
    void aGapCountsOnceTheNodeHasRunForADay(int gapHours) throws IOException {
        appendHours(0, 5);
        appendHours(gapHours, 24);
        assertThat(sum()).isEqualTo(29);
        appendHours(gapHours + 24, 1);
        assertThat(sum()).isEqualTo(25);
    }

    @Test
    void aFullStepKeepsTheHeaviestEntries() {
        Tally tally = new Tally(Series.CONTENTION, 1000);
        for (int i = 1; i <= 5000; i++) {
            tally.add(Entry.of(key(1, i), 1, 1L));
            tally.add(Entry.of(key(2, 0), i % 100, 1L));
        }
        List<Entry> kept = tally.take();
        assertThat(kept.getFirst()).isEqualTo(Entry.of(key(2, 0), 99, 5000L));
        assertThat(Codecs.encode(Codecs.list(Entry.class), kept).length()).isBetween(900, 1001);
    }

    @Test
    void thinnedKeysKeepTheirDistribution() {
        Tally tally = new Tally(Series.KEY_RANGES, 2000);
        tally.add(Entry.of(key(2, 0), 0, 3L));
        for (int i = 0; i < 10_000; i++) {
            tally.add(Entry.of(key(1, i * 7919 % 10_000), 0, 1L));
            tally.add(Entry.of(key(1, 7000), 0, 1L));
        }
        List<Entry> kept = tally.take();
        assertThat(kept).contains(Entry.of(key(2, 0), 0, 3L));
        assertThat(kept.getFirst()).isEqualTo(Entry.of(key(1, 7000), 0, 10_001L));
        assertThat(kept.stream().mapToLong(Entry::weight).sum()).isEqualTo(20_003);
        assertThat(
                        kept.stream()
                                .filter(each -> each.key().compareTo(key(1, 3000)) < 0)
                                .mapToLong(Entry::weight)
                                .sum())
                .isBetween(2500L, 3500L);
    }

    private static ByteSlice key(int index, int value) {
        return ByteSlice.of('t', 0, 0, 0, 1, 0, index, value >> 8, value & 0xff);
    }

    private void appendHours(int first, int count) throws IOException {
        for (int hour = first; hour < first + count; hour++) {
            append(START + hour * HOUR_MILLIS, 1);
        }
    }

    private void append(long startMillis, long count) throws IOException {
        files.append(
                List.of(
                        new Step(
                                Series.TABLES,
                                startMillis,
                                Step.SHORTEST_MILLIS,
                                List.of(Entry.of(key(1, 1), 0, count)))));
    }

    private List<Step> steps() throws IOException {
        List<Step> steps = new ArrayList<>();
        files.read(new HistoryQuery(Series.TABLES, 0, 2 * START, 0, Entry.ANY_ROLE), steps::add);
        return steps;
    }

    private long sum() throws IOException {
        return steps().stream()
                .flatMap(step -> step.entries().stream())
                .mapToLong(Entry::weight)
                .sum();
    }
}
