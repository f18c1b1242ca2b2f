package io.quorate.sql.exec.dml;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.sql.exec.load.TableLoad;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.Operator;
import io.quorate.sql.plan.PlanNode;
import org.jspecify.annotations.Nullable;

/// An INSERT whose rows go to a bulk load instead of the transaction. Its table has no foreign keys to check and no deferrable
/// constraints.
public final class LoadingInsert {
    private LoadingInsert() {}

    /// @param line see [TableLoad#add]
    public static void run(PlanNode.Insert node, Frame frame, TableLoad load, long line) {
        RowWriter writer = new RowWriter(node.table(), frame);
        Operator input = frame.operator(node.input());
        input.open();
        try {
            for (@Nullable Object[] given = input.next(); given != null; given = input.next()) {
                @Nullable Object[] row = writer.own(given);
                writer.check(row);
                ByteSlice key = load.newKey(row);
                load.add(key, row, writer.writerId(true), line);
                writer.noteInserted(row);
            }
        } finally {
            input.close();
        }
    }
}
