package io.quorate.tests.sim.schedules;

import io.quorate.common.env.Shortcut;
import io.quorate.tests.sim.LostNotices;
import io.quorate.tests.sim.locks.SimulatedDatabase;
import io.quorate.tests.sim.schedules.Explanation.Match;
import io.quorate.tests.sim.schedules.History.Event;
import io.quorate.tests.sim.schedules.Judgement.Failure;
import io.quorate.tests.sim.schedules.Judgement.Pass;
import io.quorate.tests.sim.slices.MovingSlices;
import io.quorate.tests.sim.slices.SliceChanges;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// One schema on a simulated cluster and on PostgreSQL, where schedules are judged.
final class Comparison implements AutoCloseable {
    private final Runner postgres;
    private final long clusterSeed;
    private final Schema schema;

    /// The schedules that the last cluster has run.
    private final List<Schedule> judged = new ArrayList<>();

    private Oracle oracle;
    private @Nullable SimulatedDatabase cluster;
    private @Nullable Runner quorate;
    private @Nullable SlicedCluster sliced;
    private @Nullable LostNotices lostNotices;

    Comparison(Runner postgres, Schema schema, long clusterSeed) {
        this.postgres = postgres;
        this.schema = schema;
        this.clusterSeed = clusterSeed;
        oracle = new Oracle(postgres);
    }

    /// Compares on a generated schema, whose placement gives way to moving slices for some seeds.
    static Comparison ofGenerated(Runner postgres, Schema schema, long clusterSeed) {
        return new Comparison(
                postgres,
                hasSlices(clusterSeed) ? SlicedCluster.grouped(schema) : schema,
                clusterSeed);
    }

    private static boolean hasSlices(long clusterSeed) {
        return MovingSlices.isChosen(clusterSeed, 4);
    }

    /// The first candidate in which a session waits on PostgreSQL, where a run is cheap, or else the last.
    Schedule choose(List<Schedule> candidates) {
        open();
        for (Schedule candidate : candidates) {
            if (oracle.run(candidate).has(Event::waited)) {
                return candidate;
            }
        }
        return candidates.getLast();
    }

    Judgement judge(Schedule schedule) {
        try {
            return compare(schedule);
        } catch (AssertionError broken) {
            close();
            return new Failure(String.valueOf(broken.getMessage()), "");
        } finally {
            judged.add(schedule);
        }
    }

    private Judgement compare(Schedule schedule) {
        Runner runner = open();
        if (sliced != null) {
            sliced.betweenSchedules();
        }
        History ours = runner.run(schedule);
        boolean runsAgain =
                sliced != null && ours.has(Comparison::lacksSnapshot) && sliced.awaitRecovery();
        if (runsAgain) {
            ours = runner.run(schedule);
        }
        String check = runner.checkTables();
        runner.checkTraces();

        String fault;
        if (check.startsWith("ERROR")) {
            fault = "ADMIN CHECK TABLE gives " + check;
            // A corrupt index would outlast the reset of the rows.
            close();
        } else if (ours.has(
                event ->
                        event.failedWith("XX")
                                || event.failedWith("42601")
                                || event.failedWith("0A"))) {
            fault = "an internal error, or a statement that is not supported";
        } else {
            Optional<Explanation> explanation = oracle.explain(schedule, ours);
            if (explanation.isPresent()) {
                return new Pass(
                        runsAgain ? Match.SECOND_RUN : explanation.get(), ours.has(Event::waited));
            }
            fault = "no run on PostgreSQL has this outcome";
        }
        return new Failure(
                fault,
                "== on Quorate\n"
                        + ours.script()
                        + "\n== on PostgreSQL\n"
                        + oracle.run(schedule).script());
    }

    /// Returns the script that repeats all that the last cluster has run.
    ScheduleScript script() {
        return new ScheduleScript(clusterSeed, schema, List.copyOf(judged));
    }

    /// A snapshot of transaction ids may fail just after a node has died, and must succeed when it is repeated later.
    private static boolean lacksSnapshot(Event event) {
        return event.failedWith("40001") && event.step().sql().contains("current_snapshot()");
    }

    /// In the present cluster.
    SliceChanges sliceChanges() {
        return sliced == null ? SliceChanges.NONE : sliced.changes();
    }

    /// The commit notices that the last cluster has lost.
    int lostNotices() {
        return lostNotices == null ? 0 : lostNotices.count();
    }

    private Runner open() {
        if (quorate == null) {
            judged.clear();
            postgres.install(schema);
            oracle = new Oracle(postgres);
            cluster =
                    hasSlices(clusterSeed)
                            ? new SimulatedDatabase(clusterSeed, MovingSlices::cluster)
                            : new SimulatedDatabase(clusterSeed);
            sliced = hasSlices(clusterSeed) ? new SlicedCluster(cluster) : null;
            if (clusterSeed % 2 == 1) {
                cluster.decline(Shortcut.LOCAL_BUILD);
            }
            if (clusterSeed % 3 != 0) {
                cluster.decline(Shortcut.INLINE_VALUES);
            }
            quorate = new Runner(cluster);
            quorate.install(schema);
            lostNotices = LostNotices.bySeed(cluster.world());
        }
        return quorate;
    }

    /// Stops the cluster. Another schedule starts a new one.
    @Override
    public void close() {
        if (cluster != null) {
            cluster.close();
        }
        cluster = null;
        quorate = null;
        sliced = null;
    }
}
