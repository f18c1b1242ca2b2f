package io.quorate.sql.exec.distributed;

import io.quorate.sql.exec.spill.HeldRows;
import io.quorate.sql.exec.spill.RowSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The rows of several outputs, one after the other. Each goes once it is read.
final class CollectedRows implements RowSource {
    private final Deque<HeldRows> outputs;
    private @Nullable RowSource rows;

    CollectedRows(List<HeldRows> outputs) {
        this.outputs = new ArrayDeque<>(outputs);
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        while (!outputs.isEmpty()) {
            if (rows == null) {
                rows = outputs.getFirst().read();
            }
            @Nullable Object[] row = rows.next();
            if (row != null) {
                return row;
            }
            rows = null;
            outputs.removeFirst().close();
        }
        return null;
    }

    @Override
    public void close() {
        rows = null;
        outputs.forEach(HeldRows::close);
        outputs.clear();
    }
}
