package io.quorate.tests.sim.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.PlacementConfig;
import io.quorate.region.RegionStoreOptions;
import io.quorate.region.SplitConfig;
import io.quorate.region.engine.KeyReads;
import io.quorate.sim.SimWorld;
import io.quorate.testing.Scaled;
import io.quorate.testing.Tier;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.Engines;
import io.quorate.tests.sim.SqlConversation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Claiming a job reads as few keys of RocksDB after many finished jobs as after a thousand. A long transaction keeps all their
/// versions, and holds the lock of the oldest job.
@Scaled
class JobQueueReadsTest {
    private static final int FEW_JOBS = 1_000;
    private static final int MANY_JOBS = Tier.size(5_000, 1_000_000);

    /// Too few for the leader to scan their deletions in the background.
    private static final int BATCH_JOBS = 125;

    /// As many as a one-phase commit takes with their index entries.
    private static final int BULK_JOBS = 4_000;

    private static final int MEASURED_CLAIMS = 32;

    /// A scan remembers tombstones only from so many in a row. Commits over several regions leave those of their locks.
    private static final int UNNOTICED_TOMBSTONES = 256;

    private static final String ENQUEUE =
            "INSERT INTO job (state) SELECT 'new' FROM generate_series(1, %d)";

    private final SimWorld world = new SimWorld(1);
    private final Engines engines = new Engines();
    private KeyReads reads;
    private Cluster cluster;
    private Connection worker;

    /// Finishes as many jobs as its format argument says.
    private String claim;

    private int finishedJobs;

    private record Connection(Env env, SqlConversation sql) {}

    @BeforeEach
    void start(@TempDir Path directory) {
        reads = new KeyReads(directory);
        Cluster.Layout layout =
                new Cluster.Layout(
                        PlacementConfig.STANDARD,
                        1,
                        SplitConfig.STANDARD,
                        (_, _) -> reads.openEngine());
        cluster = new Cluster(world, Cluster.Switches.NONE, layout, engines::start);
        cluster.storeBy(RegionStoreOptions.of(Cluster.NODES.size()));
        cluster.logInSegmentsOf(1 << 20);
        cluster.collectNoGarbage();
        assertThat(world.runUntil(cluster::isOpen, Duration.ofMinutes(1))).isTrue();
        worker = connect(2);
        run(
                worker,
                "CREATE TABLE job (id bigserial PRIMARY KEY, state text DEFAULT 'new', due timestamptz DEFAULT now())");
    }

    @AfterEach
    void stop() {
        world.close();
        reads.close();
    }

    @Test
    void jobsAreDeletedByPrimaryKey() {
        check("DELETE FROM job", "ORDER BY id");
    }

    @Test
    void jobsAreDeletedByASecondaryIndex() {
        run(worker, "CREATE INDEX ON job (due)");
        check("DELETE FROM job", "WHERE due <= now() ORDER BY due");
    }

    @Test
    void jobsMoveWithinAnIndexOnTheirState() {
        run(worker, "CREATE INDEX ON job (state, id)");
        check("UPDATE job SET state = 'done'", "WHERE state = 'new' ORDER BY id");
    }

    @Test
    void jobsLeaveAPartialIndex() {
        run(worker, "CREATE INDEX ON job (due) WHERE state = 'new'");
        check("UPDATE job SET state = 'done'", "WHERE state = 'new' ORDER BY due");
    }

    private void check(String change, String choice) {
        claim =
                "%s WHERE id IN (SELECT id FROM job %s LIMIT %%d FOR UPDATE SKIP LOCKED) RETURNING id"
                        .formatted(change, choice);
        run(worker, "CREATE TABLE other (id int PRIMARY KEY)");
        reshape("ALTER TABLE job TRANSFER LEADER TO 1");
        enqueue(20);
        Connection stuck = connect(3);
        run(stuck, "BEGIN ISOLATION LEVEL REPEATABLE READ");
        run(stuck, "SELECT id FROM job WHERE id = 1 FOR UPDATE");

        finishUpTo(FEW_JOBS);
        long keysMax = keysPerClaim() * 5 / 4;
        assertThat(keysMax).isBetween(1L, 150L);
        finishInBulkUpTo(MANY_JOBS - BULK_JOBS, change);
        finishUpTo(MANY_JOBS);
        assertThat(keysPerClaim()).as("after many jobs").isLessThanOrEqualTo(keysMax);
        reshape("ALTER TABLE other SPLIT AT (0)");
        assertThat(keysPerClaim())
                .as("after a split behind the queue")
                .isLessThanOrEqualTo(keysMax);

        // On a new leader and in a new region, one claim steps over the finished jobs.
        reshape("ALTER TABLE job TRANSFER LEADER TO 3");
        finish(1);
        assertThat(keysPerClaim()).as("on a new leader").isLessThanOrEqualTo(keysMax);
        reshape("ALTER TABLE job SPLIT AT (%d)".formatted(MANY_JOBS / 2));
        finish(1);
        assertThat(keysPerClaim())
                .as("in two regions")
                .isLessThanOrEqualTo(keysMax + UNNOTICED_TOMBSTONES);

        assertThat(run(stuck, "SELECT id FROM job WHERE id <= 20 AND state = 'new'")).hasSize(20);
        run(stuck, "COMMIT");
        run(stuck, "BEGIN");
        run(stuck, "SELECT id FROM job WHERE id = 1 FOR UPDATE");
        world.runFor(Duration.ofSeconds(5));
        assertThat(cluster.swept()).isGreaterThan((long) Cluster.NODES.size() * MANY_JOBS);
        assertThat(keysPerClaim())
                .as("after garbage collection, with tombstones of rows too")
                .isLessThanOrEqualTo(keysMax + 2 * UNNOTICED_TOMBSTONES);
    }

    /// Changes regions, and lets the time pass in which they log their row locks.
    private void reshape(String statement) {
        run(worker, statement);
        world.runFor(Duration.ofSeconds(4));
    }

    /// Finishes most jobs by range on the leader, which leaves the same versions at less cost. The worker's claims follow each batch.
    private void finishInBulkUpTo(int jobs, String change) {
        Connection leader = connect(1);
        while (finishedJobs + BULK_JOBS <= jobs) {
            Object first =
                    run(leader, ENQUEUE.formatted(BULK_JOBS) + " RETURNING id").getFirst()[0];
            assertThat(run(leader, change + " WHERE id >= " + first + " RETURNING id"))
                    .hasSize(BULK_JOBS);
            finishedJobs += BULK_JOBS;
            finishUpTo(finishedJobs + BATCH_JOBS);
            // Lets the stores compact their logs, which simulated disks keep on the heap.
            world.runFor(Duration.ofMillis(250));
        }
    }

    private void finishUpTo(int jobs) {
        while (finishedJobs < jobs) {
            enqueue(BATCH_JOBS);
            finish(BATCH_JOBS);
        }
    }

    private long keysPerClaim() {
        long keys = 0;
        for (int i = 0; i < MEASURED_CLAIMS; i++) {
            enqueue(1);
            keys += reads.during(() -> finish(1));
        }
        return keys / MEASURED_CLAIMS;
    }

    private void enqueue(int jobs) {
        run(worker, ENQUEUE.formatted(jobs));
    }

    private void finish(int jobs) {
        assertThat(run(worker, claim.formatted(jobs))).hasSize(jobs);
        finishedJobs += jobs;
    }

    private Connection connect(int gateway) {
        Cluster.Node node = cluster.node(new NodeId(gateway));
        return new Connection(node.env(), world.call(node.env(), () -> engines.converse(node)));
    }

    private List<Object[]> run(Connection connection, String statement) {
        return world.call(connection.env(), () -> connection.sql().execute(statement));
    }
}
