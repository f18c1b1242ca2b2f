package io.quorate.sql.type;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.memory.StatementMemory;
import io.quorate.sql.json.Json;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// How large a single value may become. PostgreSQL allows 1 GiB, and a process for each session; here all sessions
/// share the memory of their node, and each value is held several times while it is computed and sent.
public final class ValueSize {
    private static final int CHARACTERS_MAX = 1 << 28;

    /// A longer value counts double. Some functions hold more copies than they count, which the rest
    /// of the heap absorbs only up to this length.
    private static final int USUAL_CHARACTERS_MAX = 1 << 25;

    /// A value, and the buffer that grew while it was built.
    private static final int COPIES = 3;

    /// A short element of an array or a JSON document, with its reference.
    private static final int ELEMENT_BYTES = 64;

    private ValueSize() {}

    /// A value that knows its size.
    public interface Sized {
        long heapBytes();
    }

    /// Refuses to make a value of so many characters or bytes (54000), or one that there is no memory for (53200). A loop
    /// that calls it while a value grows can be cancelled.
    public static void check(long length) {
        if (length > CHARACTERS_MAX) {
            throw new QuorateException(
                            ErrorCode.PROGRAM_LIMIT_EXCEEDED, "requested length too large")
                    .withDetail("A value has at most " + CHARACTERS_MAX + " characters or bytes.");
        }
        long bytes = (length > USUAL_CHARACTERS_MAX ? 2 * COPIES : COPIES) * length;
        StatementMemory.awaitRoomFor(bytes);
        count(bytes);
    }

    /// Refuses to make a value of so many elements if there is no memory for them.
    public static void checkElements(long count) {
        StatementMemory.awaitRoomFor(count * ELEMENT_BYTES);
        count(count * ELEMENT_BYTES);
    }

    /// Counts a value of so many bytes as statement memory, and checks for a cancel if it is large.
    public static void count(long bytes) {
        if (bytes >= StatementMemory.LARGE_BYTES) {
            StatementMemory.need(bytes);
            Cancellation.step();
        }
    }

    /// About the bytes of a value with all its parts; 0 for types of a fixed size. Arrays and documents remember theirs, so
    /// only a record is walked.
    public static long estimate(@Nullable Object value) {
        if (value instanceof String text) {
            return text.length();
        }
        if (value == null
                || value instanceof Long
                || value instanceof Boolean
                || value instanceof UUID) {
            return 0;
        }
        if (value instanceof Json json) {
            return json.heapBytes();
        }
        if (value instanceof Sized sized) {
            return sized.heapBytes();
        }
        if (value instanceof ByteSlice bytes) {
            return bytes.length();
        }
        if (value instanceof BitString bits) {
            return bits.length() / Byte.SIZE;
        }
        return value instanceof List<?> record ? ofRecord(record) : 0;
    }

    /// As [#estimate], but 0 for a large value that is already counted as the argument of an open call.
    public static long uncounted(@Nullable Object value) {
        long bytes = estimate(value);
        return bytes >= StatementMemory.LARGE_BYTES && StatementMemory.isArgument(value)
                ? 0
                : bytes;
    }

    /// Of the values of a row.
    public static long ofRow(@Nullable Object[] row) {
        long bytes = 0;
        for (Object value : row) {
            bytes += estimate(value);
        }
        return bytes;
    }

    /// Of an array's element or a record's field, with its object and the reference to that.
    public static long ofElement(@Nullable Object value) {
        return ELEMENT_BYTES / 2 + estimate(value);
    }

    private static long ofRecord(List<?> record) {
        long bytes = 0;
        for (Object field : record) {
            bytes += ofElement(field instanceof TypedDatum datum ? datum.unresolved() : field);
        }
        return bytes;
    }
}
