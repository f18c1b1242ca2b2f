package io.quorate.sql.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.version.ClusterFeature;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Session;
import io.quorate.sql.catalog.AvailableExtension;
import io.quorate.sql.catalog.builtin.BuiltInTrigger;
import io.quorate.sql.catalog.builtin.LaterBuiltIns;
import io.quorate.sql.function.Routine;
import io.quorate.sql.function.SqlOperator;
import io.quorate.sql.function.resolve.Functions;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeCategory;
import io.quorate.sql.type.Types;
import io.quorate.sql.version.BuiltIn;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Gives a user's object the name of each built-in that is newer than users' objects of its kind.
/// The objects are created at a cluster version that records no age, unless a test upgrades first.
final class LaterBuiltInsTest {
    private static final Functions FUNCTIONS = Functions.builtin();

    private static final String AS_APP =
            "CREATE ROLE app; GRANT CREATE ON SCHEMA public TO app; SET ROLE app; ";

    private final LoneNode node = new LoneNode();
    private final QuorateSql engine = node.engine();
    private Session session = engine.open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of());

    LaterBuiltInsTest() {
        node.setClusterVersion(ClusterFeature.LATER_NAMES.since() - 1);
    }

    @AfterEach
    void close() {
        session.close();
    }

    @Test
    void noFunctionOrOperatorHidesAUsersOwn() {
        List<Routine> later =
                FUNCTIONS.all().stream()
                        .filter(each -> BuiltIn.FUNCTION.since(each.oid()) > 3)
                        .toList();
        assertThat(later).extracting(Routine::name).contains("uuidv7", "any_value");
        later.forEach(this::checkFunction);
        FUNCTIONS.operators().all().stream()
                .filter(each -> BuiltIn.OPERATOR.since(each.oid()) > 4)
                .forEach(this::checkOperator);
    }

    private void checkFunction(Routine builtIn) {
        List<String> types = declarable(builtIn.argumentTypes());
        String name = '"' + builtIn.name() + '"';
        String signature = name + "(" + String.join(", ", types) + ")";

        run("BEGIN; DROP FUNCTION IF EXISTS " + signature);
        createFunction(signature);
        assertValue(callOf(name, types), "own");
        assertValue("'" + signature + "'::regprocedure::oid >= 16384", "t");
        run("ROLLBACK");
    }

    private void checkOperator(SqlOperator builtIn) {
        List<String> types = declarable(builtIn.function().argumentTypes());
        boolean isPrefix = types.size() == 1;
        run("BEGIN");
        createFunction("own(" + String.join(", ", types) + ")");
        run(
                "CREATE OPERATOR %s (FUNCTION = own, %s RIGHTARG = %s)"
                        .formatted(
                                builtIn.symbol(),
                                isPrefix ? "" : "LEFTARG = " + types.getFirst() + ",",
                                types.getLast()));
        assertValue(
                "%s %s NULL::%s"
                        .formatted(
                                isPrefix ? "" : "NULL::" + types.getFirst(),
                                builtIn.symbol(),
                                types.getLast()),
                "own");
        run("ROLLBACK");
    }

    @Test
    void noTriggerFunctionHidesAUsersOwn() {
        run("CREATE TABLE t (v text)");
        for (BuiltInTrigger builtIn : BuiltInTrigger.values()) {
            run(
                    """
                    CREATE FUNCTION %1$s() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW; END';
                    CREATE OR REPLACE TRIGGER g BEFORE UPDATE ON t FOR EACH ROW EXECUTE FUNCTION %1$s()
                    """
                            .formatted(builtIn.sqlName()));
            assertValue(
                    "tgfoid >= 16384 FROM pg_trigger",
                    BuiltIn.FUNCTION.since(builtIn.oid()) > 3 ? "t" : "f");
        }
    }

    @Test
    void noTypeHidesAUsersOwn() {
        List<SqlType> later =
                Types.all().stream().filter(each -> BuiltIn.TYPE.since(each.oid()) > 2).toList();
        assertThat(later).extracting(SqlType::name).contains("xml", "tid", "tsvector");
        for (SqlType builtIn : later) {
            String name = builtIn.name();
            run(
                    """
                    BEGIN; CREATE TYPE %1$s AS (n int); CREATE TABLE t (v %1$s); INSERT INTO t VALUES ('(1)'::%1$s);
                    CREATE FUNCTION f(a %1$s) RETURNS %1$s LANGUAGE plpgsql AS 'DECLARE b %1$s; BEGIN b.n := a.n + 1; RETURN b; END'
                    """
                            .formatted(name));
            assertValue("f(v) FROM t", "(2)");
            assertValue("pg_typeof(v) FROM t", name);
            assertValue("pg_typeof(v) = '" + name + "'::regtype FROM t", "t");
            assertValue(
                    "format_type(" + builtIn.oid() + ", -1)::regtype::oid",
                    String.valueOf(builtIn.oid()));
            run("ROLLBACK");
        }
    }

    @Test
    void anOlderOverloadKeepsTheCallsThatNeedAConversionForBoth() {
        createFunction("lo_get(int8, int8, int8)");
        upgrade();
        assertValue("lo_get(77, 1, 2)", "own");
    }

    @Test
    void noNewFunctionHidesABuiltIn() {
        upgrade();
        run(AS_APP);
        List<String> checked = new ArrayList<>();
        for (Routine builtIn : FUNCTIONS.all()) {
            List<String> types = declarable(builtIn.argumentTypes());
            if (LaterBuiltIns.isFunction(builtIn.oid())
                    && AvailableExtension.neededBy(List.of(builtIn.name())) == null
                    && AvailableExtension.owning(builtIn.oid()) == null
                    && !builtIn.variadic()
                    && !builtIn.name().startsWith("_pg_")
                    && !types.contains("refcursor")) {
                String name = '"' + builtIn.name() + '"';
                String signature = name + "(" + String.join(", ", types) + ")";
                run("BEGIN");
                createFunction(signature);
                assertValue(
                        "'" + signature + "'::regprocedure::oid", String.valueOf(builtIn.oid()));
                assertThat(Statements.answer(session, "SELECT " + callOf(name, types)))
                        .as(signature)
                        .doesNotContain("own");
                run("ROLLBACK");
                checked.add(builtIn.name());
            }
        }
        assertThat(checked).contains("lo_unlink", "lo_get", "uuidv7");
    }

    @Test
    void anOlderObjectKeepsItsPlaceUntilItIsRenamedOrMoved() {
        createFunction("lo_unlink(oid)");
        createFunction("lo_get(oid)");
        run(
                "CREATE SCHEMA side; CREATE DOMAIN side.tid AS int; CREATE DOMAIN xml AS int; CREATE TABLE pg_config AS SELECT 'own' AS name");
        upgrade();
        run(
                "CREATE OR REPLACE FUNCTION lo_unlink(oid) RETURNS text LANGUAGE sql AS $$SELECT 'replaced'$$");
        run("ALTER DOMAIN xml SET NOT NULL; ALTER TABLE pg_config ADD n int");
        assertValue("lo_unlink(1::oid)", "replaced");
        assertValue("(1::xml + 1)::text || name FROM pg_config", "2own");

        run("ALTER FUNCTION lo_get(oid) RENAME TO other");
        run("ALTER FUNCTION other RENAME TO lo_get; ALTER DOMAIN side.tid SET SCHEMA public");
        assertValue(
                "'lo_get(oid)'::regprocedure::oid < 16384 AND 'tid'::regtype::oid < 16384", "t");

        run("CREATE DATABASE copy TEMPLATE quorate");
        session.close();
        session = engine.open(QuorateSql.SUPERUSER, "copy", Map.of());
        assertValue("lo_unlink(1::oid)", "replaced");
        assertValue("'lo_get(oid)'::regprocedure::oid < 16384", "t");
    }

    @Test
    void aNewOverloadGainsNothingFromAnOlderOne() {
        createFunction("lo_unlink(text)");
        upgrade();
        createFunction("lo_unlink(oid)");
        assertValue("lo_unlink('a'::text)", "own");
        assertValue("lo_unlink(lo_create(0))", "1");
    }

    @Test
    void onlyTheOwnerOfADatabaseReplacesWhatPostgres15Lacks() {
        upgrade();
        createFunction("uuidv7()");
        createFunction("json_query(jsonb, text)");
        run(AS_APP);
        createFunction("uuidv4()");
        createFunction("json_value(jsonb, text)");
        assertValue("uuidv7() || json_query('1'::jsonb, '$')", "ownown");
        assertValue("pg_typeof(uuidv4()) || json_value('1'::jsonb, '$')", "uuid1");
    }

    @Test
    void aPlainRoleCannotTakeANameBeforeTheUpgrade() {
        run(AS_APP + "CREATE TABLE xml (n int); CREATE DOMAIN other AS int");
        for (String statement :
                List.of(
                        "CREATE FUNCTION lo_unlink(oid) RETURNS int RETURN 1",
                        "CREATE VIEW pg_config AS SELECT 1",
                        "CREATE TABLE pg_config AS SELECT 1",
                        "ALTER DOMAIN other RENAME TO tid")) {
            assertThat(Statements.answer(session, statement).getFirst())
                    .matches("ERROR 0A000: .* the name of a built-in needs cluster version 8");
        }
    }

    @Test
    void anOlderIndexHidesNoSystemRelationButCanBeDropped() {
        run("CREATE TABLE t (n int); CREATE INDEX pg_config ON t (n)");
        upgrade();
        assertValue("'pg_config'::regclass::oid < 16384", "t");
        run("DROP INDEX pg_config");
    }

    private void upgrade() {
        node.setClusterVersion(ClusterFeature.LATER_NAMES.since());
    }

    private static String callOf(String name, List<String> types) {
        return types.stream()
                .map(type -> "NULL::" + type)
                .collect(Collectors.joining(", ", name + "(", ")"));
    }

    /// Replaces pseudo-types, the types of extensions that are not installed, and those that need the upgrade.
    private static List<String> declarable(List<SqlType> types) {
        return types.stream()
                .map(type ->
                        Objects.requireNonNullElse(type.element(), type).category()
                                                == TypeCategory.PSEUDO
                                        || Types.byName(type.name()) == null
                                        || BuiltIn.TYPE.since(type.oid())
                                                >= ClusterFeature.LATER_NAMES.since()
                                ? "refcursor"
                                : type.format())
                .toList();
    }

    private void createFunction(String signature) {
        run(
                "CREATE FUNCTION "
                        + signature
                        + " RETURNS text LANGUAGE plpgsql AS $$BEGIN RETURN 'own'; END$$");
    }

    private void assertValue(String selected, String expected) {
        session.takeNotices();
        assertThat(Statements.answer(session, "SELECT " + selected))
                .as(selected)
                .endsWith(expected);
    }

    private void run(String script) {
        Statements.run(session, script);
    }
}
