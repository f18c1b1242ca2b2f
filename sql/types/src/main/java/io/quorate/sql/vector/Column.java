package io.quorate.sql.vector;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.codec.ByteWriter;
import io.quorate.sql.type.LazyValue;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.encoding.ShortDecimals;
import io.quorate.sql.type.encoding.ValueEncoding;
import io.quorate.sql.type.numeric.Numeric;
import java.math.BigDecimal;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The values of one column in many rows, which grows as they come. Whole numbers, dates, times and
/// booleans are held as numbers, everything else as the objects that rows have. An object may be set in its
/// [stored encoding][ValueEncoding], and is then decoded only if it is read. For one thread.
public final class Column {
    private static final long[] NO_NUMBERS = new long[0];
    private static final @Nullable Object[] NO_OBJECTS = new Object[0];

    private static final @Nullable ByteSlice[] NO_SOURCES = new ByteSlice[0];
    private static final int[] NO_OFFSETS = new int[0];

    private final SqlType type;
    private final boolean isNumber;
    private final boolean isBoolean;
    private long[] numbers;
    private @Nullable Object[] objects;

    /// Of numbers only: an object that is not there is null itself.
    private boolean[] nulls;

    /// The bytes that contain each encoded value, from its start to its end. Empty until a value is set encoded.
    private @Nullable ByteSlice[] sources = NO_SOURCES;

    private int[] starts = NO_OFFSETS;
    private int[] ends = NO_OFFSETS;

    /// Stands among the objects for a decimal whose unscaled value is in `numbers`.
    private record Unscaled(int scale) {}

    public Column(SqlType type, int capacity) {
        this.type = type;
        isNumber = isNumber(type);
        isBoolean = type.sameTypeAs(SqlType.BOOL);
        numbers = isNumber ? new long[capacity] : NO_NUMBERS;
        nulls = new boolean[isNumber ? capacity : 0];
        objects = isNumber ? NO_OBJECTS : new Object[capacity];
    }

    /// Whether values of the type are held as numbers, whose order is that of the type.
    public static boolean isNumber(SqlType type) {
        return switch (type.kind()) {
            case BOOL, INT2, INT4, INT8, MONEY, OID, DATE, TIME, TIMESTAMP, TIMESTAMPTZ -> true;
            case FLOAT4, FLOAT8, NUMERIC, TEXT, VARCHAR, BPCHAR, CITEXT, CHAR, NAME, UNKNOWN ->
                    false;
            case BYTEA, INTERVAL, UUID, ENUM, JSON, JSONB, JSONPATH, ARRAY, VECTOR -> false;
            // The order of unsigned numbers is another one.
            case TIMETZ, BIT, VARBIT, UNSIGNED8 -> false;
            case CUSTOM, RANGE, MULTIRANGE -> false;
            case RECORD, VOID, PSEUDO -> false;
        };
    }

    public SqlType type() {
        return type;
    }

    public boolean isNumber() {
        return isNumber;
    }

    public int capacity() {
        return isNumber ? numbers.length : objects.length;
    }

    /// Makes room for rows up to `capacity`.
    public void reserve(int capacity) {
        int now = capacity();
        if (capacity > now) {
            int larger = Math.max(capacity, 2 * now);
            if (isNumber) {
                numbers = Arrays.copyOf(numbers, larger);
                nulls = Arrays.copyOf(nulls, larger);
            } else {
                objects = Arrays.copyOf(objects, larger);
            }
        }
    }

    public boolean isNull(int row) {
        return isNumber ? nulls[row] : objects[row] == null && source(row) == null;
    }

    /// Of a column of numbers; anything where it is null.
    public long number(int row) {
        return numbers[row];
    }

    public void setNumber(int row, long value) {
        numbers[row] = value;
        nulls[row] = false;
    }

    public void setNull(int row) {
        if (isNumber) {
            nulls[row] = true;
        } else {
            setObject(row, null);
        }
    }

    /// The value as rows have it.
    public @Nullable Object get(int row) {
        if (!isNumber) {
            ByteSlice stored = objects[row] == null ? stored(row) : null;
            if (stored != null) {
                objects[row] = ValueEncoding.decode(type, stored);
            } else if (objects[row] instanceof Unscaled(int scale)) {
                objects[row] = Numeric.of(BigDecimal.valueOf(numbers[row], scale));
            } else if (objects[row] instanceof LazyValue lazy) {
                objects[row] = lazy.get();
            }
            return objects[row];
        }
        if (nulls[row]) {
            return null;
        }
        return isBoolean ? (Object) (numbers[row] != 0) : (Object) numbers[row];
    }

    public void set(int row, @Nullable Object value) {
        if (!isNumber) {
            setObject(row, value);
            return;
        }
        switch (value) {
            case null -> nulls[row] = true;
            case Long number -> setNumber(row, number);
            case Boolean bool -> setNumber(row, bool ? 1 : 0);
            default -> throw Check.unreachable(value + " is no value of type " + type);
        }
    }

    private void setObject(int row, @Nullable Object value) {
        objects[row] = value;
        if (row < sources.length) {
            sources[row] = null;
        }
    }

    /// Sets an object by its stored encoding, which lies in `source` from `start` to `end`.
    public void setEncoded(int row, ByteSlice source, int start, int end) {
        if (row >= sources.length) {
            growSources();
        }
        objects[row] = null;
        sources[row] = source;
        starts[row] = start;
        ends[row] = end;
    }

    /// Sets `count` objects from row `at` on, whose encodings lie between consecutive offsets from `offsets[from]` on.
    void setEncoded(int at, int count, ByteSlice source, int[] offsets, int from) {
        if (at + count > sources.length) {
            growSources();
        }
        Arrays.fill(objects, at, at + count, null);
        Arrays.fill(sources, at, at + count, source);
        System.arraycopy(offsets, from, starts, at, count);
        System.arraycopy(offsets, from + 1, ends, at, count);
    }

    /// Makes `count` rows from `at` on decimals, whose unscaled values the caller then writes into [#numbers].
    void markUnscaled(int at, int count, int scale) {
        if (numbers.length < objects.length) {
            numbers = Arrays.copyOf(numbers, objects.length);
        }
        Arrays.fill(objects, at, at + count, new Unscaled(scale));
        if (at < sources.length) {
            Arrays.fill(sources, at, Math.min(at + count, sources.length), null);
        }
    }

    private void growSources() {
        sources = Arrays.copyOf(sources, objects.length);
        starts = Arrays.copyOf(starts, objects.length);
        ends = Arrays.copyOf(ends, objects.length);
    }

    /// As [#get], but the value does not keep the bytes around its own alive.
    public @Nullable Object getDetached(int row) {
        ByteSlice stored = stored(row);
        return stored == null
                ? get(row)
                : ValueEncoding.decode(type, ByteSlice.wrap(stored.toByteArray()));
    }

    /// Returns the [LazyValue] of a row, if it has one that is not read yet.
    public @Nullable LazyValue unread(int row) {
        return !isNumber && objects[row] instanceof LazyValue lazy ? lazy : null;
    }

    /// As [#get], but returns a [LazyValue] without reading it.
    public @Nullable Object getUnread(int row) {
        LazyValue lazy = unread(row);
        return lazy != null ? lazy : get(row);
    }

    /// The length of a value that was set encoded; 0 for any other.
    public int encodedBytes(int row) {
        return source(row) == null ? 0 : ends[row] - starts[row];
    }

    /// Whether two rows share one decoded object, as equal values from a dictionary do.
    boolean isSameObject(int row, int other) {
        return objects[row] != null
                && objects[row] == objects[other]
                && !(objects[row] instanceof Unscaled);
    }

    /// The stored encoding of an object; null for NULL.
    @Nullable ByteSlice encoded(int row) {
        ByteSlice stored = stored(row);
        Object value = objects[row];
        if (stored != null || value == null) {
            return stored;
        }
        if (value instanceof Unscaled(int scale)) {
            return ShortDecimals.encode(numbers[row], scale);
        }
        if (value instanceof LazyValue lazy) {
            return lazy.encoded();
        }
        ByteWriter out = new ByteWriter(16);
        ValueEncoding.encode(type, value, out);
        return out.intoSlice();
    }

    private @Nullable ByteSlice stored(int row) {
        ByteSlice source = source(row);
        return source == null ? null : source.slice(starts[row], ends[row]);
    }

    private @Nullable ByteSlice source(int row) {
        return row < sources.length ? sources[row] : null;
    }

    /// All numbers there is room for.
    long[] numbers() {
        return numbers;
    }

    /// Copies the null flags of `count` rows, from `all[from]` to row `at`.
    ///
    /// @param all null where none is
    void setNulls(boolean @Nullable [] all, int from, int count, int at) {
        if (all == null) {
            Arrays.fill(nulls, at, at + count, false);
        } else {
            System.arraycopy(all, from, nulls, at, count);
        }
    }

    /// Takes over one value of a column of the same type.
    public void copy(int row, Column from, int fromRow) {
        if (isNumber) {
            numbers[row] = from.numbers[fromRow];
            nulls[row] = from.nulls[fromRow];
        } else {
            setObject(row, from.get(fromRow));
        }
    }
}
