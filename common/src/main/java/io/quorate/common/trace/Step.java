package io.quorate.common.trace;

/// A kind of work that is always timed.
public enum Step {
    PLAN("plan", Phase.PLAN),
    TIMESTAMP("timestamp", Phase.TIMESTAMP),
    READ("read", Phase.READ),
    STAGES("stages", Phase.READ),

    /// A request that locks rows and reads them. A wait inside it is a step of its own.
    LOCK_ROWS("lock", Phase.READ),

    /// A request for a table lock or an advisory lock that no other session is known to block.
    LOCK_OBJECT("lock", Phase.LOCK),
    LOCK_WAIT("lock wait", Phase.LOCK),
    RESOLVE_LOCK("resolve lock", Phase.LOCK),
    COMMIT("commit", Phase.COMMIT),
    PREWRITE("prewrite", Phase.COMMIT),
    VALIDATE("validate", Phase.COMMIT),
    WRITE("write", Phase.COMMIT),
    RAFT("raft", Phase.REPLICATION),
    FSYNC("fsync", Phase.DISK);

    private final String spanName;
    private final Phase phase;

    Step(String spanName, Phase phase) {
        this.spanName = spanName;
        this.phase = phase;
    }

    public String spanName() {
        return spanName;
    }

    public Phase phase() {
        return phase;
    }
}
