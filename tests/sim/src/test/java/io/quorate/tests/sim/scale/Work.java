package io.quorate.tests.sim.scale;

/// What takes processor time, and about how much on a real core. The figures are estimates. They add up to about 7 ms for a
/// TPC-C-like transaction.
enum Work {
    /// At its gateway, wherever it runs.
    CLIENT_STATEMENT(40),
    /// At the node that runs it.
    FORWARDED_STATEMENT(40),
    CALL_SENT(20),
    CALL_RECEIVED(20),
    /// A read or a command, at the region's leader.
    REGION_REQUEST(30),
    /// A key that is put or deleted in the engine, at every replica. It stands for the cost of replication too.
    APPLIED_WRITE(8);

    /// Simulated nodes are so many times slower than real ones, so that a simulated second is cheap to compute.
    static final int SLOWDOWN = 20;

    final long nanos;

    Work(int realMicros) {
        nanos = realMicros * 1_000L * SLOWDOWN;
    }
}
