package io.quorate.sql.exec.spill;

import io.quorate.common.check.Check;
import io.quorate.common.memory.StatementMemory;
import io.quorate.sql.type.ValueSize;
import io.quorate.sql.type.value.HeapSize;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Sorts rows; equal ones stay in the order they came. Few are sorted as they are, many as
/// [bytes][PackedRows]. What memory does not hold goes to disk in sorted runs, which are merged.
public final class Sorter implements AutoCloseable {
    /// What sorting needs for each row: its place in a list that grows, and half of one in a copy.
    private static final int SLOT_BYTES = 12;

    /// So many are worth packing.
    private static final int PACKED_MIN = 4_096;

    /// @param level how often its rows were merged
    /// @param headBytes what its widest row takes while the run is merged; 0 if no row is wide
    private record Run(RowFile rows, int level, long headBytes) {}

    private final Account account;
    private final SortOrder order;
    private List<@Nullable Object[]> rows = new ArrayList<>();
    private long rowBytes;

    /// As in [Run], of the rows in memory.
    private long headBytes;

    /// Takes all rows once there are many.
    private @Nullable PackedRows packed;

    private final List<Run> runs = new ArrayList<>();

    /// @param order may throw to end the sort where it compares; packed rows are compared without it
    public Sorter(Workspace workspace, SortOrder order) {
        this.account = workspace.spillable();
        this.order = order;
    }

    public void add(@Nullable Object[] row) {
        if (packed != null) {
            pack(packed, row);
            return;
        }
        long bytes = HeapSize.of(row) + SLOT_BYTES;
        if (!account.tryTake(bytes)) {
            if (!rows.isEmpty() && order.hasKeys()) {
                pack(packAll(), row);
                return;
            }
            if (!rows.isEmpty()) {
                writeRun();
            }
            account.take(bytes);
        }
        rowBytes += bytes;
        rows.add(row);
        noteWidth(row);
        if (rows.size() == PACKED_MIN && order.hasKeys()) {
            packAll();
        }
    }

    private PackedRows packAll() {
        PackedRows target = new PackedRows(account, order);
        packed = target;
        List<@Nullable Object[]> all = rows;
        forgetRows();
        all.forEach(row -> pack(target, row));
        return target;
    }

    private void pack(PackedRows target, @Nullable Object[] row) {
        if (!target.tryAdd(row)) {
            writeRun();
            Check.that(target.tryAdd(row), "there is always room for one");
        }
        noteWidth(row);
    }

    /// A merge holds the next row of each run, and the block that it came from.
    private void noteWidth(@Nullable Object[] row) {
        long bytes = ValueSize.ofRow(row);
        if (bytes >= StatementMemory.LARGE_BYTES) {
            headBytes = Math.max(headBytes, 2 * bytes);
        }
    }

    private void forgetRows() {
        rows = new ArrayList<>();
        account.release(rowBytes);
        rowBytes = 0;
    }

    private void writeRun() {
        runs.add(new Run(packed == null ? writeRows() : packed.moveToFile(), 0, headBytes));
        headBytes = 0;
        mergeEqual();
    }

    private RowFile writeRows() {
        rows.sort(order);
        RowFile run = account.newFile();
        rows.forEach(run::add);
        run.finish();
        forgetRows();
        return run;
    }

    /// Keeps the number of runs small, at the price that each row is written once more for each level: as
    /// soon as there are enough of one level, they become one of the next.
    private void mergeEqual() {
        while (true) {
            int equal = 1;
            while (equal < runs.size()
                    && runs.get(runs.size() - 1 - equal).level() == runs.getLast().level()) {
                equal++;
            }
            if (equal < 2 || hasRoomBeside(equal)) {
                return;
            }
            mergeLast(equal);
        }
    }

    /// Whether one more run can be merged together with the last ones.
    private boolean hasRoomBeside(int count) {
        return count < account.workspace().runsMax()
                && headBytes(runs.subList(runs.size() - count, runs.size()))
                        < account.workspace().mergeBytesMax();
    }

    private static long headBytes(List<Run> some) {
        return some.stream().mapToLong(Run::headBytes).sum();
    }

    /// How many of the last runs can be merged at once.
    private int mergeable() {
        int count = Math.min(2, runs.size());
        while (count < runs.size() && hasRoomBeside(count)) {
            count++;
        }
        return count;
    }

    /// All rows in order. Asked for once, and then no more are added.
    public RowSource sorted() {
        if (runs.size() > mergeable() && !isMemoryEmpty()) {
            writeRun();
        }
        for (int together = mergeable(); runs.size() > together; together = mergeable()) {
            mergeLast(Math.min(together, runs.size() - together + 1));
        }
        RowSource last = packed == null ? sortedRows() : packed.sorted();
        return runs.isEmpty() ? last : new Merge(runs, isMemoryEmpty() ? null : last);
    }

    private RowSource sortedRows() {
        rows.sort(order);
        return new HeldRows.ListSource(rows);
    }

    private boolean isMemoryEmpty() {
        return packed == null ? rows.isEmpty() : packed.isEmpty();
    }

    /// The last ones are the smallest. The new run takes their place, so that equal rows keep their order.
    private void mergeLast(int count) {
        List<Run> merged = runs.subList(runs.size() - count, runs.size());
        int level = merged.getFirst().level() + 1;
        long widest = merged.stream().mapToLong(Run::headBytes).max().orElse(0);
        RowFile run = account.newFile();
        try (Merge merge = new Merge(merged, null)) {
            for (@Nullable Object[] row = merge.next(); row != null; row = merge.next()) {
                run.add(row);
            }
        }
        run.finish();
        merged.forEach(each -> each.rows().close());
        merged.clear();
        runs.add(new Run(run, level, widest));
    }

    public boolean isOnDisk() {
        return !runs.isEmpty();
    }

    /// Whether [#sorted] gives the rows that were added, which are in memory anyway.
    public boolean keepsRows() {
        return packed == null && !isOnDisk();
    }

    public Account account() {
        return account;
    }

    /// Also ends what [#sorted] gave. May be called again.
    @Override
    public void close() {
        rows = new ArrayList<>();
        packed = null;
        account.close();
    }

    private final class Merge implements RowSource {
        private final RowSource[] sources;
        private final @Nullable Object[][] heads;
        private final RunHeap heap;

        /// @param last rows in memory that came after those of all runs
        Merge(List<Run> merged, @Nullable RowSource last) {
            StatementMemory.need(headBytes(merged));
            sources = new RowSource[merged.size() + (last == null ? 0 : 1)];
            heads = new Object[sources.length][];
            for (int run = 0; run < sources.length; run++) {
                sources[run] =
                        last != null && run == merged.size() ? last : merged.get(run).rows().read();
                heads[run] = Check.present(sources[run].next(), "no run is empty");
            }
            heap =
                    new RunHeap(
                            sources.length,
                            (left, right) -> order.compare(heads[left], heads[right]));
        }

        @Override
        public @Nullable Object @Nullable [] next() {
            if (heap.isEmpty()) {
                return null;
            }
            int run = heap.first();
            @Nullable Object[] first = heads[run];
            @Nullable Object[] following = sources[run].next();
            if (following == null) {
                sources[run].close();
            } else {
                heads[run] = following;
            }
            heap.advanced(following != null);
            return first;
        }

        @Override
        public void close() {
            for (RowSource source : sources) {
                source.close();
            }
        }
    }
}
