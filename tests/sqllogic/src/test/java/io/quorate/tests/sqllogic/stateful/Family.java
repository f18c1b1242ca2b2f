package io.quorate.tests.sqllogic.stateful;

import io.quorate.sql.compare.Chance;
import java.util.List;

/// Types that share literals and operators. Values are few, so that keys collide and references match.
/// Alternatives are separated by `;`, and `#` stands for an operand.
enum Family {
    INTEGER(
            "int;int;bigint;smallint;small;present",
            "0;1;2;3;4;5;6;7;8;-1",
            "# + 1;# - 1;# % 3;abs(#);5 - #;coalesce(#, 0);nullif(#, 2)"),
    TEXT(
            "text;text;varchar(3);varchar(8)",
            "'a';'A';'b';'ab';'';'a ';'é';'3';'abcd'",
            "lower(#);upper(#);left(#, 1);# || 'b';coalesce(#, 'a')"),
    DECIMAL(
            "numeric;numeric(4,1);numeric(6,2)",
            "1;1.0;1.04;1.5;2;2.50;3.0;-0.25",
            "# + 0.5;round(#);- #;# * 2"),
    DATE("date", "'2024-01-02';'2024-02-01';'2024-01-03';'01/02/2024';'infinity'", "# + 1;# - 30"),
    INSTANT(
            "timestamptz;timestamptz(0)",
            "'2024-01-02';'2024-01-02 00:00+00';'01/02/2024 09:00';'2024-01-01 18:15:00.6+00'",
            "# + interval '1 month';date_trunc('day', #);greatest(#, '2024-01-02 03:00')"),
    BOOLEAN("boolean", "true;false", "NOT #;# IS NULL"),
    ENUM("mood", "'sad';'ok';'glad'", "greatest(#, 'ok');coalesce(#, 'sad')");

    private final String types;
    private final String literals;
    private final String operations;

    Family(String types, String literals, String operations) {
        this.types = types;
        this.literals = literals;
        this.operations = operations;
    }

    static Family any(Chance random) {
        return random.in100(35) ? INTEGER : random.oneOf(List.of(values()));
    }

    /// By `pg_type.typname`.
    static Family of(String type) {
        return switch (type) {
            case "int2", "int4", "int8", "small", "present" -> INTEGER;
            case "text", "varchar" -> TEXT;
            case "numeric" -> DECIMAL;
            case "date" -> DATE;
            case "timestamptz" -> INSTANT;
            case "bool" -> BOOLEAN;
            case "mood" -> ENUM;
            default -> throw new IllegalArgumentException(type);
        };
    }

    String type(Chance random) {
        return random.oneOf(types.split(";"));
    }

    String literal(Chance random) {
        return random.oneOf(literals.split(";"));
    }

    /// An expression of this family over an operand of it.
    String operation(Chance random, String operand) {
        return "(" + random.oneOf(operations.split(";")).replace("#", operand) + ")";
    }
}
