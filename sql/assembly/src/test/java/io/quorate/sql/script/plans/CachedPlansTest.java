package io.quorate.sql.script.plans;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Session;
import io.quorate.sql.script.LoneNode;
import io.quorate.sql.script.Statements;
import io.quorate.testing.DefaultTier;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Plans that are found by a text answer as those that are made for it.
@DefaultTier
final class CachedPlansTest {
    private static final List<String> INTEGERS =
            List.of(
                    "0",
                    "1",
                    "2",
                    "3",
                    "17",
                    "2147483647",
                    "2147483648",
                    "3000000000",
                    "99999999999999999999");
    private static final List<String> NUMBERS =
            List.of("0.0", "1.0", "1.00", "2.5", "1e2", "1e-3", "1e400", "0.1250");
    private static final List<String> STRINGS =
            List.of(
                    "''",
                    "'1'",
                    "' 2 '",
                    "'x'",
                    "'it''s'",
                    "'2024-02-30'",
                    "'2024-02-29'",
                    "'1 day'",
                    "'{1,2}'",
                    "'true'",
                    "'a%'",
                    "'infinity'");

    /// `I`, `N` and `S` are an integer, another number and a string; `L` any of them.
    private static final List<String> TEXTS =
            List.of(
                    "select * from t where a = L",
                    "select * from t where b = L",
                    "select * from t where n > L order by a",
                    "select * from t where d >= L or s like S order by 1",
                    "select a, L from t order by I",
                    "select a, b from t order by a limit I offset I",
                    "select L, L::text, -L",
                    "select L + L, L - -L, L / L",
                    "select a + I from t group by a + I order by 1",
                    "select count(*), max(b + I) from t group by I",
                    "select S::varchar(I), S::numeric(I, I), cast(L as int)",
                    "select date S, interval S, S::date + I, S::timestamptz > S",
                    "select interval S day, extract(year from date S)",
                    "select * from t where a in (I, I, L) order by a",
                    "select * from t where a in (I, 1, 2, 3, 4, 5, 6, 7, I, 9) order by a",
                    "select * from t where a between L and L order by a",
                    "select case when L = L then L else L end",
                    "select coalesce(null, L, L), greatest(L, L), nullif(L, L)",
                    "select null::int + I / I",
                    "select L union select L order by 1",
                    "values (L, L), (L, L)",
                    "select S || L, length(S), round(N, I), substring(S from I for I)",
                    "select pg_typeof(L), pg_typeof(L + I), concat(L, S)",
                    "select array[L, L], S::int[], (array[I, I])[I]",
                    "select * from t where p = I and b > I order by a",
                    "select (select max(x.a) from t as x where x.a < t.a + I) from t where a < I order by a",
                    "select t.a from t join t as u on t.a = u.b + I where u.a > I order by 1",
                    "insert into t values (I, I, N, S, S, I)",
                    "insert into t (a, s) values (I, S) on conflict (a) do update set s = S, b = I",
                    "update t set b = b + L, s = S where a = I returning *",
                    "update t set n = L where a > I",
                    "delete from t where a = L returning a, L");

    private final LoneNode node = new LoneNode();
    private final QuorateSql engine = node.engine();

    @BeforeEach
    void fill() {
        try (Session session = open()) {
            answer(
                    session,
                    "create table t (a int primary key, b bigint, n numeric(9, 2), s varchar(4), d date, p int)");
            answer(session, "create index partly on t (b) where p = 2");
            answer(
                    session,
                    "insert into t select g, g * 2, g * 1.5, 'x' || g, date '2024-02-27' + g, g % 3 from generate_series(1, 20) g");
        }
    }

    @Test
    void theyAnswerAsPlansThatAreMadeAnew() {
        SplittableRandom random = new SplittableRandom(11);
        try (Session known = open();
                Session anew = open()) {
            // A session with other planner settings does not use the cache.
            answer(anew, "set distributed_queries = off");
            for (int round = 0; round < 150; round++) {
                for (String text : TEXTS) {
                    String sql = filled(text, random);
                    assertThat(undone(known, sql)).as(sql).isEqualTo(undone(anew, sql));
                }
            }
        }
    }

    @Test
    void theyFollowTheSessionAndReplacedFunctions() {
        List<String> texts =
                List.of(
                        "select count(*) from t where a > folded(I)",
                        "select inlined(a) from t where a = I",
                        "select (select max(inlined(x.b)) from t x where x.p = t.p + I) from t where a = 1",
                        "select a from t where a < current_setting('app.level')::int + I order by a",
                        "select extract(epoch from timestamptz '2024-02-29 12:00') + I",
                        "select date '01/02/2024' + I, interval '1 day' * I",
                        "select 't'::regclass, current_user, sum(b) + I from t");
        List<String> changes =
                List.of(
                        "set app.level = I",
                        "set timezone = I",
                        "set datestyle = 'iso, dmy'",
                        "set datestyle = 'sql, mdy'",
                        "set search_path = other, public",
                        "set search_path = public",
                        "set role reader",
                        "reset role");
        List<String> definitions =
                List.of(
                        "create or replace function public.folded(int) returns int immutable return $1 + I",
                        "create or replace function public.inlined(bigint) returns bigint stable return $1 * I",
                        "create or replace function other.inlined(bigint) returns bigint return $1 - I",
                        "drop function if exists other.inlined",
                        "alter policy few on public.t using (a > I)");
        SplittableRandom random = new SplittableRandom(12);
        try (Session owner = open();
                Session known = open();
                Session anew = open()) {
            Statements.run(
                    owner,
                    """
                    create schema other; create table other.t as select * from t where a > 10;
                    create role reader; grant pg_read_all_data to reader;
                    alter table t enable row level security; create policy few on t using (a > 5)\
                    """);
            definitions.forEach(each -> Statements.run(owner, each.replace("I", "1")));
            Statements.run(known, "set app.level = 0");
            Statements.run(anew, "set app.level = 0; set distributed_queries = off");
            for (int round = 0; round < 60; round++) {
                String number = Integer.toString(random.nextInt(9));
                if (random.nextInt(3) == 0) {
                    Statements.run(
                            owner,
                            definitions
                                    .get(random.nextInt(definitions.size()))
                                    .replace("I", number));
                } else {
                    String change =
                            changes.get(random.nextInt(changes.size())).replace("I", number);
                    Statements.run(known, change);
                    Statements.run(anew, change);
                }
                for (String text : texts) {
                    String sql = text.replace("I", Integer.toString(random.nextInt(3)));
                    assertThat(answer(known, sql))
                            .as(sql)
                            .noneMatch(line -> line.startsWith("ERROR"))
                            .isEqualTo(answer(anew, sql));
                }
            }
        }
    }

    @Test
    void explainTellsWhereAPlanCameFrom() {
        try (Session session = open()) {
            assertThat(source(session, "select * from t where a = 1")).isEqualTo("made anew");
            answer(session, "select * from t where a = 1");
            answer(session, "select * from t where a = 2");
            assertThat(source(session, "select * from t where a = 3"))
                    .isEqualTo("known by its text without literals");
            answer(session, "select count(*) from t");
            assertThat(source(session, "select count(*) from t")).isEqualTo("known by its text");
            answer(session, "alter table t add e int");
            assertThat(source(session, "select count(*) from t")).isEqualTo("made anew");
        }
    }

    @Test
    void whereTheStatisticsTellValuesApartEachHasItsPlan() {
        try (Session session = open()) {
            answer(session, "create table u (a int primary key, b int, c int)");
            answer(
                    session,
                    "insert into u select g, g % 10, case when g < 900 then 0 else g end from generate_series(1, 1000) g");
            answer(session, "create index by_c on u (c)");
            answer(session, "analyze u");
            assertThat(sourceOfFourth(session, "select * from u where a = "))
                    .isEqualTo("known by its text without literals");
            assertThat(sourceOfFourth(session, "select * from u where b = "))
                    .isEqualTo("known by its text without literals");
            assertThat(sourceOfFourth(session, "select * from u where c = "))
                    .isEqualTo("known by its text without literals");
            assertThat(source(session, "select * from u where c = 0")).isEqualTo("made anew");
            assertThat(sourceOfFourth(session, "select * from u where a between 1 and "))
                    .isEqualTo("known by its text without literals");
            assertThat(source(session, "select * from u where a between 1 and 900"))
                    .isEqualTo("made anew");
            assertThat(source(session, "select * from u where a between 1 and 800"))
                    .isEqualTo("known by its text without literals");
            assertThat(sourceOfFourth(session, "select * from u where a > "))
                    .isEqualTo("known by its text without literals");
        }
    }

    private static String sourceOfFourth(Session session, String sql) {
        for (int i = 1; i <= 3; i++) {
            answer(session, sql + i);
        }
        return source(session, sql + 4);
    }

    @Test
    void aSessionWithTemporaryTablesHasItsOwnPlans() {
        String query = "select b from t where a = ";
        try (Session own = open();
                Session other = open()) {
            answer(own, "create temporary table mine (a int)");
            assertThat(sourceOfFourth(own, query)).startsWith("known");
            answer(own, "begin; create temporary table t as select 1 a, 'own' b");
            assertThat(sourceOfFourth(own, query)).startsWith("known");
            assertThat(answer(own, query + 1)).endsWith("own");
            assertThat(answer(other, query + 1)).endsWith("2");
            answer(own, "rollback");
            assertThat(answer(own, query + 1)).endsWith("2");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "insert into t values (21, 42, 1, 'x', '2024-01-01', 0) | known",
                "delete from t where a % 2 = 0 | made",
                "update t set b = b + 30 | made",
                "update t set p = 0 where a > 6 | made",
                "update t set s = null where a % 3 = 0 | made",
                "create index on t (b) | made"
            })
    void plansOutliveAnalyzeUnlessTheTableHasChanged(String change, String source) {
        String query = "select b from t where a = ";
        try (Session session = open()) {
            Statements.run(session, "analyze t");
            assertThat(sourceOfFourth(session, query)).startsWith("known");
            Statements.run(session, change);
            Statements.run(session, "analyze t");
            assertThat(source(session, query + 5)).startsWith(source);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "d between '2024-3-01' and cast('2024-3-01' as date) + 9 | true",
                "d < timestamp '2024-03-01 12:00' + interval '3 days' | true",
                "d < timestamptz '2024-03-01 12:00+02' | true",
                "d < timestamptz '2024-03-01 12:00' | false",
                "d < timestamptz '2024-03-01 12:00 MSK' | false",
                "d < '03/04/2024' | false",
                "d < 'today' | false",
                "d < date '2024-03-09' + interval '-1 2:03' | false",
                "d < '2024-03-09' and 't'::regclass is not null | false"
            })
    void aTextIsPlannedOnceIfAllSessionsReadItsDatesAlike(String condition, boolean isKept) {
        String query = "select count(*) from t where " + condition;
        try (Session first = open();
                Session second = open()) {
            answer(first, query);
            assertThat(source(second, query).equals("known by its text")).isEqualTo(isKept);
        }
    }

    @Test
    void aKeptDateBecomesAMomentInTheZoneOfEachSession() {
        String query =
                "select extract(epoch from date '1970-01-02'::timestamptz)::int, date '1970-01-02' = to_timestamp(86400)";
        try (Session session = open()) {
            answer(session, "set timezone = 'UTC'");
            assertThat(answer(session, query)).endsWith("86400|t");
            answer(session, "set timezone = 1");
            assertThat(answer(session, query)).endsWith("82800|f");
        }
    }

    @Test
    void aListOfOneValueComparesAsEqualityDoes() {
        try (Session session = open()) {
            assertThat(
                            answer(
                                    session,
                                    "select concat(f in (0.1), f not in (0.1), f in (0.1, 2), f in ('0.1')) from (select 0.1::real f) v"))
                    .endsWith("fttt");
        }
    }

    @Test
    void aScriptHasNoParameters() {
        try (Session session = open()) {
            session.prepare("select a + $1 from t", new int[0]);
            assertThat(answer(session, "select a + $1 from t"))
                    .containsExactly("ERROR 42P02: there is no parameter $1");
        }
    }

    @Test
    void aPartialIndexIsFoundByItsConstant() {
        try (Session session = open()) {
            for (int i = 0; i < 3; i++) {
                answer(session, "select a from t where p = 2 and b > 1");
            }
            assertThat(
                            String.join(
                                    "\n",
                                    answer(
                                            session,
                                            "explain analyze select a from t where p = 2 and b > 1")))
                    .contains("partly");
        }
    }

    private static String source(Session session, String sql) {
        String prefix = "Plan Source: ";
        return answer(session, "explain analyze " + sql).stream()
                .filter(line -> line.startsWith(prefix))
                .findFirst()
                .orElseThrow()
                .substring(prefix.length());
    }

    private Session open() {
        return engine.open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of());
    }

    private static List<String> undone(Session session, String sql) {
        answer(session, "begin");
        List<String> answer = answer(session, sql);
        answer(session, "rollback");
        return answer;
    }

    private static List<String> answer(Session session, String sql) {
        return Statements.answer(session, sql);
    }

    private static String filled(String text, SplittableRandom random) {
        List<String> all = new ArrayList<>(INTEGERS);
        all.addAll(NUMBERS);
        all.addAll(STRINGS);
        StringBuilder sql = new StringBuilder();
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            List<String> choices =
                    switch (c) {
                        case 'I' -> random.nextInt(10) == 0 ? INTEGERS : INTEGERS.subList(0, 5);
                        case 'N' -> NUMBERS;
                        case 'S' -> STRINGS;
                        case 'L' -> all;
                        default -> List.of(String.valueOf(c));
                    };
            sql.append(choices.get(random.nextInt(choices.size())));
        }
        return sql.toString();
    }
}
