package io.quorate.sql.exec.spill;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.memory.HeapBudget;
import io.quorate.common.metrics.Metrics;
import io.quorate.region.api.KeyRange;
import io.quorate.sim.SimDisk;
import io.quorate.sim.SimRandom;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Scaled
final class KeySorterTest {
    private final SimRandom random = new SimRandom(Seeds.single(1));
    private final TemporaryFiles files = new TemporaryFiles(new SimDisk(random), new Metrics());
    private final NodeMemory memory =
            new NodeMemory(64 << 20, 64 << 20, HeapBudget.ofThisProcess());

    @ParameterizedTest
    @CsvSource({"64, 0", "64, 1", "64, 40000", "65536, 70000"})
    void theSortIsStableInMemoryAndOnDisk(int quotaKilobytes, int count) {
        List<Map.Entry<ByteSlice, Object>> expected = new ArrayList<>();
        List<Map.Entry<ByteSlice, Object>> sorted = new ArrayList<>();
        try (Workspace workspace = new Workspace(memory, files, quotaKilobytes << 10);
                KeySorter sorter = new KeySorter(workspace, 0)) {
            for (long i = 0; i < count; i++) {
                ByteSlice key = key();
                expected.add(Map.entry(key, i));
                sorter.add(key, ByteSlice.EMPTY, new Object[] {i});
            }
            assertThat(memory.heldBytes()).isLessThan(1100L * quotaKilobytes);
            for (KeyMerge entries = sorter.sorted(); entries.next(); ) {
                sorted.add(Map.entry(entries.key(), sorter.notesOf(entries)[0]));
            }
        }
        expected.sort(Map.Entry.comparingByKey());
        assertThat(sorted).isEqualTo(expected);
        assertThat(memory.heldBytes()).isZero();
    }

    @Test
    void aRunGivesEachKeyOfARangeOnce() {
        TreeSet<ByteSlice> keys = new TreeSet<>();
        while (keys.size() < 500) {
            keys.add(key());
        }
        try (SortedRun run = new SortedRun(memory, files, new FileQuota(FileQuota.UNLIMITED))) {
            keys.forEach(key -> run.add(key, ByteSlice.wrap(new byte[2_000])));
            run.finish();
            for (int i = 0; i < 100; i++) {
                List<ByteSlice> ends = List.of(key(), key()).stream().sorted().toList();
                KeyRange range = new KeyRange(ends.getFirst(), ends.getLast());
                Deque<ByteSlice> blocks = new ArrayDeque<>();
                for (ByteSlice from = range.start(); from != null; ) {
                    SortedRun.Batch batch =
                            run.read(new KeyRange(from, range.end()), random.nextInt(100_000));
                    blocks.addAll(batch.blocks());
                    from = batch.next();
                }
                List<ByteSlice> read = new ArrayList<>();
                for (KeyMerge entries = new KeyMerge(List.<KeyMerge.Blocks>of(blocks::poll), 0);
                        entries.next(); ) {
                    read.add(entries.key());
                }
                List<ByteSlice> wanted = List.copyOf(keys.subSet(range.start(), range.end()));
                assertThat(read.stream().filter(range::contains).toList()).isEqualTo(wanted);
                assertThat(read).hasSizeLessThan(wanted.size() + 40);
            }
        }
        assertThat(memory.heldBytes()).isZero();
    }

    /// Keys with long common prefixes, that differ in trailing zeros or consist of 0xff.
    private ByteSlice key() {
        byte[] key = new byte[1 + random.nextInt(24)];
        int usual = random.nextInt(2) - 1;
        for (int i = 0; i < key.length; i++) {
            key[i] = (byte) (random.chance(0.1) ? random.nextInt(3) - 1 : usual);
        }
        return ByteSlice.wrap(key);
    }
}
