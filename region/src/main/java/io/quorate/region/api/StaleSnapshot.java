package io.quorate.region.api;

import io.quorate.tso.api.Timestamp;

/// A past timestamp at which every replica on a node can be read without asking another node.
///
/// @param lagNanos everything that was committed longer ago than this is in the snapshot
public record StaleSnapshot(Timestamp timestamp, long lagNanos) {}
