package io.quorate.tests.sqllogic.stateful;

import static io.quorate.tests.sqllogic.stateful.Fragments.list;
import static io.quorate.tests.sqllogic.stateful.Fragments.names;

import io.quorate.sql.compare.Chance;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Queries and DML whose outcome does not depend on the order in which rows are stored.
final class DataStatements {
    private final Chance random;
    private final Fragments sql;
    private final Table table;
    private final Table other;

    DataStatements(Chance random, List<Table> tables) {
        this.random = random;
        sql = new Fragments(random);
        table = random.oneOf(tables);
        other = random.oneOf(tables);
    }

    String change() {
        String returning = sql.maybe(30, " RETURNING x.*");
        return switch (random.below(16)) {
            case 0, 1, 2 ->
                    "UPDATE " + target() + " SET " + assignments(table, "x.") + where() + returning;
            case 3 -> "DELETE FROM " + target() + where() + returning;
            case 4 ->
                    random.in100(30)
                            ? "DELETE FROM "
                                    + target()
                                    + " USING "
                                    + sql.name(other)
                                    + " y WHERE "
                                    + join()
                                    + returning
                            : "UPDATE "
                                    + target()
                                    + " SET "
                                    + assignments(table, "x.")
                                    + " FROM "
                                    + sql.name(other)
                                    + " y WHERE "
                                    + join()
                                    + returning;
            case 5 -> insertFromQuery() + returning;
            case 6, 7, 8 -> insert() + onConflict() + returning;
            case 9, 10 -> table.kind() == Table.Kind.VIEW ? insert() : merge();
            default -> insert() + doNothing(30) + returning;
        };
    }

    String query() {
        return switch (random.below(4)) {
            case 0 -> "SELECT count(*) FROM " + target() + where();
            case 1 ->
                    "SELECT * FROM "
                            + target()
                            + random.oneOf(" JOIN ", " LEFT JOIN ")
                            + sql.name(other)
                            + " y ON "
                            + join()
                            + where();
            default ->
                    "SELECT " + names(sql.some(table.columns(), 2)) + " FROM " + target() + where();
        };
    }

    private String target() {
        return sql.name(table) + " AS x";
    }

    private String where() {
        return switch (random.below(12)) {
            case 0 -> "";
            case 1 ->
                    " WHERE "
                            + sql.maybe(40, "NOT ")
                            + "EXISTS (SELECT FROM "
                            + sql.name(other)
                            + " y WHERE "
                            + join()
                            + ")";
            default -> " WHERE " + sql.condition(table, "x.");
        };
    }

    private String join() {
        Column column =
                random.in100(50) ? table.columns().getFirst() : random.oneOf(table.columns());
        return "x." + column.name() + " = " + sql.value(column.family(), other, "y.");
    }

    private List<Column> insertedColumns() {
        List<Column> columns =
                table.columns().stream()
                        .filter(column ->
                                !column.generated() && (column.inPrimaryKey() || random.in100(90)))
                        .toList();
        return columns.isEmpty() ? table.columns() : columns;
    }

    private String insert() {
        List<Column> columns = insertedColumns();
        String rows =
                Stream.generate(() -> "(" + list(columns, sql::constant) + ")")
                        .limit(random.in100(60) ? 1 : 3)
                        .collect(Collectors.joining(", "));
        return "INSERT INTO " + target() + " (" + names(columns) + ") VALUES " + rows;
    }

    private String insertFromQuery() {
        List<Column> columns = insertedColumns();
        return "INSERT INTO %s (%s) SELECT %s FROM %s y ORDER BY y::text LIMIT 4%s"
                .formatted(
                        target(),
                        names(columns),
                        list(columns, column -> sql.value(column.family(), other, "y.")),
                        sql.name(other),
                        doNothing(60));
    }

    private String doNothing(int percent) {
        return sql.maybe(percent, " ON CONFLICT DO NOTHING");
    }

    private String onConflict() {
        if (table.keys().isEmpty() || table.hasDeferrableKey()) {
            return doNothing(100);
        }
        String action =
                random.in100(15)
                        ? "NOTHING"
                        : "UPDATE SET "
                                + assignments(table, random.oneOf("x.", "excluded."))
                                + sql.maybe(
                                        30,
                                        " WHERE "
                                                + sql.condition(
                                                        table, random.oneOf("x.", "excluded.")));
        return " ON CONFLICT (" + random.oneOf(table.keys()) + ") DO " + action;
    }

    private String merge() {
        List<Column> columns = insertedColumns();
        return "MERGE INTO "
                + target()
                + " USING "
                + sql.name(other)
                + " y ON "
                + join()
                + sql.maybe(
                        40,
                        " WHEN MATCHED AND "
                                + sql.condition(table, "x.")
                                + " THEN "
                                + random.oneOf("DELETE", "DO NOTHING"))
                + sql.maybe(80, " WHEN MATCHED THEN UPDATE SET " + assignments(other, "y."))
                + " WHEN NOT MATCHED AND "
                + sql.condition(other, "y.")
                + " THEN INSERT ("
                + names(columns)
                + ") VALUES ("
                + list(columns, column -> sql.value(column.family(), other, "y."))
                + ")";
    }

    private String assignments(Table source, String qualifier) {
        return list(
                sql.some(table.columns(), 2),
                column ->
                        column.name()
                                + " = "
                                + (column.generated() || random.in100(40)
                                        ? sql.constant(column)
                                        : sql.value(column.family(), source, qualifier)));
    }
}
