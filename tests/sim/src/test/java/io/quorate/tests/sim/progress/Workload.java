package io.quorate.tests.sim.progress;

import java.time.Duration;

/// What a client does, and how soon it must commit on a healthy node.
enum Workload {
    /// Updates rows that no other client touches, so only the placement of leaders can slow it.
    OWN_ROWS(Duration.ofSeconds(20), Duration.ofSeconds(1)),

    /// Shares rows, a sequence, and advisory and table locks with the clients of all nodes, the faulty one included. Row locks
    /// outlive a lost gateway by 20 s, and a slow gateway holds them for seconds.
    SHARED_ROWS(Duration.ofSeconds(25), Duration.ofSeconds(10));

    /// The time for the cluster to adapt after a fault begins.
    final Duration grace;

    /// The longest that a transaction may take after that, with all its retries.
    final Duration commitMax;

    Workload(Duration grace, Duration commitMax) {
        this.grace = grace;
        this.commitMax = commitMax;
    }
}
