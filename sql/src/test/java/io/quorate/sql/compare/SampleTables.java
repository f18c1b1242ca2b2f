package io.quorate.sql.compare;

import java.util.ArrayList;
import java.util.List;

/// A few small tables with NULLs and duplicates, with keys and indexes and without.
public final class SampleTables {
    record Column(String name, Kind kind) {}

    record Table(String name, List<Column> columns) {}

    private static final Column A = new Column("a", Kind.INTEGER);
    private static final Column B = new Column("b", Kind.INTEGER);
    private static final Column C = new Column("c", Kind.TEXT);
    private static final Column D = new Column("d", Kind.TRUTH);
    private static final Column E = new Column("e", Kind.NUMBER);
    private static final Column F = new Column("f", Kind.DATE);
    private static final Column G = new Column("g", Kind.MOMENT);

    static final List<Table> ALL =
            List.of(
                    new Table("heap", List.of(A, B, C, D, E, F)),
                    new Table("keyed", List.of(new Column("id", Kind.INTEGER), A, C, E, G)),
                    new Table("pairs", List.of(A, C, B, D)),
                    new Table("indexed", List.of(A, B, C, F)),
                    new Table("nothing", List.of(A, C)));

    private static final List<String> DEFINITIONS =
            List.of(
                    "CREATE TABLE heap (a int, b bigint, c text, d boolean, e numeric(8,2), f date)",
                    "CREATE TABLE keyed (id int PRIMARY KEY, a int, c varchar(20), e numeric(8,2),"
                            + " g timestamp)",
                    "CREATE INDEX keyed_a ON keyed (a)",
                    "CREATE INDEX keyed_ge ON keyed (g DESC NULLS LAST, e NULLS FIRST)",
                    "CREATE INDEX keyed_c ON keyed (c DESC) INCLUDE (a)",
                    "CREATE TABLE pairs (a int, c text, b smallint, d boolean, PRIMARY KEY (a, c))",
                    "CREATE INDEX pairs_db ON pairs (d NULLS FIRST, b DESC)",
                    "CREATE TABLE indexed (a int UNIQUE, b smallint, c text, f date)",
                    "CREATE INDEX indexed_bc ON indexed (b, c DESC)",
                    "CREATE INDEX indexed_f ON indexed (f) WHERE b > 2",
                    "CREATE TABLE nothing (a int, c text)");

    private SampleTables() {}

    /// Everything that makes the tables and fills them.
    public static List<String> statements(long seed) {
        List<String> statements = new ArrayList<>(DEFINITIONS);
        Chance chance = new Chance(seed, -1);
        for (int i = 0; i < 14; i++) {
            statements.add(
                    insert(
                            "heap",
                            integer(chance),
                            integer(chance),
                            text(chance),
                            chance.oneOf("true", "false", "NULL"),
                            decimal(chance),
                            date(chance)));
            statements.add(
                    insert(
                            "keyed",
                            "" + (i - 2),
                            integer(chance),
                            text(chance),
                            decimal(chance),
                            moment(chance)));
            statements.add(
                    insert(
                            "pairs",
                            "" + i / 3,
                            "'" + "xyz".charAt(i % 3) + "'",
                            integer(chance),
                            chance.oneOf("true", "false", "NULL")));
            statements.add(
                    insert(
                            "indexed",
                            i % 5 == 4 ? "NULL" : "" + i,
                            integer(chance),
                            text(chance),
                            date(chance)));
        }
        statements.add("INSERT INTO heap SELECT * FROM heap WHERE a > 2");
        return statements;
    }

    private static String insert(String table, String... values) {
        return "INSERT INTO " + table + " VALUES (" + String.join(", ", values) + ")";
    }

    private static String integer(Chance chance) {
        return chance.in100(15) ? "NULL" : "" + (chance.below(9) - 1);
    }

    private static String text(Chance chance) {
        return chance.oneOf(
                "NULL", "''", "'a'", "'ab'", "'b'", "'B'", "'x'", "'y'", "'a b'", "'é'");
    }

    private static String decimal(Chance chance) {
        return chance.in100(15)
                ? "NULL"
                : (chance.below(9) - 2) + chance.oneOf(".00", ".50", ".25", ".10");
    }

    private static String date(Chance chance) {
        return chance.in100(15) ? "NULL" : "'2024-02-" + (25 + chance.below(5)) + "'";
    }

    private static String moment(Chance chance) {
        return chance.in100(15)
                ? "NULL"
                : "'2024-02-"
                        + (26 + chance.below(4))
                        + chance.oneOf("", " 12:00", " 23:59:59.5")
                        + "'";
    }
}
