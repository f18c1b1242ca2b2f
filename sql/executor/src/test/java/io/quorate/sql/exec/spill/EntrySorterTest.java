package io.quorate.sql.exec.spill;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.memory.HeapBudget;
import io.quorate.common.metrics.Metrics;
import io.quorate.sim.SimDisk;
import io.quorate.sim.SimRandom;
import io.quorate.sql.exec.load.EntrySorter;
import io.quorate.sql.row.Keys;
import io.quorate.sql.row.TableRows.IndexEntry;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The entries of an inverted index come out in key order, however their rows arrive.
@Scaled
final class EntrySorterTest {
    private static final int ROWS = 3_000;

    private final SimRandom random = new SimRandom(Seeds.single(1));
    private final SimDisk disk = new SimDisk(random);
    private final TemporaryFiles files = new TemporaryFiles(disk, new Metrics());
    private final NodeMemory memory =
            new NodeMemory(64 << 20, 64 << 20, HeapBudget.ofThisProcess());

    @ParameterizedTest
    @CsvSource({"64, 0", "64, 0.1", "8192, 0", "8192, 0.1", "8192, 1"})
    void blocksAndSingleEntriesAreMerged(int quotaKilobytes, double lateShare) {
        List<IndexEntry> entries = new ArrayList<>();
        List<IndexEntry> late = new ArrayList<>();
        for (int row = 0; row < ROWS; row++) {
            List<IndexEntry> ofRow =
                    List.of(
                            entry(0, row),
                            entry(1 + random.nextInt(20), row),
                            entry(100 + random.nextInt(ROWS), row));
            if (random.chance(lateShare)) {
                late.addAll(0, ofRow);
            } else {
                entries.addAll(ofRow);
            }
        }
        entries.addAll(late);
        List<IndexEntry> sorted = new ArrayList<>();
        try (Workspace workspace = new Workspace(memory, files, quotaKilobytes << 10);
                EntrySorter sorter = new EntrySorter(workspace)) {
            entries.forEach(sorter::add);
            while (sorter.next()) {
                assertThat(sorter.isRepeated()).isFalse();
                sorted.add(
                        new IndexEntry(
                                sorter.key(), sorter.value(), false, entries.getFirst().termEnd()));
            }
        }
        entries.sort(Comparator.comparing(IndexEntry::key));
        assertThat(sorted).isEqualTo(entries);
        assertThat(disk.files()).isEmpty();
        assertThat(memory.heldBytes()).isZero();
    }

    /// Sorted one by one, each would take about 50 bytes.
    @Test
    void anEntryOfAFrequentTermTakesLittleMoreThanItsReference() {
        int count = 50_000;
        try (Workspace workspace = new Workspace(memory, files, 8 << 20);
                EntrySorter sorter = new EntrySorter(workspace)) {
            for (int row = 0; row < count; row++) {
                sorter.add(entry(row % 10, row));
            }
            assertThat(memory.heldBytes()).isLessThan(10L * count);
        }
    }

    private static IndexEntry entry(int term, int row) {
        ByteWriter key = new ByteWriter();
        key.putRaw(new byte[Keys.INDEX_PREFIX_BYTES]);
        key.putInt(term);
        int termEnd = key.length();
        key.putInt(row);
        // Some references are too long for a block, and some just fit.
        key.putRaw(new byte[row % 1_000 < 4 ? 250 + row % 1_000 : 0]);
        return new IndexEntry(key.toSlice(), ByteSlice.of(term % 7), false, termEnd);
    }
}
