package io.quorate.sql.script.plans;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.error.QuorateException;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Prepared;
import io.quorate.sql.api.Session;
import io.quorate.sql.script.LoneNode;
import io.quorate.sql.script.Statements;
import io.quorate.sql.type.SqlType;
import io.quorate.testing.DefaultTier;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import io.quorate.testing.Tier;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Statements of one shape share their plans, and answer as if each were planned for itself.
@Scaled
@DefaultTier
final class ShapesTest {
    private static final int ROUNDS = Tier.size(12, 1000);
    private static final Pattern LIST = Pattern.compile("«([^«»]*)»");
    private static final Pattern VALUE = Pattern.compile("#[a-z]");

    private static final Map<String, List<String>> VALUES =
            Map.of(
                    "#i", List.of("0", "1", "2", "3", "7", "19"),
                    "#n",
                            List.of(
                                    "1",
                                    " -2",
                                    "3",
                                    "NULL",
                                    "2.50",
                                    "-0.0",
                                    "3000000000",
                                    "1234567890123456789"),
                    "#s", List.of("'x1'", "'x2'", "''", "'it''s'", "E'a\\\\b'", "'𝄞'", "NULL"),
                    "#b", List.of("true", "FALSE", "null"),
                    "#d", List.of("'2024-02-29'::date", "'2024-03-02'::date", "NULL"),
                    "#p",
                            List.of(
                                    "'x1%'",
                                    "'x_'",
                                    "'%1'",
                                    "''",
                                    "'x2'",
                                    "'%'",
                                    "'x\\%'",
                                    "'\uDBFF\uDFFF%'"),
                    "#k", List.of("'k'", "'l'"));

    private static final List<String> ODD_VALUES =
            List.of(
                    "'much too long'",
                    "-2147483648",
                    "9223372036854775808",
                    "'2024-02-30'::date",
                    "1/0",
                    "default",
                    "",
                    "-1",
                    "true");

    /// `«…»` is a list, and `#x` one of [#VALUES].
    private static final List<String> TEXTS =
            List.of(
                    "select a from t where a in («#i») order by a limit #i offset #i",
                    "select a, n not in («#n») from t order by 1",
                    "select a from t where s in («#s») and a > #i order by 1",
                    "select a from t where d in («#d») order by 1",
                    "select a from t where (a, s) in («(#i, #s)») order by 1",
                    "select a from t where a = any (array[«#i»]) order by 1",
                    "select array[«#s»], array[«#i»]::int8[], array[«#d»] -- arrays",
                    "select a from t where s like #p order by s, a",
                    "select a from t where j ->> #k = #i::text order by 1",
                    "select a from t where p = #i and n > #i order by 1",
                    "select a from t where (#s::text is null or s = #s) and #i < 5 order by 1",
                    "select a, case when a = #i then #s else coalesce(#s, s) end from t order by 1",
                    "select a / 5, count(*) from t where a > #i group by a / 5 order by 1",
                    "select a from t where exists (select from r where r.a = t.a limit #i) order by 1",
                    "select * from r where a in («#i») order by 1, 2",
                    "select * from r where a > #i and s like #p order by 1, 2",
                    "select '𝄞', * from (values «(#n, #s)») v",
                    "insert into u (n, s, b) values «(#n, #s, #b)» returning id - currval('u_id_seq'), n, s, b",
                    "insert into u (id, d, tags) values «(default, #d, array[«#k»])» returning d, tags",
                    "insert into r values «(#i, #k)» returning tableoid::regclass, *",
                    "insert into t (a) values «(#i)» on conflict do nothing",
                    "update t set p = 5 from (values «(#i)») v (a) where t.a = v.a",
                    "with gone as (delete from t where a in («#i») returning a) select sum(a) from gone");

    private final LoneNode node = new LoneNode();
    private final QuorateSql engine = node.engine();

    @BeforeEach
    void fill() {
        try (Session session = open()) {
            Statements.run(
                    session,
                    """
                    create table t (a int primary key, n numeric, s varchar(4), d date, p int, j jsonb);
                    create index on t (s); create index on t (n) where p = 2; create index on t ((j ->> 'k'));
                    insert into t select g, g / 2.0, 'x' || g, date '2024-02-27' + g, g % 3,
                        jsonb_build_object('k', g, 'l', g % 4) from generate_series(1, 30) g;
                    create table u (id serial, n numeric, s varchar(4), b bool, d date, tags text[]);
                    create table r (a int, s text) partition by range (a);
                    create table r1 partition of r for values from (0) to (3);
                    create table r2 partition of r default;
                    insert into r select a, s from t; analyze r\
                    """);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void cachedPlansAnswerAsFreshOnes(boolean hasParameters) {
        long seed = Seeds.single(1);
        SplittableRandom random = new SplittableRandom(seed);
        try (Session cached = open();
                Session fresh = open()) {
            // A session with other planner settings does not use the cache.
            Statements.run(
                    fresh,
                    "set distributed_queries = off; set plan_cache_mode = force_custom_plan");
            for (int round = 0; round < ROUNDS; round++) {
                for (String text : TEXTS) {
                    SentStatement statement = filled(text, random, hasParameters, true);
                    assertThat(undone(cached, statement))
                            .as("-Dquorate.seed=%d: %s", seed, statement)
                            .isEqualTo(undone(fresh, statement));
                }
            }
            // Padding draws no sequence values.
            for (int rows = 5; rows <= 7; rows++) {
                Statements.run(cached, "insert into u (n) values (0)" + ", (1)".repeat(rows - 1));
            }
            assertThat(Statements.answer(cached, "select max(id) - min(id) from u")).endsWith("17");
        }
    }

    @Test
    void noKindOfLiteralIsPlannedAtEachRun() {
        SplittableRandom random = new SplittableRandom(1);
        Map<String, Long> plans = new LinkedHashMap<>();
        try (Session session = open()) {
            for (String text : TEXTS) {
                long before = 0;
                for (int run = 0; run < 100; run++) {
                    before = run == 80 ? node.plansMade() : before;
                    assertThat(undone(session, filled(text, random, false, false)).getLast())
                            .as(text)
                            .startsWith("Complete");
                }
                plans.put(text, node.plansMade() - before);
            }
        }
        assertThat(plans)
                .allSatisfy((text, made) ->
                        assertThat(made).as("%s in %s", text, plans.values()).isLessThan(8));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void skewedValuesReadFewKeysInEitherOrder(boolean isRareFirst) {
        try (Session session = open()) {
            Statements.run(
                    session,
                    """
                    create table job (id int primary key, state int, kind int, name text) partition by range (id);
                    create table old partition of job for values from (0) to (3001);
                    create table recent partition of job default;
                    insert into job select g, case when g > 2990 then g else g % 2 end,
                        case when g > 2990 then 9 else g % 2 end, 'n' || g from generate_series(1, 3010) g;
                    create index on job (state); create index on job (name); create index on job (id) where kind = 9;
                    analyze job\
                    """);
            // A statement, two values that select many rows, and two that select few.
            for (List<String> each :
                    List.of(
                            List.of(
                                    "old where state = %s order by name limit 5",
                                    "0", "1", "2998", "2999"),
                            List.of(
                                    "old where state >= %s order by name limit 5",
                                    "0", "1", "2998", "2999"),
                            List.of(
                                    "old where name like %s order by id limit 5",
                                    "'%n%'", "'n%'", "'n2998%'", "'n2999%'"),
                            List.of(
                                    "old a join old b on b.id = a.id + 1 where a.state = %s order by a.name limit 3",
                                    "0", "1", "2998", "2999"),
                            List.of("old where kind = %s order by id limit 5", "0", "1", "9", "9"),
                            List.of(
                                    "job where id > %s order by name limit 5",
                                    "0", "1", "3004", "3005"))) {
                String query = "select * from " + each.getFirst();
                Statements.run(session, "deallocate all; prepare q as " + query.formatted("$1"));
                List<String> values =
                        isRareFirst ? each.subList(1, 5).reversed() : each.subList(1, 5);
                for (String form : List.of(query, "execute q(%s)")) {
                    values.forEach(value -> Statements.run(session, form.formatted(value)));
                    for (String value : values) {
                        List<String> report =
                                Statements.answer(
                                        session, "explain analyze " + form.formatted(value));
                        assertThat(report)
                                .doesNotContain("Plan Source: made anew")
                                .anyMatch(line -> line.matches("Keys Read: \\d\\d?"));
                    }
                }
            }
        }
    }

    @Test
    void aNamedListOutlivesSchemaChangesAndHeedsPolicies() {
        try (Session session = open()) {
            String query = "select sum(a) from t where a in (%s) and a > %d";
            session.prepare(query.formatted("$1, $2", 0), new int[0]);
            SentStatement statement =
                    new SentStatement(
                            query.formatted("$1, $2, $3", 1), List.of(), List.of("1", "2", "4"));
            Prepared named = session.prepare("q", statement.sql(), new int[0]);
            assertThat(statement.run(session, named)).contains("[23, 23, 23]", "6|");
            assertThat(Statements.answer(session, "execute q(1, 5, 6)")).endsWith("11");
            Statements.run(
                    session,
                    "create role reader; grant select on t to reader; alter table t enable row level security; create policy small on t using (a < 4)");
            assertThat(statement.run(session, named)).contains("6|");
            for (int i = 4; i < 8; i++) {
                String sql = query.formatted("2, " + i, 0);
                assertThat(Statements.answer(session, "reset role; " + sql))
                        .endsWith(Integer.toString(2 + i));
                assertThat(Statements.answer(session, "set role reader; " + sql)).endsWith("2");
            }
            assertThat(statement.run(session, named)).contains("2|");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "select generate_series(1, #) from t group by generate_series(1, #) order by 1",
                "select generate_series(1, #) from t group by generate_series(1, 4) order by 1",
                "select unnest(array[a, #]), count(*) from t group by a, unnest(array[a, #]) order by 1, 2",
                "select nextval('u_id_seq') + # from t order by nextval('u_id_seq') + #",
                "select distinct on (nextval('u_id_seq') + #) nextval('u_id_seq') + # from t",
                "select (nextval('u_id_seq'), 1) in ((-#, 1), (0, 1)), currval('u_id_seq')",
                "select nextval('u_id_seq')::text::xid in (9#, 0), currval('u_id_seq')",
                "select coalesce(#, sum(1 / (a - 1))) from t"
            })
    void aSharedPlanEvaluatesNothingMoreOften(String text) {
        try (Session cached = open();
                Session fresh = open()) {
            Statements.run(fresh, "set distributed_queries = off");
            for (int i = 1; i <= 4; i++) {
                String sql =
                        "select setval('u_id_seq', 1); " + text.replace("#", Integer.toString(i));
                assertThat(Statements.answer(cached, sql))
                        .as(sql)
                        .isEqualTo(Statements.answer(fresh, sql))
                        .noneMatch(line -> line.startsWith("ERROR"));
            }
        }
    }

    @Test
    void activityShowsTheTextThatWasSent() {
        try (Session session = open()) {
            for (int i = 0; i < 4; i++) {
                String sql =
                        "select query from pg_stat_activity where pid = pg_backend_pid() and 1 in (1, %d) /* %d */"
                                .formatted(i, i);
                assertThat(Statements.answer(session, sql)).endsWith(sql);
            }
        }
    }

    private static SentStatement filled(
            String text, SplittableRandom random, boolean hasParameters, boolean mayFail) {
        String sql = text;
        while (sql.contains("«")) {
            sql =
                    LIST.matcher(sql)
                            .replaceAll(list ->
                                    String.join(
                                            ", ",
                                            Collections.nCopies(
                                                    (mayFail ? 1 : 4) + random.nextInt(7),
                                                    list.group(1))));
        }
        List<Integer> types = new ArrayList<>();
        List<@Nullable String> values = new ArrayList<>();
        sql =
                VALUE.matcher(sql)
                        .replaceAll(kind -> {
                            boolean isOdd = mayFail && random.nextInt(50) == 0;
                            List<String> choices =
                                    isOdd
                                            ? ODD_VALUES
                                            : Objects.requireNonNull(VALUES.get(kind.group()));
                            String value = choices.get(random.nextInt(choices.size()));
                            if (hasParameters && !isOdd && kind.group().matches("#[ispk]")) {
                                types.add(
                                        !kind.group().equals("#i")
                                                ? 0
                                                : value.length() > 1
                                                        ? SqlType.INT4.oid()
                                                        : SqlType.INT2.oid());
                                values.add(value.equals("NULL") ? null : value.replace("'", ""));
                                value = "$" + values.size();
                            }
                            return Matcher.quoteReplacement(value);
                        });
        return new SentStatement("/* " + random.nextInt() + " */ " + sql, types, values);
    }

    private static List<String> undone(Session session, SentStatement statement) {
        Statements.run(session, "begin");
        try {
            return statement.run(session);
        } catch (QuorateException error) {
            session.fail();
            assertThat(error.sqlState()).as("%s: %s", statement, error).isNotEqualTo("XX000");
            return List.of(error.sqlState() + " at " + error.position() + ": " + error.message());
        } finally {
            Statements.run(session, "rollback");
        }
    }

    private Session open() {
        return engine.open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of());
    }
}
