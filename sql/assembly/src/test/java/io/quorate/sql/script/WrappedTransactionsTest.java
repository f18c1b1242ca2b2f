package io.quorate.sql.script;

import static io.quorate.sql.script.Statements.answer;
import static io.quorate.sql.script.Statements.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Session;
import io.quorate.sql.optimize.Planner;
import io.quorate.txn.api.OldTransaction;
import io.quorate.txn.api.OldTransactionManager;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// A program may give the engine a manager whose transactions have only the released interface.
class WrappedTransactionsTest {
    @Test
    void upsertsForeignKeysAndCursorsWork() {
        try (Session session = open()) {
            run(
                    session,
                    "CREATE TABLE p (id int PRIMARY KEY, n int); CREATE TABLE c (p int REFERENCES p)");
            run(session, "INSERT INTO p VALUES (1, 0)");
            run(
                    session,
                    "INSERT INTO p VALUES (1, 0), (2, 0) ON CONFLICT (id) DO UPDATE SET n = 7");
            run(session, "INSERT INTO p VALUES (2, 9), (3, 9) ON CONFLICT DO NOTHING");
            run(session, "INSERT INTO c VALUES (2), (1)");
            assertThat(answer(session, "INSERT INTO c VALUES (3), (4)").getFirst())
                    .startsWith("ERROR 23503");
            assertThat(answer(session, "DELETE FROM p").getFirst()).startsWith("ERROR 23503");
            run(session, "BEGIN; DECLARE r CURSOR FOR SELECT n FROM p ORDER BY id FOR UPDATE");
            assertThat(answer(session, "FETCH ALL r")).containsExactly("n", "7", "0", "9");
        }
    }

    @Test
    void nestedStatementsAndExclusionConstraintsAreRefused() {
        try (Session session = open()) {
            run(
                    session,
                    "CREATE TABLE t (a int); CREATE TABLE e (r int4range, EXCLUDE USING gist (r WITH &&))");
            run(
                    session,
                    "CREATE FUNCTION f() RETURNS int LANGUAGE sql AS 'INSERT INTO t VALUES (1) RETURNING a'");
            assertThat(answer(session, "SELECT f()").getFirst()).startsWith("ERROR 0A000");
            assertThat(answer(session, "INSERT INTO e VALUES ('[1,2)')").getFirst())
                    .startsWith("ERROR 0A000");
        }
    }

    private static Session open() {
        LoneNode node = new LoneNode();
        return node.engine(node, new Planner(), wrap(OldTransactionManager.class, node.store()))
                .open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of());
    }

    /// Hides all other interfaces of the target, and of the transactions that it returns.
    private static <T> T wrap(Class<T> type, T target) {
        InvocationHandler forward =
                (_, method, arguments) -> {
                    try {
                        Object result = method.invoke(target, arguments);
                        return result instanceof OldTransaction begun
                                ? wrap(OldTransaction.class, begun)
                                : result;
                    } catch (InvocationTargetException failed) {
                        throw failed.getCause();
                    }
                };
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, forward));
    }
}
