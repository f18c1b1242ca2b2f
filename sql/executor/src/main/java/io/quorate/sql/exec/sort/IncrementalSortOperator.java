package io.quorate.sql.exec.sort;

import io.quorate.sql.exec.row.RowOperators;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.Operator;
import io.quorate.sql.exec.runtime.RowOrder;
import io.quorate.sql.exec.spill.RowSource;
import io.quorate.sql.plan.PlanNode;
import org.jspecify.annotations.Nullable;

/// Sorts an input that is ordered by the first keys. It takes whole groups of rows that agree in those, several at a time
/// where they are small, and reads no further than it is asked.
public final class IncrementalSortOperator implements Operator {
    /// Fewer rows are not worth a sort of their own.
    private static final int BATCH_ROWS = 32;

    private final Operator input;
    private final PlanNode.IncrementalSort node;
    private final Frame frame;
    private final RowOrder order;
    private final RowOrder presorted;
    private int expectedRows;
    private long wantedRows;
    private long givenRows;
    private boolean isStarted;

    /// The first row of the next batch.
    private @Nullable Object @Nullable [] following;

    private @Nullable BoundedSorter sorter;
    private @Nullable RowSource sorted;

    public IncrementalSortOperator(Operator input, PlanNode.IncrementalSort node, Frame frame) {
        this.input = input;
        this.node = node;
        this.frame = frame;
        order = new RowOrder(node.keys());
        presorted = new RowOrder(node.keys().subList(0, node.presorted()));
    }

    @Override
    public void expect(int rows) {
        expectedRows = rows;
        // Only the row after a group shows that it has ended.
        input.expect(Math.clamp(rows + 1L, 1, Integer.MAX_VALUE));
    }

    @Override
    public void open() {
        wantedRows =
                BoundedSorter.wanted(
                        RowOperators.limit(node.limit(), frame),
                        RowOperators.offset(node.offset(), frame));
        input.open();
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        while (givenRows < wantedRows) {
            @Nullable Object[] row = sorted == null ? null : sorted.next();
            if (row != null) {
                givenRows++;
                return row;
            }
            if (!sortBatch()) {
                break;
            }
        }
        return null;
    }

    private boolean sortBatch() {
        closeBatch();
        @Nullable Object[] row = isStarted ? following : input.next();
        isStarted = true;
        if (row == null) {
            return false;
        }
        long least =
                expectedRows > givenRows
                        ? Math.min(BATCH_ROWS, expectedRows - givenRows)
                        : BATCH_ROWS;
        BoundedSorter rows =
                new BoundedSorter(
                        frame.run().workspace(),
                        order,
                        wantedRows == Long.MAX_VALUE ? wantedRows : wantedRows - givenRows);
        sorter = rows;
        @Nullable Object[] last = row;
        for (long count = 0; row != null; count++) {
            // A late row of a vector search begins a batch, so that no LIMIT changes its position.
            int step = presorted.compare(row, last);
            if (step < 0 || (step > 0 && count >= least)) {
                break;
            }
            rows.add(row);
            last = row;
            row = input.next();
        }
        following = row;
        sorted = rows.sorted();
        rows.note(frame.run(), node);
        return true;
    }

    private void closeBatch() {
        if (sorter != null) {
            sorter.close();
        }
        sorter = null;
        sorted = null;
    }

    @Override
    public void close() {
        closeBatch();
        following = null;
        input.close();
    }
}
