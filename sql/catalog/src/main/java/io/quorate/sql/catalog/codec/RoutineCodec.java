package io.quorate.sql.catalog.codec;

import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.RoutineDescriptor.Aggregation;
import io.quorate.sql.catalog.RoutineDescriptor.Attributes;
import io.quorate.sql.catalog.RoutineDescriptor.Body;
import io.quorate.sql.catalog.RoutineDescriptor.Source;
import io.quorate.sql.catalog.RoutineDescriptor.Standard;
import io.quorate.sql.catalog.part.StoredQuery;
import io.quorate.sql.function.Volatility;
import java.util.List;

/// Routines as bytes.
final class RoutineCodec {
    private static final Codec<Float> FLOAT =
            Codecs.of(
                    (value, out) -> out.putInt(Float.floatToIntBits(value)),
                    in -> Float.intBitsToFloat(in.getInt()));
    private static final Codec<Volatility> VOLATILITY =
            Codecs.mapped(
                    PartCodecs.LETTER,
                    Volatility::code,
                    letter -> Volatility.of(letter.toString()));
    static final Codec<Attributes> ATTRIBUTES =
            Codecs.record(Attributes.class)
                    .with("volatility", VOLATILITY)
                    .with("parallel", PartCodecs.LETTER)
                    .with("cost", FLOAT)
                    .with("rows", FLOAT);

    /// A statement of cluster version 3, which has no range table.
    private static final Codec<StoredQuery> TEXT =
            Codecs.record(StoredQuery.class)
                    .without("sources", List.of())
                    .without("searchPath", List.of());

    private static final Codec<Body> BODY =
            Codecs.tagged(Body.class)
                    .with(1, Source.class)
                    .with(2, Standard.class, body -> !body.isBound(), standard(false, TEXT))
                    .with(
                            3,
                            Aggregation.class,
                            body -> body.sortOperator() == 0,
                            Codecs.record(Aggregation.class).without("sortOperator", 0L))
                    .with(4, Standard.class, standard(true, PartCodecs.QUERY))
                    .with(5, Aggregation.class);

    static final Codec<RoutineDescriptor> ROUTINE =
            Codecs.record(RoutineDescriptor.class)
                    .with("body", BODY)
                    .with("attributes", ATTRIBUTES);

    private RoutineCodec() {}

    private static Codec<Standard> standard(boolean isBound, Codec<StoredQuery> statement) {
        return Codecs.record(Standard.class)
                .without("isBound", isBound)
                .with("statements", Codecs.list(statement));
    }
}
