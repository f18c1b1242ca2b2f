package io.quorate.sql.function.textsearch;

import static io.quorate.sql.function.registry.Args.arrayAt;
import static io.quorate.sql.function.registry.Args.present;
import static io.quorate.sql.function.registry.Args.textAt;
import static io.quorate.sql.function.textsearch.TsQueryFunctions.queryAt;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.function.registry.Comparisons;
import io.quorate.sql.function.registry.Registry;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TextSearchTypes;
import io.quorate.sql.type.TypeErrors;
import io.quorate.sql.type.TypedDatum;
import io.quorate.sql.type.textsearch.Matcher;
import io.quorate.sql.type.textsearch.Positions;
import io.quorate.sql.type.textsearch.TsVector;
import io.quorate.sql.type.textsearch.TsVectorBuilder;
import io.quorate.sql.type.value.Datums;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Operators and functions of `tsvector`.
public final class TsVectorFunctions {
    private static final int[] NO_POSITIONS = {};
    private static final SqlType INT2_ARRAY = Objects.requireNonNull(SqlType.arrayOf(SqlType.INT2));
    private static final SqlType TEXT_ARRAY = Objects.requireNonNull(SqlType.arrayOf(SqlType.TEXT));

    private TsVectorFunctions() {}

    public static void register(Registry registry) {
        SqlType type = TextSearchTypes.TSVECTOR;
        Comparisons.all(registry, "tsvector_%s", type);
        registry.function(
                "tsvector_cmp",
                (c, a) ->
                        (long) Integer.signum(Datums.compare(type, present(a, 0), present(a, 1))));
        registry.function("ts_match_vq", (c, a) -> Matcher.matches(queryAt(a, 1), vectorAt(a, 0)));
        registry.function("ts_match_qv", (c, a) -> Matcher.matches(queryAt(a, 0), vectorAt(a, 1)));
        registry.function("tsvector_length", (c, a) -> (long) vectorAt(a, 0).size());
        registry.function("tsvector_concat", (c, a) -> concat(vectorAt(a, 0), vectorAt(a, 1)));
        registry.function("tsvector_strip", (c, a) -> map(vectorAt(a, 0), _ -> NO_POSITIONS));
        registry.function(
                "tsvector_setweight",
                (c, a) -> setWeight(vectorAt(a, 0), weight(textAt(a, 1)), _ -> true));
        registry.function(
                "tsvector_setweight_by_filter",
                (c, a) ->
                        setWeight(
                                vectorAt(a, 0),
                                weight(textAt(a, 1)),
                                find(vectorAt(a, 0), arrayAt(a, 2).toArray())::get));
        registry.function(
                "tsvector_delete_str",
                (c, a) -> delete(vectorAt(a, 0), new Object[] {textAt(a, 1)}));
        registry.function(
                "tsvector_delete_arr", (c, a) -> delete(vectorAt(a, 0), arrayAt(a, 1).toArray()));
        registry.function("tsvector_filter", (c, a) -> filter(vectorAt(a, 0), arrayAt(a, 1)));
        registry.function("tsvector_to_array", (c, a) -> toArray(vectorAt(a, 0)));
        registry.function("array_to_tsvector", (c, a) -> ofArray(arrayAt(a, 0)));
        registry.function(
                "tsvector_unnest",
                (c, a) -> {
                    TsVector vector = vectorAt(a, 0);
                    return IntStream.range(0, vector.size())
                            .mapToObj(i -> entry(vector, i))
                            .iterator();
                });
    }

    static TsVector vectorAt(@Nullable Object[] arguments, int index) {
        return (TsVector) present(arguments, index);
    }

    /// The positions of the right vector continue after the highest of the left.
    private static TsVector concat(TsVector left, TsVector right) {
        int shift = 0;
        for (int i = 0; i < left.size(); i++) {
            int count = left.positionCount(i);
            if (count > 0) {
                shift = Math.max(shift, Positions.position(left.packedPosition(i, count - 1)));
            }
        }
        TsVector.Appender out = new TsVector.Appender();
        int i = 0;
        int j = 0;
        while (i < left.size() || j < right.size()) {
            int order =
                    i == left.size()
                            ? 1
                            : j == right.size()
                                    ? -1
                                    : left.lexemeBytes(i).compareTo(right.lexemeBytes(j));
            ByteSlice lexeme = order <= 0 ? left.lexemeBytes(i) : right.lexemeBytes(j);
            int[] first = order <= 0 ? left.packedPositions(i++) : NO_POSITIONS;
            int[] second = order >= 0 ? right.packedPositions(j++) : NO_POSITIONS;
            out.append(lexeme, concat(first, second, shift));
        }
        return out.finish();
    }

    private static int[] concat(int[] first, int[] second, int shift) {
        int[] all =
                Arrays.copyOf(first, Math.min(first.length + second.length, Positions.COUNT_MAX));
        int count = first.length;
        while (count < all.length
                && (count == 0 || Positions.position(all[count - 1]) < Positions.MAX)) {
            int packed = second[count - first.length];
            all[count++] =
                    Positions.pack(Positions.position(packed) + shift, Positions.weight(packed));
        }
        return count == all.length ? all : Arrays.copyOf(all, count);
    }

    private static TsVector setWeight(TsVector vector, int weight, IntPredicate isChosen) {
        return map(
                vector,
                i -> {
                    int[] packed = vector.packedPositions(i);
                    if (isChosen.test(i)) {
                        Arrays.setAll(
                                packed, n -> Positions.pack(Positions.position(packed[n]), weight));
                    }
                    return packed;
                });
    }

    private static TsVector delete(TsVector vector, @Nullable Object[] lexemes) {
        BitSet deleted = find(vector, lexemes);
        return map(vector, i -> deleted.get(i) ? null : vector.packedPositions(i));
    }

    private static TsVector filter(TsVector vector, SqlArray letters) {
        BitSet weights = new BitSet();
        for (Object letter : letters.toArray()) {
            if (letter == null) {
                throw nullIn("weight");
            }
            weights.set(weight((String) letter));
        }
        return map(
                vector,
                i -> {
                    int[] kept =
                            Arrays.stream(vector.packedPositions(i))
                                    .filter(packed -> weights.get(Positions.weight(packed)))
                                    .toArray();
                    return kept.length == 0 ? null : kept;
                });
    }

    /// @param positions the new ones of the lexeme at an index; null drops the lexeme
    private static TsVector map(TsVector vector, IntFunction<int @Nullable []> positions) {
        TsVector.Appender out = new TsVector.Appender();
        for (int i = 0; i < vector.size(); i++) {
            int[] packed = positions.apply(i);
            if (packed != null) {
                out.append(vector.lexemeBytes(i), packed);
            }
        }
        return out.finish();
    }

    /// The indexes of those of the lexemes that the vector has.
    private static BitSet find(TsVector vector, @Nullable Object[] lexemes) {
        BitSet found = new BitSet();
        for (Object lexeme : lexemes) {
            if (lexeme != null) {
                ByteSlice bytes = ByteSlice.utf8((String) lexeme);
                int index = vector.ceiling(bytes);
                if (index < vector.size() && vector.lexemeBytes(index).equals(bytes)) {
                    found.set(index);
                }
            }
        }
        return found;
    }

    private static SqlArray toArray(TsVector vector) {
        return SqlArray.of(
                SqlType.TEXT, IntStream.range(0, vector.size()).mapToObj(vector::lexeme).toList());
    }

    private static TsVector ofArray(SqlArray lexemes) {
        TsVectorBuilder builder = new TsVectorBuilder();
        for (Object lexeme : lexemes.toArray()) {
            if (lexeme == null) {
                throw nullIn("lexeme");
            }
            if (lexeme.equals("")) {
                throw new QuorateException(
                        ErrorCode.ZERO_LENGTH_CHARACTER_STRING,
                        "lexeme array may not contain empty strings");
            }
            builder.add((String) lexeme);
        }
        return builder.build();
    }

    private static List<TypedDatum> entry(TsVector vector, int index) {
        int[] packed = vector.packedPositions(index);
        Object[] positions = new Object[packed.length];
        Object[] weights = new Object[packed.length];
        for (int n = 0; n < packed.length; n++) {
            positions[n] = (long) Positions.position(packed[n]);
            weights[n] = String.valueOf(Positions.letterOf(Positions.weight(packed[n])));
        }
        boolean none = packed.length == 0;
        return List.of(
                new TypedDatum("lexeme", SqlType.TEXT, vector.lexeme(index)),
                new TypedDatum(
                        "positions",
                        INT2_ARRAY,
                        none ? null : SqlArray.of(SqlType.INT2, positions)),
                new TypedDatum(
                        "weights", TEXT_ARRAY, none ? null : SqlArray.of(SqlType.TEXT, weights)));
    }

    private static int weight(String letter) {
        int weight = letter.length() == 1 ? Positions.weightOf(letter.charAt(0)) : -1;
        if (weight < 0) {
            throw TypeErrors.invalidParameter("unrecognized weight: \"" + letter + "\"");
        }
        return weight;
    }

    private static QuorateException nullIn(String kind) {
        return new QuorateException(
                ErrorCode.NULL_VALUE_NOT_ALLOWED, kind + " array may not contain nulls");
    }
}
