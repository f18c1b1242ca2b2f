package io.quorate.sql.exec.scan;

import io.quorate.common.check.Check;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.exec.runtime.ExecutionContext;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.spill.Account;
import io.quorate.sql.type.value.HeapSize;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads the stored rows of a system view for one statement. From the second scan on, few rows are
/// kept in memory, so that a correlated subquery does not read the storage for each outer row.
final class StoredViewRows implements Frame.Resource {
    private static final int KEPT_ROWS_MAX = 256;

    private final SystemView.StoredRows source;
    private final Frame frame;
    private final Account account;
    private long scans;
    private @Nullable List<@Nullable Object[]> kept;

    private StoredViewRows(SystemView.StoredRows source, Frame frame) {
        this.source = source;
        this.frame = frame;
        account = frame.run().workspace().spillable();
    }

    static StoredViewRows of(SystemView.StoredRows source, Frame frame) {
        Frame statement = frame.innermostWith(List.of());
        return statement.kept(source, () -> new StoredViewRows(source, statement));
    }

    /// @param oid the value of the first column; null for all rows
    Stream<@Nullable Object[]> read(@Nullable Long oid) {
        // SERIALIZABLE would conflict with the writers of all rows.
        if (++scans == 2 && !frame.context().statement().validatesReads()) {
            kept = readIfFew();
        }
        return kept == null
                ? readStorage(oid)
                : kept.stream().filter(row -> oid == null || oid.equals(row[0]));
    }

    /// Returns all rows, or null if they are too many or too large to keep.
    private @Nullable List<@Nullable Object[]> readIfFew() {
        try (Stream<@Nullable Object[]> all = readStorage(null)) {
            List<@Nullable Object[]> rows = new ArrayList<>();
            for (Iterator<@Nullable Object[]> each = all.iterator(); each.hasNext(); ) {
                @Nullable Object[] row = each.next();
                if (rows.size() == KEPT_ROWS_MAX || !account.tryTake(HeapSize.of(row))) {
                    account.close();
                    return null;
                }
                rows.add(row);
            }
            return rows;
        }
    }

    private Stream<@Nullable Object[]> readStorage(@Nullable Long oid) {
        ExecutionContext context = frame.context();
        Schema schema = Check.present(context.system(), "a session reads the view").schema();
        Supplier<Stream<@Nullable Object[]>> read =
                () -> source.read(context.transaction(), schema, oid);
        return frame.run().hasSeveralChanges()
                ? context.statement().beforeStatement(read)
                : read.get();
    }

    @Override
    public void close() {
        account.close();
    }
}
