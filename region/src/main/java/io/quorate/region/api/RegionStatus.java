package io.quorate.region.api;

import io.quorate.common.env.NodeId;
import org.jspecify.annotations.Nullable;

/// A region as its leader reports it, or another replica if no leader answers.
///
/// @param leader null if none answered
/// @param bytes an estimate of the keys and values in the part that was asked for, before compression and with old
///     versions; null if no replica answered
/// @param requestsPerSecond at the leader, in its last round
public record RegionStatus(
        RegionDescriptor region,
        @Nullable NodeId leader,
        @Nullable Long bytes,
        long requestsPerSecond) {}
