package io.quorate.bench.sql;

import io.quorate.sql.api.Prepared;
import io.quorate.sql.script.Statements;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;

/// Planning a statement that nobody planned before, from its text to the plan, in a warm JVM.
@BenchmarkMode(Mode.SampleTime)
public class PlanningBenchmark extends SqlBenchmark {
    private static final int TABLES = 64;

    @Param public Statement statement = Statement.SELECT_BY_KEY;

    public enum Statement {
        SELECT_BY_KEY("SELECT abalance FROM pgbench_accounts WHERE aid = 17"),
        UPDATE_BY_KEY("UPDATE pgbench_accounts SET abalance = abalance + 12 WHERE aid = 17"),
        ONE_TABLE(
                "SELECT abalance FROM pgbench_accounts WHERE aid > 17 AND bid = 1 ORDER BY aid LIMIT 10"),
        JOIN_OF_3(
                "SELECT b.bid, count(*), sum(a.abalance) FROM pgbench_accounts a JOIN pgbench_branches b ON a.bid = b.bid JOIN pgbench_tellers t ON t.bid = b.bid WHERE t.tid < 10 GROUP BY b.bid"),
        JOIN_OF_12(join(12)),
        JOIN_OF_64(join(TABLES)),
        IN_1000(in(1_000)),
        IN_10000(in(10_000)),
        IN_100000(in(100_000));

        private final String text;

        Statement(String text) {
            this.text = text;
        }

        private static String join(int tables) {
            return "SELECT * FROM "
                    + IntStream.rangeClosed(1, tables)
                            .mapToObj(i -> "t" + i)
                            .collect(Collectors.joining(", "))
                    + " WHERE a1 = 5 AND "
                    + IntStream.range(1, tables)
                            .mapToObj(i -> "b" + i + " = a" + (i + 1))
                            .collect(Collectors.joining(" AND "));
        }

        private static String in(int values) {
            return "SELECT abalance FROM pgbench_accounts WHERE bid IN ("
                    + IntStream.range(0, values)
                            .mapToObj(i -> String.valueOf(i * 7))
                            .collect(Collectors.joining(", "))
                    + ")";
        }
    }

    @Setup
    public void createTables() {
        for (int i = 1; i <= TABLES; i++) {
            Statements.run(
                    session,
                    "CREATE TABLE t%1$d (a%1$d int PRIMARY KEY, b%1$d int, x%1$d varchar(40))"
                            .formatted(i));
        }
        // Who has temporary objects sees a schema of his own, for which no plans are kept.
        Statements.run(session, "CREATE TEMPORARY TABLE mine (a int)");
    }

    @Benchmark
    public Prepared plan() {
        return session.prepare(session.parseScript(statement.text).getFirst());
    }
}
