package io.quorate.sql.compare.queries;

import java.util.List;

/// Groups of types that can be compared with each other, with the values at which their
/// conversions are likely to go wrong.
final class KeyFamilies {
    /// @param filler the text of an ordinary value, computed from a number `g` below 1,000
    /// @param edges in ascending order; each type takes those that it can read
    record Family(List<String> types, String filler, List<String> edges) {
        Family(String types, String filler, String edges) {
            this(List.of(types.split(" ")), filler, List.of(edges.strip().split("[;\n]")));
        }
    }

    /// Berlin skips and repeats an hour in 2024, and Apia skips all of 30 December 2011.
    static final List<String> ZONES = List.of("Europe/Berlin", "Pacific/Apia", "UTC");

    static final Family TIMES =
            new Family(
                    "date timestamp timestamptz",
                    "date '1990-01-01' + g",
                    """
                    -infinity;4714-11-24 00:00+00 BC;2011-12-29 10:00+00;2011-12-30 10:00+00
                    2011-12-31 00:00+14;2011-12-30 00:00-10;2011-12-31 10:00+14
                    2024-03-31 00:00+01;2024-03-31 01:30+01;2024-03-31 02:30+01
                    2024-03-31 03:00+02;2024-03-31 03:30+02;2024-03-31 04:00+02
                    2024-10-27 00:00+02;2024-10-27 02:30+02;2024-10-27 02:30+01
                    2024-10-28 00:00+00;294276-12-31 23:59:59+00;400000-01-01;infinity
                    """);

    static final List<Family> ALL =
            List.of(
                    new Family(
                            "int2 int4 int8 float4 float8 numeric",
                            "1000 + g",
                            """
                            -Infinity;-1e300;-9223372036854775808;-2147483649;-32769;-32768;-1
                            -0;0.1;0.5;1;32767;32768;65537;16777216;16777217;2147483647
                            2147483648;4294967297;9223372036854775807;1e300;Infinity;NaN
                            """),
                    new Family("int4 oid", "1000 + g", "0;1;2;2147483647;4294967295;-1"),
                    TIMES,
                    new Family(
                            "text varchar bpchar name",
                            "'m' || g",
                            ";a;a ;ab;x;x ;" + "y".repeat(63) + ";" + "y".repeat(64) + ";é"),
                    new Family(
                            "inet cidr",
                            "inet '10.0.0.0' + g",
                            "0.0.0.0/0;1.0.0.0/8;1.2.3.4/8;1.2.3.4;200.0.0.0/8;::1"),
                    new Family(
                            "time timetz interval",
                            "time '12:00' + g * interval '1 s'",
                            "00:00;00:00:00.000001;01:00;23:00;23:59:59;24:00"));

    private KeyFamilies() {}
}
