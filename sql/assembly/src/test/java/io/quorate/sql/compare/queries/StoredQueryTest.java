package io.quorate.sql.compare.queries;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.compare.Answer;
import io.quorate.sql.compare.Chance;
import io.quorate.sql.compare.QuorateSource;
import io.quorate.testing.DefaultTier;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Generated queries keep their answers as views, whatever is renamed, added or set afterwards, and so does
/// the SQL that `pg_get_viewdef` prints for them.
@Scaled
@DefaultTier
class StoredQueryTest {
    private static final int QUERIES = Integer.getInteger("quorate.queries", 120);

    private record View(String name, Queries.Query query, Answer expected) {}

    @Test
    void viewsKeepTheirAnswers() {
        try (Answer.Source database = QuorateSource.overNothing()) {
            run(database, "CREATE SCHEMA origin; CREATE SCHEMA other; SET search_path = origin");
            SampleTables.statements(seed()).forEach(sql -> run(database, sql));
            List<View> views = new ArrayList<>();
            for (int i = 0; i < QUERIES; i++) {
                Queries.Query query = Queries.query(seed(), i);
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

            scramble(database, new Chance(seed(), -2));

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
            assertThat(differences).as("-Dquorate.seed=%d", seed()).isEmpty();
        }
    }

    @Test
    void rowsKeepTheirShapeInViewsAndDefinitions() {
        try (Answer.Source database = QuorateSource.overNothing()) {
            run(database, "CREATE TABLE t (a int, b int); INSERT INTO t VALUES (1, 2)");
            run(database, "CREATE TYPE mood AS ENUM ('glad')");
            List<String> queries =
                    List.of(
                            "SELECT ROW(t.*)::text AS flat, ROW(t)::text AS nested, ROW(((3, 4)::t).*)::text AS cast_row FROM t",
                            "SELECT v.* FROM t, LATERAL (VALUES (t.*, 5)) v",
                            "SELECT array_append(ARRAY[t], ROW(7, 8))::text AS e, (ARRAY[t] || ROW(9, 9))::text AS f FROM t",
                            "SELECT to_json(c)::text, (c).* FROM t c (x)",
                            "SELECT (r).b, (s).* FROM (SELECT t AS r, ROW(b, a) AS s FROM t) q",
                            "SELECT (ARRAY[t])[1].b, pg_typeof(ARRAY[t]::t[]) IS NULL AS missing FROM t",
                            "SELECT * FROM unnest(ARRAY[(1, 'glad'::mood)]) u (n int, m mood)",
                            "SELECT a AS kept, a AS rolled FROM t GROUP BY kept, ROLLUP (rolled) ORDER BY 2",
                            "SELECT count(*) FROM pg_class WHERE oid::regclass IN ('t', 'pg_class')",
                            "SELECT t.a FROM t, (SELECT * FROM t) q FOR UPDATE OF q");
            List<List<String>> expected = new ArrayList<>();
            for (String query : queries) {
                run(database, "CREATE VIEW v" + expected.size() + " AS " + query);
                expected.add(run(database, query).rows());
            }
            run(database, "ALTER TABLE t RENAME TO u; ALTER TYPE mood RENAME TO temper");
            for (int i = 0; i < queries.size(); i++) {
                String definition =
                        run(database, "SELECT pg_get_viewdef('v" + i + "')").rows().getFirst();
                assertThat(run(database, "TABLE v" + i).rows())
                        .as(queries.get(i))
                        .isEqualTo(expected.get(i));
                assertThat(run(database, definition).rows())
                        .as(definition)
                        .isEqualTo(expected.get(i));
            }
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

    private static long seed() {
        return Seeds.single(1);
    }
}
