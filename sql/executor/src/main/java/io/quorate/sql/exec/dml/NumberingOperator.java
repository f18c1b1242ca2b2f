package io.quorate.sql.exec.dml;

import io.quorate.common.env.Cancellation;
import io.quorate.common.error.QuorateException;
import io.quorate.common.memory.StatementMemory;
import io.quorate.sql.exec.runtime.Evaluator;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.Operator;
import io.quorate.sql.function.CatalogLookup;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.ValueSize;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/// The projection that feeds an INSERT, where one column is a `nextval`. It computes the other columns of a batch first, and
/// then draws the batch's values together.
///
/// The sequence advances exactly as it would row by row: an INSERT reads all of its input before it checks a row, and after
/// an error here only the values that precede the error are drawn.
public final class NumberingOperator implements Operator {
    private static final int BATCH_ROWS = 4_096;
    private static final long BATCH_BYTES_MAX = 1 << 20;

    private final Operator input;
    private final Evaluator[] expressions;
    private final int position;
    private final SqlType type;
    private final Frame frame;
    private final Deque<@Nullable Object[]> batch = new ArrayDeque<>();
    private boolean isDrained;

    /// @param position of the `nextval`; no other expression, and nothing in the input, has side effects
    public NumberingOperator(Operator input, PlanNode.Project node, int position, Frame frame) {
        this.input = input;
        this.expressions = frame.evaluators(node.expressions());
        this.position = position;
        this.type = node.expressions().get(position).expr().type();
        this.frame = frame;
    }

    @Override
    public void open() {
        input.open();
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        if (batch.isEmpty() && !isDrained) {
            try {
                fill();
            } catch (QuorateException error) {
                number();
                throw error;
            }
            number();
        }
        return batch.poll();
    }

    /// A row joins the batch at the point where its value would be drawn.
    private void fill() {
        long bytes = 0;
        while (batch.size() < BATCH_ROWS && bytes < BATCH_BYTES_MAX) {
            Cancellation.step();
            @Nullable Object[] source = input.next();
            if (source == null) {
                isDrained = true;
                return;
            }
            @Nullable Object[] row = new Object[expressions.length];
            for (int i = 0; i < row.length; i++) {
                if (i == position) {
                    batch.add(row);
                } else {
                    row[i] = expressions[i].evaluate(frame, source);
                    bytes += ValueSize.estimate(row[i]);
                    StatementMemory.need(bytes);
                }
            }
        }
    }

    private void number() {
        CatalogLookup catalog = frame.call().catalog();
        catalog.expectSequenceValues(batch.size(), type);
        try {
            for (@Nullable Object[] row : batch) {
                row[position] = expressions[position].evaluate(frame, Evaluator.NO_ROW);
            }
        } finally {
            catalog.expectSequenceValues(0, type);
        }
    }

    @Override
    public void close() {
        batch.clear();
        input.close();
    }
}
