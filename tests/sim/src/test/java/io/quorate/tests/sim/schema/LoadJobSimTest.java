package io.quorate.tests.sim.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.common.error.QuorateException;
import io.quorate.sim.SimMachine;
import io.quorate.sim.SimRandom;
import io.quorate.sim.SimWorld;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.SqlConversation;
import java.math.BigInteger;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Loads of several megabytes, in rows of 100 kB.
class LoadJobSimTest {
    private static final long SECOND_NANOS = 1_000_000_000L;

    /// Random digits, so that a load is still large after compression.
    private static final String TEXT = new BigInteger(4 * 100_000, new Random(1)).toString(16);

    private static final String QUERY =
            " AS SELECT n, repeat('x', 100000) FROM generate_series(1, %d) n";
    private static final String LOADS =
            " FROM quorate_internal.jobs WHERE kind = 'load' ORDER BY started_at";

    private final SimWorld world = new SimWorld(1);
    private final SimRandom random = world.random("gateways");
    private final Gateways gateways = new Gateways(world);
    private boolean isBusy;

    @AfterEach
    void close() {
        world.close();
    }

    @Test
    void onlyLargeLoadsAreJobs() {
        inSession(sql -> {
            sql.execute("CREATE TABLE small" + QUERY.formatted(3));
            sql.execute("CREATE MATERIALIZED VIEW large" + QUERY.formatted(45));
            sql.execute("REFRESH MATERIALIZED VIEW large");
            sql.copyIn("COPY small FROM STDIN", lines(0, 3));
            sql.copyIn("COPY small FROM STDIN", lines(0, 45));

            assertThat(column(sql, "SELECT description || ' ' || status" + LOADS))
                    .containsExactly(
                            "public.large succeeded",
                            "public.large succeeded",
                            "public.small succeeded");
            assertThat(
                            column(
                                    sql,
                                    "SELECT count(*) FROM small UNION ALL SELECT count(*) FROM large"))
                    .containsExactly("51", "45");
        });
    }

    @Test
    void aCopyShowsItsRowsAndCanBeCancelled() {
        Runnable cancel =
                () ->
                        gateways.call(
                                random,
                                (_, other) -> {
                                    assertThat(column(other, "SELECT phase" + LOADS))
                                            .containsExactly("loading, 50 rows");
                                    return other.execute(
                                            "CANCEL JOB "
                                                    + column(other, "SELECT id" + LOADS)
                                                            .getFirst());
                                });
        inSession(sql -> {
            assertThatThrownBy(() -> copyNewTable(sql, cancel))
                    .isInstanceOfSatisfying(
                            QuorateException.class,
                            error -> assertThat(error.sqlState()).isEqualTo("57014"));
            sql.rollback();
            assertThat(column(sql, "SELECT status" + LOADS)).containsExactly("canceled");
        });
    }

    @Test
    void aCopyOutlastsHalfAMinuteWithoutAMajority() {
        world.run(
                world.env(),
                () ->
                        gateways.call(
                                random,
                                (gateway, sql) -> {
                                    List<SimMachine> others =
                                            Cluster.NODES.stream()
                                                    .filter(node -> !node.equals(gateway.id()))
                                                    .map(world::machine)
                                                    .toList();
                                    copyNewTable(
                                            sql,
                                            () -> {
                                                others.forEach(SimMachine::pause);
                                                world.env()
                                                        .tasks()
                                                        .start(
                                                                "resume",
                                                                () -> {
                                                                    world.env()
                                                                            .tasks()
                                                                            .sleepNanos(
                                                                                    30
                                                                                            * SECOND_NANOS);
                                                                    others.forEach(
                                                                            SimMachine::resume);
                                                                });
                                            });
                                    return assertThat(column(sql, "SELECT count(*) FROM copied"))
                                            .containsExactly("80");
                                }));
    }

    @Test
    void aNewTableLeavesItsRegionOnlyIfThatIsBusy() {
        inSession(sql -> {
            sql.execute("CREATE TABLE hot (n int)");
            world.env().tasks().sleepNanos(3 * SECOND_NANOS);
            sql.execute("CREATE TABLE first" + QUERY.formatted(45));
            assertThat(sql.execute("SHOW REGIONS")).hasSize(1);

            isBusy = true;
            world.env()
                    .tasks()
                    .start(
                            "writer",
                            () ->
                                    gateways.call(
                                            random,
                                            (_, writer) -> {
                                                while (isBusy) {
                                                    writer.execute("INSERT INTO hot VALUES (1)");
                                                    world.env()
                                                            .tasks()
                                                            .sleepNanos(SECOND_NANOS / 200);
                                                }
                                                return writer;
                                            }));
            world.env().tasks().sleepNanos(2 * SECOND_NANOS);
            sql.execute("CREATE TABLE second" + QUERY.formatted(60));
            isBusy = false;
            assertThat(sql.execute("SHOW REGIONS")).hasSize(2);
            assertThat(column(sql, "SELECT count(*) FROM second")).containsExactly("60");
        });
    }

    /// @param midway runs after 50 of the 80 rows
    private static void copyNewTable(SqlConversation sql, Runnable midway) {
        sql.execute("BEGIN");
        sql.execute("CREATE TABLE copied (n int PRIMARY KEY, t text)");
        sql.copyIn(
                "COPY copied FROM STDIN",
                Stream.concat(
                        lines(0, 50),
                        Stream.of(midway)
                                .flatMap(action -> {
                                    action.run();
                                    return lines(50, 80);
                                })));
        sql.execute("COMMIT");
    }

    private void inSession(Consumer<SqlConversation> body) {
        world.run(
                world.env(),
                () ->
                        gateways.call(
                                random,
                                (_, sql) -> {
                                    body.accept(sql);
                                    return sql;
                                }));
    }

    private static Stream<String> lines(int from, int to) {
        return IntStream.range(from, to).mapToObj(n -> n + "\t" + TEXT + "\n");
    }

    private static List<String> column(SqlConversation sql, String query) {
        return sql.execute(query).stream().map(row -> String.valueOf(row[0])).toList();
    }
}
