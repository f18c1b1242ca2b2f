package io.quorate.sql.integrity;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.error.QuorateException;
import io.quorate.region.internal.AttachedKeys;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.row.KeyText;
import io.quorate.sql.row.Keys;
import io.quorate.sql.row.LongPieces;
import io.quorate.sql.row.LongReference;
import io.quorate.txn.internal.StatementAccess;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Verifies that the committed rows of a table have exactly the pieces that their long values name.
final class PieceCheck {
    private final CheckedRows rows;

    /// The pieces of the last row that are not seen yet.
    private Iterator<ByteSlice> expected = Collections.emptyIterator();

    /// The first piece that the scan has passed without seeing it.
    private @Nullable ByteSlice missing;

    PieceCheck(CheckedRows rows) {
        this.rows = rows;
    }

    /// Throws XX001 for a missing or orphaned piece.
    void run(StatementAccess statement) {
        TableDescriptor table = rows.table();
        statement.scanWithAttached(Keys.ofIndex(table, table.primary()), this::visit);
        requireComplete();
    }

    private void visit(ByteSlice key, ByteSlice value) {
        if (AttachedKeys.isAttached(key)) {
            while (expected.hasNext()) {
                ByteSlice next = expected.next();
                if (next.equals(key)) {
                    return;
                }
                missing = missing == null ? next : missing;
            }
            throw corrupt("a piece of a long value belongs to no row", key);
        }
        requireComplete();
        try {
            if (LongReference.areIn(value)) {
                expected = LongPieces.keysOf(key, LongReference.allIn(value)).iterator();
            }
        } catch (CorruptBytes cause) {
            throw corrupt("a row cannot be decoded: " + cause.getMessage(), key);
        }
    }

    private void requireComplete() {
        if (missing != null || expected.hasNext()) {
            throw corrupt(
                    "a piece of a long value is missing",
                    missing != null ? missing : expected.next());
        }
    }

    private QuorateException corrupt(String problem, ByteSlice key) {
        KeyText keys = new KeyText(List.of(rows.table()), rows.format());
        return rows.corrupt(problem).withDetail("Row " + keys.of(AttachedKeys.ownerOf(key)) + ".");
    }
}
