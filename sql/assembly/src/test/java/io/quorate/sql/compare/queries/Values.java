package io.quorate.sql.compare.queries;

import io.quorate.sql.compare.Chance;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Values worth trying of each type: ordinary ones, ends of ranges, and special ones.
final class Values {
    private static final Map<String, List<String>> TEXTS =
            Map.ofEntries(
                    Map.entry("bool", List.of("t", "f")),
                    Map.entry("int2", List.of("0", "1", "-1", "2", "7", "32767", "-32768")),
                    Map.entry(
                            "int4",
                            List.of("0", "1", "-1", "2", "3", "10", "2147483647", "-2147483648")),
                    Map.entry(
                            "int8",
                            List.of(
                                    "0",
                                    "1",
                                    "-1",
                                    "12",
                                    "4294967296",
                                    "9223372036854775807",
                                    "-9223372036854775808")),
                    Map.entry(
                            "numeric",
                            List.of(
                                    "0",
                                    "1",
                                    "-1.50",
                                    "0.001",
                                    "2.5",
                                    "3.5",
                                    "99999.99999",
                                    "123456789012345678901234567890",
                                    "1e-20",
                                    "NaN",
                                    "Infinity",
                                    "-Infinity")),
                    Map.entry(
                            "float8",
                            List.of(
                                    "0",
                                    "-0",
                                    "1",
                                    "0.5",
                                    "-1.5",
                                    "2.5",
                                    "0.1",
                                    "1e15",
                                    "1e16",
                                    "1e300",
                                    "1e-320",
                                    "NaN",
                                    "Infinity",
                                    "-Infinity")),
                    Map.entry(
                            "float4",
                            List.of(
                                    "0",
                                    "1",
                                    "0.5",
                                    "-1.5",
                                    "0.1",
                                    "1e6",
                                    "3e38",
                                    "NaN",
                                    "Infinity")),
                    Map.entry(
                            "text",
                            List.of(
                                    "",
                                    "a",
                                    "abc",
                                    "ABC abc",
                                    "Hello World",
                                    "é€😀",
                                    "  pad ",
                                    "12",
                                    "-3.50",
                                    "%b_",
                                    "a.*c",
                                    "(b)(c)?",
                                    "2024-02-29",
                                    "day",
                                    "month",
                                    "hex",
                                    "YYYY-MM-DD",
                                    "999D99",
                                    "UTC",
                                    "{1,2}")),
                    Map.entry("varchar", List.of("", "a", "abc", "x y ")),
                    Map.entry("bpchar", List.of("", "a", "abc ", "x y")),
                    Map.entry("bytea", List.of("\\x", "\\x00ff", "\\xdeadbeef", "\\x616263")),
                    Map.entry(
                            "date",
                            List.of(
                                    "2024-02-29",
                                    "2000-01-01",
                                    "1999-12-31",
                                    "0044-03-15 BC",
                                    "infinity")),
                    Map.entry("time", List.of("00:00", "12:34:56.789", "24:00", "23:59:59.999999")),
                    Map.entry(
                            "timestamp",
                            List.of(
                                    "2024-02-29 12:34:56.789",
                                    "2000-01-01",
                                    "1999-12-31 23:59:59.999999",
                                    "0044-03-15 BC",
                                    "-infinity")),
                    Map.entry(
                            "timestamptz",
                            List.of(
                                    "2024-02-29 12:34:56.789+00",
                                    "2000-01-01 00:00+02",
                                    "1900-01-01 00:00+00",
                                    "infinity")),
                    Map.entry(
                            "interval",
                            List.of(
                                    "1 day",
                                    "1 mon -3 days 04:05:06.789",
                                    "0",
                                    "-2 years",
                                    "100 hours",
                                    "-00:00:00.5")),
                    Map.entry(
                            "uuid",
                            List.of(
                                    "00000000-0000-0000-0000-000000000000",
                                    "a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11")),
                    Map.entry(
                            "json",
                            List.of(
                                    "{\"a\": [1, 2.50, null], \"b\": {\"c\": \"d\"}}",
                                    "[]",
                                    "[1, \"a\", {}]",
                                    "\"x\"",
                                    "null",
                                    "1")),
                    Map.entry(
                            "jsonb",
                            List.of(
                                    "{\"a\": [1, 2.50, null], \"b\": {\"c\": \"d\"}}",
                                    "[]",
                                    "[1, \"a\", {}]",
                                    "\"x\"",
                                    "null",
                                    "1")),
                    Map.entry("jsonpath", List.of("$", "$.a[*]", "$.b.c", "$.a[*] ? (@ > 1)")),
                    Map.entry("_text", List.of("{}", "{a,b}", "{a,NULL,\"b c\"}", "{{a,b},{c,d}}")),
                    Map.entry("_int4", List.of("{}", "{1,2,3}", "{3,NULL,1}", "{{1,2},{3,4}}")));

    private Values() {}

    static List<String> types() {
        return new ArrayList<>(TEXTS.keySet().stream().sorted().toList());
    }

    static boolean has(String type) {
        return TEXTS.containsKey(type);
    }

    /// A constant of that type, written in one of the ways there are.
    static String constant(String type, Chance chance) {
        if (chance.in100(6)) {
            return chance.in100(50) ? "NULL" : "NULL::" + type;
        }
        String text = chance.oneOf(Objects.requireNonNull(TEXTS.get(type), type));
        boolean number = text.matches("-?\\d+(\\.\\d+)?");
        if (number && List.of("int4", "int8", "numeric").contains(type) && chance.in100(70)) {
            return text.startsWith("-") ? "(" + text + ")" : text;
        }
        return "'" + text + "'" + (chance.in100(12) ? "" : "::" + type);
    }
}
