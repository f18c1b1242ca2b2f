package io.quorate.sql.script.limits;

import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Session;
import io.quorate.sql.script.LoneNode;
import io.quorate.sql.script.Statements;
import java.lang.management.ManagementFactory;
import java.util.Map;

/// Prints what privilege checks add to a cached point read: the superuser, who needs none, against a role that has column
/// privileges through a group. Rows are in memory and there is no network, so the share is an upper bound.
public final class PrivilegeCheckCost {
    private static final int ROUNDS = 300;
    private static final int READS = 5_000;

    private PrivilegeCheckCost() {}

    public static void main(String[] arguments) {
        QuorateSql engine = new LoneNode().engine();
        engine.start();
        try (engine;
                Session admin = engine.open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of())) {
            Statements.run(
                    admin,
                    "CREATE TABLE t (id int PRIMARY KEY, a int, b int); INSERT INTO t VALUES (1, 2, 3); CREATE ROLE readers; CREATE USER app IN ROLE readers; GRANT SELECT (id, a) ON t TO readers");
            try (Session app = engine.open("app", QuorateSql.DATABASE, Map.of())) {
                double unchecked = Double.MAX_VALUE;
                double checked = Double.MAX_VALUE;
                for (int round = 0; round < ROUNDS; round++) {
                    unchecked = Math.min(unchecked, nanosPerRead(admin));
                    checked = Math.min(checked, nanosPerRead(app));
                }
                System.out.printf(
                        "superuser %.0f ns, role %.0f ns of CPU a read: %+.1f %%%n",
                        unchecked, checked, 100 * (checked / unchecked - 1));
            }
        }
    }

    private static double nanosPerRead(Session session) {
        long began = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        for (int i = 0; i < READS; i++) {
            Statements.run(session, "SELECT a FROM t WHERE id = 1");
        }
        return (double) (ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - began)
                / READS;
    }
}
