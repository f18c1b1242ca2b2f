package io.quorate.tests.sqllogic.stateful;

import io.quorate.sql.compare.Chance;
import java.util.List;

/// Functions, procedures, DO blocks and triggers. Triggers report to `audit.log`, whose order is not compared.
final class RoutineStatements {
    static final String SETUP =
            """
            CREATE SCHEMA audit; CREATE TABLE audit.log (event text, old text, new text);
            CREATE FUNCTION audit.log() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
              INSERT INTO audit.log VALUES (concat_ws(' ', TG_NAME, TG_WHEN, TG_OP, TG_TABLE_NAME), OLD, NEW);
              RETURN coalesce(NEW, OLD);
            END $$;
            CREATE FUNCTION audit.log_rows() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
              INSERT INTO audit.log SELECT concat_ws(' ', TG_NAME, TG_OP, TG_TABLE_NAME), NULL, r FROM changed r;
              RETURN NULL;
            END $$
            """;

    /// Returns what the triggers have reported since the last time.
    static final String TAKE_LOG = "DELETE FROM audit.log RETURNING *";

    /// The literals of a body must not depend on when its statements are planned.
    private static final String SETTINGS = " SET DateStyle = 'ISO, MDY' SET TimeZone = 'UTC'";

    private final Chance random;
    private final Fragments sql;
    private final List<Table> tables;

    /// Makes new names unique.
    private final int number;

    RoutineStatements(Chance random, List<Table> tables, int number) {
        this.random = random;
        this.sql = new Fragments(random);
        this.tables = tables;
        this.number = number;
    }

    /// @param calls as [Lockstep#calls] gives them
    String define(List<String> calls) {
        Table table = random.oneOf(tables);
        return switch (random.below(12)) {
            case 0, 1, 2 -> writingRoutine();
            case 3 -> scalarFunction(table);
            case 4 ->
                    calls.isEmpty()
                            ? writingRoutine()
                            : "DROP ROUTINE "
                                    + random.oneOf(calls).replaceAll(".* |\\(.*", "")
                                    + sql.maybe(50, " CASCADE");
            case 5, 6 -> table.triggers().isEmpty() ? trigger(table) : alterTrigger(table);
            default -> trigger(table);
        };
    }

    /// Routines outlive changes of the tables that they use.
    String call(List<String> calls) {
        return calls.isEmpty() || random.in100(40)
                ? "DO $$ " + block() + " $$"
                : random.oneOf(calls);
    }

    private String writingRoutine() {
        return switch (random.below(4)) {
            case 0 -> create("PROCEDURE", "()", "plpgsql", block());
            case 1 -> create("PROCEDURE", "()", "sql", change() + "; " + change());
            case 2 -> create("FUNCTION", "() RETURNS void", "plpgsql", block());
            default ->
                    create(
                            "FUNCTION",
                            "() RETURNS SETOF text",
                            "sql",
                            "%s; SELECT q::text FROM %s q"
                                    .formatted(change(), random.oneOf(tables).name()));
        };
    }

    private String create(String kind, String signature, String language, String body) {
        return "CREATE %s one.f%d%s LANGUAGE %s%s AS $$ %s $$"
                .formatted(kind, number, signature, language, SETTINGS, body);
    }

    private String change() {
        return new DataStatements(random, tables).change().replace(" RETURNING x.*", "");
    }

    private String block() {
        return "DECLARE n bigint; BEGIN " + step() + sql.maybe(50, step()) + "END";
    }

    private String step() {
        String change = change();
        String counted =
                "; GET DIAGNOSTICS n = ROW_COUNT; INSERT INTO audit.log VALUES ('rows ' || n); ";
        return switch (random.below(5)) {
            case 0 -> "EXECUTE $q$" + change + "$q$" + counted;
            case 1 -> "FOR i IN 1..2 LOOP " + change + counted + "END LOOP; ";
            case 2 ->
                    "BEGIN %s; RAISE 'undo'; EXCEPTION WHEN raise_exception THEN NULL; END; "
                            .formatted(change);
            // Whether an update violates a unique key depends on the order of rows in PostgreSQL.
            case 3 ->
                    change.startsWith("INSERT") && !change.contains("DO UPDATE")
                            ? "BEGIN %s%sEXCEPTION WHEN %s THEN INSERT INTO audit.log VALUES ('caught'); END; "
                                    .formatted(change, counted, Lockstep.DATA_CONDITIONS)
                            : change + counted;
            default -> change + counted;
        };
    }

    /// With an index, a constraint or a view that uses it.
    private String scalarFunction(Table table) {
        List<Column> integers = table.columnsOf(Family.INTEGER);
        if (integers.isEmpty()) {
            return writingRoutine();
        }
        String value = Family.INTEGER.operation(random, "v");
        String call = "one.f%d(%s)".formatted(number, random.oneOf(integers).name());
        return "CREATE FUNCTION one.f%d(v bigint) RETURNS bigint IMMUTABLE %s%s; "
                        .formatted(
                                number,
                                sql.maybe(40, "STRICT "),
                                random.oneOf(
                                        "RETURN " + value,
                                        "LANGUAGE sql AS $$ SELECT " + value + " $$",
                                        "LANGUAGE plpgsql AS $$ BEGIN RETURN "
                                                + value
                                                + "; END $$"))
                + random.oneOf(
                        "CREATE INDEX i%d ON %s (%s)".formatted(number, table.name(), call),
                        "ALTER TABLE %s ADD CHECK (%s <> 6)".formatted(table.name(), call),
                        "CREATE VIEW one.v%d AS SELECT * FROM %s WHERE %s > 1"
                                .formatted(number, table.name(), call));
    }

    private String trigger(Table table) {
        String event = random.oneOf("INSERT", "INSERT", "UPDATE", "UPDATE", "DELETE");
        String row = event.equals("DELETE") ? "OLD" : "NEW";
        String head = "TRIGGER g" + number + " ";
        String on = " ON " + sql.name(table);
        String events =
                random.in100(50)
                        ? "INSERT OR UPDATE OR DELETE"
                        : event
                                + sql.maybe(
                                        event.equals("UPDATE") ? 40 : 0,
                                        " OF " + random.oneOf(table.columns()).name());
        String when =
                sql.maybe(
                        events.contains(" OR ") ? 0 : 40,
                        " WHEN (" + sql.condition(table, row + ".") + ")");
        String log = " EXECUTE FUNCTION audit.log()";
        String timing = random.oneOf("BEFORE ", "AFTER ");
        if (table.kind() == Table.Kind.VIEW) {
            return random.in100(70)
                    ? "CREATE " + head + "INSTEAD OF " + event + on + " FOR EACH ROW" + log
                    : "CREATE " + head + timing + events + on + log;
        }
        return switch (random.below(8)) {
            case 0 -> "CREATE " + head + timing + events + sql.maybe(30, " OR TRUNCATE") + on + log;
            case 1 ->
                    "CREATE %sAFTER %s%s REFERENCING %s TABLE changed EXECUTE FUNCTION audit.log_rows()"
                            .formatted(head, event, on, row);
            case 2 ->
                    "CREATE CONSTRAINT %sAFTER %s%s DEFERRABLE%s FOR EACH ROW%s%s"
                            .formatted(
                                    head,
                                    events,
                                    on,
                                    sql.maybe(70, " INITIALLY DEFERRED"),
                                    when,
                                    log);
            case 3, 4 ->
                    create("FUNCTION", "() RETURNS trigger", "plpgsql", rowChange(table, row))
                            + "; CREATE %sBEFORE %s%s FOR EACH ROW EXECUTE FUNCTION one.f%d()"
                                    .formatted(head, event, on, number);
            default -> "CREATE " + head + timing + events + on + " FOR EACH ROW" + when + log;
        };
    }

    /// Changes, skips or refuses the row. Only PostgreSQL lets a trigger skip a row of a cascade.
    private String rowChange(Table table, String row) {
        Column column = random.oneOf(table.columns());
        String action =
                switch (random.below(5)) {
                    case 0 -> "RAISE check_violation";
                    case 1, 2 ->
                            "IF NOT EXISTS (SELECT FROM pg_constraint WHERE conrelid = TG_RELID AND contype = 'f') THEN RETURN NULL; END IF";
                    default ->
                            "%s.%s := %s"
                                    .formatted(
                                            row,
                                            column.name(),
                                            sql.value(column.family(), table, row + "."));
                };
        return "BEGIN IF %s THEN %s; END IF; RETURN %s; END"
                .formatted(sql.condition(table, row + "."), action, row);
    }

    private String alterTrigger(Table table) {
        String trigger = random.oneOf(table.triggers());
        String name = sql.name(table);
        return random.oneOf(
                "DROP TRIGGER " + trigger + " ON " + name,
                "ALTER TRIGGER " + trigger + " ON " + name + " RENAME TO g" + number,
                "ALTER TABLE %s %s TRIGGER %s"
                        .formatted(
                                name,
                                random.oneOf(
                                        "DISABLE", "ENABLE", "ENABLE REPLICA", "ENABLE ALWAYS"),
                                trigger));
    }
}
