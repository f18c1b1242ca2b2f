package io.quorate.sql.session.copy;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.encoding.RowTextReader;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Reads one long line of COPY's text format in UTF-8 value by value, so that the line is never whole
/// in memory.
final class LongLine {
    /// The length of `\101` or `\x41`.
    private static final int ESCAPE_BYTES_MAX = 4;

    private final List<ColumnDescriptor> columns;
    private final char delimiter;
    private final ByteSlice nullText;
    private final RowTextReader reader;
    private final Consumer<@Nullable Object[]> onRow;
    private final @Nullable Object[] values;

    /// The end of the input so far, while it may be the null text or an incomplete escape.
    private ByteSlice undecided = ByteSlice.EMPTY;

    private int column;

    /// Whether `reader` has a part of the current value.
    private boolean isInValue;

    LongLine(
            CopyOptions options,
            List<ColumnDescriptor> columns,
            SessionFormat format,
            Consumer<@Nullable Object[]> onRow) {
        this.columns = columns;
        this.onRow = onRow;
        delimiter = options.delimiter();
        nullText = ByteSlice.utf8(options.nullText());
        reader = new RowTextReader(format);
        values = new Object[columns.size()];
    }

    /// Takes the next bytes of the line, which must not change afterwards. After the last, it passes
    /// on the row.
    void add(ByteSlice piece, boolean isLast) {
        ByteSlice raw = undecided.isEmpty() ? piece : undecided.concat(piece);
        int start = 0;
        int at = 0;
        while (at < raw.length()) {
            byte next = raw.get(at);
            if (next == delimiter) {
                endValue(raw.slice(start, at));
                start = at + 1;
            } else if (next == '\\' && !isLast && at + ESCAPE_BYTES_MAX > raw.length()) {
                break;
            }
            at += next == '\\' ? 2 : 1;
        }
        if (isLast) {
            endValue(raw.slice(start));
            if (column < columns.size()) {
                throw CopyDecoder.missingData(columns.get(column).name());
            }
            onRow.accept(values);
        } else if (isInValue || at - start > nullText.length()) {
            addText(raw.slice(start, at));
            undecided = raw.slice(at);
        } else {
            undecided = raw.slice(start);
        }
    }

    /// Returns the name of the column that is being read; null after the last.
    @Nullable String columnName() {
        return column < columns.size() ? columns.get(column).name() : null;
    }

    private void endValue(ByteSlice raw) {
        ColumnDescriptor current = current();
        if (isInValue || !raw.equals(nullText)) {
            addText(raw);
            values[column] = reader.finish(current.type());
        }
        isInValue = false;
        column++;
    }

    private void addText(ByteSlice raw) {
        reader.add(current().type(), CopyFields.unescape(raw));
        isInValue = true;
    }

    private ColumnDescriptor current() {
        if (column == columns.size()) {
            throw CopyDecoder.extraData();
        }
        return columns.get(column);
    }
}
