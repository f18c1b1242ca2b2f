package io.quorate.sql.exec.aggregate;

import io.quorate.common.env.Cancellation;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.exec.runtime.Evaluator;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.JoinKeys;
import io.quorate.sql.exec.runtime.Operator;
import io.quorate.sql.exec.spill.Account;
import io.quorate.sql.exec.spill.Partitions;
import io.quorate.sql.exec.spill.RowSource;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.explain.Footprint;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Groups rows in a hash table per grouping set. Groups come out set by set, in the order in which they
/// were first met.
///
/// Where there is no memory for a new group, the table goes on with the groups it has, and the rows of
/// all others go to disk, parted by hash. Once the table's groups are given away, each part is grouped
/// by a table of its own.
public final class AggregateOperator implements Operator {
    /// Rows that a table had no place for, each followed by its group's values.
    private record Rest(Partitions.Part rows, List<Integer> set, int level) {}

    private final Operator input;
    private final PlanNode.Aggregate node;
    private final Evaluator[] groups;
    private final Frame frame;
    private final Deque<GroupTable> tables = new ArrayDeque<>();
    private final Deque<Rest> rests = new ArrayDeque<>();
    private @Nullable Account files;
    private long peakBytes;
    private int batches;

    public AggregateOperator(Operator input, PlanNode.Aggregate node, Frame frame) {
        this.input = input;
        this.node = node;
        this.groups = frame.evaluators(node.groups());
        this.frame = frame;
    }

    @Override
    public void restrict(int slot, JoinKeys keys) {
        if (node.sets().isPlain()
                && slot < groups.length
                && node.groups().get(slot).expr() instanceof Expr.ColumnRef column) {
            input.restrict(column.slot(), keys);
        }
    }

    @Override
    public void open() {
        Account parts = frame.run().workspace().spillable();
        files = parts;
        List<GroupTable> all = new ArrayList<>();
        CallInput[] inputs = CallInput.allOf(node, frame);
        for (List<Integer> set : node.sets().sets()) {
            all.add(new GroupTable(node, set, 0, inputs, parts, frame));
        }
        SetTables several = all.size() > 1 ? new SetTables(all, inputs) : null;
        tables.addAll(all);
        @Nullable Object[] values = new Object[groups.length];
        input.reuseRows();
        input.open();
        try {
            if (all.size() == 1 && readsNoColumn()) {
                all.getFirst().addEmptyRows(input.skip(Long.MAX_VALUE));
            } else {
                for (@Nullable Object[] row = input.next(); row != null; row = input.next()) {
                    Cancellation.step();
                    Evaluator.all(groups, frame, row, values);
                    if (several == null) {
                        all.getFirst().add(values, row);
                    } else {
                        several.add(values, row);
                    }
                }
            }
        } finally {
            input.close();
        }
        all.forEach(this::finish);
        batches = 1;
    }

    /// Whether only the number of rows matters, as for `count(*)`.
    private boolean readsNoColumn() {
        for (PlanNode.GroupedCall call : node.calls()) {
            if (!call.arguments().isEmpty()
                    || !call.orderKeys().isEmpty()
                    || call.filter() != null) {
                return false;
            }
        }
        return groups.length == 0;
    }

    private void finish(GroupTable table) {
        for (Partitions.Part part : table.finish()) {
            rests.add(new Rest(part, table.set(), table.level() + 1));
        }
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        while (true) {
            GroupTable table = tables.peek();
            if (table == null) {
                if (rests.isEmpty()) {
                    return null;
                }
                group(rests.remove());
                continue;
            }
            @Nullable Object[] row = table.next();
            if (row != null) {
                return row;
            }
            tables.remove().close();
            peakBytes = Math.max(peakBytes, table.peakBytes());
        }
    }

    private void group(Rest rest) {
        batches++;
        Account parts = files;
        if (parts == null) {
            return;
        }
        GroupTable table = new GroupTable(node, rest.set(), rest.level(), parts, frame);
        tables.add(table);
        try (RowSource rows = rest.rows().read()) {
            for (@Nullable Object[] row = rows.next(); row != null; row = rows.next()) {
                Cancellation.step();
                int width = row.length - groups.length;
                table.add(Arrays.copyOfRange(row, width, row.length), Arrays.copyOf(row, width));
            }
        }
        rest.rows().close();
        finish(table);
    }

    @Override
    public void close() {
        tables.forEach(table -> {
            peakBytes = Math.max(peakBytes, table.peakBytes());
            table.close();
        });
        tables.clear();
        rests.clear();
        Account parts = files;
        files = null;
        if (parts != null) {
            long written = parts.writtenBytes();
            // As PostgreSQL, nothing is told of a single group but that it went to disk.
            Footprint.Kind kind = groups.length == 0 ? Footprint.Kind.LOOP : Footprint.Kind.GROUPS;
            frame.run()
                    .note(
                            node,
                            new Footprint(kind, peakBytes + parts.peakBytes(), written, batches));
            parts.close();
        }
    }
}
