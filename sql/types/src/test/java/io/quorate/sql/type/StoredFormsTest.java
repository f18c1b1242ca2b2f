package io.quorate.sql.type;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.json.Json;
import io.quorate.sql.type.datetime.DateTimes;
import io.quorate.sql.type.datetime.Interval;
import io.quorate.sql.type.datetime.ZonedTime;
import io.quorate.sql.type.embedding.DenseVector;
import io.quorate.sql.type.encoding.KeyEncoding;
import io.quorate.sql.type.encoding.TypeBinary;
import io.quorate.sql.type.encoding.TypeText;
import io.quorate.sql.type.encoding.TypmodCoercion;
import io.quorate.sql.type.encoding.ValueEncoding;
import io.quorate.sql.type.network.Inet;
import io.quorate.sql.type.numeric.Numeric;
import io.quorate.sql.type.textsearch.TsQuery;
import io.quorate.sql.type.textsearch.TsVector;
import io.quorate.sql.type.textsearch.TsVectorBuilder;
import io.quorate.sql.type.value.Datums;
import io.quorate.sql.type.value.Multirange;
import io.quorate.sql.type.value.Range;
import io.quorate.sql.type.value.RangeBound;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// The encodings of keys and rows, with values drawn from a fixed seed.
class StoredFormsTest {
    private static final long SEED = 20_240_229;
    private static final int VALUES = 300;

    static List<SqlType> types() {
        return List.of(
                SqlType.BOOL,
                SqlType.INT2,
                SqlType.INT4,
                SqlType.INT8,
                SqlType.OID,
                SqlType.FLOAT4,
                SqlType.FLOAT8,
                SqlType.NUMERIC,
                SqlType.TEXT,
                SqlType.bpchar(9),
                SqlType.BYTEA,
                SqlType.DATE,
                SqlType.TIME,
                SqlType.TIMETZ,
                SqlType.VARBIT,
                SqlType.PG_LSN,
                SqlType.MONEY,
                SqlType.TIMESTAMP,
                SqlType.TIMESTAMPTZ,
                SqlType.INTERVAL,
                SqlType.UUID,
                SqlType.JSONB,
                arrayOf(SqlType.INT4),
                arrayOf(SqlType.TEXT),
                arrayOf(SqlType.NUMERIC),
                arrayOf(SqlType.JSONB),
                NetworkTypes.INET,
                NetworkTypes.CIDR,
                NetworkTypes.MACADDR,
                NetworkTypes.MACADDR8,
                ExtensionTypes.VECTOR,
                ExtensionTypes.HALFVEC,
                TextSearchTypes.TSVECTOR,
                TextSearchTypes.TSQUERY,
                RangeTypes.INT4RANGE,
                RangeTypes.NUMRANGE,
                RangeTypes.TSTZRANGE,
                RangeTypes.multirangeOf(RangeTypes.INT8RANGE),
                RangeTypes.multirangeOf(RangeTypes.NUMRANGE),
                arrayOf(RangeTypes.DATERANGE));
    }

    @ParameterizedTest
    @MethodSource("types")
    void keysAreInTheOrderOfTheirValues(SqlType type) {
        List<Object> values = values(type);
        for (Object left : values) {
            ByteSlice leftKey = key(type, left);
            for (Object right : values) {
                assertThat(Integer.signum(leftKey.compareTo(key(type, right))))
                        .as("%s and %s", left, right)
                        .isEqualTo(Integer.signum(Datums.compare(type, left, right)));
            }
        }
    }

    @ParameterizedTest
    @MethodSource("types")
    void noKeyIsTheBeginningOfAnother(SqlType type) {
        List<ByteSlice> keys = values(type).stream().map(value -> key(type, value)).toList();
        for (ByteSlice key : keys) {
            for (ByteSlice other : keys) {
                assertThat(other.startsWith(key)).isEqualTo(other.equals(key));
            }
        }
    }

    @ParameterizedTest
    @MethodSource("types")
    void keysGiveEqualValuesBack(SqlType type) {
        for (Object value : values(type)) {
            Object back =
                    Objects.requireNonNull(
                            KeyEncoding.decode(type, new ByteReader(key(type, value))));
            assertThat(Datums.compare(type, back, value)).as("%s", value).isZero();
            assertThat(Datums.hash(type, back)).isEqualTo(Datums.hash(type, value));
            if (KeyEncoding.isExact(type)) {
                assertThat(text(type, back)).isEqualTo(text(type, value));
            }
        }
    }

    /// The column cache relies on this after a column's id was given to another type.
    @ParameterizedTest
    @MethodSource("types")
    void valuesOfOtherTypesAreReadOrRefused(SqlType written) {
        Set<String> failures = new TreeSet<>();
        for (Object value : values(written).subList(0, 40)) {
            ByteWriter writer = new ByteWriter();
            ValueEncoding.encode(written, value, writer);
            for (SqlType type : types()) {
                Throwable thrown =
                        catchThrowable(() ->
                                ValueSize.estimate(ValueEncoding.decode(type, writer.toSlice())));
                if (thrown != null
                        && !(thrown instanceof CorruptBytes
                                || thrown instanceof QuorateException)) {
                    failures.add(type.name() + ":" + thrown.getClass().getSimpleName());
                }
            }
        }
        assertThat(failures).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("types")
    void rowsGiveTheSameValuesBack(SqlType type) {
        for (Object value : values(type)) {
            ByteWriter writer = new ByteWriter();
            ValueEncoding.encode(type, value, writer);
            Object back = ValueEncoding.decode(type, writer.toSlice());
            assertThat(text(type, back)).isEqualTo(text(type, value));
        }
    }

    @ParameterizedTest
    @MethodSource("types")
    void theWireGivesTheSameValuesBack(SqlType type) {
        for (Object value : values(type)) {
            ByteWriter writer = new ByteWriter();
            TypeBinary.encode(type, value, writer);
            Object back = TypeBinary.decode(type, writer.toSlice(), SessionFormat.DEFAULT);
            assertThat(text(type, back)).isEqualTo(text(type, value));
            Object read = TypeText.decode(type, text(type, value), SessionFormat.DEFAULT);
            assertThat(text(type, read)).isEqualTo(text(type, value));
        }
    }

    @Test
    void nullComesLast() {
        ByteSlice ofNull = key(SqlType.INT8, null);
        assertThat(ofNull).isGreaterThan(key(SqlType.INT8, Long.MAX_VALUE));
        assertThat(KeyEncoding.decode(SqlType.INT8, new ByteReader(ofNull))).isNull();
    }

    private static SqlType arrayOf(SqlType element) {
        return Objects.requireNonNull(SqlType.arrayOf(element));
    }

    private static String text(SqlType type, Object value) {
        return TypeText.encode(type, value, SessionFormat.DEFAULT);
    }

    private static ByteSlice key(SqlType type, @Nullable Object value) {
        ByteWriter writer = new ByteWriter();
        KeyEncoding.encode(type, value, writer);
        return writer.toSlice();
    }

    private static List<Object> values(SqlType type) {
        Random random = new Random(SEED);
        List<Object> values = new ArrayList<>();
        for (int i = 0; i < (type.isArray() ? VALUES / 3 : VALUES); i++) {
            values.add(value(type, random));
        }
        return values;
    }

    private static Object value(SqlType type, Random random) {
        // Few bits at times, so that equal and neighbouring values are drawn too.
        long bits = random.nextLong() >> random.nextInt(64);
        return switch (type.kind()) {
            case BOOL -> random.nextBoolean();
            case INT2 -> (long) (short) bits;
            case INT4 -> (long) (int) bits;
            case INT8 -> bits;
            case OID -> bits & 0xffff_ffffL;
            case FLOAT4 -> aFloat(random);
            case FLOAT8 -> aDouble(random);
            case NUMERIC -> aNumeric(random);
            case BYTEA -> bytes(random);
            case DATE -> Math.floorMod(bits, 5_000_000L) - 2_000_000;
            case TIME -> Math.floorMod(bits, DateTimes.MICROS_PER_DAY);
            case UNSIGNED8, MONEY -> bits;
            case VARBIT -> BitString.ofNumber(bits, random.nextInt(70));
            case TIMETZ ->
                    new ZonedTime(
                            Math.floorMod(bits, 24L) * DateTimes.MICROS_PER_HOUR,
                            (random.nextInt(31) - 15) * 3600);
            case TIMESTAMP, TIMESTAMPTZ -> bits / 50;
            case INTERVAL ->
                    new Interval(random.nextInt(5) - 2, random.nextInt(100) - 50, bits >> 12);
            case UUID -> new UUID(bits, random.nextLong());
            case JSONB -> aJson(random, 3);
            case ARRAY -> anArray(type, random);
            case CUSTOM ->
                    type.sameTypeAs(TextSearchTypes.TSVECTOR)
                            ? aVector(random)
                            : type.sameTypeAs(TextSearchTypes.TSQUERY)
                                    ? TsQuery.of(aQuery(random, 2))
                                    : ExtensionTypes.isVector(type)
                                            ? anEmbedding(type, random)
                                            : anAddress(type, random, bits);
            case RANGE -> aRange(type, random);
            case MULTIRANGE -> {
                List<Range> ranges = new ArrayList<>();
                for (int i = random.nextInt(4); i > 0; i--) {
                    ranges.add(aRange(RangeTypes.elementOf(type), random));
                }
                yield Multirange.of(type, ranges);
            }
            default -> TypmodCoercion.coerceToTypmod(type, aText(random), true);
        };
    }

    private static float aFloat(Random random) {
        float[] edges = {0f, -0f, Float.NaN, Float.POSITIVE_INFINITY, Float.NEGATIVE_INFINITY};
        return random.nextInt(4) == 0
                ? edges[random.nextInt(edges.length)]
                : Float.intBitsToFloat(random.nextInt());
    }

    private static double aDouble(Random random) {
        double[] edges = {0, -0d, Double.NaN, Double.POSITIVE_INFINITY, 1, Double.MIN_VALUE};
        return random.nextInt(4) == 0
                ? edges[random.nextInt(edges.length)]
                : Double.longBitsToDouble(random.nextLong());
    }

    private static Numeric aNumeric(Random random) {
        return switch (random.nextInt(12)) {
            case 0 -> Numeric.NAN;
            case 1 -> Numeric.POSITIVE_INFINITY;
            case 2 -> Numeric.NEGATIVE_INFINITY;
            case 3 ->
                    Numeric.of(
                            BigDecimal.valueOf(random.nextInt(5) - 2).setScale(random.nextInt(4)));
            default -> {
                BigInteger digits = new BigInteger(random.nextInt(90), random);
                BigInteger signed = random.nextBoolean() ? digits : digits.negate();
                yield Numeric.of(new BigDecimal(signed, random.nextInt(30)));
            }
        };
    }

    private static ByteSlice bytes(Random random) {
        byte[] bytes = new byte[random.nextInt(20)];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) (random.nextInt(3) - 1);
        }
        return ByteSlice.wrap(bytes);
    }

    private static String aText(Random random) {
        StringBuilder text = new StringBuilder();
        int[] characters = {'a', 'b', ' ', 0xe9, 0x20ac, 0xffe0, 0x1f600, '"', '\\', 1};
        for (int i = random.nextInt(20); i > 0; i--) {
            text.appendCodePoint(characters[random.nextInt(characters.length)]);
        }
        return text.toString();
    }

    private static Json aJson(Random random, int depth) {
        return switch (random.nextInt(depth == 0 ? 4 : 6)) {
            case 0 -> Json.Null.INSTANCE;
            case 1 -> Json.of(random.nextBoolean());
            case 2 ->
                    Json.of(BigDecimal.valueOf(random.nextInt(5) - 2).setScale(random.nextInt(3)));
            case 3 -> new Json.Text(random.nextBoolean() ? "a" : aText(random));
            case 4 -> {
                List<Json> elements = new ArrayList<>();
                for (int i = random.nextInt(3); i > 0; i--) {
                    elements.add(aJson(random, depth - 1));
                }
                yield Json.of(elements);
            }
            default -> {
                Map<String, Json> members = new LinkedHashMap<>();
                for (int i = random.nextInt(3); i > 0; i--) {
                    members.put("k".repeat(random.nextInt(3)), aJson(random, depth - 1));
                }
                yield Json.of(members);
            }
        };
    }

    private static Object anEmbedding(SqlType type, Random random) {
        float largest = type.sameTypeAs(ExtensionTypes.VECTOR) ? Float.MAX_VALUE : 65_504;
        float[] choices = {0, -0f, 1, largest, -largest, -Float.MIN_VALUE, random.nextFloat(-9, 9)};
        float[] elements = new float[1 + random.nextInt(3)];
        for (int i = 0; i < elements.length; i++) {
            elements[i] = choices[random.nextInt(choices.length)];
        }
        return DenseVector.of(type, elements);
    }

    private static Object anAddress(SqlType type, Random random, long bits) {
        if (type.lengthBytes() > 0) {
            return type.sameTypeAs(NetworkTypes.MACADDR) ? bits >>> 16 : bits;
        }
        boolean isV6 = random.nextBoolean();
        int prefixBits = random.nextInt(isV6 ? 129 : 33);
        Inet inet =
                isV6
                        ? new Inet(true, prefixBits, bits, random.nextLong())
                        : new Inet(false, prefixBits, bits << 32, 0);
        return type.sameTypeAs(NetworkTypes.CIDR) ? inet.network() : inet;
    }

    private static TsVector aVector(Random random) {
        TsVectorBuilder builder = new TsVectorBuilder();
        for (int i = random.nextInt(4); i > 0; i--) {
            String lexeme = aLexeme(random);
            builder.add(lexeme);
            for (int n = random.nextInt(3); n > 0; n--) {
                builder.add(lexeme, 1 + random.nextInt(3) * 9_000, random.nextInt(4));
            }
        }
        return builder.build();
    }

    private static TsQuery.Node aQuery(Random random, int depth) {
        int kind = depth == 0 ? 0 : random.nextInt(5);
        if (kind == 0) {
            return new TsQuery.Term(aLexeme(random), random.nextInt(16), random.nextBoolean());
        }
        TsQuery.Node left = aQuery(random, depth - 1);
        return switch (kind) {
            case 1 -> new TsQuery.Not(left);
            case 2 -> TsQuery.Binary.and(left, aQuery(random, depth - 1));
            case 3 -> TsQuery.Binary.or(left, aQuery(random, depth - 1));
            default -> TsQuery.Binary.phrase(left, aQuery(random, 0), random.nextInt(3));
        };
    }

    private static String aLexeme(Random random) {
        return random.nextInt(4) > 0 ? "a".repeat(1 + random.nextInt(2)) : "'" + aText(random);
    }

    private static Range aRange(SqlType type, Random random) {
        SqlType subtype = RangeTypes.elementOf(type);
        @Nullable Object[] values = new Object[2];
        for (int i = 0; i < values.length; i++) {
            values[i] = random.nextInt(5) == 0 ? null : value(subtype, random);
        }
        Object first = values[0];
        Object second = values[1];
        boolean turn =
                first != null && second != null && Datums.compare(subtype, first, second) > 0;
        return Range.of(
                type,
                new RangeBound(turn ? second : first, random.nextBoolean(), true),
                new RangeBound(turn ? first : second, random.nextBoolean(), false));
    }

    private static SqlArray anArray(SqlType type, Random random) {
        SqlType element = Objects.requireNonNull(type.element());
        int rows = random.nextInt(3);
        int columns = 1 + random.nextInt(2);
        @Nullable Object[] elements = new Object[rows * columns];
        for (int i = 0; i < elements.length; i++) {
            elements[i] = random.nextInt(4) == 0 ? null : value(element, random);
        }
        if (rows == 0) {
            return SqlArray.empty(element);
        }
        int low = random.nextInt(3) - 1;
        return columns == 1
                ? new SqlArray(element, new int[] {rows}, new int[] {low}, elements)
                : new SqlArray(element, new int[] {rows, columns}, new int[] {low, 1}, elements);
    }
}
