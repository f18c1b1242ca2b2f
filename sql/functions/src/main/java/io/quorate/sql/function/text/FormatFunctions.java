package io.quorate.sql.function.text;

import static io.quorate.sql.function.registry.Args.doubleAt;
import static io.quorate.sql.function.registry.Args.intervalAt;
import static io.quorate.sql.function.registry.Args.longAt;
import static io.quorate.sql.function.registry.Args.numericAt;
import static io.quorate.sql.function.registry.Args.textAt;

import io.quorate.sql.function.registry.Registry;
import io.quorate.sql.pattern.DateReader;
import io.quorate.sql.pattern.DateWriter;
import io.quorate.sql.pattern.NumberReader;
import io.quorate.sql.pattern.NumberWriter;
import io.quorate.sql.type.datetime.DateTimes;
import io.quorate.sql.type.numeric.Numeric;

/// `to_char`, `to_date`, `to_timestamp` and `to_number`.
public final class FormatFunctions {
    private static final int FLOAT4_DIGITS = 6;
    private static final int FLOAT8_DIGITS = 15;

    private FormatFunctions() {}

    public static void register(Registry registry) {
        registry.function(
                "timestamp_to_char",
                (c, a) ->
                        textAt(a, 1).isEmpty() || !DateTimes.isTimestampFinite(longAt(a, 0))
                                ? null
                                : DateWriter.ofTimestamp(longAt(a, 0), textAt(a, 1)));
        registry.function(
                "timestamptz_to_char",
                (c, a) ->
                        textAt(a, 1).isEmpty() || !DateTimes.isTimestampFinite(longAt(a, 0))
                                ? null
                                : DateWriter.ofTimestamptz(
                                        longAt(a, 0), c.format().zone(), textAt(a, 1)));
        registry.function(
                "interval_to_char",
                (c, a) ->
                        textAt(a, 1).isEmpty()
                                ? null
                                : DateWriter.ofInterval(intervalAt(a, 0), textAt(a, 1)));
        registry.function("to_date", (c, a) -> DateReader.date(textAt(a, 0), textAt(a, 1)));
        registry.function(
                "to_timestamp",
                (c, a) -> DateReader.timestamp(textAt(a, 0), textAt(a, 1), c.format().zone()));
        registry.function(
                "numeric_to_char",
                (c, a) ->
                        NumberWriter.ofNumeric(
                                numericAt(a, 0), textAt(a, 1), c.format().currencySymbol()));
        registry.function(
                "int8_to_char",
                (c, a) ->
                        NumberWriter.ofNumeric(
                                Numeric.of(longAt(a, 0)),
                                textAt(a, 1),
                                c.format().currencySymbol()));
        registry.function(
                "int4_to_char",
                (c, a) ->
                        NumberWriter.ofInt4(
                                longAt(a, 0), textAt(a, 1), c.format().currencySymbol()));
        registry.function(
                "float4_to_char",
                (c, a) ->
                        NumberWriter.ofFloat(
                                doubleAt(a, 0),
                                FLOAT4_DIGITS,
                                textAt(a, 1),
                                c.format().currencySymbol()));
        registry.function(
                "float8_to_char",
                (c, a) ->
                        NumberWriter.ofFloat(
                                doubleAt(a, 0),
                                FLOAT8_DIGITS,
                                textAt(a, 1),
                                c.format().currencySymbol()));
        registry.function(
                "numeric_to_number",
                (c, a) ->
                        textAt(a, 1).isEmpty()
                                ? null
                                : NumberReader.read(textAt(a, 0), textAt(a, 1)));
        registry.function(
                "timeofday",
                (c, a) ->
                        DateWriter.ofTimestamptz(
                                c.clockMicros(),
                                c.format().zone(),
                                "Dy Mon DD HH24:MI:SS.US YYYY TZ"));
    }
}
