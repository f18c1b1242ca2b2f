package io.quorate.sql.session.prepared;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.memory.StatementMemory;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.ValueSize;
import io.quorate.sql.type.encoding.TypeBinary;
import io.quorate.sql.type.encoding.TypeText;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decodes the parameters of a Bind message.
public final class ParameterValues {
    private ParameterValues() {}

    public static @Nullable Object[] decode(
            List<SqlType> types,
            List<@Nullable ByteSlice> values,
            boolean[] binary,
            SessionFormat format) {
        @Nullable Object[] parameters = new Object[values.size()];
        long bytes = 0;
        for (int i = 0; i < parameters.length; i++) {
            ByteSlice value = values.get(i);
            if (value != null) {
                parameters[i] =
                        binary[i]
                                ? fromBinary(types.get(i), value, format, i + 1)
                                : fromText(types.get(i), value, format, i + 1);
            }
            bytes += ValueSize.estimate(parameters[i]);
            StatementMemory.need(bytes);
        }
        return parameters;
    }

    private static Object fromBinary(
            SqlType type, ByteSlice value, SessionFormat format, int number) {
        if (value.length() < type.lengthBytes()
                && type.lengthBytes() <= Long.BYTES
                && type.lengthBytes() > 1
                && type.kind() != TypeKind.ENUM) {
            throw new QuorateException(
                            ErrorCode.PROTOCOL_VIOLATION, "insufficient data left in message")
                    .withDetail("It is in parameter $" + number + ".");
        }
        return TypeBinary.decode(type, value, format);
    }

    private static @Nullable Object fromText(
            SqlType type, ByteSlice value, SessionFormat format, int number) {
        String text;
        try {
            text = format.encoding().decode(value);
        } catch (QuorateException invalid) {
            throw invalid.withDetail("It is in parameter $" + number + ".");
        }
        return TypeText.decode(type, text, format);
    }
}
