package io.quorate.sql.exec.runtime;

import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.explain.Meter;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Counts and times another operator for EXPLAIN ANALYZE.
public final class MeasuredOperator implements Operator {
    private final Operator inner;
    private final Meter meter;
    private final Meter.Count count;
    private long nanos;
    private boolean gaveRow;

    public MeasuredOperator(Operator inner, Meter meter, PlanNode node) {
        this.inner = inner;
        this.meter = meter;
        this.count = meter.of(node);
    }

    /// The operator itself, for callers that need to know its kind.
    public static Operator unwrap(Operator operator) {
        return operator instanceof MeasuredOperator measured ? measured.inner : operator;
    }

    @Override
    public void restrict(int slot, JoinKeys keys) {
        inner.restrict(slot, keys);
    }

    @Override
    public void expect(int rows) {
        inner.expect(rows);
    }

    @Override
    public void reuseRows() {
        inner.reuseRows();
    }

    @Override
    public void open() {
        count.addRun();
        long start = meter.nowNanos();
        inner.open();
        took(start);
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        long start = meter.nowNanos();
        @Nullable Object[] row = inner.next();
        took(start);
        if (!gaveRow) {
            gaveRow = true;
            count.addNanosToFirstRow(nanos);
        }
        if (row != null) {
            count.addRow();
        }
        return row;
    }

    @Override
    public void cutOff(int slot, Predicate<@Nullable Object> isWanted) {
        inner.cutOff(slot, isWanted);
    }

    @Override
    public long skip(long rows) {
        long start = meter.nowNanos();
        long skipped = inner.skip(rows);
        took(start);
        gaveRow = true;
        count.addNanosToFirstRow(nanos);
        for (long i = 0; i < skipped; i++) {
            count.addRow();
        }
        return skipped;
    }

    private void took(long start) {
        long passed = meter.nowNanos() - start;
        nanos += passed;
        count.addNanos(passed);
    }

    @Override
    public void close() {
        inner.close();
    }
}
