package io.quorate.sql.script.limits;

import io.quorate.common.check.Check;
import io.quorate.common.env.MachineDisk;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Portal;
import io.quorate.sql.api.Session;
import io.quorate.sql.exec.spill.NodeMemory;
import io.quorate.sql.optimize.Planner;
import io.quorate.sql.script.LoneNode;
import io.quorate.sql.script.Statements;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Sorts, groups and joins much more than the heap holds, and judges every row of the answers. The rows
/// come from `generate_series`, each with a text of 200 characters.
///
/// Prints for each query its name, seconds, bytes written to temporary files and, last, the most memory
/// that was accounted to one query; each line `name value value`.
public final class LargeQueries {
    private static final int TEXT_BYTES = 200;
    private static final int STRIDE = 7_368_787;

    private final Session session;
    private final long rows;

    private LargeQueries(Session session, long rows) {
        this.session = session;
        this.rows = rows;
    }

    /// @param arguments the MiB of text that each query reads
    public static void main(String[] arguments) throws IOException {
        long rows = (Long.parseLong(arguments[0]) << 20) / TEXT_BYTES;
        Path folder = Files.createTempDirectory("large-queries");
        QuorateSql engine =
                new LoneNode(NodeMemory.ofHeap(1), new MachineDisk(folder)).engine(new Planner());
        try (Session session = engine.open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of())) {
            LargeQueries queries = new LargeQueries(session, rows);
            queries.sort();
            queries.group();
            queries.join();
            System.out.println("memory " + queries.metric("quorate_sql_query_memory_max_bytes"));
        } finally {
            Files.deleteIfExists(folder.resolve("temporary"));
            Files.delete(folder);
        }
    }

    /// Numbers and texts; the numbers are all from 0 in an order like chance's.
    private static String series(long count, String text) {
        return "(SELECT i * "
                + STRIDE
                + " % "
                + count
                + " AS k, lpad(("
                + text
                + ")::text, "
                + TEXT_BYTES
                + ", 'x') AS t FROM generate_series(0::bigint, "
                + (count - 1)
                + ") AS s(i))";
    }

    private void sort() {
        long[] next = {0};
        run(
                "sort",
                "SELECT k, t FROM " + series(rows, "i") + " AS a ORDER BY k",
                row -> Check.that(row[0] instanceof Long key && key == next[0]++, "in order"));
        Check.that(next[0] == rows, "all rows are sorted");
    }

    private void group() {
        long[] sums = {0, 0};
        run(
                "aggregate",
                "SELECT t, count(*), sum(k)::bigint FROM "
                        + series(rows, "i % " + rows / 4)
                        + " AS a GROUP BY t",
                row -> {
                    sums[0] += (Long) Check.present(row[1], "a count");
                    sums[1] += (Long) Check.present(row[2], "a sum");
                });
        Check.that(sums[0] == rows, "all rows are in a group");
        Check.that(sums[1] == rows * (rows - 1) / 2, "groups add up");
    }

    private void join() {
        long half = rows / 2;
        long[] sums = {0, 0};
        run(
                "join",
                "SELECT a.k, b.k FROM "
                        + series(half, "i")
                        + " AS a JOIN "
                        + series(half, "i")
                        + " AS b ON a.t = b.t",
                row -> {
                    Check.that(row[0] != null && row[0].equals(row[1]), "equal texts, equal keys");
                    sums[0]++;
                    sums[1] += (Long) row[0];
                });
        Check.that(sums[0] == half, "each row has one partner");
        Check.that(sums[1] == half * (half - 1) / 2, "partners add up");
    }

    private void run(String name, String sql, Portal.RowSink judge) {
        long written = metric("quorate_sql_temporary_written_bytes");
        long start = System.nanoTime();
        Statements.run(session, sql, judge);
        long seconds = (System.nanoTime() - start) / 1_000_000_000;
        System.out.println(
                name
                        + " "
                        + seconds
                        + " "
                        + (metric("quorate_sql_temporary_written_bytes") - written));
    }

    private long metric(String name) {
        long[] found = {0};
        Statements.run(
                session,
                "SELECT value FROM quorate_internal.metrics WHERE name = '" + name + "'",
                (@Nullable Object[] row) -> found[0] = (Long) Check.present(row[0], "a value"));
        return found[0];
    }
}
