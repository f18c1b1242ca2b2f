package io.quorate.tests.sim.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.quorate.common.codec.VersionRange;
import io.quorate.region.api.KeyRange;
import io.quorate.sql.function.resolve.Functions;
import io.quorate.sql.plan.Fragment;
import io.quorate.sql.row.ColumnSource;
import io.quorate.sql.row.Keys;
import io.quorate.sql.statistics.TableSample;
import io.quorate.sql.statistics.TableSampler;
import io.quorate.sql.type.SqlType;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.schema.Scenario.Connection;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.api.LockMode;
import io.quorate.txn.api.TransactionOptions;
import io.quorate.txn.internal.Transaction;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// When ANALYZE runs, and what it makes of a part of a table.
final class AnalyzeJobTest {
    private final JobCluster cluster = new JobCluster(VersionRange.SUPPORTED);

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void changesThroughThreeNodesTriggerOneAnalyze() {
        Connection client = cluster.scenario.connect(1);
        client.run("CREATE TABLE t AS SELECT generate_series(1, 2000); ANALYZE t");
        for (int node : List.of(1, 2, 3)) {
            cluster.scenario.connect(node).run("INSERT INTO t SELECT generate_series(1, 280)");
        }
        cluster.pass(200);
        assertThat(client.query("SELECT reltuples::int FROM pg_class WHERE relname = 't'"))
                .isEqualTo("2840");
        assertThat(
                        client.query(
                                "SELECT count(*) FROM quorate_internal.jobs WHERE kind = 'analyze' AND user_name IS NULL"))
                .isEqualTo("1");
    }

    @Test
    void leadersReadTheWholeTableOrBoundedWindows() {
        // The columns: unique, clustered in short runs, in long runs, few values, many values.
        cluster.scenario
                .connect(1)
                .run(
                        "CREATE TABLE t (id int PRIMARY KEY, a int, b int, c int, d int, e int, pad text); INSERT INTO t SELECT i * i, -i, i / 4, i / 1000, i % 7, (hashtext(i::text) & 2047), repeat('x', i / 200) FROM generate_series(1, 16000) i; ALTER TABLE t SPLIT AT (9000000), (100000000); ALTER TABLE t SCATTER");
        long tasksBefore = cluster.scenario.metric(3, "quorate_sql_job_tasks_total");
        TableSample whole = sample(new TableSampler.Limits(0, Long.MAX_VALUE, 0, 0));
        assertThat(whole.tableRows()).isEqualTo(16_000);
        assertThat(whole.read().rows()).hasSize(16_000);
        assertThat(cluster.scenario.metric(3, "quorate_sql_job_tasks_total"))
                .isGreaterThan(tasksBefore);

        TableSampler.Limits windows = new TableSampler.Limits(0, 500_000, 32, 6_000);
        TableSample part = sample(windows);
        assertThat(part.read().rowsRead()).isLessThan(3_000);
        // The windows are random, so only many estimates show the size of the error.
        double meanSquaredError =
                IntStream.range(0, 40)
                        .mapToDouble(_ -> Math.pow(sample(windows).tableRows() / 16_000.0 - 1, 2))
                        .average()
                        .orElseThrow();
        assertThat(Math.sqrt(meanSquaredError)).isLessThan(0.045);
        List<Double> distinct = List.of(16_000.0, 4_000.0, 17.0, 7.0, 2_048.0);
        for (int column = 0; column < distinct.size(); column++) {
            assertThat(whole.distinct(column)).isCloseTo(distinct.get(column), withinPercentage(3));
            assertThat(part.distinct(column)).isCloseTo(distinct.get(column), withinPercentage(20));
        }
    }

    private TableSample sample(TableSampler.Limits limits) {
        Cluster.Node node = cluster.node(1);
        TableSampler sampler =
                new TableSampler(
                        node.env(),
                        cluster.jobs(1),
                        node.router(),
                        node.transactions(),
                        Functions.builtin(),
                        limits);
        List<ColumnSource> columns =
                IntStream.rangeClosed(2, 6)
                        .<ColumnSource>mapToObj(
                                id -> new ColumnSource.Stored(id, SqlType.INT4, null))
                        .toList();
        Fragment fragment =
                new Fragment(
                        List.of(),
                        columns,
                        List.of(),
                        new Fragment.Output.Sample(1, Long.MAX_VALUE));
        return cluster.scenario.world.call(
                node.env(),
                () -> {
                    Transaction reader =
                            node.transactions()
                                    .begin(
                                            new TransactionOptions(
                                                    Isolation.REPEATABLE_READ,
                                                    LockMode.OPTIMISTIC,
                                                    true,
                                                    false,
                                                    0));
                    try {
                        return cluster.jobs(1)
                                .run(
                                        JobCluster.SPEC,
                                        job ->
                                                sampler.sample(
                                                        job,
                                                        fragment,
                                                        KeyRange.prefix(Keys.ROWS),
                                                        reader));
                    } finally {
                        reader.rollback();
                    }
                });
    }
}
