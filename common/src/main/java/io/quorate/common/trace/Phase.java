package io.quorate.common.trace;

/// The parts into which a statement's time is divided. Time counts only for the innermost [Step] that is under way.
public enum Phase {
    PLAN,
    TIMESTAMP,
    LOCK,
    READ,
    COMMIT,
    REPLICATION,
    DISK
}
