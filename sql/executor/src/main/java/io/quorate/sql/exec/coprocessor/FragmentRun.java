package io.quorate.sql.exec.coprocessor;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.error.QuorateException;
import io.quorate.common.memory.MemoryAccount;
import io.quorate.common.memory.MemoryPool;
import io.quorate.common.memory.StatementMemory;
import io.quorate.region.api.RowPrograms;
import io.quorate.region.api.RowPrograms.Memo;
import io.quorate.region.api.RowPrograms.Recall;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.function.resolve.Functions;
import io.quorate.sql.plan.Fragment;
import io.quorate.sql.row.ColumnSource;
import io.quorate.sql.row.RowColumns;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.ValueSize;
import io.quorate.sql.vector.Column;
import io.quorate.sql.vector.PackedColumn;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// One run of a fragment over a page of rows, batch by batch.
final class FragmentRun implements RowPrograms.Run {
    private static final int BATCH_ROWS = 1_024;

    /// The most values in all columns of a batch. A fragment with very many expressions has shorter batches.
    private static final int BATCH_VALUES_MAX = 1 << 20;

    /// A batch ends with about as many bytes of stored rows, and a page with as many bytes of result rows.
    static final long BYTES_MAX = 1L << 20;

    /// A row with more bytes of long values is left to the gateway, which can wait for memory.
    static final long LONG_BYTES_MAX = 16L << 20;

    /// Wider rows are not cached by a scan that returns them all: sending them costs more than reading them.
    private static final int EXPORTED_ROW_BYTES_MAX = 256;

    private final List<SqlType> keyTypes;
    private final List<ColumnSource> sources;
    private final RowColumns columns;
    private final List<Kernel> filter;
    private final List<RuntimeFilterKernel> sieves;
    private final Sink sink;
    private final MemoryPool memory;
    private final int[] selected;

    private final boolean returnsAllRows;

    /// The rows of the batch as they are stored, while a memo may be made of them.
    private final ByteSlice[] storedKeys;

    private final ByteSlice[] storedValues;

    /// The memo that was recalled last, and its column for each source.
    private @Nullable Memo recalled;

    private PackedColumn @Nullable [] recalledColumns;

    private int batchRows;
    private long batchBytes;

    private long computedBytes;
    private boolean wantsMore = true;
    private long rowsRead;
    private boolean hasGivenUp;

    /// The rows since the memo began, all still in the columns; -1 if some are not.
    private int memoRows = -1;

    /// What takes the rows that pass the filter.
    interface Sink {
        /// False where no further row is wanted.
        boolean take(int[] rows, int count);

        ByteSlice result(long rowsRead);

        /// Whether the result is short enough for another batch.
        boolean hasRoom();
    }

    FragmentRun(
            Fragment fragment, Functions functions, RowFunctions rowFunctions, MemoryPool memory) {
        this.memory = memory;
        int capacity = Math.clamp(BATCH_VALUES_MAX / columnCount(fragment), 1, batchRows(fragment));
        selected = new int[capacity];
        sources = fragment.columns();

        keyTypes = fragment.keyTypes();
        storedKeys = new ByteSlice[capacity];
        storedValues = new ByteSlice[capacity];
        columns = new RowColumns(fragment.keyTypes(), fragment.columns(), capacity);
        Column[] read = columns.columns();
        Kernels kernels = new Kernels(read, capacity, rowFunctions);
        filter = fragment.filter().stream().map(kernels::of).toList();
        sieves =
                fragment.keyFilters().stream()
                        .map(each -> new RuntimeFilterKernel(each, read))
                        .toList();
        sink =
                switch (fragment.output()) {
                    case Fragment.Output.Rows rows when rows.order().isEmpty() ->
                            new RowSink(rows, read);
                    case Fragment.Output.Rows rows -> new TopSink(rows, read, kernels);
                    case Fragment.Output.Groups groups -> new GroupSink(groups, functions, kernels);
                    case Fragment.Output.Sample _ ->
                            throw Check.unreachable("a sample has a run of its own");
                };
        returnsAllRows = sink instanceof RowSink && filter.isEmpty() && sieves.isEmpty();
    }

    /// No more than is wanted, where every row counts.
    private static int batchRows(Fragment fragment) {
        return fragment.filter().isEmpty()
                        && fragment.output() instanceof Fragment.Output.Rows rows
                        && rows.order().isEmpty()
                ? Math.clamp(rows.limit(), 1, BATCH_ROWS)
                : BATCH_ROWS;
    }

    /// An upper bound on the stored and computed columns of a batch, which is at least 1.
    private static int columnCount(Fragment fragment) {
        int count = 1 + fragment.columns().size() + Kernels.columnsFor(fragment.filter());
        if (fragment.output() instanceof Fragment.Output.Rows rows) {
            count += Kernels.columnsFor(rows.computed());
        } else if (fragment.output() instanceof Fragment.Output.Groups groups) {
            count += Kernels.columnsFor(groups.keys());
            for (Fragment.Call call : groups.calls()) {
                Expr filter = call.filter();
                count += Kernels.columnsFor(call.arguments());
                count += filter == null ? 1 : 1 + Kernels.columnsFor(List.of(filter));
            }
        }
        return count;
    }

    @Override
    public Recall recall(Memo memo, int from, int to) {
        if (memo != recalled) {
            recalled = memo;
            recalledColumns = ((CachedColumns) memo).select(sources);
        }
        PackedColumn[] packed = recalledColumns;
        if (packed == null) {
            return Recall.UNABLE;
        }
        memoRows = -1;
        for (int next = from; next < to && wantsMore; ) {
            int count = Math.min(selected.length - batchRows, to - next);
            for (int i = 0; i < packed.length; i++) {
                packed[i].unpack(next, count, columns.columns()[i], batchRows);
            }
            next += count;
            batchRows += count;
            if (batchRows == selected.length) {
                finishRows();
            }
        }
        return goesOn() ? Recall.MORE : Recall.ENOUGH;
    }

    @Override
    public boolean flush() {
        finishRows();
        return goesOn();
    }

    @Override
    public void beginMemo() {
        finishRows();
        memoRows = 0;
    }

    @Override
    public @Nullable Memo memo(@Nullable Memo earlier) {
        if (memoRows < 0 || hasGivenUp || returnsAllRows && isWide()) {
            return null;
        }
        CachedColumns own = CachedColumns.of(keyTypes, sources, columns.columns(), memoRows);
        return earlier == null
                ? own
                : own.withColumnsOf((CachedColumns) earlier, storedKeys, storedValues);
    }

    private boolean isWide() {
        long bytes = 0;
        for (Column column : columns.columns()) {
            for (int row = 0; row < memoRows; row++) {
                bytes += column.encodedBytes(row);
            }
        }
        return bytes > (long) EXPORTED_ROW_BYTES_MAX * memoRows;
    }

    @Override
    public void readAttachedWith(Function<ByteSlice, @Nullable ByteSlice> reader) {
        columns.readLongValuesWith(FragmentPrograms.longValues(reader));
    }

    @Override
    public boolean take(ByteSlice key, ByteSlice value) {
        long longBytes = columns.longBytesOf(value);
        if (longBytes > 0) {
            memoRows = -1;
        }
        if (longBytes > LONG_BYTES_MAX) {
            // Earlier rows may already satisfy a LIMIT.
            finishRows();
            hasGivenUp |= wantsMore;
            return false;
        }
        if (memoRows >= 0) {
            memoRows = memoRows == 0 || batchRows > 0 ? memoRows + 1 : -1;
            storedKeys[batchRows] = key;
            storedValues[batchRows] = value;
        }
        long bytes = columns.bytesOf(key, value) + longBytes;
        batchBytes += bytes;

        if (bytes >= BYTES_MAX) {
            // Decoded, a document can take thirty times as much.
            memoRows = -1;
            counted(() -> {
                columns.set(batchRows++, key, value);
                for (Column column : columns.columns()) {
                    if (column.unread(batchRows - 1) == null) {
                        StatementMemory.pin(ValueSize.estimate(column.get(batchRows - 1)));
                    }
                }

                return computeBatch();
            });
            return goesOn();
        }
        columns.set(batchRows++, key, value);
        if (batchRows < selected.length && batchBytes < BYTES_MAX) {
            return true;
        }
        return flush();
    }

    private boolean goesOn() {
        return wantsMore && computedBytes < BYTES_MAX && sink.hasRoom();
    }

    /// Rows that were taken and wait for a full batch.
    private void finishRows() {
        if (batchRows > 0) {
            counted(this::computeBatch);
        }
    }

    /// Large computed values end the page early, since groups may keep them.
    private void counted(BooleanSupplier batch) {
        try (MemoryAccount account = new MemoryAccount(memory)) {
            StatementMemory values = new StatementMemory(account);
            wantsMore &=
                    values.call(() -> {
                        boolean isOpen = batch.getAsBoolean();
                        computedBytes += values.peakBytes();
                        return isOpen;
                    });
        }
    }

    private boolean computeBatch() {
        for (int row = 0; row < batchRows; row++) {
            selected[row] = row;
        }
        int count = batchRows;
        batchRows = 0;
        batchBytes = 0;
        if (hasGivenUp) {
            return false;
        }
        try {
            int passed = Kernels.select(filter, selected, count);
            for (RuntimeFilterKernel sieve : sieves) {
                passed = sieve.select(selected, passed);
            }
            rowsRead += passed;
            return sink.take(selected, passed);
        } catch (QuorateException | ArithmeticException mistake) {
            // The gateway meets it again, or another one first.
            hasGivenUp = true;
            return false;
        }
    }

    @Override
    public ByteSlice result() {
        finishRows();
        return hasGivenUp ? ByteSlice.of(FragmentResult.GAVE_UP) : sink.result(rowsRead);
    }
}
