package io.quorate.sql.exec.sort;

import io.quorate.common.env.Cancellation;
import io.quorate.sql.algebra.AggregateCall.Order;
import io.quorate.sql.algebra.SortKey;
import io.quorate.sql.exec.runtime.Evaluator;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.Operator;
import io.quorate.sql.exec.runtime.RowArrays;
import io.quorate.sql.exec.runtime.RowOrder;
import io.quorate.sql.exec.spill.RowSource;
import io.quorate.sql.exec.spill.Sorter;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.Scalar;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Sorts one page of its input, and passes the rows before and after that page as they come. While
/// a row is sorted, the values of its keys precede it.
public final class PageSortOperator implements Operator {
    private final Operator input;
    private final PlanNode.PageSort node;
    private final Frame frame;
    private long rowsBeforePage;
    private long pageRows;
    private boolean isDrained;
    private @Nullable Sorter sorter;
    private @Nullable RowSource page;

    public PageSortOperator(Operator input, PlanNode.PageSort node, Frame frame) {
        this.input = input;
        this.node = node;
        this.frame = frame;
    }

    @Override
    public void expect(int rows) {
        input.expect(rows);
    }

    @Override
    public void open() {
        if (node.input() instanceof PlanNode.LockRows && frame.run().view() != null) {
            // A cursor must lock no row before its FETCH, so the rows have to come in order.
            frame.requireExactSearches();
            rowsBeforePage = Long.MAX_VALUE;
        } else {
            rowsBeforePage = count(node.offset(), 0);
            pageRows = count(node.limit(), Long.MAX_VALUE);
        }
        input.open();
    }

    /// Evaluates a number of rows. A bound on a rank may be negative.
    private long count(@Nullable Scalar count, long ifNull) {
        return count != null && frame.evaluate(count, Evaluator.NO_ROW) instanceof Long rows
                ? Math.max(0, rows)
                : ifNull;
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        if (rowsBeforePage > 0) {
            rowsBeforePage--;
            return nextOfInput();
        }
        if (page == null) {
            page = sortPage();
        }
        @Nullable Object[] row = page.next();
        return row == null
                ? nextOfInput()
                : Arrays.copyOfRange(row, node.keys().size(), row.length);
    }

    private RowSource sortPage() {
        List<SortKey> order = new ArrayList<>();
        for (Order key : node.order()) {
            order.add(
                    new SortKey(
                            order.size(), key.key().type(), key.descending(), key.nullsFirst()));
        }
        Sorter rows = new Sorter(frame.run().workspace(), new RowOrder(order));
        sorter = rows;
        Evaluator[] keys = frame.evaluators(node.keys());
        for (long count = 0; count < pageRows; count++) {
            Cancellation.step();
            @Nullable Object[] row = nextOfInput();
            if (row == null) {
                break;
            }
            rows.add(RowArrays.joined(Evaluator.all(keys, frame, row), row));
        }
        return rows.sorted();
    }

    private @Nullable Object @Nullable [] nextOfInput() {
        @Nullable Object[] row = isDrained ? null : input.next();
        isDrained = row == null;
        return row;
    }

    @Override
    public void close() {
        input.close();
        if (sorter != null) {
            sorter.close();
        }
        sorter = null;
        page = null;
    }
}
