package io.quorate.tests.sim.schema.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.Shortcut;
import io.quorate.common.error.QuorateException;
import io.quorate.sim.FaultKind;
import io.quorate.sim.FaultPlan;
import io.quorate.sim.Faults;
import io.quorate.sim.SimRandom;
import io.quorate.sim.SimWorld;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.HaltJudge;
import io.quorate.tests.sim.SqlConversation;
import io.quorate.tests.sim.schema.ClientTransaction;
import io.quorate.tests.sim.schema.Gateways;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/// One client builds, rebuilds and drops indexes concurrently while others write to the table, regions
/// split, and nodes die or freeze. After each job, whichever node ends it, all indexes must match the
/// table. Without faults, writers at READ COMMITTED must neither fail nor wait long.
final class IndexBuildRun {
    private static final int WRITERS = 3;
    private static final int JOBS_MIN = 5;
    private static final long WRITE_NANOS_MAX = 1_000_000_000L;

    /// A job ends with a duplicate, or with what a node that took it over ran into.
    private static final Set<String> JOB_ERRORS = Set.of("23505", "55000", "08007");

    private final SimWorld world;
    private final Gateways gateways;
    private final IndexWorkload workload;
    private final boolean hasFaults;
    private boolean isOver;
    private int finishedWriters;
    private int commits;

    private IndexBuildRun(SimWorld world, IndexWorkload workload, boolean hasFaults) {
        this.workload = workload;
        this.world = world;
        this.gateways = new Gateways(world);
        this.hasFaults = hasFaults;
    }

    static void run(long seed, IndexWorkload workload) {
        try (SimWorld world = new SimWorld(seed)) {
            world.varyLongValues();
            if (seed % 3 != 0) {
                world.decline(Shortcut.LOCAL_BUILD);
            }
            new IndexBuildRun(world, workload, seed % 4 != 1).run();
        }
    }

    private void run() {
        SimRandom random = world.random("run");
        world.run(world.env(), () -> workload.setup().forEach(each -> execute(random, each)));
        Duration length = Duration.ofSeconds(hasFaults ? 15 : 3);
        FaultPlan plan =
                hasFaults
                        ? new FaultPlan(
                                List.of(FaultKind.KILL, FaultKind.PAUSE, FaultKind.PARTITION),
                                Duration.ofSeconds(1),
                                Duration.ofSeconds(3),
                                length)
                        : FaultPlan.quiet(length);
        Faults faults = new Faults(world, Cluster.NODES, plan);
        faults.start();
        for (int i = 0; i < WRITERS; i++) {
            SimRandom own = world.random("writer " + i);
            world.env().tasks().start("writer " + i, () -> write(own));
        }
        world.env().tasks().start("indexer", () -> changeIndexes(random, faults));
        boolean ended = world.runUntil(() -> finishedWriters == WRITERS, Duration.ofMinutes(6));
        HaltJudge.judge(world, plan);
        assertThat(ended).as("every job ends after %s", plan).isTrue();
        assertThat(commits).isPositive();
        world.run(world.env(), () -> execute(random, workload.check()));
    }

    private void changeIndexes(SimRandom random, Faults faults) {
        for (int jobs = 0; jobs < JOBS_MIN || !faults.over(); jobs++) {
            String definition = workload.indexes().get(random.nextInt(workload.indexes().size()));
            String name = definition.replaceAll(".*CONCURRENTLY (\\w+) .*", "$1");
            boolean exists =
                    !execute(random, "SELECT FROM pg_class WHERE relname = '" + name + "'")
                            .isEmpty();
            String statement =
                    !exists
                            ? "CREATE " + definition
                            : (random.chance(0.3) ? "REINDEX" : "DROP")
                                    + " INDEX CONCURRENTLY "
                                    + name;
            gateways.call(
                    random,
                    (_, sql) ->
                            attempt(JOB_ERRORS, List.of(statement), () -> sql.execute(statement)));
            while (!execute(random, "SELECT FROM pg_index WHERE NOT indisvalid").isEmpty()) {
                world.env().tasks().sleepNanos(300_000_000);
            }
            execute(random, workload.check());
            if (random.chance(0.15)) {
                execute(random, "ALTER TABLE t SPLIT AT RANDOM 1");
            }
        }
        isOver = true;
    }

    private void write(SimRandom random) {
        while (!isOver) {
            world.env().tasks().sleepNanos(random.between(1, 30_000_000));
            gateways.call(random, (_, sql) -> transact(sql, random));
        }
        finishedWriters++;
    }

    private boolean transact(SqlConversation sql, SimRandom random) {
        boolean keepsSnapshot = random.chance(0.2);
        String change = workload.change(random);
        List<String> statements =
                keepsSnapshot
                        ? List.of(
                                "BEGIN ISOLATION LEVEL REPEATABLE READ",
                                change,
                                workload.change(random))
                        : random.chance(0.5) ? List.of("BEGIN", change, "COMMIT") : List.of(change);
        long began = world.nowNanos();
        boolean committed =
                attempt(
                        keepsSnapshot
                                ? Set.of("23505", "40P01", "40001")
                                : Set.of("23505", "40P01"),
                        statements,
                        () -> {
                            statements.forEach(sql::execute);
                            if (keepsSnapshot) {
                                workload.verifyReads(sql, random);
                                sql.execute("COMMIT");
                            }
                        });
        commits += committed ? 1 : 0;
        if (!hasFaults) {
            assertThat(world.nowNanos() - began).as(change).isLessThan(WRITE_NANOS_MAX);
        }
        return committed;
    }

    private boolean attempt(Set<String> expected, List<String> statements, Runnable work) {
        try {
            work.run();
            return true;
        } catch (QuorateException error) {
            String state = error.code().sqlState();
            if (!expected.contains(state) && !(hasFaults && state.equals("08007"))) {
                if (!hasFaults) {
                    throw new AssertionError(statements + " fails without a fault", error);
                }
                ClientTransaction.requireAbort(error);
            }
            return false;
        }
    }

    private List<Object[]> execute(SimRandom random, String statement) {
        return gateways.retry(random, (_, sql) -> sql.execute(statement));
    }
}
