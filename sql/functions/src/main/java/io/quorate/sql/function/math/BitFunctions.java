package io.quorate.sql.function.math;

import static io.quorate.sql.function.registry.Args.intAt;
import static io.quorate.sql.function.registry.Args.longAt;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.function.registry.Args;
import io.quorate.sql.function.registry.Comparisons;
import io.quorate.sql.function.registry.FunctionErrors;
import io.quorate.sql.function.registry.Registry;
import io.quorate.sql.type.BitString;
import io.quorate.sql.type.SqlType;
import java.util.function.IntBinaryOperator;
import org.jspecify.annotations.Nullable;

/// Operators and functions of bit strings.
public final class BitFunctions {
    private BitFunctions() {}

    public static void register(Registry registry) {
        Comparisons.equalityAndOrder(registry, "bit%s", SqlType.VARBIT);
        registry.function("bit_and", (c, a) -> and(bitsAt(a, 0), bitsAt(a, 1)));
        registry.function("bit_or", (c, a) -> or(bitsAt(a, 0), bitsAt(a, 1)));
        registry.function("bitxor", (c, a) -> xor(bitsAt(a, 0), bitsAt(a, 1)));
        registry.function("bitnot", (c, a) -> bitsAt(a, 0).not());
        registry.function("bitshiftleft", (c, a) -> shiftLeft(bitsAt(a, 0), longAt(a, 1)));
        registry.function("bitshiftright", (c, a) -> shiftLeft(bitsAt(a, 0), -longAt(a, 1)));
        registry.function("bitcat", (c, a) -> bitsAt(a, 0).concat(bitsAt(a, 1)));
        registry.function("bitlength", (c, a) -> (long) bitsAt(a, 0).length());
        registry.function("bit_length(bit)", (c, a) -> (long) bitsAt(a, 0).length());
        registry.function("bitoctetlength", (c, a) -> (bitsAt(a, 0).length() + 7L) / 8);
        registry.function("bit_bit_count", (c, a) -> (long) bitsAt(a, 0).count());
        registry.function(
                "bitgetbit", (c, a) -> (long) bitsAt(a, 0).get(index(bitsAt(a, 0), longAt(a, 1))));
        registry.function("bitsetbit", (c, a) -> set(bitsAt(a, 0), longAt(a, 1), intAt(a, 2)));
        registry.function("bitposition", (c, a) -> (long) position(bitsAt(a, 1), bitsAt(a, 0)));
        registry.function(
                "bitsubstr_no_len",
                (c, a) -> between(bitsAt(a, 0), longAt(a, 1), bitsAt(a, 0).length() + 1L));
        registry.function(
                "bitsubstr", (c, a) -> substring(bitsAt(a, 0), longAt(a, 1), longAt(a, 2)));
        registry.function(
                "bitoverlay",
                (c, a) -> overlay(bitsAt(a, 0), bitsAt(a, 1), longAt(a, 2), longAt(a, 3)));
        registry.function(
                "bitoverlay_no_len",
                (c, a) -> overlay(bitsAt(a, 0), bitsAt(a, 1), longAt(a, 2), bitsAt(a, 1).length()));
    }

    public static BitString and(BitString left, BitString right) {
        return combine("AND", left, right, (a, b) -> a & b);
    }

    public static BitString or(BitString left, BitString right) {
        return combine("OR", left, right, (a, b) -> a | b);
    }

    public static BitString xor(BitString left, BitString right) {
        return combine("XOR", left, right, (a, b) -> a ^ b);
    }

    private static BitString combine(
            String name, BitString left, BitString right, IntBinaryOperator operator) {
        if (left.length() != right.length()) {
            throw new QuorateException(
                    ErrorCode.STRING_DATA_LENGTH_MISMATCH,
                    "cannot " + name + " bit strings of different sizes");
        }
        return left.combine(right, operator);
    }

    private static BitString shiftLeft(BitString bits, long places) {
        int distance = (int) Math.min(Math.abs(places), Integer.MAX_VALUE);
        return places < 0 ? bits.shiftRight(distance) : bits.shiftLeft(distance);
    }

    private static int index(BitString bits, long index) {
        if (index < 0 || index >= bits.length()) {
            throw FunctionErrors.subscripts(
                    "bit index " + index + " out of valid range (0.." + (bits.length() - 1) + ")");
        }
        return (int) index;
    }

    private static BitString set(BitString bits, long index, int bit) {
        int place = index(bits, index);
        if (bit != 0 && bit != 1) {
            throw FunctionErrors.invalidParameter("new bit must be 0 or 1");
        }
        return bits.with(place, bit);
    }

    /// From 1; 0 where the part is not in the whole. Nothing is at the beginning of anything.
    private static int position(BitString part, BitString whole) {
        if (whole.length() == 0) {
            return 0;
        }
        for (int i = 0; i + part.length() <= whole.length(); i++) {
            int matching = 0;
            while (matching < part.length() && part.get(matching) == whole.get(i + matching)) {
                matching++;
            }
            if (matching == part.length()) {
                return i + 1;
            }
        }
        return 0;
    }

    private static BitString substring(BitString bits, long start, long length) {
        if (length < 0) {
            throw negativeLength();
        }
        return between(bits, start, start + length);
    }

    /// @param start counted from 1, maybe before the beginning
    /// @param end behind the last one
    private static BitString between(BitString bits, long start, long end) {
        long from = Math.max(start, 1);
        long to = Math.min(end, bits.length() + 1L);
        return from >= to ? BitString.EMPTY : bits.slice((int) from - 1, (int) to - 1);
    }

    private static BitString overlay(BitString bits, BitString part, long start, long length) {
        if (start <= 0) {
            throw negativeLength();
        }
        if (start + length > Integer.MAX_VALUE) {
            throw FunctionErrors.outOfRange(SqlType.INT4);
        }
        return between(bits, 1, start)
                .concat(part)
                .concat(between(bits, start + length, bits.length() + 1L));
    }

    private static QuorateException negativeLength() {
        return new QuorateException(
                ErrorCode.SUBSTRING_ERROR, "negative substring length not allowed");
    }

    private static BitString bitsAt(@Nullable Object[] arguments, int index) {
        return (BitString) Args.present(arguments, index);
    }
}
