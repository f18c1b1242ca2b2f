package io.quorate.tests.sim.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.NodeId;
import io.quorate.sql.internal.job.LayoutConversionJob;
import io.quorate.tests.sim.schema.Scenario.Connection;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// The conversion of rows from before cluster version 4, as a job.
final class JobUpgradeTest {
    private final JobCluster cluster = new JobCluster(new VersionRange(2, 3));

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void eachStoresConversionIsAJobThatACancelPauses() {
        cluster.scenario.connect(1).run("CREATE TABLE t AS SELECT generate_series(1, 2000)");
        // This way the conversion begins only when the nodes are open.
        cluster.scenario.upgradeTo(new VersionRange(2, 4));
        for (int node : List.of(1, 2)) {
            cluster.jobs(node)
                    .schedule(
                            new LayoutConversionJob(
                                    cluster.env(node),
                                    cluster.jobs(node),
                                    cluster.scenario
                                            .cluster()
                                            .regionsOf(new NodeId(node))
                                            .conversion()));
        }
        Connection client = cluster.scenario.connect(3);
        cluster.await(() -> cluster.scenario.metric(2, "quorate_sql_jobs_running") == 1);
        client.run(
                "CANCEL JOB "
                        + client.query(
                                "SELECT id FROM quorate_internal.jobs WHERE coordinator = 2 AND percent < 100"));
        cluster.pass(20);
        assertThat(client.query("SELECT description, status FROM quorate_internal.jobs ORDER BY 1"))
                .isEqualTo("storage layout of node 1|succeeded storage layout of node 2|canceled");
        assertThat(cluster.scenario.metric(2, "quorate_region_unconverted_stores_count")).isOne();
    }
}
