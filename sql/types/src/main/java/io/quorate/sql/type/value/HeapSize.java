package io.quorate.sql.type.value;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.sql.json.Json;
import io.quorate.sql.type.BitString;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.TypedDatum;
import io.quorate.sql.type.ValueSize;
import io.quorate.sql.type.datetime.Interval;
import io.quorate.sql.type.datetime.ZonedTime;
import io.quorate.sql.type.hstore.Hstore;
import io.quorate.sql.type.network.Inet;
import io.quorate.sql.type.numeric.Numeric;
import java.util.List;
import java.util.Spliterator;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// How many bytes values take on the heap of a 64-bit JVM with compressed references. Values that
/// several rows share count for each.
public final class HeapSize {
    /// What an entry of a hash map costs beside its key and value, with its part of the table.
    public static final int MAP_ENTRY = 48;

    private static final int ARRAY = 16;
    public static final int REFERENCE = 4;
    private static final int BOX = 16;
    private static final int SMALL_OBJECT = 24;
    private static final int SAMPLED_CHARACTERS = 256;

    /// A shorter text is scanned in less time than [#isCompact] takes.
    private static final int SCANNED_CHARACTERS = 48;

    private HeapSize() {}

    /// An array of references, without what they lead to.
    public static long ofArray(int length) {
        return aligned(ARRAY + (long) REFERENCE * length);
    }

    public static long of(@Nullable Object[] row) {
        long bytes = ofArray(row.length);
        for (Object value : row) {
            bytes += of(value);
        }
        return bytes;
    }

    public static long of(@Nullable Object value) {
        return switch (value) {
            case null -> 0;
            // The JVM keeps the small ones.
            case Long number -> number >= -128 && number <= 127 ? 0 : BOX + 8;
            case String text -> SMALL_OBJECT + ofText(text);
            case Boolean _ -> 0;
            case Double _ -> BOX + 8;
            case Float _ -> BOX;
            case Numeric number -> number.heapBytes();
            case ByteSlice bytes -> SMALL_OBJECT + aligned(ARRAY + (long) bytes.length());
            case UUID _ -> BOX + 16;
            case Interval _ -> BOX + 16;
            case BitString bits -> SMALL_OBJECT + aligned(ARRAY + (long) bits.length() / Byte.SIZE);
            case ZonedTime _ -> BOX + 16;
            case SqlArray array -> of(array);
            case TypedDatum field -> SMALL_OBJECT + of(field.unresolved());
            case Json json -> json.heapBytes();
            case Hstore hstore -> hstore.heapBytes();
            case Inet _ -> BOX + 24;
            case Multirange multirange -> SMALL_OBJECT + ofList(multirange.ranges());
            case Range range ->
                    2 * (BOX + SMALL_OBJECT)
                            + of(range.lower().value())
                            + of(range.upper().value());
            case List<?> list -> ofList(list);
            case ValueSize.Sized sized -> sized.heapBytes();
            default -> SMALL_OBJECT;
        };
    }

    /// One byte per character, or two where one of them is not Latin. A long text is sampled.
    private static long ofText(String text) {
        int length = text.length();
        boolean isLatin =
                (length >= SCANNED_CHARACTERS && isCompact(text))
                        || (length < SAMPLED_CHARACTERS ? isLatin(text) : isSampleLatin(text));
        return aligned(ARRAY + (isLatin ? length : 2L * length));
    }

    /// Whether the JVM stores the text with one byte per character. Only then does it know the
    /// number of code points without reading them.
    private static boolean isCompact(String text) {
        return text.codePoints().spliterator().hasCharacteristics(Spliterator.SIZED);
    }

    /// With a constant stride, the JIT removes this loop as long as it has seen only Latin strings.
    private static boolean isLatin(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) > 0xff) {
                return false;
            }
        }
        return true;
    }

    private static boolean isSampleLatin(String text) {
        int stride = 1 + text.length() / SAMPLED_CHARACTERS;
        for (int i = 0; i < text.length(); i += stride) {
            if (text.charAt(i) > 0xff) {
                return false;
            }
        }
        return true;
    }

    private static long of(SqlArray array) {
        long bytes = SMALL_OBJECT + 2 * SMALL_OBJECT + ofArray(array.size());
        for (int i = 0; i < array.size(); i++) {
            bytes += of(array.get(i));
        }
        return bytes;
    }

    private static long ofList(List<?> list) {
        long bytes = SMALL_OBJECT + ofArray(list.size());
        for (Object each : list) {
            bytes += of(each);
        }
        return bytes;
    }

    private static long aligned(long bytes) {
        return (bytes + 7) & ~7L;
    }
}
