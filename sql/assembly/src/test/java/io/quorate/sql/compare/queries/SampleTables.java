package io.quorate.sql.compare.queries;

import io.quorate.sql.compare.Chance;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// A few small tables with NULLs and duplicates, with keys and indexes and without. Half of the seeds partition some of
/// them: 3 and 4, 7 and 8, and so on.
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

    /// The ways to partition each table: its key, and then the bound of each partition.
    private static final Map<String, List<String>> PARTITIONINGS =
            Map.of(
                    "heap",
                    List.of(
                            "LIST (a); IN (1, 2, NULL); IN (3); DEFAULT",
                            "RANGE (f); FROM ('2024-02-26') TO ('2024-02-28'); DEFAULT",
                            "LIST (d); IN (true); IN (false, NULL)"),
                    "keyed",
                    List.of(
                            "RANGE (id); FROM (4) TO (MAXVALUE); FROM (MINVALUE) TO (2); FROM (2) TO (4)",
                            "HASH (id); WITH (MODULUS 2, REMAINDER 0); WITH (MODULUS 2, REMAINDER 1)"),
                    "pairs",
                    List.of(
                            "RANGE (a, c); FROM (MINVALUE, MINVALUE) TO (2, 'y'); FROM (2, 'y') TO (MAXVALUE, MAXVALUE)",
                            "LIST (c); IN ('x', 'a'); DEFAULT"),
                    "indexed",
                    List.of("RANGE (a); FROM (1) TO (3); FROM (3) TO (7); DEFAULT"),
                    "nothing",
                    List.of("LIST (a)", "LIST (c); IN ('x'); DEFAULT"));

    private SampleTables() {}

    static boolean isPartitioned(long seed, String table) {
        return (seed - 1 & 2) != 0 && new Chance(seed, table.hashCode()).in100(65);
    }

    /// The tables that have rows of their own.
    public static List<String> storedTables(long seed) {
        List<String> names = new ArrayList<>();
        for (Table table : ALL) {
            List<String> partitioning = partitioning(seed, table.name());
            if (partitioning.isEmpty()) {
                names.add(table.name());
            }
            for (int i = 1; i < partitioning.size(); i++) {
                names.add(table.name() + "_" + i);
            }
        }
        return names;
    }

    /// Empty for a plain table.
    private static List<String> partitioning(long seed, String table) {
        return isPartitioned(seed, table)
                ? List.of(
                        new Chance(seed, table.hashCode() + 1L)
                                .oneOf(PARTITIONINGS.get(table))
                                .split("; "))
                : List.of();
    }

    private static List<String> definitions(long seed) {
        List<String> statements = new ArrayList<>();
        for (String definition : DEFINITIONS) {
            String name = definition.split(" ", 4)[2];
            List<String> partitioning =
                    definition.startsWith("CREATE TABLE") ? partitioning(seed, name) : List.of();
            statements.add(
                    partitioning.isEmpty()
                            ? definition
                            : definition + " PARTITION BY " + partitioning.getFirst());
            for (int i = 1; i < partitioning.size(); i++) {
                String bound = partitioning.get(i);
                statements.add(
                        "CREATE TABLE %1$s_%2$d PARTITION OF %1$s %3$s"
                                .formatted(
                                        name,
                                        i,
                                        bound.equals("DEFAULT") ? bound : "FOR VALUES " + bound));
            }
        }
        return statements;
    }

    /// Everything that makes the tables and fills them.
    public static List<String> statements(long seed) {
        List<String> statements = definitions(seed);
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
