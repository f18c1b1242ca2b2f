package io.quorate.tests.sim.schedules;

/// The result of judging one schedule.
sealed interface Judgement {
    /// @param waited whether a statement waited for another session on Quorate
    record Pass(Explanation explanation, boolean waited) implements Judgement {}

    /// @param details what each database did, in the notation of interleaving scripts
    record Failure(String reason, String details) implements Judgement {
        /// Whether another judgement is a failure for the same reason.
        boolean recursIn(Judgement other) {
            return other instanceof Failure failure && failure.reason.equals(reason);
        }
    }
}
