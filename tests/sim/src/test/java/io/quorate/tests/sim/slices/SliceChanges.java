package io.quorate.tests.sim.slices;

import static org.assertj.core.api.Assertions.assertThat;

/// How often whole slices were seen to change.
///
/// @param runs the simulations with slices
/// @param leaderMoves of one slice among several
/// @param replicaMoves likewise
public record SliceChanges(int runs, int splits, int merges, int leaderMoves, int replicaMoves) {
    public static final SliceChanges NONE = new SliceChanges(0, 0, 0, 0, 0);

    /// In one run the faults may keep slices from some kind of change, but not in so many.
    public static final int FAULT_RUNS_MIN = 6;

    public SliceChanges plus(SliceChanges other) {
        return new SliceChanges(
                runs + other.runs,
                splits + other.splits,
                merges + other.merges,
                leaderMoves + other.leaderMoves,
                replicaMoves + other.replicaMoves);
    }

    /// Prints the counts, and requires each kind of change if there were so many runs. Replicas move least often.
    public void judge(int runsMin) {
        System.out.println(this);
        if (runs >= runsMin) {
            assertThat(new int[] {splits, merges, leaderMoves})
                    .as("every kind of change happens: %s", this)
                    .doesNotContain(0);
        }
        if (runs >= FAULT_RUNS_MIN) {
            assertThat(replicaMoves).as("slices that moved to other replicas").isPositive();
        }
    }
}
