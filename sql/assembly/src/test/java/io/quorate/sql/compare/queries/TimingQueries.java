package io.quorate.sql.compare.queries;

import io.quorate.sql.compare.Chance;
import io.quorate.sql.compare.Judge;
import java.util.List;

/// Generates queries over the [SampleTables] whose answers depend on when an expression is
/// evaluated: subqueries beside a changing session, and functions that fail without their guards.
///
/// They avoid the forms in which PostgreSQL keeps a result too: hashed subqueries, joins inside a
/// subquery, and partitions that a stable function chooses.
final class TimingQueries {
    /// The functions that the queries call.
    static final List<String> DEFINITIONS =
            List.of(
                    replaced(0),
                    function("level() RETURNS int STABLE", "RETURN current_setting('app.level')"),
                    function("nested() RETURNS int STABLE", "RETURN public.replaced()"),
                    function("is_safe(n int) RETURNS boolean", "RETURN n <> 2"),
                    function("risky(n int) RETURNS SETOF int", "RETURN NEXT 6 / (n - 2)"));

    private static final List<String> TABLES = List.of("heap", "keyed", "pairs", "indexed");

    /// Something that a session can change.
    ///
    /// @param value an integer that shows it
    /// @param setting empty for a function, which is replaced instead
    /// @param states two values of the setting
    private record Input(String value, String setting, List<String> states) {
        String change(int state) {
            return setting.isEmpty()
                    ? replaced(3 * state)
                    : "SET LOCAL %s = '%s'".formatted(setting, states.get(state));
        }
    }

    private static final List<Input> INPUTS =
            List.of(
                    new Input("current_setting('app.level')::int", "app.level", List.of("1", "4")),
                    new Input("level()", "app.level", List.of("1", "4")),
                    new Input(
                            "extract(hour FROM timestamptz '2024-01-01 00:00+00')::int",
                            "timezone",
                            List.of("UTC", "Europe/Moscow")),
                    new Input(
                            "(3 * (current_user = 'pg_read_all_data')::int)",
                            "role",
                            List.of("none", "pg_read_all_data")),
                    new Input(
                            "(length(current_schema) - 6)",
                            "search_path",
                            List.of("public", "pg_catalog")),
                    new Input("replaced()", "", List.of()),
                    new Input("nested()", "", List.of()));

    private final Chance random;

    private TimingQueries(Chance random) {
        this.random = random;
    }

    static Queries.Query query(long seed, long number) {
        TimingQueries queries = new TimingQueries(new Chance(seed, number));
        return new Queries.Query(
                queries.random.in100(60) ? queries.besideChange() : queries.guarded(), Judge.ROWS);
    }

    private static String function(String head, String statement) {
        return "CREATE OR REPLACE FUNCTION %s LANGUAGE plpgsql AS 'BEGIN %s; END'"
                .formatted(head, statement.replace("'", "''"));
    }

    private static String replaced(int result) {
        return function("replaced() RETURNS int STABLE", "RETURN " + result);
    }

    /// Returns the statements of one transaction, of which the last gives the answer. The session
    /// changes between two fetches, or between two rows.
    private String besideChange() {
        Input input = random.oneOf(INPUTS);
        String outputs = "o.n, " + subquery(input.value());
        String rows =
                """
                (SELECT row_number() OVER (ORDER BY g, a, c) n, a, c
                FROM %s, generate_series(1, 4) g ORDER BY 1) o\
                """
                        .formatted(table());
        int before = 1 + random.below(45);
        if (input.setting().isEmpty() || random.in100(50)) {
            return "%s; DECLARE c CURSOR FOR SELECT %s FROM %s; MOVE %d IN c; %s; FETCH ALL c"
                    .formatted(input.change(0), outputs, rows, before, input.change(1));
        }
        return "%s; SELECT set_config('%s', CASE WHEN o.n > %d THEN '%s' ELSE '%s' END, true), %s FROM %s"
                .formatted(
                        input.change(0),
                        input.setting(),
                        before,
                        input.states().getLast(),
                        input.states().getFirst(),
                        outputs,
                        rows);
    }

    private String subquery(String value) {
        String matches =
                "%s i WHERE %s AND i.a + 0 %s %s"
                        .formatted(
                                table(),
                                random.oneOf(
                                        "i.a = o.a",
                                        "i.c = o.c",
                                        "i.a + 0 = o.n % 7",
                                        "i.a + 0 < o.n"),
                                random.oneOf("<", ">", "<>"),
                                value);
        return switch (random.below(6)) {
            case 0 -> "(SELECT count(*) FROM %s)".formatted(matches);
            case 1 -> "(SELECT sum(i.a + %s) FROM %s)".formatted(value, matches);
            case 2 -> "ARRAY(SELECT i.a FROM %s ORDER BY 1)".formatted(matches);
            case 3 -> "EXISTS (SELECT FROM %s OFFSET 1)".formatted(matches);
            case 4 -> "o.a IN (SELECT i.a FROM %s)".formatted(matches);
            default -> "(SELECT %1$s), (SELECT %1$s + o.a)".formatted(value);
        };
    }

    /// Returns a lateral join that divides by zero for the left rows which its guard rejects.
    private String guarded() {
        String left = table() + " o";
        String right =
                random.oneOf(
                                "generate_series(1, 6 / (o.a - 2))",
                                "risky(o.a)",
                                "(SELECT max(i.a / (o.a - 2)) FROM %s i)".formatted(table()),
                                "(SELECT g + 1 FROM risky(o.a) g)")
                        + " l (v)";
        String guard = random.oneOf("o.a <> 2", "o.a + 0 > 2", "is_safe(o.a)", "o.a IN (1, 3)");
        String condition =
                random.oneOf(guard, guard, "l.v > 1 AND " + guard, guard + " AND l.v <> o.a");
        String form =
                switch (random.below(6)) {
                    case 0, 1 -> "SELECT o.a, l.v FROM %s JOIN LATERAL %s ON %s";
                    case 2 -> "SELECT o.a, l.v FROM %s LEFT JOIN LATERAL %s ON true WHERE %s";
                    case 3 -> "SELECT o.a, l.v FROM %s LEFT JOIN LATERAL %s ON %s WHERE l.v > 0";
                    case 4 ->
                            "SELECT o.a, l.v FROM %s CROSS JOIN LATERAL %s JOIN keyed k ON k.id = l.v AND %s";
                    default ->
                            "SELECT id, l.v FROM keyed k LEFT JOIN (%s CROSS JOIN LATERAL %s) ON id = l.v AND %s";
                };
        return form.formatted(left, right, condition);
    }

    private String table() {
        return random.oneOf(TABLES);
    }
}
