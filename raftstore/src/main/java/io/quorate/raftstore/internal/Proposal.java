package io.quorate.raftstore.internal;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Promise;
import io.quorate.raftstore.api.ProposeResult;
import io.quorate.raftstore.api.RaftGroup;

/// The arguments of one [RaftGroup#propose], and the promise of its result.
///
/// @param onAppended runs when the Raft core has appended the entry, which from then on can be lost
///     only with the term. It runs on the group's loop, and must not block
public record Proposal(
        RaftGroup group,
        long expectedTerm,
        ByteSlice data,
        Promise<ProposeResult> result,
        Runnable onAppended) {
    public Proposal(
            RaftGroup group, long expectedTerm, ByteSlice data, Promise<ProposeResult> result) {
        this(group, expectedTerm, data, result, () -> {});
    }
}
