package io.quorate.region.testing;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.RowPrograms;
import org.jspecify.annotations.Nullable;

/// The program of test regions: lists the rows it is given, one a line, a few of them for each page.
public final class ListRows implements RowPrograms.Run {
    private final StringBuilder lines = new StringBuilder();
    private final int rowsMax;
    private int rows;
    private int memoLines;
    private int memoRows;

    /// The lines themselves.
    private record Lines(String lines, int rows) implements RowPrograms.Memo {
        @Override
        public long bytes() {
            return lines.length();
        }
    }

    /// @param program has as many bytes as a page has rows
    ListRows(ByteSlice program) {
        rowsMax = program.length();
    }

    @Override
    public boolean take(ByteSlice key, ByteSlice value) {
        lines.append(key.toUtf8()).append('=').append(value.toUtf8()).append('\n');
        return ++rows < rowsMax;
    }

    @Override
    public RowPrograms.Recall recall(RowPrograms.Memo memo) {
        Lines known = (Lines) memo;
        lines.append(known.lines());
        rows += known.rows();
        return rows < rowsMax ? RowPrograms.Recall.MORE : RowPrograms.Recall.ENOUGH;
    }

    @Override
    public void beginMemo() {
        memoLines = lines.length();
        memoRows = rows;
    }

    @Override
    public RowPrograms.Memo memo(RowPrograms.@Nullable Memo earlier) {
        return new Lines(lines.substring(memoLines), rows - memoRows);
    }

    @Override
    public ByteSlice result() {
        return ByteSlice.utf8(lines.toString());
    }
}
