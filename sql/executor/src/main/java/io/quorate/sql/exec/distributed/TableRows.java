package io.quorate.sql.exec.distributed;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.Restart;
import io.quorate.sql.exec.coprocessor.FragmentResult;
import io.quorate.sql.exec.spill.RowSource;
import io.quorate.sql.row.LongValueReader;
import io.quorate.sql.type.SqlType;
import io.quorate.txn.internal.Transaction.Piece;
import io.quorate.txn.internal.Transaction.ProgramCursor;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Rows of a table as regions give them.
final class TableRows implements RowSource {
    private final ProgramCursor pieces;
    private final List<SqlType> types;
    private final int[] positions;
    private final int width;
    private final LongValueReader longValues;
    private @Nullable FragmentResult rows;
    private int row;
    private @Nullable Object @Nullable [] reused;

    /// @param types of the columns that the regions give
    /// @param positions of these columns in rows of this width
    TableRows(
            ProgramCursor pieces,
            List<SqlType> types,
            List<Integer> positions,
            int width,
            LongValueReader longValues) {
        this.longValues = longValues;
        this.pieces = pieces;
        this.types = types;
        this.positions = positions.stream().mapToInt(Integer::intValue).toArray();
        this.width = width;
    }

    @Override
    public void reuseRows() {
        reused = new Object[width];
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        while (rows == null || row == rows.count()) {
            Piece piece = pieces.next();
            if (piece == null) {
                return null;
            }
            rows = read(piece.result());
            row = 0;
        }
        @Nullable Object[] values = reused == null ? new Object[width] : reused;
        for (int i = 0; i < positions.length; i++) {
            values[positions[i]] = rows.columns()[i].getUnread(row);
        }
        row++;
        return values;
    }

    private FragmentResult read(ByteSlice result) {
        FragmentResult made = FragmentResult.read(types, result);
        if (made == null) {
            throw Restart.NEEDS_SESSION.error("a region leaves its rows to the gateway");
        }
        made.placeLongValues(longValues);
        return made;
    }

    @Override
    public void close() {
        pieces.close();
    }
}
