package io.quorate.tests.sim.schedules;

import io.quorate.common.env.Shortcut;
import io.quorate.tests.sim.LostNotices;
import io.quorate.tests.sim.locks.SimulatedDatabase;
import io.quorate.tests.sim.schedules.History.Event;
import io.quorate.tests.sim.slices.MovingSlices;
import io.quorate.tests.sim.slices.SliceChanges;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One schema on a simulated cluster and on PostgreSQL, where schedules are judged and shrunk.
final class Comparison implements AutoCloseable {
    private final Runner postgres;
    private final long clusterSeed;
    private final boolean hasSlices;
    private Schema schema;
    private Oracle oracle;
    private @Nullable SimulatedDatabase cluster;
    private @Nullable Runner quorate;
    private @Nullable SlicedCluster sliced;
    private @Nullable LostNotices lostNotices;

    /// @param reason why the schedule passes or fails
    /// @param script of a failure: what each database did
    record Verdict(boolean passes, String reason, boolean waited, String script) {}

    Comparison(Runner postgres, Schema schema, long clusterSeed) {
        this.postgres = postgres;
        hasSlices = MovingSlices.isChosen(clusterSeed, 4);
        this.schema = hasSlices ? SlicedCluster.grouped(schema) : schema;
        this.clusterSeed = clusterSeed;
        oracle = new Oracle(postgres);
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

    Verdict judge(Schedule schedule) {
        History ours;
        String check;
        try {
            Runner runner = open();
            if (sliced != null) {
                sliced.betweenSchedules();
            }
            ours = runner.run(schedule);
            if (sliced != null && ours.has(Comparison::lacksSnapshot) && sliced.awaitRecovery()) {
                ours = runner.run(schedule);
            }
            check = runner.checkTables();
            runner.checkTraces();
        } catch (AssertionError broken) {
            close();
            return new Verdict(
                    false,
                    String.valueOf(broken.getMessage()),
                    false,
                    schema.script() + "# " + schedule);
        }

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
            Optional<String> reason = oracle.explain(schedule, ours);
            if (reason.isPresent()) {
                return new Verdict(true, reason.get(), ours.has(Event::waited), "");
            }
            fault = "no run on PostgreSQL has this outcome";
        }
        return new Verdict(
                false,
                fault,
                ours.has(Event::waited),
                schema.script()
                        + "\n== on Quorate\n"
                        + ours.script()
                        + "\n== on PostgreSQL\n"
                        + oracle.run(schedule).script());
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

    /// Removes steps and settings for as long as the schedule fails for the same reason.
    ///
    /// @param withSchema also removes definitions, each of which costs a new cluster
    Verdict shrink(Schedule schedule, Verdict failure, boolean withSchema) {
        for (Schedule simpler : schedule.simplifications()) {
            Verdict verdict = judge(simpler);
            if (verdict.reason().equals(failure.reason())) {
                return shrink(simpler, verdict, withSchema);
            }
        }
        return withSchema ? shrinkSchema(schedule, failure) : failure;
    }

    private Verdict shrinkSchema(Schedule schedule, Verdict failure) {
        Verdict smallest = failure;
        for (String statement :
                Stream.concat(schema.definitions().stream(), schema.placement().stream())
                        .toList()
                        .reversed()) {
            Schema before = schema;
            schema = schema.without(statement);
            close();
            Verdict verdict = judge(schedule);
            if (verdict.reason().equals(failure.reason())) {
                smallest = verdict;
            } else {
                schema = before;
            }
        }
        close();
        return smallest;
    }

    private Runner open() {
        if (quorate == null) {
            postgres.install(schema);
            oracle = new Oracle(postgres);
            cluster =
                    hasSlices
                            ? new SimulatedDatabase(clusterSeed, MovingSlices::cluster)
                            : new SimulatedDatabase(clusterSeed);
            sliced = hasSlices ? new SlicedCluster(cluster) : null;
            if (clusterSeed % 2 == 1) {
                cluster.decline(Shortcut.LOCAL_BUILD);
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
