package io.quorate.sql.function.textsearch;

import static io.quorate.sql.function.registry.Args.arrayAt;
import static io.quorate.sql.function.registry.Args.intAt;
import static io.quorate.sql.function.textsearch.TsQueryFunctions.queryAt;
import static io.quorate.sql.function.textsearch.TsVectorFunctions.vectorAt;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.function.registry.Registry;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.TypeErrors;
import io.quorate.sql.type.textsearch.TsQuery;
import io.quorate.sql.type.textsearch.TsVector;
import java.util.function.DoubleUnaryOperator;

/// The arguments of `ts_rank` and `ts_rank_cd`, and their normalization.
///
/// Applications compare and page by ranks, so each step rounds where PostgreSQL's does: `ts_rank` computes in `float`,
/// and `ts_rank_cd` in `double`.
public final class Ranking {
    private static final int BY_LOG_OF_LENGTH = 1;
    private static final int BY_LENGTH = 2;
    private static final int BY_DISTANCE_OF_COVERS = 4;
    private static final int BY_LEXEMES = 8;
    private static final int BY_LOG_OF_LEXEMES = 16;
    private static final int BY_RANK_PLUS_ONE = 32;

    private static final double LOG_OF_2 = Math.log(2);

    private Ranking() {}

    @FunctionalInterface
    private interface Rank {
        float of(float[] weights, TsVector vector, TsQuery query, int flags);
    }

    public static void register(Registry registry) {
        register(registry, "ts_rank_", Ranking::byFrequency);
        register(registry, "ts_rankcd_", Ranking::byCoverDensity);
    }

    private static void register(Registry registry, String prefix, Rank rank) {
        registry.function(
                prefix + "tt", (c, a) -> rank.of(defaults(), vectorAt(a, 0), queryAt(a, 1), 0));
        registry.function(
                prefix + "ttf",
                (c, a) -> rank.of(defaults(), vectorAt(a, 0), queryAt(a, 1), intAt(a, 2)));
        registry.function(
                prefix + "wtt",
                (c, a) -> rank.of(weights(arrayAt(a, 0)), vectorAt(a, 1), queryAt(a, 2), 0));
        registry.function(
                prefix + "wttf",
                (c, a) ->
                        rank.of(
                                weights(arrayAt(a, 0)),
                                vectorAt(a, 1),
                                queryAt(a, 2),
                                intAt(a, 3)));
    }

    /// For D, C, B and A.
    private static float[] defaults() {
        return new float[] {0.1f, 0.2f, 0.4f, 1f};
    }

    /// A negative weight or NaN leaves the default.
    private static float[] weights(SqlArray given) {
        float[] weights = defaults();
        if (given.dimensions() != 1 || given.size() < weights.length) {
            throw new QuorateException(
                    ErrorCode.ARRAY_SUBSCRIPT_ERROR,
                    given.dimensions() != 1
                            ? "array of weight must be one-dimensional"
                            : "array of weight is too short");
        }
        for (int i = 0; i < given.size(); i++) {
            if (given.get(i) == null) {
                throw new QuorateException(
                        ErrorCode.NULL_VALUE_NOT_ALLOWED, "array of weight must not contain nulls");
            }
        }
        for (int i = 0; i < weights.length; i++) {
            if (given.get(i) instanceof Float weight && weight >= 0) {
                if (weight > 1) {
                    throw TypeErrors.invalidParameter("weight out of range");
                }
                weights[i] = weight;
            }
        }
        return weights;
    }

    private static float byFrequency(float[] weights, TsVector vector, TsQuery query, int flags) {
        if (vector.size() == 0 || query.isEmpty()) {
            return 0;
        }
        float rank = new FrequencyRank(weights, vector).of(query);
        return normalize(rank, vector, flags, LOG_OF_2, 1, value -> (float) value);
    }

    private static float byCoverDensity(
            float[] weights, TsVector vector, TsQuery query, int flags) {
        Covers.Density density = new Covers(vector, query).density(weights);
        return density.rank() == 0
                ? 0
                : normalize(density.rank(), vector, flags, 1, density.distance(), value -> value);
    }

    /// @param logOfBase of the logarithm of the length
    /// @param round gives the precision of the intermediate results
    private static float normalize(
            double rank,
            TsVector vector,
            int flags,
            double logOfBase,
            double distanceOfCovers,
            DoubleUnaryOperator round) {
        double result = rank;
        for (int flag = 1; flag <= BY_RANK_PLUS_ONE; flag <<= 1) {
            double divisor =
                    switch (flags & flag) {
                        case BY_LOG_OF_LENGTH -> Math.log(length(vector) + 1) / logOfBase;
                        case BY_LENGTH -> length(vector);
                        case BY_DISTANCE_OF_COVERS -> distanceOfCovers;
                        case BY_LEXEMES -> vector.size();
                        case BY_LOG_OF_LEXEMES -> Math.log(vector.size() + 1) / LOG_OF_2;
                        case BY_RANK_PLUS_ONE -> round.applyAsDouble(result + 1);
                        default -> 1;
                    };
            result = round.applyAsDouble(result / divisor);
        }
        return (float) result;
    }

    /// The number of words. A lexeme without positions is one.
    private static int length(TsVector vector) {
        int length = 0;
        for (int i = 0; i < vector.size(); i++) {
            length += Math.max(1, vector.positionCount(i));
        }
        return length;
    }
}
