package io.quorate.labs.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.labs.LabScript;
import io.quorate.labs.model.Army.Order;
import io.quorate.labs.model.Army.Traitor;
import io.quorate.labs.model.AtomicCommit.Protocol;
import io.quorate.labs.model.AtomicCommit.State;
import io.quorate.labs.timeline.Timeline;
import io.quorate.sim.SimRandom;
import io.quorate.sim.SimWorld;
import io.quorate.testing.DefaultTier;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// The models keep the promises of their protocols, also under faults that no lab shows.
@Scaled
@DefaultTier
class ModelsTest {
    private static final int TRIALS = 150;

    private enum Outcome {
        COMMITTED,
        ABORTED,
        BLOCKED,
        SPLIT
    }

    static Stream<LabScript> models() {
        return LabScript.all().stream().filter(LabScript::isModel);
    }

    @ParameterizedTest
    @MethodSource("models")
    void aLabSaysThatItIsAModelAndHoldsOnlyWithItsRule(LabScript lab) {
        for (long seed : Seeds.from(1, 10, 200)) {
            StringWriter text = new StringWriter();
            PrintWriter out = new PrintWriter(text);
            assertThat(lab.run(seed, out)).as("%s", text).isTrue();
            assertThat(lab.withRuleOff().run(seed, out)).as("%s", text).isFalse();
            assertThat(text.toString()).contains("Quorate does not use this protocol");
        }
    }

    @Test
    void noTraitorDefeatsFourGeneralsWithTwoRounds() {
        assertThat(defeatingTraitors(List.of("a", "b", "c"), true)).isEmpty();
    }

    @Test
    void oneRoundFailsAgainstTheCommanderAndThreeGeneralsAgainstALieutenant() {
        assertThat(defeatingTraitors(List.of("a", "b", "c"), false))
                .containsExactly(Army.COMMANDER);
        assertThat(defeatingTraitors(List.of("a", "b"), true)).containsExactlyInAnyOrder("a", "b");
    }

    @Test
    void quorumsAreLinearizableOnlyWithWriteBack() {
        assertThat(trials(world -> isLinearizable(world, true))).containsExactly(true);
        assertThat(trials(world -> isLinearizable(world, false))).contains(false);
    }

    @Test
    void crashesBlockOnlyTwoPhaseCommit() {
        assertThat(trials(world -> afterCrash(world, Protocol.TWO_PHASE)))
                .containsExactlyInAnyOrder(Outcome.COMMITTED, Outcome.ABORTED, Outcome.BLOCKED);
        for (Protocol protocol :
                List.of(Protocol.THREE_PHASE, Protocol.THREE_PHASE_WITH_MAJORITY)) {
            assertThat(trials(world -> afterCrash(world, protocol)))
                    .containsExactlyInAnyOrder(Outcome.COMMITTED, Outcome.ABORTED);
        }
    }

    @Test
    void partitionsSplitOnlyClassicThreePhaseCommit() {
        assertThat(trials(world -> afterPartitions(world, Protocol.TWO_PHASE)))
                .doesNotContain(Outcome.SPLIT);
        assertThat(trials(world -> afterPartitions(world, Protocol.THREE_PHASE)))
                .contains(Outcome.SPLIT);
        assertThat(trials(world -> afterPartitions(world, Protocol.THREE_PHASE_WITH_MAJORITY)))
                .containsExactlyInAnyOrder(Outcome.COMMITTED, Outcome.ABORTED);
    }

    /// Returns the distinct results of a trial over many seeds.
    private static <T> Set<T> trials(Function<SimWorld, T> trial) {
        Set<T> results = new HashSet<>();
        for (long seed = 1; seed <= TRIALS; seed++) {
            try (SimWorld world = new SimWorld(seed)) {
                results.add(trial.apply(world));
            }
        }
        return results;
    }

    /// Tries all lies and silences of each general, and returns those who can split the loyal
    /// lieutenants or make them disobey.
    private static Set<String> defeatingTraitors(List<String> lieutenants, boolean hasSecondRound) {
        Set<String> winners = new HashSet<>();
        try (SimWorld world = new SimWorld(1)) {
            for (Traitor traitor : allTraitors(lieutenants)) {
                for (Order order : Order.values()) {
                    Timeline timeline = new Timeline(world);
                    try (Army army =
                            new Army(
                                    world, timeline, lieutenants, order, traitor, hasSecondRound)) {
                        Set<Order> decisions = Set.copyOf(army.decide().values());
                        boolean mustObey = !traitor.name().equals(Army.COMMANDER);
                        if (decisions.size() != 1 || (mustObey && !decisions.contains(order))) {
                            winners.add(traitor.name());
                        }
                    }
                }
            }
        }
        return winners;
    }

    private static List<Traitor> allTraitors(List<String> lieutenants) {
        List<Map<String, Order>> strategies = new ArrayList<>(List.of(Map.of()));
        for (String lieutenant : lieutenants) {
            for (Map<String, Order> silent : List.copyOf(strategies)) {
                for (Order lie : Order.values()) {
                    Map<String, Order> lies = new HashMap<>(silent);
                    lies.put(lieutenant, lie);
                    strategies.add(lies);
                }
            }
        }
        return Stream.concat(Stream.of(Army.COMMANDER), lieutenants.stream())
                .flatMap(name -> strategies.stream().map(lies -> new Traitor(name, lies)))
                .toList();
    }

    private static boolean isLinearizable(SimWorld world, boolean writesBack) {
        SimRandom random = world.random("faults");
        try (QuorumRegister register = new QuorumRegister(world, new Timeline(world), writesBack)) {
            for (int value = 1; value <= 3; value++) {
                register.write(value, some(QuorumRegister.REPLICAS, random));
                register.read(some(QuorumRegister.REPLICAS, random));
                register.read(some(QuorumRegister.REPLICAS, random));
            }
            return register.isLinearizable();
        }
    }

    /// Kills the coordinator and one participant at any moment, and returns the survivors' outcome.
    private static Outcome afterCrash(SimWorld world, Protocol protocol) {
        SimRandom random = world.random("faults");
        try (AtomicCommit commit = new AtomicCommit(world, new Timeline(world), protocol)) {
            world.runFor(Duration.ofMillis(random.between(1, 45)));
            List<String> survivors = new ArrayList<>(AtomicCommit.PARTICIPANTS);
            commit.network().partition(List.of(AtomicCommit.COORDINATOR), some(survivors, random));
            commit.network().kill(AtomicCommit.COORDINATOR);
            commit.network().kill(survivors.remove(random.nextInt(survivors.size())));
            world.runFor(AtomicCommit.PERIOD);
            return outcome(commit, survivors);
        }
    }

    /// Partitions the nodes at any moment and in changing ways, and returns the outcome after healing.
    private static Outcome afterPartitions(SimWorld world, Protocol protocol) {
        SimRandom random = world.random("faults");
        try (AtomicCommit commit = new AtomicCommit(world, new Timeline(world), protocol)) {
            world.runFor(Duration.ofMillis(random.between(1, 45)));
            for (int i = 0; i < 4; i++) {
                List<String> side = some(AtomicCommit.PARTICIPANTS, random);
                List<String> otherSide = new ArrayList<>(AtomicCommit.PARTICIPANTS);
                otherSide.removeAll(side);
                otherSide.add(AtomicCommit.COORDINATOR);
                commit.network().partition(side, otherSide);
                world.runFor(Duration.ofMillis(random.between(1, 700)));
                commit.network().heal();
            }
            world.runFor(AtomicCommit.PERIOD.multipliedBy(2));
            return outcome(commit, AtomicCommit.PARTICIPANTS);
        }
    }

    private static Outcome outcome(AtomicCommit commit, List<String> live) {
        if (!commit.isAtomic()) {
            return Outcome.SPLIT;
        }
        List<State> states = live.stream().map(commit.states()::get).toList();
        if (!states.stream().allMatch(State::isDecided)) {
            return Outcome.BLOCKED;
        }
        return states.contains(State.COMMITTED) ? Outcome.COMMITTED : Outcome.ABORTED;
    }

    private static List<String> some(List<String> names, SimRandom random) {
        return names.stream().filter(_ -> random.chance(0.4)).toList();
    }
}
