package io.quorate.sql.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Generated queries keep their answers as views, whatever is renamed, added or set afterwards, and so does
/// the SQL that `pg_get_viewdef` prints for them.
class StoredQueryTest {
    private static final long SEED = Long.getLong("quorate.seed", 1);
    private static final int QUERIES = Integer.getInteger("quorate.queries", 120);

    private record View(String name, Queries.Query query, Answer expected) {}

    @Test
    void viewsKeepTheirAnswers() {
        try (Answer.Source database = QuorateSource.overNothing()) {
            run(database, "CREATE SCHEMA origin; CREATE SCHEMA other; SET search_path = origin");
            SampleTables.statements(SEED).forEach(sql -> run(database, sql));
            List<View> views = new ArrayList<>();
            for (int i = 0; i < QUERIES; i++) {
                Queries.Query query = Queries.query(SEED, i);
                if (database.ask(query.sql()) instanceof Answer.Rows rows) {
                    String columns =
                            IntStream.range(0, rows.types().size())
                                    .mapToObj(n -> "o" + n)
                                    .collect(Collectors.joining(", "));
                    run(
                            database,
                            "CREATE VIEW public.v" + i + " (" + columns + ") AS " + query.sql());
                    views.add(new View("public.v" + i, query, rows));
                }
            }
            assertThat(views).hasSizeGreaterThan(QUERIES / 2);

            scramble(database, new Chance(SEED, -2));

            List<String> differences = new ArrayList<>();
            for (View view : views) {
                List<String> forms = new ArrayList<>(List.of("SELECT * FROM " + view.name()));
                forms.addAll(
                        run(
                                        database,
                                        "SELECT pg_get_viewdef('"
                                                + view.name()
                                                + "', pretty) FROM (VALUES (false), (true)) v (pretty)")
                                .rows());
                for (String sql : forms) {
                    Answer actual = database.ask(sql);
                    if (view.query().judge().difference(view.expected(), actual) != null) {
                        differences.add(
                                String.join(
                                        "\n",
                                        view.query().sql(),
                                        sql,
                                        view.expected().toString(),
                                        actual.toString()));
                    }
                }
            }
            assertThat(differences).as("-Dquorate.seed=%d", SEED).isEmpty();
        }
    }

    /// Gives each old name to something else.
    private static void scramble(Answer.Source database, Chance chance) {
        for (SampleTables.Table table : SampleTables.ALL) {
            String alter = "ALTER TABLE " + table.name();
            List<String> names =
                    new ArrayList<>(List.of("a", "b", "c", "d", "e", "f", "g", "id", "\"A b\""));
            for (SampleTables.Column column : table.columns()) {
                run(database, alter + " RENAME " + column.name() + " TO old_" + column.name());
            }
            for (SampleTables.Column column : table.columns()) {
                run(
                        database,
                        alter
                                + " RENAME old_"
                                + column.name()
                                + " TO "
                                + names.remove(chance.below(names.size())));
            }
            names.forEach(name -> run(database, alter + " ADD " + name + " int DEFAULT 77"));
            run(
                    database,
                    alter + chance.oneOf(" SET SCHEMA other", " RENAME TO new_" + table.name()));
            run(
                    database,
                    "CREATE " + chance.oneOf("TEMP", "") + " TABLE " + table.name() + " (a int)");
        }
        run(database, "ALTER SCHEMA origin RENAME TO renamed");
        run(database, "SET search_path = " + chance.oneOf("public", "renamed, other", "other"));
        run(database, "SET DateStyle = 'ISO, DMY'; SET TimeZone = 'Asia/Tokyo'");
    }

    private static Answer.Rows run(Answer.Source database, String sql) {
        Answer answer = database.ask(sql);
        assertThat(answer).as(sql).isInstanceOf(Answer.Rows.class);
        return (Answer.Rows) answer;
    }
}
