package io.quorate.sql.function.system;

import static io.quorate.sql.function.registry.Args.longAt;
import static io.quorate.sql.function.registry.Args.numericAt;

import io.quorate.common.check.Check;
import io.quorate.common.codec.ByteWriter;
import io.quorate.sql.function.registry.Args;
import io.quorate.sql.function.registry.FunctionErrors;
import io.quorate.sql.function.registry.Registry;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.TypedDatum;
import io.quorate.sql.type.ValueCompression;
import io.quorate.sql.type.encoding.TypeText;
import io.quorate.sql.type.encoding.ValueEncoding;
import io.quorate.sql.type.numeric.Numeric;
import java.math.BigInteger;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// `pg_column_size`, `pg_column_compression`, `pg_size_pretty` and its inverse, `pg_size_bytes`.
final class SizeFunctions {
    private static final List<String> UNITS = List.of("kB", "MB", "GB", "TB", "PB");
    private static final List<String> INPUT_UNITS =
            List.of("", "bytes", "kb", "mb", "gb", "tb", "pb");
    private static final Pattern SIZE =
            Pattern.compile(
                    "\\s*+([-+]?(?:\\d++\\.?\\d*+|\\.\\d++)(?:[eE][-+]?\\d++)?)\\s*+(\\w*+)\\s*+");
    private static final int BITS_PER_UNIT = 10;

    /// A size is shown in the first unit of which it has fewer than this.
    private static final int AMOUNT_END = 10 * 1024;

    private static final long LENGTH_WORD_BYTES = 4;

    private SizeFunctions() {}

    static void register(Registry registry) {
        registry.binding(
                "pg_column_size",
                signature -> {
                    SqlType type = signature.argumentTypes().getFirst();
                    return (c, a) -> sizeOf(type, a[0]);
                });
        registry.binding(
                "pg_column_compression",
                signature -> {
                    SqlType type = signature.argumentTypes().getFirst();
                    return (c, a) -> {
                        ByteWriter out = new ByteWriter();
                        ValueEncoding.encode(type, Check.present(a[0], "it is strict"), out);
                        return ValueCompression.appliesTo(out.toSlice()) ? "zstd" : null;
                    };
                });
        registry.function("pg_size_bytes", (c, a) -> parse(Args.textAt(a, 0)));
        registry.function("pg_size_pretty", (c, a) -> pretty(Numeric.of(longAt(a, 0))));
        registry.function("pg_size_pretty_numeric", (c, a) -> pretty(numericAt(a, 0)));
    }

    /// The type's fixed length, or else a length word and the value as a row holds it, before compression.
    private static long sizeOf(SqlType type, @Nullable Object value) {
        if (value == null) {
            return 0;
        }
        if (type.lengthBytes() > 0) {
            return type.lengthBytes();
        }
        long size = LENGTH_WORD_BYTES;
        if (value instanceof SqlArray array) {
            for (int i = 0; i < array.size(); i++) {
                size += sizeOf(array.elementType(), array.get(i));
            }
        } else if (type.kind() == TypeKind.RECORD) {
            for (Object each : (List<?>) value) {
                TypedDatum field = (TypedDatum) each;
                size += sizeOf(field.type(), field.value());
            }
        } else {
            ByteWriter out = new ByteWriter();
            ValueEncoding.encode(type, value, out);
            // A literal without a type is a C string.
            size = out.toSlice().length() + (type.kind() == TypeKind.UNKNOWN ? 1 : size);
        }
        return size;
    }

    private static long parse(String text) {
        Matcher size = SIZE.matcher(text);
        int unit =
                size.matches() ? INPUT_UNITS.indexOf(size.group(2).toLowerCase(Locale.ROOT)) : -1;
        if (unit < 0) {
            throw FunctionErrors.invalidParameter("invalid size: \"" + text + "\"");
        }
        Numeric amount =
                (Numeric) TypeText.decode(SqlType.NUMERIC, size.group(1), SessionFormat.DEFAULT);
        return amount.multiply(Numeric.of(1L << (BITS_PER_UNIT * Math.max(0, unit - 1))))
                .toLong(SqlType.INT8, Long.MIN_VALUE, Long.MAX_VALUE);
    }

    private static String pretty(Numeric bytes) {
        if (!bytes.isFinite()) {
            return bytes + " " + UNITS.getLast();
        }
        if (bytes.abs().compareTo(Numeric.of(AMOUNT_END)) < 0) {
            return bytes + " bytes";
        }
        // Counted in halves of the unit, for the rounding.
        BigInteger halves = bytes.abs().toBigDecimal().toBigInteger().shiftRight(BITS_PER_UNIT - 1);
        int unit = 0;
        while (unit < UNITS.size() - 1
                && rounded(halves).compareTo(BigInteger.valueOf(AMOUNT_END)) >= 0) {
            halves = halves.shiftRight(BITS_PER_UNIT);
            unit++;
        }
        return (bytes.signum() < 0 ? "-" : "") + rounded(halves) + " " + UNITS.get(unit);
    }

    private static BigInteger rounded(BigInteger halves) {
        return halves.add(BigInteger.ONE).shiftRight(1);
    }
}
