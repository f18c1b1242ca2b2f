package io.quorate.txn.lock;

import io.quorate.tso.api.Timestamp;

/// The outcome of resolving a lock that blocked a request.
public sealed interface Resolution {
    /// It is gone: try again.
    record Cleared() implements Resolution {}

    /// Its transaction goes on but will commit after the reader's snapshot: read past it.
    record PassOver() implements Resolution {}

    /// Its transaction is committed, within the reader's snapshot: the lock holds the value.
    record ReadThrough(Timestamp commit) implements Resolution {}

    /// Its transaction goes on: wait.
    record Held() implements Resolution {}

    /// The primary's region does not answer: wait and try again.
    record Unreachable(String why) implements Resolution {}
}
