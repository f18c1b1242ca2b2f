package io.quorate.tests.sqllogic.stateful;

import static io.quorate.tests.sqllogic.stateful.Fragments.names;

import io.quorate.sql.compare.Chance;
import java.util.ArrayList;
import java.util.List;

/// DDL, without the forms that `docs/compatibility.md` lists as missing.
final class SchemaStatements {
    private final Chance random;
    private final Fragments sql;
    private final List<Table> tables;

    /// Makes new names unique.
    private final int number;

    SchemaStatements(Chance random, List<Table> tables, int number) {
        this.random = random;
        this.sql = new Fragments(random);
        this.tables = tables;
        this.number = number;
    }

    String createTable() {
        String name = random.oneOf("one", "one", "two") + ".t" + number;
        List<Column> columns =
                new ArrayList<>(List.of(new Column("id", Family.INTEGER, false, false)));
        Table table =
                new Table(
                        name,
                        Table.Kind.PLAIN,
                        columns,
                        List.of(),
                        List.of(),
                        List.of(),
                        List.of(),
                        false,
                        "");
        List<String> elements = new ArrayList<>(List.of("id int"));
        for (String column : List.of("a", "b", "c")) {
            Family family = Family.any(random);
            elements.add(columnDefinition(column, family));
            columns.add(new Column(column, family, false, false));
        }
        if (random.in100(25)) {
            elements.add(generatedColumn("g", table));
        }
        if (random.in100(25)) {
            return partitioned(
                    name, String.join(", ", elements) + sql.maybe(60, ", PRIMARY KEY (id)"));
        }
        if (random.in100(75)) {
            elements.add("PRIMARY KEY (" + random.oneOf("id", "id", "id", "a, id", "a") + ")");
        }
        for (int i = random.below(3); i > 0; i--) {
            elements.add(constraint(table));
        }
        return "CREATE TABLE " + name + " (" + String.join(", ", elements) + ")";
    }

    private String partitioned(String name, String elements) {
        List<String> parts =
                switch (random.below(4)) {
                    case 0 ->
                            List.of(
                                    "HASH",
                                    "FOR VALUES WITH (MODULUS 2, REMAINDER 0)",
                                    "FOR VALUES WITH (MODULUS 2, REMAINDER 1)");
                    case 1 -> List.of("LIST", "FOR VALUES IN (0, 1, 3, NULL)", "DEFAULT");
                    default ->
                            List.of(
                                    "RANGE",
                                    "FOR VALUES FROM (0) TO (4)",
                                    random.oneOf("DEFAULT", "FOR VALUES FROM (4) TO (MAXVALUE)"));
                };
        return ("CREATE TABLE # (%s) PARTITION BY %s (id); CREATE TABLE #_low PARTITION OF # %s; CREATE TABLE #_high PARTITION OF # %s"
                        + sql.maybe(
                                25,
                                " PARTITION BY RANGE (id); CREATE TABLE #_rest PARTITION OF #_high DEFAULT"))
                .replace("#", name)
                .formatted(elements, parts.get(0), parts.get(1), parts.get(2));
    }

    /// Gives a table a child, or takes one away.
    private String changeChildren(Table table) {
        List<Table> children =
                tables.stream().filter(each -> each.parent().equals(table.name())).toList();
        // Tables that were its children, or may become so.
        List<Table> alike =
                tables.stream()
                        .filter(each ->
                                each.kind() != Table.Kind.VIEW
                                        && each.parent().isEmpty()
                                        && !each.equals(table)
                                        && each.columns().size() == table.columns().size())
                        .toList();
        boolean isPartitioned = table.kind() == Table.Kind.PARTITIONED;
        if (!children.isEmpty() && random.in100(40)) {
            String child = random.oneOf(children).name();
            return isPartitioned
                    ? "ALTER TABLE " + table.name() + " DETACH PARTITION " + child
                    : "ALTER TABLE " + child + " NO INHERIT " + table.name();
        }
        if (!alike.isEmpty() && random.in100(60)) {
            String child = random.oneOf(alike).name();
            return isPartitioned
                    ? "ALTER TABLE " + table.name() + " ATTACH PARTITION " + child + " " + bound()
                    : "ALTER TABLE " + child + " INHERIT " + table.name();
        }
        return "CREATE TABLE one.t"
                + number
                + (isPartitioned
                        ? " PARTITION OF " + table.name() + " " + bound()
                        : " ("
                                + sql.maybe(50, columnDefinition("e" + number, Family.any(random)))
                                + ") INHERITS ("
                                + table.name()
                                + ")");
    }

    private String bound() {
        int from = random.below(8);
        return random.oneOf(
                "DEFAULT",
                "FOR VALUES FROM (0) TO (4)",
                "FOR VALUES FROM (%d) TO (%d)".formatted(from, from + 2),
                "FOR VALUES IN (" + from + ")",
                "FOR VALUES WITH (MODULUS 2, REMAINDER " + from % 2 + ")");
    }

    String change() {
        Table table =
                random.oneOf(
                        tables.stream().filter(each -> each.kind() != Table.Kind.VIEW).toList());
        String name = sql.name(table);
        String cascade = sql.maybe(50, " CASCADE");
        return switch (random.below(28)) {
            case 11, 12, 13, 14 -> changeChildren(table);
            case 0, 1, 2, 3 -> createIndex(table);
            case 4 ->
                    table.indexes().isEmpty()
                            ? createIndex(table)
                            : "DROP INDEX " + random.oneOf(table.indexes()) + cascade;
            case 5 -> random.oneOf("TRUNCATE ", "DROP TABLE ") + name + cascade;
            case 6 ->
                    (table.kind() == Table.Kind.PLAIN && random.in100(60)
                                    ? "REINDEX TABLE "
                                    : "ANALYZE ")
                            + name;
            case 7 ->
                    "CREATE VIEW one.v"
                            + number
                            + " AS SELECT * FROM "
                            + name
                            + " WHERE "
                            + sql.condition(table, "")
                            + sql.maybe(40, " WITH CHECK OPTION");
            case 8 ->
                    random.oneOf(
                            "CREATE TABLE one.t"
                                    + number
                                    + " AS SELECT "
                                    + withoutDomains(table)
                                    + " FROM "
                                    + name,
                            "ALTER TABLE " + name + " RENAME TO t" + number,
                            "ALTER TABLE " + name + " SET SCHEMA " + random.oneOf("one", "two"));
            case 9 ->
                    random.oneOf(
                            "ALTER DOMAIN small ADD CHECK (VALUE <> "
                                    + Family.INTEGER.literal(random)
                                    + ")",
                            "ALTER DOMAIN present " + random.oneOf("SET", "DROP") + " NOT NULL",
                            "ALTER TYPE mood RENAME VALUE 'ok' TO 'swap';"
                                    + " ALTER TYPE mood RENAME VALUE 'sad' TO 'ok';"
                                    + " ALTER TYPE mood RENAME VALUE 'swap' TO 'sad'");
            case 10 ->
                    "ALTER TABLE "
                            + name
                            + " RENAME "
                            + random.oneOf(table.columns()).name()
                            + " TO r"
                            + number;
            default ->
                    "ALTER TABLE "
                            + name
                            + " "
                            + action(table, cascade)
                            + sql.maybe(
                                    12,
                                    ", ADD " + columnDefinition("d" + number, Family.any(random)));
        };
    }

    /// In Quorate, CREATE TABLE AS gives a column the base type of its domain.
    private static String withoutDomains(Table table) {
        return Fragments.list(
                table.columns(),
                column -> column.name() + (column.family() == Family.INTEGER ? "::int" : ""));
    }

    private String action(Table table, String cascade) {
        Column column = random.oneOf(table.columns());
        String alter = "ALTER " + column.name();
        return switch (random.below(13)) {
            case 0 -> "ADD " + columnDefinition("c" + number, Family.any(random));
            case 1 -> "ADD " + generatedColumn("g" + number, table);
            case 2 ->
                    column.inPrimaryKey() || column.equals(table.columns().getFirst())
                            ? alter + " DROP NOT NULL"
                            : "DROP " + column.name() + cascade;
            case 3 -> alter + random.oneOf(" SET NOT NULL", " DROP NOT NULL", " DROP DEFAULT");
            case 4 -> alter + " SET DEFAULT " + defaultValue(column.family());
            // With a new type Quorate recomputes a generated column, where PostgreSQL casts its
            // values.
            case 5, 6 ->
                    column.generated()
                            ? alter + " DROP EXPRESSION"
                            : alter
                                    + " TYPE "
                                    + column.family().type(random)
                                    + sql.maybe(
                                            40, " USING " + sql.value(column.family(), table, ""));
            case 7 ->
                    column.generated()
                            ? alter + " SET NOT NULL"
                            : alter
                                    + " TYPE "
                                    + (column.family() == Family.INTEGER
                                                    ? Family.DECIMAL
                                                    : Family.INTEGER)
                                            .type(random);
            case 8 ->
                    table.constraints().isEmpty()
                            ? "ADD PRIMARY KEY (" + column.name() + ")"
                            : "DROP CONSTRAINT " + random.oneOf(table.constraints()) + cascade;
            default -> "ADD " + constraint(table);
        };
    }

    private String columnDefinition(String name, Family family) {
        return name
                + " "
                + family.type(random)
                + sql.maybe(35, " DEFAULT " + defaultValue(family))
                + sql.maybe(10, " NOT NULL");
    }

    /// Quorate refuses a default that is too long at once, PostgreSQL when it is used.
    private String defaultValue(Family family) {
        return family.literal(random).replace("abcd", "abc");
    }

    private String generatedColumn(String name, Table table) {
        Family family = random.oneOf(table.columns()).family();
        // 15.x releases differ on generated columns of a NOT NULL domain.
        return name
                + " "
                + family.type(random).replace("present", "small")
                + " GENERATED ALWAYS AS ("
                + sql.value(family, table, "")
                + ") STORED";
    }

    private String constraint(Table table) {
        return switch (random.below(5)) {
            case 0 ->
                    "CHECK (" + sql.condition(table, "") + " OR " + sql.condition(table, "") + ")";
            case 1 -> unique(table);
            default -> foreignKey(table);
        };
    }

    private String unique(Table table) {
        return "UNIQUE (" + names(sql.some(table.columns(), 2)) + ")" + deferral();
    }

    private String deferral() {
        return sql.maybe(30, " DEFERRABLE" + sql.maybe(60, " INITIALLY DEFERRED"));
    }

    private String foreignKey(Table table) {
        List<Table> parents =
                tables.stream()
                        .filter(each -> each.kind() != Table.Kind.VIEW && !each.keys().isEmpty())
                        .toList();
        if (parents.isEmpty()) {
            return unique(table);
        }
        Table parent = random.oneOf(parents);
        String key = random.oneOf(parent.keys());
        List<Column> columns = new ArrayList<>();
        for (String referenced : key.split(",")) {
            List<Column> candidates =
                    new ArrayList<>(table.columnsOf(parent.column(referenced).family()));
            candidates.removeAll(columns);
            if (candidates.isEmpty()) {
                return unique(table);
            }
            columns.add(random.oneOf(candidates));
        }
        // The outcome of actions that run in a cycle depends on the order of rows.
        String actions =
                parent.name().equals(table.name())
                        ? sql.maybe(50, " ON DELETE CASCADE")
                        : " ON DELETE " + referentialAction() + " ON UPDATE " + referentialAction();
        return "FOREIGN KEY (%s) REFERENCES %s (%s)%s%s%s"
                .formatted(
                        names(columns),
                        parent.name(),
                        key,
                        sql.maybe(20, " MATCH FULL"),
                        actions,
                        deferral());
    }

    private String referentialAction() {
        return random.oneOf(
                "NO ACTION", "RESTRICT", "CASCADE", "CASCADE", "SET NULL", "SET DEFAULT");
    }

    private String createIndex(Table table) {
        String elements =
                Fragments.list(
                        sql.some(table.columns(), 2),
                        column ->
                                random.in100(25)
                                        ? column.family().operation(random, column.name())
                                        : column.name());
        return "CREATE "
                + sql.maybe(30, "UNIQUE ")
                + "INDEX i"
                + number
                + " ON "
                + sql.name(table)
                + " ("
                + elements
                + ")"
                + sql.maybe(25, " INCLUDE (" + random.oneOf(table.columns()).name() + ")")
                + sql.maybe(35, " WHERE " + sql.condition(table, ""));
    }
}
