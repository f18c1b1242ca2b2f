package io.quorate.sql.exec.window;

import io.quorate.common.env.Cancellation;
import io.quorate.sql.algebra.AggregateCall;
import io.quorate.sql.algebra.SortKey;
import io.quorate.sql.exec.runtime.Evaluator;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.Operator;
import io.quorate.sql.exec.runtime.RowArrays;
import io.quorate.sql.exec.runtime.RowOrder;
import io.quorate.sql.exec.runtime.Run;
import io.quorate.sql.exec.spill.HeldRows;
import io.quorate.sql.exec.spill.RowSource;
import io.quorate.sql.exec.spill.Sorter;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.Scalar;
import io.quorate.sql.plan.explain.Footprint;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Window functions: sorts the rows by partition and order unless they come so, and computes one partition after the other.
/// Where few rows are expected of a presorted input, it works on the start of a partition, and doubles that as needed.
///
/// While sorted, a row is followed by the values of its partition keys and order keys; when it leaves,
/// by the values of the calls.
public final class WindowOperator implements Operator {
    private final Operator input;
    private final PlanNode.Window node;
    private final Frame frame;
    private final Evaluator[] keys;
    private final List<SortKey> orderKeys;
    private final RowOrder partitionOrder;
    private final RowOrder wholeOrder;
    private List<WindowBounds.Offsets> offsets = List.of();
    private @Nullable Sorter sorter;
    private @Nullable RowSource sorted;

    /// The first row that `rows` does not hold.
    private @Nullable Object @Nullable [] following;

    private @Nullable HeldRows rows;
    private @Nullable WindowPartition partition;
    private List<WindowValues> values = List.of();
    private int position;

    /// How many rows of `partition` have their final values.
    private int computable;

    /// Whether `following` belongs to the same partition.
    private boolean isPartial;

    /// Null where whole partitions are read.
    private @Nullable WindowReach reach;

    private long expectedRows;
    private long givenRows;
    private long runBound = Long.MAX_VALUE;
    private boolean isStarted;
    private boolean isStopped;

    public WindowOperator(Operator input, PlanNode.Window node, Frame frame) {
        this.input = input;
        this.node = node;
        this.frame = frame;
        List<Scalar> all = new ArrayList<>(node.partition());
        all.addAll(node.orderKeys());
        this.keys = frame.evaluators(all);
        List<SortKey> sortKeys = sortKeys(node);
        int partitionKeys = node.partition().size();
        this.orderKeys = sortKeys.subList(partitionKeys, sortKeys.size());
        this.partitionOrder = new RowOrder(sortKeys.subList(0, partitionKeys));
        this.wholeOrder = new RowOrder(sortKeys);
    }

    private static List<SortKey> sortKeys(PlanNode.Window node) {
        List<SortKey> sortKeys = new ArrayList<>();
        for (Scalar key : node.partition()) {
            int slot = node.inputWidth() + sortKeys.size();
            sortKeys.add(new SortKey(slot, key.expr().type(), false, false));
        }
        for (AggregateCall.Order order : node.order()) {
            sortKeys.add(
                    new SortKey(
                            node.inputWidth() + sortKeys.size(),
                            order.key().type(),
                            order.descending(),
                            order.nullsFirst()));
        }
        return sortKeys;
    }

    @Override
    public void expect(int rows) {
        expectedRows = rows;
    }

    @Override
    public void open() {
        offsets = node.calls().stream().map(call -> WindowBounds.Offsets.of(call, frame)).toList();
        if (node.presorted()) {
            openPresorted();
        } else {
            sort();
        }
    }

    private void openPresorted() {
        PlanNode.RunCondition run = node.runCondition();
        if (run != null) {
            runBound =
                    frame.evaluate(run.bound(), Evaluator.NO_ROW) instanceof Long bound ? bound : 0;
            long rowsToStop = Math.clamp(runBound, 0, Integer.MAX_VALUE) + 1L;
            expectedRows = expectedRows == 0 ? rowsToStop : Math.min(expectedRows, rowsToStop);
        }
        reach = expectedRows == 0 ? null : WindowReach.of(node.calls(), offsets, frame);
        if (reach != null) {
            input.expect(Math.clamp(reach.rowsFor(expectedRows) + 1, 1, Integer.MAX_VALUE));
        }
        input.open();
    }

    private void sort() {
        Run run = frame.run();
        Sorter all = new Sorter(run.workspace(), wholeOrder);
        sorter = all;
        input.open();
        try {
            for (@Nullable Object[] row = nextOfInput(); row != null; row = nextOfInput()) {
                all.add(row);
            }
        } finally {
            input.close();
        }
        sorted = all.sorted();
        if (keys.length > 0) {
            run.note(node, Footprint.Kind.SORT, all.account());
        }
    }

    private @Nullable Object @Nullable [] nextOfInput() {
        Cancellation.step();
        @Nullable Object[] row = input.next();
        return row == null ? null : RowArrays.joined(row, Evaluator.all(keys, frame, row));
    }

    private @Nullable Object @Nullable [] nextSorted() {
        return sorted == null ? nextOfInput() : sorted.next();
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        while (isStopped || partition == null || position >= computable) {
            if (isStopped || !readPartition()) {
                return null;
            }
        }
        Cancellation.step();
        int width = node.inputWidth();
        @Nullable Object[] row = Arrays.copyOf(partition.row(position), width + values.size());
        for (int call = 0; call < values.size(); call++) {
            row[width + call] = values.get(call).at(position);
        }
        position++;
        givenRows++;
        PlanNode.RunCondition run = node.runCondition();
        isStopped = run != null && row[width + run.call()] instanceof Long rank && rank > runBound;
        return isStopped ? null : row;
    }

    /// Reads the next partition, or more of this one.
    private boolean readPartition() {
        @Nullable Object[] first = isStarted ? following : nextSorted();
        isStarted = true;
        if (first == null) {
            return false;
        }
        if (!isPartial) {
            closePartition();
            position = 0;
        }
        HeldRows held = frame.run().workspace().holdRows();
        if (rows != null) {
            for (@Nullable Object[] row : rows) {
                Cancellation.step();
                held.add(row);
            }
            rows.close();
        }
        rows = held;
        long wanted =
                reach == null
                        ? Long.MAX_VALUE
                        : Math.max(
                                2 * held.size(), reach.rowsFor(Math.max(expectedRows, givenRows)));
        boolean isShared = sorter != null && sorter.keepsRows();
        @Nullable Object[] row = first;
        do {
            Cancellation.step();
            if (isShared) {
                held.addShared(row);
            } else {
                held.add(row);
            }
            row = nextSorted();
            isPartial = row != null && partitionOrder.compare(first, row) == 0;
        } while (row != null && isPartial && held.size() < wanted);
        following = row;
        WindowPartition begun = new WindowPartition(held, new RowOrder(orderKeys), frame);
        partition = begun;
        computable = reach != null && isPartial ? reach.computable(begun) : begun.size();
        List<WindowValues> calls = new ArrayList<>();
        for (int call = 0; call < node.calls().size(); call++) {
            calls.add(valuesOf(node.calls().get(call), offsets.get(call), begun));
        }
        values = calls;
        return true;
    }

    private WindowValues valuesOf(
            PlanNode.FramedCall call, WindowBounds.Offsets callOffsets, WindowPartition of) {
        SortKey onlyKey = orderKeys.size() == 1 ? orderKeys.getFirst() : null;
        return WindowValues.of(
                call,
                of,
                () -> new WindowBounds(call.call().frame(), callOffsets, onlyKey, of, frame),
                frame);
    }

    private void closePartition() {
        if (rows != null) {
            rows.close();
        }
        rows = null;
        partition = null;
        values = List.of();
    }

    @Override
    public void close() {
        closePartition();
        if (node.presorted()) {
            input.close();
        }
        if (sorter != null) {
            sorter.close();
        }
        sorter = null;
        sorted = null;
        following = null;
    }
}
