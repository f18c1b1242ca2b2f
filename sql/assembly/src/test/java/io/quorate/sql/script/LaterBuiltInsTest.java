package io.quorate.sql.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Session;
import io.quorate.sql.catalog.builtin.BuiltInTrigger;
import io.quorate.sql.function.Routine;
import io.quorate.sql.function.SqlOperator;
import io.quorate.sql.function.resolve.Functions;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeCategory;
import io.quorate.sql.type.Types;
import io.quorate.sql.version.BuiltIn;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Gives a user's object the name of each built-in that is newer than users' objects of its kind.
final class LaterBuiltInsTest {
    private static final Functions FUNCTIONS = Functions.builtin();

    private final Session session =
            new LoneNode().engine().open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of());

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
        String call =
                types.stream()
                        .map(type -> "NULL::" + type)
                        .collect(Collectors.joining(", ", name + "(", ")"));
        run("BEGIN; DROP FUNCTION IF EXISTS " + signature);
        createFunction(signature);
        assertValue(call, "own");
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

    /// Replaces pseudo-types, and the types of extensions that are not installed.
    private static List<String> declarable(List<SqlType> types) {
        return types.stream()
                .map(type ->
                        Objects.requireNonNullElse(type.element(), type).category()
                                                == TypeCategory.PSEUDO
                                        || Types.byName(type.name()) == null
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
