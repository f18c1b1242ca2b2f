package io.quorate.tests.sim.schema.index;

import io.quorate.sim.SimRandom;
import io.quorate.tests.sim.SqlConversation;
import java.util.List;

/// The table `t` of an [IndexBuildRun], with its indexes and its writes.
interface IndexWorkload {
    /// The keys of `t` are below this.
    int KEYS = 40;

    /// Statements that create and fill the table.
    List<String> setup();

    /// What follows CREATE, with CONCURRENTLY and a name.
    List<String> indexes();

    String change(SimRandom random);

    /// A statement that fails unless the indexes match the table.
    default String check() {
        return "ADMIN CHECK TABLE t";
    }

    /// Runs inside a REPEATABLE READ transaction, after its changes.
    default void verifyReads(SqlConversation sql, SimRandom random) {}
}
