package io.quorate.sql.type;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.decimal.Decimals;
import io.quorate.sql.type.encoding.TypeBinary;
import io.quorate.sql.type.encoding.TypeText;
import io.quorate.sql.type.numeric.Numeric;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Random;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The fast input and output of common values, compared with the JDK or with the general parser.
class CommonFormsTest {
    private static final int ROUNDS = 5_000;

    private final Random random = new Random(1);

    @Test
    void integersAndUuidsPrintAsInJava() {
        for (int i = 0; i < ROUNDS; i++) {
            long number =
                    random.nextBoolean()
                            ? random.nextLong() >> random.nextInt(64)
                            : Math.powExact(10L, random.nextInt(19)) - random.nextInt(2);
            UUID uuid = new UUID(number, random.nextLong());
            assertThat(written(SqlType.INT8, number)).isEqualTo(Long.toString(number));
            assertThat(written(SqlType.UUID, uuid)).isEqualTo(uuid.toString());
            assertThat(read(SqlType.UUID, uuid.toString())).isEqualTo(uuid);
        }
    }

    @Test
    void numericsKeepTheirDigitsInEveryForm() {
        for (int i = 0; i < ROUNDS; i++) {
            BigInteger size = new BigInteger(random.nextInt(80), random);
            BigDecimal decimal =
                    new BigDecimal(random.nextBoolean() ? size : size.negate(), random.nextInt(24));
            assertThat(written(SqlType.NUMERIC, Numeric.of(decimal)))
                    .isEqualTo(decimal.toPlainString());
            ByteWriter out = new ByteWriter();
            Decimals.store(decimal, out);
            ByteReader stored = new ByteReader(out.toSlice());
            assertThat(stored.getVarInt()).isEqualTo(decimal.scale());
            assertThat(stored.getBytes().toByteArray())
                    .isEqualTo(decimal.unscaledValue().toByteArray());
            out.clear();
            TypeBinary.encode(SqlType.NUMERIC, Numeric.of(decimal), out);
            assertThat(TypeBinary.decode(SqlType.NUMERIC, out.toSlice(), SessionFormat.DEFAULT))
                    .hasToString(decimal.toPlainString());
        }
    }

    @Test
    void numericSyntaxIsThatOfItsGrammar() {
        Pattern grammar = Pattern.compile("[+-]?([0-9]+\\.?[0-9]*|\\.[0-9]+)([eE][+-]?[0-9]+)?");
        for (int i = 0; i < ROUNDS; i++) {
            String text =
                    Stream.generate(() -> pick("0", "1", "1", ".", "e", "E", "+", "-", "x"))
                            .limit(random.nextInt(6))
                            .collect(Collectors.joining());
            assertThat(read(SqlType.NUMERIC, text) instanceof Numeric)
                    .as(text)
                    .isEqualTo(grammar.matcher(text).matches());
        }
    }

    @Test
    void moderateFloatsPrintWithoutExponent() {
        for (int i = 0; i < ROUNDS; i++) {
            double value = random.nextInt(-999, 1_000) * Math.pow(10, random.nextInt(-4, 4));
            assertThat(written(SqlType.FLOAT8, value))
                    .isEqualTo(BigDecimal.valueOf(value).stripTrailingZeros().toPlainString());
            assertThat(written(SqlType.FLOAT4, (float) value))
                    .isEqualTo(
                            new BigDecimal(Float.toString((float) value))
                                    .stripTrailingZeros()
                                    .toPlainString());
        }
    }

    @Test
    void timestampsPrintAsInJavaAndParseAsTheGeneralForm() {
        for (int i = 0; i < ROUNDS; i++) {
            long unit = Math.powExact(10L, random.nextInt(8));
            long micros = random.nextLong(-1L << 55, 1L << 57) / unit * unit;
            String iso =
                    DateTimeFormatter.ISO_LOCAL_DATE_TIME.format(
                            LocalDateTime.of(2000, 1, 1, 0, 0).plus(micros, ChronoUnit.MICROS));
            assertThat(written(SqlType.TIMESTAMPTZ, micros))
                    .isEqualTo(iso.replace('T', ' ') + "+00");
            String text =
                    iso.replace("T", pick("T", " "))
                            + pick("", "Z", "+00", "-08", "+15", "+16", "-00")
                            + pick("", ":00", ":30", ":60", "30", ":");
            SqlType type = random.nextBoolean() ? SqlType.TIMESTAMP : SqlType.TIMESTAMPTZ;
            // Only the general parser takes a leading blank.
            assertThat(read(type, text)).as(text).isEqualTo(read(type, " " + text));
        }
    }

    private String pick(String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    /// The value, or the SQLSTATE of its refusal.
    private static Object read(SqlType type, String text) {
        try {
            return TypeText.decode(type, text, SessionFormat.DEFAULT);
        } catch (QuorateException refused) {
            return refused.sqlState();
        }
    }

    private static String written(SqlType type, Object value) {
        ByteWriter out = new ByteWriter(1);
        TypeText.write(type, value, SessionFormat.DEFAULT, out);
        return out.toUtf8();
    }
}
