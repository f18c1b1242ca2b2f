package io.quorate.sql.vector;

import io.quorate.common.check.Check;
import io.quorate.sql.type.SqlType;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The values of one column in many rows, which grows as they come. Whole numbers, dates, times and
/// booleans are held as numbers, everything else as the objects that rows have. For one thread.
public final class Column {
    private static final long[] NO_NUMBERS = new long[0];
    private static final @Nullable Object[] NO_OBJECTS = new Object[0];

    private final SqlType type;
    private final boolean isNumber;
    private final boolean isBoolean;
    private long[] numbers;
    private @Nullable Object[] objects;

    /// Of numbers only: an object that is not there is null itself.
    private boolean[] nulls;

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
        return isNumber ? nulls[row] : objects[row] == null;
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
            objects[row] = null;
        }
    }

    /// The value as rows have it.
    public @Nullable Object get(int row) {
        if (!isNumber) {
            return objects[row];
        }
        if (nulls[row]) {
            return null;
        }
        return isBoolean ? (Object) (numbers[row] != 0) : (Object) numbers[row];
    }

    public void set(int row, @Nullable Object value) {
        if (!isNumber) {
            objects[row] = value;
            return;
        }
        switch (value) {
            case null -> nulls[row] = true;
            case Long number -> setNumber(row, number);
            case Boolean bool -> setNumber(row, bool ? 1 : 0);
            default -> throw Check.unreachable(value + " is no value of type " + type);
        }
    }

    /// All numbers there is room for.
    long[] numbers() {
        return numbers;
    }

    /// Which of the first `count` rows are null, as they stand in `from` one after the other.
    ///
    /// @param all null where none is
    void setNulls(boolean @Nullable [] all, int from, int count) {
        if (all == null) {
            Arrays.fill(nulls, 0, count, false);
        } else {
            System.arraycopy(all, from, nulls, 0, count);
        }
    }

    /// Takes over one value of a column of the same type.
    public void copy(int row, Column from, int fromRow) {
        if (isNumber) {
            numbers[row] = from.numbers[fromRow];
            nulls[row] = from.nulls[fromRow];
        } else {
            objects[row] = from.objects[fromRow];
        }
    }
}
