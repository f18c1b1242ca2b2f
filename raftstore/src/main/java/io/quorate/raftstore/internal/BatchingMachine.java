package io.quorate.raftstore.internal;

import io.quorate.raftstore.api.CommittedEntry;
import io.quorate.raftstore.api.StateMachine;
import java.util.List;

/// A state machine that shares its storage with the other batching machines of its store, so that an applier can write the
/// entries of several groups at once.
public interface BatchingMachine extends StateMachine {
    /// One group's entries.
    record Part(BatchingMachine machine, List<CommittedEntry> entries) {}

    /// Has the effect of [#apply] on each part, and returns the results in the order of the parts. No machine occurs twice.
    /// Called on any one of them.
    List<List<Object>> applyAll(List<Part> parts);
}
