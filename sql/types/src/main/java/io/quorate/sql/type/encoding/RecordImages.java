package io.quorate.sql.type.encoding;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.type.TypedDatum;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Compares rows by the binary forms of their fields, as `*=` does: 1.0 differs from 1.00, and `json` can be compared.
public final class RecordImages {
    private RecordImages() {}

    /// NULL equals NULL, and follows all other values.
    public static int compare(List<?> left, List<?> right) {
        for (int i = 0; i < Math.min(left.size(), right.size()); i++) {
            TypedDatum one = (TypedDatum) left.get(i);
            TypedDatum other = (TypedDatum) right.get(i);
            if (!one.type().sameTypeAs(other.type())) {
                throw new QuorateException(
                        ErrorCode.DATATYPE_MISMATCH,
                        "cannot compare dissimilar column types %s and %s at record column %d"
                                .formatted(one.type().format(), other.type().format(), i + 1));
            }
            ByteSlice a = imageOf(one);
            ByteSlice b = imageOf(other);
            int order =
                    a == null || b == null ? Boolean.compare(a == null, b == null) : a.compareTo(b);
            if (order != 0) {
                return order;
            }
        }
        if (left.size() != right.size()) {
            throw new QuorateException(
                    ErrorCode.DATATYPE_MISMATCH,
                    "cannot compare record types with different numbers of columns");
        }
        return 0;
    }

    private static @Nullable ByteSlice imageOf(TypedDatum field) {
        Object value = field.value();
        if (value == null) {
            return null;
        }
        ByteWriter image = new ByteWriter(16);
        TypeBinary.encode(field.type(), value, image);
        return image.intoSlice();
    }
}
