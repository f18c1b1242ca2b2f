package io.quorate.sql.exec.sort;

import io.quorate.common.env.Cancellation;
import io.quorate.sql.exec.row.RowOperators;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.Operator;
import io.quorate.sql.exec.runtime.RowOrder;
import io.quorate.sql.exec.runtime.Run;
import io.quorate.sql.exec.spill.Account;
import io.quorate.sql.exec.spill.HeapSize;
import io.quorate.sql.exec.spill.RowSource;
import io.quorate.sql.exec.spill.Sorter;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.explain.Footprint;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/// Keeps the first `offset + limit` rows of the order and gives what follows the offset. Where memory
/// does not hold so many, all rows are sorted.
public final class TopRowsOperator implements Operator {
    /// A numbered row and its place in the queue.
    private static final int SLOT_BYTES = 32;

    /// A row with its number, which decides between equal ones.
    private record Numbered(@Nullable Object[] row, long number) {}

    private final Operator input;
    private final PlanNode.TopRows node;
    private final RowOrder rowOrder;
    private final Comparator<Numbered> order;
    private final Frame frame;
    private @Nullable Account account;
    private Iterator<Numbered> kept = List.<Numbered>of().iterator();
    private @Nullable Sorter sorter;
    private @Nullable RowSource sorted;
    private long left;

    public TopRowsOperator(Operator input, PlanNode.TopRows node, Frame frame) {
        this.input = input;
        this.node = node;
        this.rowOrder = new RowOrder(node.keys());
        this.order =
                (left, right) -> {
                    int byKeys = rowOrder.compare(left.row(), right.row());
                    return byKeys != 0 ? byKeys : Long.compare(left.number(), right.number());
                };
        this.frame = frame;
    }

    @Override
    public void open() {
        long offset = RowOperators.offset(node.offset(), frame);
        long limit = RowOperators.limit(node.limit(), frame);
        long wanted = limit > Long.MAX_VALUE - offset ? Long.MAX_VALUE : offset + limit;
        input.open();
        try {
            if (wanted > 0) {
                read(wanted);
            }
        } finally {
            input.close();
        }
        for (left = wanted; offset > 0 && left > 0; offset--) {
            Cancellation.step();
            if (next() == null) {
                left = 0;
            }
        }
    }

    private void read(long wanted) {
        Account memory = frame.run().workspace().spillable();
        account = memory;
        PriorityQueue<Numbered> queue = new PriorityQueue<>(order.reversed());
        long number = 0;
        for (@Nullable Object[] row = input.next(); row != null; row = input.next()) {
            Cancellation.step();
            if (queue.size() == wanted) {
                // Equal rows that come later stand behind.
                Numbered last = queue.element();
                if (rowOrder.compare(row, last.row()) >= 0) {
                    continue;
                }
                queue.remove();
                memory.release(bytesOf(last.row()));
            }
            if (!memory.tryTake(bytesOf(row))) {
                sortAll(queue, row);
                return;
            }
            queue.add(new Numbered(row, number++));
        }
        kept = inOrder(queue).iterator();
        frame.run().note(node, Footprint.Kind.TOP_ROWS, memory);
    }

    private static long bytesOf(@Nullable Object[] row) {
        return HeapSize.of(row) + SLOT_BYTES;
    }

    private List<Numbered> inOrder(PriorityQueue<Numbered> queue) {
        List<Numbered> rows = new ArrayList<>(queue);
        rows.sort(order);
        return rows;
    }

    /// Goes on with those kept so far, the next row and all that follow.
    private void sortAll(PriorityQueue<Numbered> queue, @Nullable Object[] next) {
        Run run = frame.run();
        Sorter rows = new Sorter(run.workspace(), new RowOrder(node.keys()));
        sorter = rows;
        inOrder(queue).forEach(each -> rows.add(each.row()));
        queue.clear();
        if (account != null) {
            account.close();
        }
        for (@Nullable Object[] row = next; row != null; row = input.next()) {
            Cancellation.step();
            rows.add(row);
        }
        sorted = rows.sorted();
        run.note(node, Footprint.Kind.SORT, rows.account());
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        if (left == 0) {
            return null;
        }
        left--;
        if (sorted != null) {
            return sorted.next();
        }
        return kept.hasNext() ? kept.next().row() : null;
    }

    @Override
    public void close() {
        if (account != null) {
            account.close();
        }
        if (sorter != null) {
            sorter.close();
        }
        kept = List.<Numbered>of().iterator();
        sorted = null;
        left = 0;
    }
}
