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

/// Window functions: sorts the rows by partition and order, and computes one partition after the other.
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

    /// The first row of the next partition.
    private @Nullable Object @Nullable [] following;

    private @Nullable HeldRows rows;
    private @Nullable WindowPartition partition;
    private List<WindowValues> values = List.of();
    private int position;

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
    public void open() {
        offsets = node.calls().stream().map(call -> WindowBounds.Offsets.of(call, frame)).toList();
        Run run = frame.run();
        Sorter all = new Sorter(run.workspace(), wholeOrder);
        sorter = all;
        input.open();
        try {
            for (@Nullable Object[] row = input.next(); row != null; row = input.next()) {
                Cancellation.step();
                all.add(RowArrays.joined(row, Evaluator.all(keys, frame, row)));
            }
        } finally {
            input.close();
        }
        RowSource source = all.sorted();
        sorted = source;
        following = source.next();
        if (keys.length > 0) {
            run.note(node, Footprint.Kind.SORT, all.account());
        }
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        while (partition == null || position == partition.size()) {
            if (!beginPartition()) {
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
        return row;
    }

    private boolean beginPartition() {
        closePartition();
        RowSource source = sorted;
        @Nullable Object[] first = following;
        if (source == null || first == null) {
            return false;
        }
        HeldRows held = frame.run().workspace().holdRows();
        boolean isShared = sorter != null && sorter.keepsRows();
        rows = held;
        @Nullable Object[] row = first;
        while (row != null && partitionOrder.compare(first, row) == 0) {
            Cancellation.step();
            if (isShared) {
                held.addShared(row);
            } else {
                held.add(row);
            }
            row = source.next();
        }
        following = row;
        WindowPartition begun = new WindowPartition(held, new RowOrder(orderKeys), frame);
        partition = begun;
        position = 0;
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
        if (sorter != null) {
            sorter.close();
        }
        sorter = null;
        sorted = null;
        following = null;
    }
}
