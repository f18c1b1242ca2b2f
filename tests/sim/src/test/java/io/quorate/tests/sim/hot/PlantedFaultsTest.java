package io.quorate.tests.sim.hot;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.raftstore.FaultSwitches;
import io.quorate.region.api.RegionFaults;
import io.quorate.sim.SimRandom;
import io.quorate.tests.sim.Cluster.Switches;
import io.quorate.tests.sim.hot.HotFaults.Outage;
import io.quorate.tests.sim.hot.HotLists.Probe;
import io.quorate.txn.api.TxnFaults;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Switches off each rule that lets commits build on pending ones, and shows that a [HotRun] finds
/// the damage.
///
/// Each search begins at a recorded seed that found it. Any change to the nodes gives a seed another
/// run, so the search goes on from there, and prints the seed to record.
class PlantedFaultsTest {
    /// The rarest finding comes once in about twenty seeds.
    private static final int SEEDS_MAX = 250;

    private static final String ABORTED_READ = "an aborted read";
    private static final String ANOMALY = "Anomaly|a stale read";
    private static final String NEEDLESS_ABORT = "no fault explains the error 40001";
    private static final String BROKEN_COMMIT =
            "half a transaction|a commit is lost|an aborted write|do not balance|a misplaced|the feed";

    /// @param finding a pattern for the first line of the failure
    record Planted(
            Enum<?> rule,
            Function<SimRandom, HotWorkload> workloads,
            List<Outage> outages,
            long seed,
            String finding) {
        Switches switches() {
            return new Switches(
                    FaultSwitches.NONE,
                    new RegionFaults(
                            false, rule instanceof RegionFaults.Rule off ? Set.of(off) : Set.of()),
                    new TxnFaults(
                            false,
                            false,
                            rule instanceof TxnFaults.Rule off ? Set.of(off) : Set.of()));
        }

        @Override
        public String toString() {
            return rule.name();
        }
    }

    static Stream<Planted> faults() {
        List<Outage> kills = List.of(Outage.KILL);
        List<Outage> staged = List.of(Outage.STAGED_KILL);
        List<Outage> expiries = List.of(Outage.EXPIRY);
        return Stream.of(
                new Planted(
                        RegionFaults.Rule.RELEASE_WAITS_FOR_APPEND,
                        HotLists::new,
                        kills,
                        4,
                        NEEDLESS_ABORT + "|" + BROKEN_COMMIT),
                new Planted(
                        RegionFaults.Rule.RELEASE_STOPS_AT_SPLIT,
                        HotLists::new,
                        kills,
                        0,
                        NEEDLESS_ABORT + "|" + BROKEN_COMMIT),
                new Planted(
                        RegionFaults.Rule.RELEASE_STOPS_AT_COLLECT,
                        HotLists::new,
                        expiries,
                        1,
                        BROKEN_COMMIT),
                new Planted(
                        RegionFaults.Rule.PREWRITE_CHECKS_DEPENDENCIES,
                        HotBank::new,
                        staged,
                        8,
                        BROKEN_COMMIT),
                new Planted(
                        RegionFaults.Rule.KEY_KEEPS_ALL_PUBLICATIONS,
                        HotLists::new,
                        kills,
                        5,
                        ANOMALY),
                new Planted(
                        RegionFaults.Rule.POINT_READ_WAITS_FOR_PENDING,
                        HotLists::new,
                        kills,
                        2,
                        ANOMALY),
                new Planted(
                        RegionFaults.Rule.RELEASE_WAITS_FOR_ALL_APPENDS,
                        HotLists::new,
                        kills,
                        0,
                        NEEDLESS_ABORT + "|" + ANOMALY),
                new Planted(
                        TxnFaults.Rule.ROWS_SETTLE,
                        probing(Probe.RETURNING),
                        staged,
                        21,
                        ABORTED_READ),
                new Planted(
                        TxnFaults.Rule.EMPTY_COUNT_SETTLES,
                        probing(Probe.NO_ROW_TAG),
                        staged,
                        0,
                        ABORTED_READ),
                new Planted(
                        TxnFaults.Rule.READ_ONLY_COMMIT_SETTLES,
                        probing(Probe.COMMIT),
                        staged,
                        2,
                        ABORTED_READ),
                new Planted(
                        TxnFaults.Rule.SAVEPOINT_KEEPS_DEPENDENCIES,
                        probing(Probe.COMMIT),
                        staged,
                        2,
                        ABORTED_READ),
                new Planted(
                        RegionFaults.Rule.QUEUED_LOCK_IS_NOT_PREWRITTEN,
                        HotLists::new,
                        staged,
                        0,
                        BROKEN_COMMIT),
                new Planted(
                        RegionFaults.Rule.LATE_COMMIT_ROLLS_QUEUE_BACK,
                        HotLists::new,
                        staged,
                        8,
                        ANOMALY + "|" + BROKEN_COMMIT),
                new Planted(
                        RegionFaults.Rule.READER_JUDGES_WHOLE_QUEUE,
                        HotLists::new,
                        kills,
                        0,
                        ANOMALY + "|" + BROKEN_COMMIT),
                new Planted(
                        TxnFaults.Rule.WHOLE_COMMIT_IS_RECOVERED,
                        HotLists::new,
                        kills,
                        2,
                        BROKEN_COMMIT),
                new Planted(
                        RegionFaults.Rule.IDLE_REGION_HAS_NO_TAIL,
                        HotLists::new,
                        expiries,
                        0,
                        "locks that outlive collection"));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("faults")
    void theDamageIsFound(Planted fault) {
        for (long seed = fault.seed(); seed < fault.seed() + SEEDS_MAX; seed++) {
            String finding = findingOf(fault, seed, fault.switches());
            if (Pattern.compile(fault.finding()).matcher(finding).find()) {
                System.out.printf("%s, seed %d: %s%n", fault, seed, finding);
                assertThat(findingOf(fault, seed, Switches.NONE)).as("with the rule").isEmpty();
                return;
            }
        }
        throw new AssertionError("no seed finds a cluster without " + fault);
    }

    /// Returns the first line of a run's failure; empty if it passes.
    private static String findingOf(Planted fault, long seed, Switches switches) {
        try {
            HotRun.run(seed, fault.workloads(), switches, fault.outages());
            return "";
        } catch (AssertionError failure) {
            return String.valueOf(failure.getMessage()).lines().findFirst().orElse("no message");
        }
    }

    private static Function<SimRandom, HotWorkload> probing(Probe favorite) {
        return random -> new HotLists(random, favorite);
    }
}
