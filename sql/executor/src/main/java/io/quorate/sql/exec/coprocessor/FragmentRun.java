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
import io.quorate.sql.function.resolve.Functions;
import io.quorate.sql.plan.Fragment;
import io.quorate.sql.row.ColumnSource;
import io.quorate.sql.row.RowColumns;
import io.quorate.sql.type.ValueSize;
import io.quorate.sql.vector.Column;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// One run of a fragment over a page of rows, batch by batch.
final class FragmentRun implements RowPrograms.Run {
    private static final int BATCH_ROWS = 1_024;

    /// A batch ends with about as many bytes of rows; and where values of any size are given, so does a page.
    private static final long BYTES_MAX = 1L << 20;

    /// A page ends once its groups hold this much.
    private static final long KEPT_BYTES_MAX = 4L << 20;

    private final List<ColumnSource> sources;

    /// Those whose values the result may have for each row that passes the filter.
    private final List<ColumnSource> given;

    private final RowColumns columns;
    private final List<Kernel> filter;
    private final List<RuntimeFilterKernel> sieves;
    private final Sink sink;
    private final MemoryPool memory;
    private final int[] selected;

    /// Whether the result grows with the size of values.
    private final boolean countsBytes;

    /// How many rows the result has at the most; 0 where it may have all.
    private final long rowsMax;

    private int batchRows;
    private long batchBytes;

    /// Of the rows that the result may have.
    private long givenBytes;

    private long longestRow;
    private long rowsRead;
    private boolean hasGivenUp;

    /// The rows since the memo began, all still in the columns; -1 if some are not.
    private int memoRows = -1;

    /// What takes the rows that pass the filter.
    interface Sink {
        /// False where no further row is wanted.
        boolean take(int[] rows, int count);

        ByteSlice result(long rowsRead);

        /// What it keeps of the values, where that is not known from the rows that it took.
        default long keptBytes() {
            return 0;
        }
    }

    FragmentRun(
            Fragment fragment, Functions functions, RowFunctions rowFunctions, MemoryPool memory) {
        this.memory = memory;
        int capacity = batchRows(fragment);
        selected = new int[capacity];
        sources = fragment.columns();

        given =
                fragment.output() instanceof Fragment.Output.Rows rows && !fragment.isBrief()
                        ? rows.slots().stream().map(sources::get).toList()
                        : List.of();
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
                    case Fragment.Output.Rows rows -> new TopSink(rows, read);
                    case Fragment.Output.Groups groups -> new GroupSink(groups, functions, kernels);
                    case Fragment.Output.Sample _ ->
                            throw Check.unreachable("a sample has a run of its own");
                };
        countsBytes =
                fragment.output() instanceof Fragment.Output.Rows rows
                        && !rows.slots().stream().allMatch(slot -> read[slot].isNumber());
        rowsMax =
                fragment.isBrief() && fragment.output() instanceof Fragment.Output.Rows rows
                        ? rows.limit()
                        : 0;
    }

    /// No more than is wanted, where every row counts.
    private static int batchRows(Fragment fragment) {
        return fragment.filter().isEmpty()
                        && fragment.output() instanceof Fragment.Output.Rows rows
                        && rows.order().isEmpty()
                ? Math.clamp(rows.limit(), 1, BATCH_ROWS)
                : BATCH_ROWS;
    }

    @Override
    public boolean readsKeys() {
        return columns.readsKeys();
    }

    @Override
    public Recall recall(Memo memo) {
        CachedColumns known = (CachedColumns) memo;
        if (!known.hasAll(sources)) {
            return Recall.UNABLE;
        }
        finishRows();
        memoRows = -1;
        long readBefore = rowsRead;
        boolean wantsMore = true;
        for (int from = 0; from < known.rows() && wantsMore; from += selected.length) {
            batchRows = Math.min(selected.length, known.rows() - from);
            known.unpack(sources, from, batchRows, columns.columns());
            wantsMore = finishBatch();
        }
        givenBytes += (rowsRead - readBefore) * known.rowBytes(given);
        return wantsMore && hasRoom() ? Recall.MORE : Recall.ENOUGH;
    }

    @Override
    public void beginMemo() {
        finishRows();
        memoRows = 0;
    }

    @Override
    public @Nullable Memo memo(@Nullable Memo earlier) {
        return memoRows < 0 || hasGivenUp
                ? null
                : CachedColumns.of(sources, columns.columns(), memoRows, (CachedColumns) earlier);
    }

    @Override
    public boolean take(ByteSlice key, ByteSlice value) {
        if (memoRows >= 0) {
            memoRows = memoRows == 0 || batchRows > 0 ? memoRows + 1 : -1;
        }
        long bytes = columns.bytesOf(key, value);
        batchBytes += bytes;
        if (countsBytes) {
            givenBytes += bytes;
            longestRow = Math.max(longestRow, bytes);
        }
        if (bytes >= BYTES_MAX) {
            // Decoded, a document can take thirty times as much.
            return counted(() -> {
                columns.set(batchRows++, key, value);
                for (Column column : columns.columns()) {
                    StatementMemory.pin(ValueSize.estimate(column.get(batchRows - 1)));
                }

                return computeBatch();
            })
                    && hasRoom();
        }
        columns.set(batchRows++, key, value);
        if (batchRows < selected.length && batchBytes < BYTES_MAX) {
            return true;
        }
        return finishBatch() && hasRoom();
    }

    /// Whether the result is surely short enough to go on.
    private boolean hasRoom() {
        return sink.keptBytes() < KEPT_BYTES_MAX
                && (givenBytes < BYTES_MAX || rowsMax > 0 && rowsMax * longestRow < BYTES_MAX);
    }

    /// Rows that were taken and wait for a full batch.
    private void finishRows() {
        if (batchRows > 0) {
            finishBatch();
        }
    }

    private boolean finishBatch() {
        return counted(this::computeBatch);
    }

    /// Large computed values end the page early, since groups may keep them.
    private boolean counted(BooleanSupplier batch) {
        try (MemoryAccount account = new MemoryAccount(memory)) {
            StatementMemory values = new StatementMemory(account);
            return values.call(() -> {
                boolean wantsMore = batch.getAsBoolean();
                givenBytes += values.peakBytes();
                return wantsMore;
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
