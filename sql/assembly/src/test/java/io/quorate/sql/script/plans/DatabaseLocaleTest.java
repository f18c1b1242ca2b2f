package io.quorate.sql.script.plans;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Session;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.codec.DescriptorCodec;
import io.quorate.sql.catalog.part.IndexAttribute;
import io.quorate.sql.catalog.store.CatalogStore;
import io.quorate.sql.script.LoneNode;
import io.quorate.sql.script.Statements;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.Transaction;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The options for locales, and the plans, copies and upgrades of a database that has one.
final class DatabaseLocaleTest {
    private static final String ANY_CASE =
            "CREATE COLLATION anycase (provider = icu, deterministic = false, locale = 'und-u-ks-level2')";

    private final LoneNode node = new LoneNode();
    private QuorateSql engine = node.engine();
    private Session session = engine.open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of());
    private int databases;

    @AfterEach
    void close() {
        session.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "DATABASE d LOCALE 'English_United States.1252'",
                "DATABASE d LOCALE 'en-US'",
                "DATABASE d LC_COLLATE 'en_US.UTF-8' LC_CTYPE 'C'",
                "DATABASE d LC_COLLATE 'C' LC_CTYPE 'tr_TR.UTF-8'",
                "DATABASE d LOCALE_PROVIDER builtin BUILTIN_LOCALE 'PG_UNICODE_FAST'",
                "COLLATION c (locale = 'English_United States.1252')",
                "COLLATION c (locale = 'C.UTF-8', version = 'quorate 4')",
                "COLLATION c FROM pg_unicode_fast"
            })
    void aLocaleThatWouldHaveOtherRulesIsRefusedWithARemedy(String object) {
        assertThat(String.join("\n", Statements.answer(session, "CREATE " + object)))
                .contains("ERROR 0A000", "HINT");
    }

    @Test
    void theDefaultLocaleHasThePlansOfTheEarlierDefault() {
        List<String> queries =
                List.of(
                        "SELECT a FROM t WHERE a LIKE 'x%' ORDER BY a LIMIT 5",
                        "SELECT a FROM t WHERE a ~ '^xy\\d'",
                        "SELECT a FROM t WHERE lower(b) = 'x' ORDER BY lower(b)",
                        "SELECT a FROM t WHERE lower(b) LIKE 'x%'",
                        "SELECT a FROM t WHERE b ILIKE '%xyz%' OR b ~* 'abc\\w'",
                        "SELECT a FROM t WHERE n = 'x' OR n > 'y'",
                        "SELECT a FROM t WHERE to_tsvector('english', b) @@ to_tsquery('english', 'cat')",
                        "SELECT upper(b), max(a) FROM t WHERE b !~ '\\s' GROUP BY 1",
                        "SELECT min(a) FROM t",
                        "SELECT count(*) FROM t x JOIN t y ON x.a = y.n");
        List<List<String>> plans = new ArrayList<>();
        for (String options : List.of("", "LOCALE 'C' COLLATION_VERSION 'quorate 7'")) {
            enter(options);
            Statements.run(
                    session,
                    """
                    CREATE EXTENSION pg_trgm; CREATE TABLE t (a text PRIMARY KEY, b text, n name UNIQUE); CREATE INDEX ON t (lower(b));
                    CREATE INDEX ON t USING gin (b gin_trgm_ops); CREATE INDEX ON t USING gin (to_tsvector('english', b)); SET enable_seqscan = off
                    """);
            plans.add(
                    queries.stream()
                            .flatMap(query ->
                                    Statements.answer(session, "EXPLAIN " + query).stream())
                            .toList());
        }
        assertThat(plans.getFirst()).isEqualTo(plans.getLast());
        assertThat(String.join("\n", plans.getFirst()))
                .contains("t_lower_idx", "t_b_idx", "t_to_tsvector_idx")
                .doesNotContain("ERROR");
    }

    @Test
    void theOptionsOfEachProviderChooseOrderAndCaseMapping() {
        Map<String, String> expected = new LinkedHashMap<>();
        expected.put("LOCALE_PROVIDER = libc LOCALE = 'en_US.UTF-8'", "aäBz|ßI|c|en_US.UTF-8|NULL");
        expected.put("LC_COLLATE = 'C' LC_CTYPE = 'en_US.utf8'", "Bazä|ßI|c|C|NULL");
        expected.put("LOCALE = 'tr_TR.UTF-8'", "aäBz|SSİ|c|tr_TR.UTF-8|NULL");
        expected.put(
                "LOCALE = 'Swedish_Sweden.1252' COLLATION_VERSION = 'quorate 7'",
                "aBzä|ßI|c|Swedish_Sweden.1252|NULL");
        expected.put(
                "LOCALE_PROVIDER = icu LOCALE = 'Swedish_Sweden.1252'",
                "aBzä|SSI|i|Swedish_Sweden.1252|sv-SE");
        expected.put("LOCALE = 'C'", "Bazä|ßI|c|C|NULL");
        expected.put(
                "LOCALE_PROVIDER = icu LOCALE = 'en_US.UTF-8' ICU_LOCALE = 'sv'",
                "aBzä|SSI|i|en_US.UTF-8|sv");
        expected.put(
                "LOCALE_PROVIDER = icu ICU_LOCALE = 'und' ICU_RULES = '&a < z'",
                "aäzB|SSI|i|C.UTF-8|und;rules=&a < z");
        expected.put(
                "LOCALE_PROVIDER = icu ICU_LOCALE = 'und;rules=&a < z'",
                "aäzB|SSI|i|C.UTF-8|und;rules=&a < z");
        expected.put(
                "LOCALE_PROVIDER = builtin LOCALE = 'en_US.UTF-8' BUILTIN_LOCALE = 'C.UTF-8'",
                "Bazä|ßI|c|C.UTF-8|NULL");
        // One engine runs the same text in all databases, so a shared plan would show.
        expected.forEach((options, row) -> {
            enter("TEMPLATE = template0 ENCODING = 'UTF8' " + options);
            assertThat(
                            answer(
"""
SELECT (SELECT string_agg(n, '' ORDER BY n) FROM unnest('{z,ä,B,a}'::text[]) n), upper('ßi'), datlocprovider,
    current_setting('lc_collate'), daticulocale FROM pg_database WHERE datname = current_database()
"""))
                    .as(options)
                    .endsWith("\n" + row);
        });
        node.follower().expectAllOfIt();
    }

    @Test
    void badOptionsAreRefused() {
        Map.of(
                        "LOCALE 'nowhere'",
                        "42809",
                        "ICU_LOCALE 'en'",
                        "42P17",
                        "LOCALE_PROVIDER other",
                        "42P17",
                        "LOCALE_PROVIDER icu",
                        "22023",
                        "LOCALE_PROVIDER builtin LOCALE 'en_US'",
                        "42809",
                        "LOCALE_PROVIDER icu ICU_LOCALE 'en' ICU_RULES '<<'",
                        "22023")
                .forEach((options, code) ->
                        assertThat(answer("CREATE DATABASE bad " + options))
                                .as(options)
                                .startsWith("ERROR " + code));
    }

    @Test
    void aLibcLocaleIsAnnounced() {
        List<String> statements =
                List.of(
                        "CREATE DATABASE d LOCALE 'en_US.UTF-8'",
                        "CREATE COLLATION own (provider = libc, locale = 'en_US.utf8')",
                        "CREATE TABLE t (a text COLLATE pg_catalog.\"en_US\")",
                        "CREATE VIEW v AS SELECT 'a' < 'B' COLLATE \"en_US.utf8\"");
        statements.forEach(each ->
                assertThat(answer(each))
                        .containsOnlyOnce("NOTICE 00000: using ICU locale \"en-US\"")
                        .doesNotContain("ERROR"));
        assertThat(answer("TABLE v")).endsWith("\nt");
        assertThat(
                        answer(
                                "SELECT collation_name FROM information_schema.columns WHERE table_name = 't'"))
                .endsWith("\nen_US");
    }

    @Test
    void aUsersCollationDoesNotReplaceAPredefinedOneInDefinitions() {
        Statements.run(
                session,
"""
CREATE TABLE t (a text CHECK (a < 'B' COLLATE unicode AND a > 'B' COLLATE pg_c_utf8));
CREATE COLLATION unicode (provider = builtin, locale = 'C')
""");
        assertThat(answer("INSERT INTO t VALUES ('a')")).isEqualTo("INSERT 0 1");
    }

    @Test
    void aTemplatePassesOnItsLocale() {
        enter("LOCALE 'en_US.UTF-8'");
        Statements.run(
                session,
                ANY_CASE
                        + "; CREATE TABLE t (a text, b text COLLATE anycase, PRIMARY KEY (a, b)); INSERT INTO t VALUES ('B', 'x'), ('a', 'X')");
        assertThat(answer("CREATE DATABASE bad TEMPLATE d1 LOCALE 'C'")).startsWith("ERROR 22023");
        enter("TEMPLATE d1");
        assertThat(answer("SELECT * FROM t WHERE b = 'x' ORDER BY a")).isEqualTo("a|b\na|X\nB|x");
    }

    @Test
    void indexesServeTheDefaultAndNondeterministicCollations() {
        enter("LOCALE_PROVIDER icu ICU_LOCALE 'en-US'");
        Statements.run(
                session,
                ANY_CASE
                        +
"""
; CREATE EXTENSION pg_trgm;
CREATE TABLE t (k varchar(9) PRIMARY KEY, login varchar(9) COLLATE anycase UNIQUE, body text, n int);
INSERT INTO t SELECT 'k' || n, 'L' || n, md5(n::text), n FROM generate_series(1, 1000) n;
INSERT INTO t VALUES ('z', 'z', 'ΟΔΟΣ İZMİR');
CREATE INDEX patterns ON t (k varchar_pattern_ops) WHERE n > 0;
CREATE INDEX trigrams ON t USING gin (body gin_trgm_ops);
CREATE INDEX late ON t (n) WHERE body > 'F';
ANALYZE t
""");
        Map.of(
                        "ORDER BY k DESC LIMIT 3",
                        "t_pkey",
                        "WHERE k > 'K998' ORDER BY k",
                        "t_pkey",
                        "WHERE k LIKE 'k12%' AND n > 0",
                        "patterns",
                        "WHERE body ILIKE '%ABCD%'",
                        "trigrams",
                        "WHERE body = 'g' AND n = 1",
                        "late",
                        "WHERE login = 'l7'",
                        "t_login_key",
                        "WHERE login IN ('l7', 'l8')",
                        "t_login_key",
                        "ORDER BY login LIMIT 3",
                        "t_login_key",
                        "JOIN t u ON u.login = t.body WHERE t.k = 'k1'",
                        "t_login_key")
                .forEach((rest, index) ->
                        assertThat(answer("EXPLAIN SELECT * FROM t " + rest))
                                .as(rest)
                                .contains(index)
                                .doesNotContain("Sort"));
        Statements.run(session, "CREATE INDEX bodies ON t (body)");
        assertThat(answer("EXPLAIN SELECT body, count(*) FROM t GROUP BY 1 ORDER BY 1 LIMIT 3"))
                .contains("bodies")
                .doesNotContain("Sort");
        assertThat(answer("SELECT k FROM t WHERE body ILIKE '%οδος İzmİr%'")).isEqualTo("k\nz");
    }

    @Test
    void reindexRepairsAPrimaryKeyOfAnotherIcuVersion() {
        enter("LOCALE 'en_US.UTF-8'");
        Statements.run(
                session,
                "CREATE TABLE t (k text PRIMARY KEY, n int); CREATE INDEX ON t (n); INSERT INTO t VALUES ('B', 1), ('a', 1)");
        session.close();
        Catalog catalog = node.follower().follow();
        TableDescriptor table = catalog.tables().iterator().next();
        Transaction raw = node.begin();
        raw.statement()
                .put(
                        CatalogStore.descriptorOf(table.oid(), catalog).start(),
                        DescriptorCodec.write(
                                table.withPrimary(
                                        table.primary()
                                                .with(new IndexAttribute.IcuVersion("50.1")))));
        raw.commit(Timestamp.MAX);
        engine = node.engine();
        session = engine.open(QuorateSql.SUPERUSER, "d1", Map.of());
        assertThat(answer("SELECT n FROM t WHERE k = 'a'")).isEqualTo("n\n1");
        assertThat(answer("SELECT k FROM t WHERE n = 1 ORDER BY k DESC")).isEqualTo("k\nB\na");
        assertThat(answer("INSERT INTO t VALUES ('a')")).startsWith("ERROR 55000");
        Statements.run(session, "REINDEX TABLE t");
        assertThat(answer("INSERT INTO t VALUES ('a')")).startsWith("ERROR 23505");
    }

    /// Creates a database and connects to it.
    private void enter(String options) {
        String name = "d" + ++databases;
        Statements.run(session, "CREATE DATABASE " + name + " " + options);
        session.close();
        session = engine.open(QuorateSql.SUPERUSER, name, Map.of());
    }

    private String answer(String sql) {
        return String.join("\n", Statements.answer(session, sql));
    }
}
