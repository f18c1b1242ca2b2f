package io.quorate.labs.model;

import static io.quorate.labs.model.AtomicCommit.COORDINATOR;
import static io.quorate.labs.model.AtomicCommit.PERIOD;

import io.quorate.common.check.Check;
import io.quorate.labs.model.AtomicCommit.Protocol;
import io.quorate.labs.model.AtomicCommit.State;
import io.quorate.labs.timeline.Timeline;
import io.quorate.sim.SimWorld;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// Shows a crash that blocks two-phase commit but not three-phase commit, and a partition that splits
/// three-phase commit unless its decisions need a majority.
public final class ThreePhaseLab {
    private static final String FIRST = "p1";
    private static final List<String> OTHERS = List.of("p2", "p3");

    private final SimWorld world;
    private final Timeline timeline;

    private ThreePhaseLab(SimWorld world, Timeline timeline) {
        this.world = world;
        this.timeline = timeline;
    }

    public static void run(SimWorld world, Timeline timeline, boolean isRuleOff) {
        ThreePhaseLab lab = new ThreePhaseLab(world, timeline);
        if (isRuleOff) {
            lab.partition(Protocol.THREE_PHASE);
        } else {
            lab.crashInTwoPhases();
            lab.crashInThreePhases();
            lab.partition(Protocol.THREE_PHASE_WITH_MAJORITY);
        }
    }

    private void crashInTwoPhases() {
        try (AtomicCommit commit = new AtomicCommit(world, timeline, Protocol.TWO_PHASE)) {
            timeline.part(
                    "Two-phase commit. After the votes the coordinator reaches only p1, and both die.");
            crashAfterVotes(commit);
            timeline.check(
                    "two-phase commit blocks the survivors", undecided(commit).equals(OTHERS));
            timeline.explain(
                    """
                    p2 and p3 have voted yes. For all they know, p1 has committed, or has voted no and aborted.
                    So even together they cannot decide, and they keep their locks.
                    """);
        }
    }

    private void crashInThreePhases() {
        try (AtomicCommit commit =
                new AtomicCommit(world, timeline, Protocol.THREE_PHASE_WITH_MAJORITY)) {
            timeline.part("Three-phase commit, and the same crash.");
            crashAfterVotes(commit);
            timeline.check(
                    "three-phase commit lets the survivors decide",
                    undecided(commit).equals(List.of(FIRST)));
            timeline.explain(
                    """
                    The pre-commit round comes between the votes and the first commit. Neither survivor has a
                    pre-commit, so nobody can have committed, and they may abort. If one of them had it, all
                    must have voted yes, and they would commit.
                    """);
            commit.network().restart(FIRST);
            world.runFor(PERIOD);
            timeline.check(
                    "the restarted participant learns the same decision",
                    undecided(commit).isEmpty() && commit.isAtomic());
        }
    }

    private void partition(Protocol protocol) {
        try (AtomicCommit commit = new AtomicCommit(world, timeline, protocol)) {
            timeline.part(
                    "Three-phase commit in a partition. Nobody dies, and only p1 gets the pre-commit.");
            awaitVotes(commit);
            commit.network().partition(List.of(COORDINATOR, FIRST), OTHERS);
            timeline.fault(COORDINATOR, "and p1 are cut off from p2 and p3");
            world.runFor(PERIOD);
            List<String> waiting = undecided(commit);
            timeline.check("all that decide in a partition decide alike", commit.isAtomic());
            timeline.check("the minority waits", waiting.equals(List.of(FIRST)));
            timeline.explain(
                    """
                    To p2 and p3 this looks exactly like a crash of the other two, so they abort. Classic
                    three-phase commit takes silence for death on both sides, so p1 commits on its pre-commit:
                    that is the run with --break. If a decision needs a majority, p1 is blocked instead. No
                    commit protocol can both stay atomic and let every side of a partition decide.
                    """);
            commit.network().heal();
            timeline.event("", "the partition heals");
            world.runFor(PERIOD);
            timeline.check(
                    "all have the same decision after the partition",
                    undecided(commit).isEmpty() && commit.isAtomic());
        }
    }

    private void crashAfterVotes(AtomicCommit commit) {
        awaitVotes(commit);
        commit.network().partition(List.of(COORDINATOR), OTHERS);
        Check.that(
                world.runUntil(() -> commit.states().get(FIRST) != State.PREPARED, PERIOD),
                "the coordinator reaches p1");
        commit.network().kill(COORDINATOR);
        commit.network().kill(FIRST);
        world.runFor(PERIOD);
    }

    private void awaitVotes(AtomicCommit commit) {
        Check.that(world.runUntil(commit::hasVotes, PERIOD), "all participants vote");
    }

    /// Records the states of the participants, and returns those that have not decided.
    private List<String> undecided(AtomicCommit commit) {
        Map<String, State> states = commit.states();
        timeline.event(
                "",
                states.entrySet().stream()
                        .map(each -> each.getKey() + " is " + each.getValue())
                        .collect(Collectors.joining(", ")));
        return states.entrySet().stream()
                .filter(each -> !each.getValue().isDecided())
                .map(Map.Entry::getKey)
                .toList();
    }
}
