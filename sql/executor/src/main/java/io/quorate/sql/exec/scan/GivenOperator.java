package io.quorate.sql.exec.scan;

import io.quorate.common.env.Cancellation;
import io.quorate.sql.exec.runtime.GivenRows;
import io.quorate.sql.exec.runtime.JoinKeys;
import io.quorate.sql.exec.runtime.Operator;
import io.quorate.sql.exec.spill.RowSource;
import io.quorate.sql.row.LongValueReader;
import org.jspecify.annotations.Nullable;

/// Passes on rows from outside.
public final class GivenOperator implements Operator {
    private final LongValueReader longValues;
    private GivenRows origin;
    private @Nullable RowSource rows;
    private boolean reusesRows;

    public GivenOperator(GivenRows origin, LongValueReader longValues) {
        this.longValues = longValues;
        this.origin = origin;
    }

    @Override
    public void restrict(int slot, JoinKeys keys) {
        origin = origin.restricted(slot, keys);
    }

    @Override
    public void reuseRows() {
        reusesRows = true;
    }

    @Override
    public void open() {
        rows = origin.open(longValues);
        if (reusesRows) {
            rows.reuseRows();
        }
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        Cancellation.step();
        RowSource open = rows;
        return open == null ? null : open.next();
    }

    @Override
    public void close() {
        RowSource open = rows;
        rows = null;
        if (open != null) {
            open.close();
        }
    }
}
