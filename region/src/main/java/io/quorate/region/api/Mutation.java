package io.quorate.region.api;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.tso.api.Timestamp;

/// One key's part of a prewrite.
///
/// @param value of a PUT. Otherwise empty, except in a LOCK that carries the receipt of a forwarded statement
/// @param mustNotExist refuse with AlreadyExists if a version is visible at the newest timestamp
/// @param pessimistic this transaction holds a pessimistic lock on the key, which must still be there
/// @param conflictFloor a version committed after this is a conflict: the read timestamp of the
///     statement that produced the mutation, or its row lock's for-update timestamp
/// @param mode only locks and commits in a conflicting mode stand in the way
public record Mutation(
        LockKind kind,
        ByteSlice key,
        ByteSlice value,
        boolean mustNotExist,
        boolean pessimistic,
        Timestamp conflictFloor,
        RowLock mode) {
    public Mutation(
            LockKind kind,
            ByteSlice key,
            ByteSlice value,
            boolean mustNotExist,
            boolean pessimistic,
            Timestamp conflictFloor) {
        this(kind, key, value, mustNotExist, pessimistic, conflictFloor, RowLock.of(kind));
    }
}
