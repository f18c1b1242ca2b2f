package io.quorate.sql.exec.distributed;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.exec.coprocessor.FragmentResult;
import io.quorate.sql.exec.spill.RowSource;
import io.quorate.sql.type.SqlType;
import io.quorate.txn.api.Transaction.Piece;
import io.quorate.txn.api.Transaction.ProgramCursor;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Rows of a table as regions give them.
final class TableRows implements RowSource {
    private final ProgramCursor pieces;
    private final List<SqlType> types;
    private final List<Integer> positions;
    private final int width;
    private @Nullable FragmentResult rows;
    private int row;

    /// @param types of the columns that the regions give
    /// @param positions of these columns in rows of this width
    TableRows(ProgramCursor pieces, List<SqlType> types, List<Integer> positions, int width) {
        this.pieces = pieces;
        this.types = types;
        this.positions = positions;
        this.width = width;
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
        @Nullable Object[] values = new Object[width];
        for (int i = 0; i < positions.size(); i++) {
            values[positions.get(i)] = rows.columns()[i].get(row);
        }
        row++;
        return values;
    }

    private FragmentResult read(ByteSlice result) {
        FragmentResult made = FragmentResult.read(types, result);
        if (made == null) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED, "a region leaves its rows to the gateway");
        }
        return made;
    }

    @Override
    public void close() {
        pieces.close();
    }
}
