package io.quorate.raftstore.placement.report;

import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.api.KeySpan;
import io.quorate.raftstore.api.Membership;
import org.jspecify.annotations.Nullable;

/// A group as its leader reports it.
///
/// @param keys null for a group that holds no keys, such as the oracle's
/// @param load reads and log entries per second
/// @param isSettled whether the leader has led long enough to be moved for balance
/// @param mergePartner the group that is to get the same voters; null if there is none
public record GroupReport(
        GroupId id,
        NodeId leader,
        long term,
        Membership members,
        @Nullable KeySpan keys,
        long load,
        boolean isSettled,
        @Nullable GroupId mergePartner) {}
