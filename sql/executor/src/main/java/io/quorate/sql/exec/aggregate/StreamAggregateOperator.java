package io.quorate.sql.exec.aggregate;

import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.sql.exec.runtime.Evaluator;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.GroupKey;
import io.quorate.sql.exec.runtime.Operator;
import io.quorate.sql.exec.spill.Account;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.type.SqlType;
import org.jspecify.annotations.Nullable;

/// Aggregates an input in which the rows of each group are adjacent. It holds one group at a time and
/// returns it when the next begins.
public final class StreamAggregateOperator implements Operator {
    private final Operator input;
    private final PlanNode.Aggregate node;
    private final Evaluator[] groups;
    private final SqlType[] types;
    private final Frame frame;
    private @Nullable Account files;

    /// The first row of the next group, and its key.
    private @Nullable Object @Nullable [] pending;

    private @Nullable Object[] pendingKey = new Object[0];

    public StreamAggregateOperator(Operator input, PlanNode.Aggregate node, Frame frame) {
        this.input = input;
        this.node = node;
        this.groups = frame.evaluators(node.groups());
        this.types = node.groups().stream().map(key -> key.expr().type()).toArray(SqlType[]::new);
        this.frame = frame;
    }

    @Override
    public void expect(int rows) {
        input.expect(rows);
    }

    @Override
    public void open() {
        files = frame.run().workspace().spillable();
        input.open();
        advance();
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        @Nullable Object[] row = pending;
        if (row == null) {
            return null;
        }
        Account spill = Check.present(files, "the operator is open");
        GroupTable group = new GroupTable(node, node.sets().sets().getFirst(), 0, spill, frame);
        try {
            GroupKey key = new GroupKey(types, pendingKey);
            do {
                group.add(pendingKey, row);
                row = advance();
            } while (row != null && key.equals(new GroupKey(types, pendingKey)));
            Check.that(group.finish().isEmpty(), "a single group always fits");
            return group.next();
        } finally {
            group.close();
        }
    }

    private @Nullable Object @Nullable [] advance() {
        Cancellation.step();
        @Nullable Object[] row = input.next();
        if (row != null) {
            pendingKey = Evaluator.all(groups, frame, row);
        }
        pending = row;
        return row;
    }

    @Override
    public void close() {
        input.close();
        if (files != null) {
            files.close();
            files = null;
        }
    }
}
