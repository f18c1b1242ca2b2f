package io.quorate.tests.sim.jobs;

import static io.quorate.tests.sim.jobs.JobCluster.sleeping;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.Promise;
import io.quorate.sql.internal.job.JobSpec;
import io.quorate.tests.sim.schema.Scenario.Connection;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// SHOW JOBS and CANCEL JOB, through another node than the coordinator.
final class JobStatementsTest {
    private final JobCluster cluster = new JobCluster(VersionRange.SUPPORTED);

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void aJobShowsItsProgressUntilItIsCancelled() {
        Connection client = cluster.scenario.connect(2);
        Promise<String> job = cluster.start(1, JobCluster.SPEC, sleeping(48, 5));
        cluster.pass(5.1);
        assertThat(
                        client.query(
                                "SELECT coordinator, status, phase, percent, time_left::text, nodes::text FROM quorate_internal.jobs"))
                .isEqualTo("1|running|sleeping|25|00:00:16|{1,2,3}");
        String id = client.query("SELECT id FROM quorate_internal.jobs");
        client.run("CANCEL JOB " + id);
        cluster.pass(0.1);
        assertThat(job.peek()).isEqualTo("ERROR 57014");
        assertThat(cluster.resources).isEmpty();
        assertThat(client.query("SHOW JOBS")).startsWith(id + "|backup|test|null|null|1|canceled|");
        assertThat(client.query("CANCEL JOB " + id)).isEqualTo("ERROR 55000");
        assertThat(client.query("CANCEL JOB 1")).isEqualTo("ERROR 42704");
        assertThat(client.query("CANCEL JOB x")).isEqualTo("ERROR 42601");
    }

    @Test
    void privilegesAreThoseForSessions() {
        Connection client = cluster.scenario.connect(2);
        client.run(
                "CREATE ROLE ann; CREATE ROLE bob; CREATE ROLE operator IN ROLE pg_signal_backend, pg_read_all_stats");
        long ann =
                Long.parseLong(
                        client.query("SELECT oid::int8 FROM pg_roles WHERE rolname = 'ann'"));
        cluster.start(1, JobCluster.SPEC, sleeping(1, 100));
        String system = client.query("SELECT id FROM quorate_internal.jobs");
        String ofAnn = " FROM quorate_internal.jobs WHERE user_name = 'ann' AND status = 'running'";
        for (String allowed : List.of("ann", "operator")) {
            Promise<String> job =
                    cluster.start(
                            1, new JobSpec(JobSpec.Kind.LOAD, "secret", 0, ann), sleeping(1, 100));
            assertThat(client.query("SET ROLE bob; SELECT description, phase" + ofAnn))
                    .isEqualTo("<insufficient privilege>|null");
            assertThat(client.query("SHOW JOBS")).contains("ann").doesNotContain("secret");
            String cancel = "CANCEL JOB " + client.query("SELECT id" + ofAnn);
            assertThat(client.query(cancel)).isEqualTo("ERROR 42501");
            assertThat(client.query("SET ROLE " + allowed + "; SELECT description" + ofAnn))
                    .isEqualTo("secret");
            assertThat(client.query("CANCEL JOB " + system)).isEqualTo("ERROR 42501");
            client.run(cancel);
            assertThat(cluster.finish(job)).isEqualTo("ERROR 57014");
        }
    }

    @Test
    void briefJobsDisplaceNoLongOne() {
        cluster.run(1, sleeping(1, 2));
        for (int i = 0; i < 150; i++) {
            cluster.run(1, _ -> true);
        }
        assertThat(
                        cluster.scenario
                                .connect(2)
                                .query(
                                        "SELECT count(*), count(*) FILTER (WHERE ended_at - started_at > '1s') FROM quorate_internal.jobs"))
                .isEqualTo("11|1");
    }

    @Test
    void theWordsRemainIdentifiers() {
        assertThat(
                        cluster.scenario
                                .connect(2)
                                .query(
                                        "CREATE TABLE jobs (job int, cancel int); INSERT INTO jobs VALUES (1, 2); SET jobs.job = 3; SHOW jobs.job; SELECT cancel job, job cancel FROM jobs job"))
                .isEqualTo("2|1");
    }
}
