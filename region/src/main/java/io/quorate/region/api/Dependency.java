package io.quorate.region.api;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.tso.api.Timestamp;

/// A pending version on which a row lock was granted. A version is *pending* while its commit is in
/// the leader's log, but may still be lost with that leader. The lock's holder may commit only if
/// the key has the writer's own commit record, at or below `commit`.
///
/// @param start the writer's start timestamp, which identifies it; commit timestamps can repeat
/// @param commit the timestamp of the version
/// @param isQueued whether the version is still the lock of an async commit. Only another async
///     commit can follow it without a wait
public record Dependency(ByteSlice key, Timestamp start, Timestamp commit, boolean isQueued) {}
