package io.quorate.txn.internal;

import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.txn.internal.Transaction.RowCursor;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads the first rows of cursors into lists, and closes the cursors.
public final class RowCursors {
    private RowCursors() {}

    /// Up to `rowsMax` rows. The caller bounds their size.
    public static List<KeyValue> take(RowCursor cursor, int rowsMax) {
        return Check.present(
                        takeEach(List.of(cursor), rowsMax, Long.MAX_VALUE), "there is no limit")
                .getFirst();
    }

    /// Up to `rowsMax` rows of each cursor. Null if they exceed `bytesMax` together.
    public static @Nullable List<List<KeyValue>> takeEach(
            List<RowCursor> cursors, int rowsMax, long bytesMax) {
        List<List<KeyValue>> all = new ArrayList<>(cursors.size());
        long bytes = 0;
        for (RowCursor cursor : cursors) {

            List<KeyValue> rows = new ArrayList<>();
            try (cursor) {
                while (rows.size() < rowsMax && bytes <= bytesMax) {
                    Cancellation.step();
                    KeyValue row = cursor.next();
                    if (row == null) {
                        break;
                    }
                    rows.add(row);
                    bytes += row.key().length() + row.value().length();
                }
            }
            all.add(rows);
        }
        return bytes > bytesMax ? null : all;
    }
}
