package io.quorate.sql.type;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.memory.StatementMemory;
import io.quorate.sql.json.Json;
import org.jspecify.annotations.Nullable;

/// How large a single value may become. PostgreSQL allows 1 GiB, and a process for each session; here all sessions
/// share the memory of their node, and each value is held several times while it is computed and sent.
public final class ValueSize {
    private static final int CHARACTERS_MAX = 1 << 25;

    /// A value, and the buffer that grew while it was built.
    private static final int COPIES = 3;

    /// A short element of an array or a JSON document, with its reference.
    private static final int ELEMENT_BYTES = 64;

    private ValueSize() {}

    /// Refuses to make a value of so many characters or bytes (54000), or one that there is no memory for (53200).
    public static void check(long length) {
        if (length > CHARACTERS_MAX) {
            throw new QuorateException(
                            ErrorCode.PROGRAM_LIMIT_EXCEEDED, "requested length too large")
                    .withDetail("A value has at most " + CHARACTERS_MAX + " characters or bytes.");
        }
        StatementMemory.need(COPIES * length);
    }

    /// Refuses to make a value of so many elements if there is no memory for them.
    public static void checkElements(long count) {
        StatementMemory.need(count * ELEMENT_BYTES);
    }

    /// About the bytes of a value, in constant time; 0 for types of a fixed size. Nested values are
    /// underestimated.
    public static long estimate(@Nullable Object value) {
        if (value instanceof String text) {
            return text.length();
        }
        if (value == null || value instanceof Long) {
            return 0;
        }
        if (value instanceof ByteSlice bytes) {
            return bytes.length();
        }
        if (value instanceof SqlArray array && array.size() > 0) {
            return array.size()
                            * (ELEMENT_BYTES / 2 + Math.min(estimate(array.get(0)), ELEMENT_BYTES))
                    + estimate(array.get(0));
        }
        if (value instanceof BitString bits) {
            return bits.length() / Byte.SIZE;
        }
        if (value instanceof Json.Text text) {
            return text.value().length();
        }
        if (value instanceof Json.Array array) {
            return (long) array.elements().size() * ELEMENT_BYTES;
        }
        return value instanceof Json.Object object
                ? 2L * object.members().size() * ELEMENT_BYTES
                : 0;
    }
}
