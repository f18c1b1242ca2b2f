package io.quorate.sql.type;

import org.jspecify.annotations.Nullable;

/// The length, precision and scale of a type as information_schema tells them; null where it has none.
public record DeclaredSize(
        @Nullable Long characters,
        @Nullable Long octets,
        @Nullable Long precision,
        @Nullable Long radix,
        @Nullable Long scale,
        @Nullable Long fractionalDigits) {
    private static final DeclaredSize NONE = new DeclaredSize(null, null, null, null, null, null);
    private static final long OCTETS_MAX = 1 << 30;
    private static final long BYTES_PER_CHARACTER_MAX = 4;
    private static final int SECONDS_PRECISION = 6;

    public static DeclaredSize of(SqlType type) {
        int typmod = type.typmod();
        return switch (type.kind()) {
            case INT2, INT4, INT8 -> number(type.lengthBytes() * 8L, 2, 0L);
            case FLOAT4 -> number(24L, 2, null);
            case FLOAT8 -> number(53L, 2, null);
            case NUMERIC ->
                    typmod < 0
                            ? number(null, 10, null)
                            : number(
                                    (long) Typmods.numericPrecision(typmod),
                                    10,
                                    (long) Typmods.numericScale(typmod));
            case TEXT, VARCHAR, BPCHAR, CITEXT ->
                    typmod < 0
                            ? string(null, OCTETS_MAX)
                            : string(
                                    (long) Typmods.length(typmod),
                                    Typmods.length(typmod) * BYTES_PER_CHARACTER_MAX);
            case BIT, VARBIT -> typmod < 0 ? NONE : string((long) typmod, null);
            case DATE -> time(0);
            case TIME, TIMETZ, TIMESTAMP, TIMESTAMPTZ ->
                    time(typmod < 0 ? SECONDS_PRECISION : typmod);
            case INTERVAL -> time(Typmods.intervalPrecision(typmod));
            case BOOL, OID, UNSIGNED8, MONEY, CHAR, NAME, UNKNOWN, BYTEA, UUID, ENUM -> NONE;
            case JSON, JSONB, JSONPATH, ARRAY, VECTOR, CUSTOM, RANGE, MULTIRANGE -> NONE;
            case RECORD, VOID, PSEUDO -> NONE;
        };
    }

    private static DeclaredSize number(@Nullable Long precision, long radix, @Nullable Long scale) {
        return new DeclaredSize(null, null, precision, radix, scale, null);
    }

    private static DeclaredSize string(@Nullable Long characters, @Nullable Long octets) {
        return new DeclaredSize(characters, octets, null, null, null, null);
    }

    private static DeclaredSize time(long fractionalDigits) {
        return new DeclaredSize(null, null, null, null, null, fractionalDigits);
    }
}
