package io.quorate.sql.exec.spill;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.common.codec.ByteWriter;
import io.quorate.common.env.Disk.DiskFile;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.memory.HeapBudget;
import io.quorate.common.metrics.Metrics;
import io.quorate.sim.SimDisk;
import io.quorate.sim.SimRandom;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SorterTest {
    private static final int ROWS = 20_000;
    private static final long QUOTA_BYTES = 64 << 10;

    /// By the first value, a number.
    private record ByFirst(boolean hasKeys) implements SortOrder {
        @Override
        public int compare(@Nullable Object[] left, @Nullable Object[] right) {
            return Long.compare(number(left), number(right));
        }

        @Override
        public void writeKey(@Nullable Object[] row, ByteWriter out) {
            out.putLong(number(row) ^ Long.MIN_VALUE);
        }

        private static long number(@Nullable Object[] row) {
            return row[0] instanceof Long number ? number : Long.MIN_VALUE;
        }
    }

    private final SimRandom random = new SimRandom(1);
    private final SimDisk disk = new SimDisk(random);
    private final TemporaryFiles files = new TemporaryFiles(disk, new Metrics());
    private final NodeMemory memory = new NodeMemory(1 << 20, 1 << 20, HeapBudget.ofThisProcess());

    /// More runs than can be merged at once, and equal keys whose order must stay.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void runsAreMergedInOrder(boolean hasKeys) {
        try (Workspace workspace = new Workspace(memory, files, QUOTA_BYTES);
                Sorter sorter = new Sorter(workspace, new ByFirst(hasKeys))) {
            sortAndCheck(sorter);
            assertThat(sorter.isOnDisk()).isTrue();
            assertThat(sorter.account().peakBytes()).isLessThan(QUOTA_BYTES * 11 / 10);
        }
        assertThat(disk.files()).isEmpty();
        assertThat(memory.heldBytes()).isZero();
    }

    @Test
    void packedRowsTakeAFractionOfTheMemory() {
        long[] bytes = new long[2];
        for (int i = 0; i < 2; i++) {
            NodeMemory enough = new NodeMemory(64 << 20, 64 << 20, HeapBudget.ofThisProcess());
            try (Workspace workspace = new Workspace(enough, files, 32 << 20);
                    Sorter sorter = new Sorter(workspace, new ByFirst(i == 1))) {
                sortAndCheck(sorter);
                assertThat(sorter.isOnDisk()).isFalse();
                bytes[i] = sorter.account().heldBytes();
            }
            assertThat(enough.heldBytes()).isZero();
        }
        assertThat(bytes[1]).isLessThan(bytes[0] / 3);
    }

    private void sortAndCheck(Sorter sorter) {
        List<List<Object>> expected = new ArrayList<>();
        for (long i = 0; i < ROWS; i++) {
            long key = random.nextInt(500) - 250L;
            sorter.add(new Object[] {key, i, "row " + i});
            expected.add(List.of(key, i, "row " + i));
        }
        expected.sort(Comparator.comparingLong(row -> (Long) row.getFirst()));
        List<List<Object>> actual = new ArrayList<>();
        RowSource sorted = sorter.sorted();
        for (@Nullable Object[] row = sorted.next(); row != null; row = sorted.next()) {
            actual.add(List.of(row));
        }
        assertThat(actual).isEqualTo(expected);
    }

    @Test
    void heldRowsAreFoundByTheirPlace() {
        try (Workspace workspace = new Workspace(memory, files, QUOTA_BYTES)) {
            HeldRows rows = workspace.holdRows();
            for (long i = 0; i < ROWS; i++) {
                rows.add(new Object[] {i, "row " + i});
            }
            assertThat(rows.isOnDisk()).isTrue();
            for (int i = 0; i < 1000; i++) {
                long place = random.nextInt(ROWS);
                assertThat(rows.get(place)).containsExactly(place, "row " + place);
            }
        }
        assertThat(disk.files()).isEmpty();
    }

    @Test
    void aWorkspaceClosesTheAccountsThatOthersHaveLeftInAnyOrder() {
        try (Workspace workspace = new Workspace(memory, files, QUOTA_BYTES)) {
            List<Account> accounts = new ArrayList<>();
            for (int i = 0; i < 20; i++) {
                accounts.add(workspace.fixed());
                accounts.getLast().take(100);
            }
            for (int i = 0; i < 10; i++) {
                accounts.remove(random.nextInt(accounts.size())).close();
            }
            assertThat(memory.heldBytes()).isPositive();
        }
        assertThat(memory.heldBytes()).isZero();
    }

    @Test
    void aFullDiskEndsTheQueryOnly() {
        disk.limitBytes((256L << 20) + (1 << 20));
        try (Workspace workspace = new Workspace(memory, files, QUOTA_BYTES)) {
            HeldRows rows = workspace.holdRows();
            assertThatThrownBy(
                            () -> {
                                for (long i = 0; i < 100 * ROWS; i++) {
                                    rows.add(new Object[] {i, "row " + i});
                                }
                            })
                    .isInstanceOfSatisfying(
                            QuorateException.class,
                            error -> assertThat(error.code()).isEqualTo(ErrorCode.DISK_FULL));
        }
        assertThat(disk.files()).isEmpty();
    }

    @Test
    void rotInAFileIsFound() throws IOException {
        try (Workspace workspace = new Workspace(memory, files, QUOTA_BYTES)) {
            HeldRows rows = workspace.holdRows();
            for (long i = 0; i < ROWS; i++) {
                rows.add(new Object[] {i, "row " + i});
            }
            try (DiskFile file = disk.open(disk.files().getFirst())) {
                file.write(ByteBuffer.wrap(new byte[] {1, 2, 3}), 5000);
            }
            assertThatThrownBy(() -> rows.forEach(row -> assertThat(row).hasSize(2)))
                    .isInstanceOfSatisfying(
                            QuorateException.class,
                            error -> assertThat(error.code()).isEqualTo(ErrorCode.DATA_CORRUPTED));
        }
    }

    @Test
    void whatAnEarlierProcessLeftIsDeleted() throws IOException {
        disk.open(TemporaryFiles.FOLDER + "/7").close();
        files.clear();
        assertThat(disk.files()).isEmpty();
    }
}
