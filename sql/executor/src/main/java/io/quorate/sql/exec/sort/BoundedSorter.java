package io.quorate.sql.exec.sort;

import io.quorate.common.env.Cancellation;
import io.quorate.sql.exec.runtime.RowOrder;
import io.quorate.sql.exec.runtime.Run;
import io.quorate.sql.exec.spill.Account;
import io.quorate.sql.exec.spill.HeldRows;
import io.quorate.sql.exec.spill.RowSource;
import io.quorate.sql.exec.spill.Sorter;
import io.quorate.sql.exec.spill.Workspace;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.explain.Footprint;
import io.quorate.sql.type.value.HeapSize;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/// Sorts rows of which only the first are wanted; equal ones stay in the order they came. It keeps those in a heap, and
/// where memory does not hold so many, sorts all.
final class BoundedSorter implements AutoCloseable {
    /// A numbered row and its place in the queue.
    private static final int SLOT_BYTES = 32;

    /// A row with its number, which decides between equal ones.
    private record Numbered(@Nullable Object[] row, long number) {}

    private final Workspace workspace;
    private final RowOrder rowOrder;
    private final Comparator<Numbered> order;
    private final long wanted;
    private final Account memory;
    private final PriorityQueue<Numbered> queue;
    private long number;
    private @Nullable Sorter sorter;

    /// @param wanted at least 1; [Long#MAX_VALUE] for all
    BoundedSorter(Workspace workspace, RowOrder rowOrder, long wanted) {
        this.workspace = workspace;
        this.rowOrder = rowOrder;
        this.wanted = wanted;
        order =
                (left, right) -> {
                    int byKeys = rowOrder.compare(left.row(), right.row());
                    return byKeys != 0 ? byKeys : Long.compare(left.number(), right.number());
                };
        memory = workspace.spillable();
        queue = new PriorityQueue<>(order.reversed());
        sorter = wanted == Long.MAX_VALUE ? new Sorter(workspace, rowOrder) : null;
    }

    /// The rows that a LIMIT and an OFFSET read together.
    static long wanted(long limit, long offset) {
        return limit > Long.MAX_VALUE - offset ? Long.MAX_VALUE : offset + limit;
    }

    /// Whether a row with this value of the first key can still be among the wanted ones.
    boolean mayKeep(@Nullable Object value) {
        return queue.size() < wanted || !rowOrder.startsAfter(value, queue.element().row());
    }

    void add(@Nullable Object[] row) {
        Cancellation.step();
        if (sorter != null) {
            sorter.add(row);
            return;
        }
        if (queue.size() == wanted) {
            // Equal rows that come later stand behind.
            if (rowOrder.compare(row, queue.element().row()) >= 0) {
                return;
            }
            memory.release(bytesOf(queue.remove().row()));
        }
        if (memory.tryTake(bytesOf(row))) {
            queue.add(new Numbered(row, number++));
            return;
        }
        Sorter all = new Sorter(workspace, rowOrder);
        sorter = all;
        kept().forEach(all::add);
        queue.clear();
        memory.close();
        all.add(row);
    }

    private static long bytesOf(@Nullable Object[] row) {
        return HeapSize.of(row) + SLOT_BYTES;
    }

    private List<@Nullable Object[]> kept() {
        return queue.stream().sorted(order).<@Nullable Object[]>map(Numbered::row).toList();
    }

    /// The wanted rows in order, and perhaps more. Asked for once, and then no more are added.
    RowSource sorted() {
        return sorter == null ? new HeldRows.ListSource(kept()) : sorter.sorted();
    }

    /// Tells EXPLAIN ANALYZE what it needed.
    void note(Run run, PlanNode node) {
        if (sorter == null) {
            run.note(node, Footprint.Kind.TOP_ROWS, memory);
        } else {
            run.note(node, Footprint.Kind.SORT, sorter.account());
        }
    }

    @Override
    public void close() {
        queue.clear();
        memory.close();
        if (sorter != null) {
            sorter.close();
        }
    }
}
