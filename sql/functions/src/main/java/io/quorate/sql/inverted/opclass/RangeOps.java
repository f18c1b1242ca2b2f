package io.quorate.sql.inverted.opclass;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.sql.inverted.TermExtractor;
import io.quorate.sql.inverted.TermQuery;
import io.quorate.sql.inverted.TermSearch;
import io.quorate.sql.type.RangeTypes;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.datetime.Interval;
import io.quorate.sql.type.encoding.KeyEncoding;
import io.quorate.sql.type.numeric.Numeric;
import io.quorate.sql.type.value.Multirange;
import io.quorate.sql.type.value.Range;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// `range_ops` and `multirange_ops`: a hierarchical grid over the values of the subtype.
///
/// Values map to 64-bit ordinals in their order. A cell is an aligned block of 4ⁿ ordinals, and a range has a term for each
/// of the few cells of one size that cover it. Terms sort by the start of their cell. The cells that meet an interval are
/// therefore one range of terms, and at most one cell of each size that starts earlier.
///
/// A range with an open end has one term, for its other end. A multirange counts from its first value to its last, and all
/// bounds count as inclusive, so every search needs a recheck.
final class RangeOps implements TermExtractor {
    /// The first byte of a term.
    private static final int EMPTY = 1;

    private static final int OPEN_BELOW = 2;
    private static final int OPEN_ABOVE = 3;
    private static final int CELL = 4;

    private static final int BITS_PER_LEVEL = 2;
    private static final int CELLS_MAX = 4;

    /// The ordinals from `low` to `high`, both inclusive.
    private record Extent(long low, long high) {}

    @Override
    public void extract(SqlType type, Object value, Consumer<ByteSlice> terms) {
        termsOf(extentOf(type, value)).forEach(terms);
    }

    @Override
    public @Nullable Strategy strategy(Condition condition) {
        SqlType type = condition.indexedType();
        TermQuery empty = TermQuery.term(term(EMPTY, 0, 0));
        return switch (condition.indexedOnLeft()
                ? condition.operator()
                : commuted(condition.operator())) {
            case "=" ->
                    search(
                            type,
                            empty,
                            given ->
                                    TermQuery.and(
                                            termsOf(given).stream().map(TermQuery::term).toList()));
            case "&&" -> search(type, TermQuery.NONE, given -> meeting(given.low, given.high));
            case "@>" -> search(type, TermQuery.ALL, given -> meeting(given.low, given.low));
            case "<@" ->
                    search(
                            type,
                            empty,
                            given -> TermQuery.or(List.of(empty, meeting(given.low, given.high))));
            case "-|-" ->
                    search(
                            type,
                            TermQuery.NONE,
                            given ->
                                    TermQuery.or(
                                            List.of(
                                                    meeting(given.low, given.low),
                                                    meeting(given.high, given.high))));
            case "<<" -> search(type, TermQuery.NONE, given -> meeting(Long.MIN_VALUE, given.low));
            case "&<" -> search(type, TermQuery.NONE, given -> meeting(Long.MIN_VALUE, given.high));
            case ">>" -> search(type, TermQuery.NONE, given -> meeting(given.high, Long.MAX_VALUE));
            case "&>" -> search(type, TermQuery.NONE, given -> meeting(given.low, Long.MAX_VALUE));
            default -> null;
        };
    }

    /// Empty for an operator without a commutator.
    private static String commuted(String operator) {
        return switch (operator) {
            case "=", "&&", "-|-" -> operator;
            case "@>" -> "<@";
            case "<@" -> "@>";
            case "<<" -> ">>";
            case ">>" -> "<<";
            default -> "";
        };
    }

    private static Strategy search(
            SqlType type, TermQuery ifEmpty, Function<Extent, TermQuery> query) {
        return (argument, _) -> {
            Extent given = extentOf(type, argument);
            return TermSearch.lossy(given == null ? ifEmpty : query.apply(given));
        };
    }

    private static TermQuery meeting(long low, long high) {
        List<TermQuery> parts = new ArrayList<>();
        parts.add(between(OPEN_BELOW, low, Long.MAX_VALUE));
        parts.add(between(OPEN_ABOVE, Long.MIN_VALUE, high));
        parts.add(between(CELL, low, high));
        for (int bits = BITS_PER_LEVEL; bits < Long.SIZE; bits += BITS_PER_LEVEL) {
            long start = (low >> bits) << bits;
            if (start < low) {
                parts.add(TermQuery.term(term(CELL, start, bits)));
            }
        }
        return TermQuery.or(parts);
    }

    private static TermQuery between(int kind, long low, long high) {
        return TermQuery.range(term(kind, low, 0), term(kind, high, Long.SIZE));
    }

    private static List<ByteSlice> termsOf(@Nullable Extent extent) {
        if (extent == null) {
            return List.of(term(EMPTY, 0, 0));
        } else if (extent.low == Long.MIN_VALUE) {
            return List.of(term(OPEN_BELOW, extent.high, 0));
        } else if (extent.high == Long.MAX_VALUE) {
            return List.of(term(OPEN_ABOVE, extent.low, 0));
        }
        int bits = 0;
        while (Long.compareUnsigned((extent.high >> bits) - (extent.low >> bits), CELLS_MAX) >= 0) {
            bits += BITS_PER_LEVEL;
        }
        List<ByteSlice> terms = new ArrayList<>(CELLS_MAX);
        for (long cell = extent.low >> bits; cell <= extent.high >> bits; cell++) {
            terms.add(term(CELL, cell << bits, bits));
        }
        return terms;
    }

    private static ByteSlice term(int kind, long ordinal, int bits) {
        ByteWriter out = new ByteWriter(2 + Long.BYTES);
        out.putByte(kind);
        out.putLong(ordinal ^ Long.MIN_VALUE);
        out.putByte(bits);
        return out.intoSlice();
    }

    /// Null for an empty range.
    ///
    /// @param value a range, a multirange or a value of the subtype
    private static @Nullable Extent extentOf(SqlType indexed, Object value) {
        SqlType rangeType =
                indexed.kind() == TypeKind.MULTIRANGE ? RangeTypes.elementOf(indexed) : indexed;
        SqlType subtype = RangeTypes.elementOf(rangeType);
        Object whole = value instanceof Multirange several ? several.span() : value;
        if (!(whole instanceof Range range && range.type().sameTypeAs(rangeType))) {
            long point = ordinal(subtype, value);
            return new Extent(point, point);
        }
        Object low = range.lower().value();
        Object high = range.upper().value();
        return range.isEmpty()
                ? null
                : new Extent(
                        low == null ? Long.MIN_VALUE : ordinal(subtype, low),
                        high == null ? Long.MAX_VALUE : ordinal(subtype, high));
    }

    /// A greater value never has a lesser ordinal, and equal values have the same.
    private static long ordinal(SqlType type, Object value) {
        return switch (value) {
            case Long number when type.kind() != TypeKind.UNSIGNED8 -> number;
            case Numeric number when number.isFinite() ->
                    ordinal(number.toBigDecimal().doubleValue());
            case Numeric number ->
                    number.compareTo(Numeric.ZERO) < 0 ? Long.MIN_VALUE : Long.MAX_VALUE;
            case Interval interval -> ordinal(interval.lengthMicros().doubleValue());
            default -> {
                ByteWriter key = new ByteWriter();
                KeyEncoding.encode(type, value, key);
                key.putLong(0);
                yield new ByteReader(key.intoSlice()).getLong() ^ Long.MIN_VALUE;
            }
        };
    }

    private static long ordinal(double value) {
        long magnitude = Double.doubleToLongBits(Math.abs(value));
        return value < 0 ? -magnitude : magnitude;
    }
}
