package io.quorate.sql.plan;

import io.quorate.sql.algebra.Callee;
import io.quorate.sql.function.CallContext;
import io.quorate.sql.function.Implementation;
import io.quorate.sql.row.LongRanges;
import io.quorate.sql.row.LongValue;
import io.quorate.sql.row.NeededValues.Need;
import io.quorate.sql.type.encoding.TextPieces;
import org.jspecify.annotations.Nullable;

/// The built-in functions that need only a part of a long value in their first argument.
public enum PartialRead {
    /// `octet_length`, and `length` of a `bytea`.
    SIZE,
    /// `substring` and `substr` of a `bytea`.
    BYTES,
    /// `substring` and `substr` of a text, with a length.
    CHARACTERS,
    /// `left`.
    PREFIX;

    /// Returns null for a function that needs its whole argument.
    public static @Nullable PartialRead of(Callee callee) {
        return switch (callee.oid()) {
            case 720, 1374, 1375, 2010 -> SIZE;
            case 2012, 2013, 2085, 2086 -> BYTES;
            case 877, 936 -> CHARACTERS;
            case 3060 -> PREFIX;
            default -> null;
        };
    }

    Need need() {
        return this == SIZE ? Need.REFERENCE : Need.RANGE;
    }

    /// Extends a function to a [LongValue] as its first argument.
    public Implementation around(Implementation function) {
        return (context, arguments) ->
                arguments[0] instanceof LongValue value
                        ? call(function, context, value, arguments.clone())
                        : function.call(context, arguments);
    }

    private @Nullable Object call(
            Implementation function,
            CallContext context,
            LongValue value,
            @Nullable Object[] arguments) {
        boolean isPlain = TextPieces.isPlain(value.type());
        if (this == SIZE && isPlain) {
            return (long) value.length();
        }
        if (!isPlain || !value.isWorthRange() || !tryNarrow(value, arguments)) {
            arguments[0] = value.get();
        }
        return function.call(context, arguments);
    }

    /// Replaces the value by the range that the other arguments select, and moves their start with
    /// it. The function then gives the same result or error.
    private boolean tryNarrow(LongValue value, @Nullable Object[] arguments) {
        if (!(arguments[1] instanceof Long second)) {
            return false;
        }
        if (this == PREFIX) {
            if (second >= 0) {
                arguments[0] = LongRanges.text(value, 0, second);
            }
            return second >= 0;
        }
        long skipped = Math.max(0, second - 1);
        long count =
                arguments.length > 2 && arguments[2] instanceof Long length
                        ? Math.max(0, second - 1 + length - skipped)
                        : value.length();
        arguments[0] =
                this == BYTES
                        ? LongRanges.bytes(value, skipped, count)
                        : LongRanges.text(value, skipped, count);
        arguments[1] = second - skipped;
        return true;
    }
}
