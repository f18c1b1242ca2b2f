package io.quorate.sql.exec.dml;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.Run;
import io.quorate.sql.row.LongPieces;
import io.quorate.sql.row.LongReference;
import io.quorate.sql.row.LongValue;
import io.quorate.sql.row.LongValueWriter;
import io.quorate.txn.internal.StatementAccess;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Keeps the pieces of long values in step with the rows that one statement writes: a row has exactly
/// the pieces that its references name.
final class PieceWriter {
    private final Run run;
    private final StatementAccess statement;
    private final LongValueWriter collector;

    /// The number of the table's columns. A row may have those of other scans behind them.
    private final int width;

    PieceWriter(int width, Frame frame) {
        this.width = width;
        run = frame.run();
        statement = frame.context().statement();
        collector = new LongValueWriter(frame.context().longValueBytesMin());
    }

    /// Returns what takes the long values while a row is encoded.
    LongValueWriter collector() {
        return collector;
    }

    /// Returns the references of the version that a write is about to replace.
    List<LongReference> storedIn(ByteSlice key, @Nullable Object[] oldRow) {
        if (!run.wideTargets().mayHave(key)) {
            return List.of();
        }
        // A function may have stored the same values in another form.
        if (!statement.isWrittenByNested(key)) {
            for (int i = 0; i < width; i++) {
                if (oldRow[i] instanceof LongValue stored && stored.rowKey().equals(key)) {
                    return stored.ofRow();
                }
            }
        }
        ByteSlice row = run.latest().constraints().getUnvalidated(key);
        return row == null ? List.of() : LongReference.allIn(row);
    }

    /// Deletes the pieces of a row, before the row itself.
    void delete(ByteSlice key, @Nullable Object[] oldRow) {
        deleteAll(key, storedIn(key, oldRow));
    }

    /// Writes the new pieces of the row that was encoded last, and deletes those that it no longer needs.
    ///
    /// @param stored the references of the version that it replaces
    void replace(ByteSlice key, List<LongReference> stored) {
        List<LongReference> kept = collector.references();
        if (!stored.isEmpty()) {
            deleteAll(
                    key,
                    stored.stream()
                            .filter(old ->
                                    kept.stream().noneMatch(each -> each.hash().equals(old.hash())))
                            .toList());
        }
        if (!kept.isEmpty()) {
            collector.writePieces(
                    key, stored, (pieceKey, piece) -> statement.writeWithRow(pieceKey, piece, key));
        }
    }

    private void deleteAll(ByteSlice key, List<LongReference> references) {
        if (!references.isEmpty()) {
            LongPieces.keysOf(key, references)
                    .forEach(pieceKey -> statement.writeWithRow(pieceKey, null, key));
        }
    }
}
