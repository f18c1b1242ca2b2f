package io.quorate.sql.exec.coprocessor;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.sql.type.LazyValue;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.encoding.KeyEncoding;
import io.quorate.sql.type.value.Datums;
import io.quorate.sql.vector.Column;
import org.apache.datasketches.hll.HllSketch;

/// Tells about how many different values a column has.
final class ColumnSketch {
    /// 2^14 places: an error of 0.8 %, and 8 KiB.
    static final int BITS = 14;

    private final Column column;
    private final HllSketch sketch = new HllSketch(BITS);
    private final ByteWriter bytes = new ByteWriter(64);

    ColumnSketch(Column column) {
        this.column = column;
    }

    void update(int rows) {
        SqlType type = column.type();
        if (column.isNumber()) {
            for (int row = 0; row < rows; row++) {
                if (!column.isNull(row)) {
                    sketch.update(column.number(row));
                }
            }
        } else if (Datums.isComparable(type)) {
            // Equal neighbours are common, and cheaper to compare than to hash.
            String last = null;
            for (int row = 0; row < rows; row++) {
                LazyValue unread = column.unread(row);
                if (unread != null) {
                    sketch.update(unread.hash().toByteArray());
                    continue;
                }
                Object value = column.get(row);
                if (value != null && (last == null || !last.equals(value))) {
                    update(type, value);
                    last = value instanceof String text ? text : null;
                }
            }
        }
    }

    private void update(SqlType type, Object value) {
        boolean isPlainText = type.kind() == TypeKind.TEXT || type.kind() == TypeKind.VARCHAR;
        if (isPlainText && value instanceof String text && !text.isEmpty()) {
            sketch.update(text);
        } else {
            bytes.clear();
            KeyEncoding.encode(type, value, bytes);
            sketch.update(bytes.toByteArray());
        }
    }

    /// Empty where values have no order.
    ByteSlice toBytes() {
        return Datums.isComparable(column.type())
                ? ByteSlice.wrap(sketch.toCompactByteArray())
                : ByteSlice.EMPTY;
    }
}
