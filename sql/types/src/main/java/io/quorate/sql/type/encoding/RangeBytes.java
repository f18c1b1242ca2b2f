package io.quorate.sql.type.encoding;

import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.sql.type.RangeTypes;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeErrors;
import io.quorate.sql.type.value.Multirange;
import io.quorate.sql.type.value.Range;
import io.quorate.sql.type.value.RangeBound;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Ranges as bytes: a byte of flags, then the bounds that are there, each after its length. On the wire the
/// values have their binary form and the lengths are four bytes; in rows the values have their stored form
/// and the lengths are LEB128. Keys are made so that their order is that of the ranges.
final class RangeBytes {
    private static final int EMPTY = 0x01;
    private static final int LOWER_INCLUSIVE = 0x02;
    private static final int UPPER_INCLUSIVE = 0x04;
    private static final int LOWER_INFINITE = 0x08;
    private static final int UPPER_INFINITE = 0x10;

    private static final int KEY_EMPTY = 0x01;
    private static final int KEY_RANGE = 0x02;
    private static final int KEY_END = 0x00;

    private static final int KEY_BELOW = 0x01;
    private static final int KEY_VALUE = 0x02;
    private static final int KEY_ABOVE = 0x03;

    /// Behind a value: the bound is before it, on it or after it.
    private static final int KEY_BEFORE = 0x01;

    private static final int KEY_ON = 0x02;
    private static final int KEY_AFTER = 0x03;

    private RangeBytes() {}

    static void send(Range range, ByteWriter out, SessionFormat format) {
        out.putByte(flags(range));
        for (RangeBound bound : List.of(range.lower(), range.upper())) {
            if (bound.value() != null) {
                int start = out.length();
                out.putInt(0);
                TypeBinary.encode(RangeTypes.elementOf(range.type()), bound.value(), out, format);
                out.setInt(start, out.length() - start - 4);
            }
        }
    }

    static void send(Multirange multirange, ByteWriter out, SessionFormat format) {
        out.putInt(multirange.ranges().size());
        for (Range range : multirange.ranges()) {
            int start = out.length();
            out.putInt(0);
            send(range, out, format);
            out.setInt(start, out.length() - start - 4);
        }
    }

    static Range receive(SqlType type, ByteReader in, SessionFormat format) {
        int flags = in.getByte();
        SqlType subtype = RangeTypes.elementOf(type);
        Object lower =
                hasLower(flags) ? TypeBinary.decode(subtype, in.getRaw(in.getInt()), format) : null;
        Object upper =
                hasUpper(flags) ? TypeBinary.decode(subtype, in.getRaw(in.getInt()), format) : null;
        return (flags & EMPTY) != 0
                ? Range.empty(type)
                : Range.of(type, lowerOf(flags, lower), upperOf(flags, upper));
    }

    static Multirange receiveSet(SqlType type, ByteReader in, SessionFormat format) {
        int count = in.getInt();
        if (count < 0 || count > in.remaining()) {
            throw TypeErrors.invalidBinary("invalid number of ranges: " + count);
        }
        List<Range> ranges = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            ByteReader range = new ByteReader(in.getRaw(in.getInt()));
            ranges.add(receive(RangeTypes.elementOf(type), range, format));
            range.expectEnd();
        }
        return Multirange.of(type, ranges);
    }

    static void store(Range range, ByteWriter out) {
        out.putByte(flags(range));
        ByteWriter value = new ByteWriter();
        for (RangeBound bound : List.of(range.lower(), range.upper())) {
            if (bound.value() != null) {
                value.clear();
                ValueEncoding.encode(RangeTypes.elementOf(range.type()), bound.value(), value);
                out.putBytes(value.toSlice());
            }
        }
    }

    static void store(Multirange multirange, ByteWriter out) {
        for (Range range : multirange.ranges()) {
            store(range, out);
        }
    }

    static Range load(SqlType type, ByteReader in) {
        int flags = in.getByte();
        SqlType subtype = RangeTypes.elementOf(type);
        Object lower = hasLower(flags) ? ValueEncoding.decode(subtype, in.getBytes()) : null;
        Object upper = hasUpper(flags) ? ValueEncoding.decode(subtype, in.getBytes()) : null;
        return (flags & EMPTY) != 0
                ? Range.empty(type)
                : new Range(type, false, lowerOf(flags, lower), upperOf(flags, upper));
    }

    static Multirange loadSet(SqlType type, ByteReader in) {
        List<Range> ranges = new ArrayList<>();
        while (in.remaining() > 0) {
            ranges.add(load(RangeTypes.elementOf(type), in));
        }
        return new Multirange(type, ranges);
    }

    static void putKey(Range range, ByteWriter out) {
        out.putByte(range.isEmpty() ? KEY_EMPTY : KEY_RANGE);
        if (!range.isEmpty()) {
            putKey(RangeTypes.elementOf(range.type()), range.lower(), out);
            putKey(RangeTypes.elementOf(range.type()), range.upper(), out);
        }
    }

    static void putKey(Multirange multirange, ByteWriter out) {
        for (Range range : multirange.ranges()) {
            putKey(range, out);
        }
        out.putByte(KEY_END);
    }

    private static void putKey(SqlType subtype, RangeBound bound, ByteWriter out) {
        if (bound.value() == null) {
            out.putByte(bound.lower() ? KEY_BELOW : KEY_ABOVE);
            return;
        }
        out.putByte(KEY_VALUE);
        KeyEncoding.encode(subtype, bound.value(), out);
        out.putByte(bound.inclusive() ? KEY_ON : bound.lower() ? KEY_AFTER : KEY_BEFORE);
    }

    static Range ofKey(SqlType type, ByteReader in) {
        return ofKey(type, in.getByte(), in);
    }

    static Multirange setOfKey(SqlType type, ByteReader in) {
        List<Range> ranges = new ArrayList<>();
        for (int start = in.getByte(); start != KEY_END; start = in.getByte()) {
            ranges.add(ofKey(RangeTypes.elementOf(type), start, in));
        }
        return new Multirange(type, ranges);
    }

    private static Range ofKey(SqlType type, int start, ByteReader in) {
        return switch (start) {
            case KEY_EMPTY -> Range.empty(type);
            case KEY_RANGE -> {
                SqlType subtype = RangeTypes.elementOf(type);
                RangeBound lower = boundOfKey(subtype, true, in);
                yield new Range(type, false, lower, boundOfKey(subtype, false, in));
            }
            default -> throw new CorruptBytes("a range in a key starts with " + start);
        };
    }

    private static RangeBound boundOfKey(SqlType subtype, boolean lower, ByteReader in) {
        if (in.getByte() != KEY_VALUE) {
            return new RangeBound(null, false, lower);
        }
        Object value = KeyEncoding.decode(subtype, in);
        return new RangeBound(value, in.getByte() == KEY_ON, lower);
    }

    private static int flags(Range range) {
        if (range.isEmpty()) {
            return EMPTY;
        }
        return (range.lower().inclusive() ? LOWER_INCLUSIVE : 0)
                | (range.upper().inclusive() ? UPPER_INCLUSIVE : 0)
                | (range.lower().isInfinite() ? LOWER_INFINITE : 0)
                | (range.upper().isInfinite() ? UPPER_INFINITE : 0);
    }

    private static boolean hasLower(int flags) {
        return (flags & (EMPTY | LOWER_INFINITE)) == 0;
    }

    private static boolean hasUpper(int flags) {
        return (flags & (EMPTY | UPPER_INFINITE)) == 0;
    }

    private static RangeBound lowerOf(int flags, @Nullable Object value) {
        return new RangeBound(value, (flags & LOWER_INCLUSIVE) != 0, true);
    }

    private static RangeBound upperOf(int flags, @Nullable Object value) {
        return new RangeBound(value, (flags & UPPER_INCLUSIVE) != 0, false);
    }
}
