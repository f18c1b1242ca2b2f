package io.quorate.sql.exec.dml;

import io.quorate.common.env.Cancellation;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.Operator;
import io.quorate.sql.exec.spill.HeldRows;
import io.quorate.sql.plan.PlanNode;
import io.quorate.txn.internal.StatementAccess;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Reads the input of a change so that its scans, subqueries and stable functions do not see what the change writes.
final class ChangeInput {
    static final int BATCH_ROWS = 256;

    private ChangeInput() {}

    /// Alternates between reading a batch and acting on it, so that a large change keeps no copy of its input.
    static void inBatches(Operator input, Frame frame, Consumer<HeldRows> action) {
        input.open();
        try {
            boolean hasMore = true;
            while (hasMore) {
                try (HeldRows batch = frame.run().workspace().holdRows()) {
                    hasMore = frame.context().statement().beforeStatement(() -> fill(batch, input));
                    action.accept(batch);
                }
            }
        } finally {
            input.close();
        }
    }

    /// False at the end of the input.
    private static boolean fill(HeldRows batch, Operator input) {
        while (batch.size() < BATCH_ROWS) {
            Cancellation.step();
            @Nullable Object[] row = input.next();
            if (row == null) {
                return false;
            }
            batch.add(row);
        }
        return true;
    }

    /// Reads all rows before the first action, unless the plan [goes row by row][io.quorate.sql.exec.runtime.Run#goesRowByRow].
    static void forEach(
            PlanNode plan, Operator input, Frame frame, Consumer<@Nullable Object[]> action) {
        if (!frame.run().goesRowByRow(plan)) {
            try (HeldRows rows = frame.run().hold(input)) {
                rows.forEach(action);
            }
            return;
        }
        StatementAccess statement = frame.context().statement();
        Supplier<Optional<@Nullable Object[]>> next = () -> Optional.ofNullable(input.next());
        // COPY has written earlier rows by now, and a trigger may have.
        statement.beforeStatement(() -> {
            input.open();
            return input;
        });
        try {
            for (Optional<@Nullable Object[]> row = statement.beforeStatement(next);
                    row.isPresent();
                    row = statement.beforeStatement(next)) {
                action.accept(row.get());
            }
        } finally {
            input.close();
        }
    }
}
