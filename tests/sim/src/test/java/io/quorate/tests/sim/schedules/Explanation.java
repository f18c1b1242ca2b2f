package io.quorate.tests.sim.schedules;

/// Says why a schedule passes. [Ceilings] bounds how often each explanation may be needed.
sealed interface Explanation permits Explanation.Match, Difference {
    /// The ways to pass without a stated [Difference].
    enum Match implements Explanation {
        /// PostgreSQL has the same outcome for the same schedule.
        SAME,
        /// PostgreSQL has the same outcome if waiting statements are sent later.
        STATEMENT_ORDER,
        /// PostgreSQL has the same outcome in a serial order of the transactions.
        SERIAL_ORDER,
        /// PostgreSQL has the same outcome without the false conflicts of its predicate locks.
        NO_FALSE_CONFLICT,
        /// A snapshot failed just after a node had died, and a second run of the schedule passed.
        SECOND_RUN
    }
}
