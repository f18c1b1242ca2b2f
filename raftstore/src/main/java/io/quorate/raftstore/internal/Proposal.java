package io.quorate.raftstore.internal;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Promise;
import io.quorate.raftstore.api.ProposeResult;
import io.quorate.raftstore.api.RaftGroup;

/// The arguments of one [RaftGroup#propose], and the promise of its result.
public record Proposal(
        RaftGroup group, long expectedTerm, ByteSlice data, Promise<ProposeResult> result) {}
