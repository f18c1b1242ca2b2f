package io.quorate.txn;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.KeyRange;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.LockMode;
import io.quorate.txn.api.TransactionOptions;
import io.quorate.txn.buffer.MutationBuffer;
import io.quorate.txn.commit.AbortReason;
import io.quorate.txn.lock.Conflicts;
import io.quorate.txn.lock.LockedValues;
import io.quorate.txn.read.MoveMarkers;
import io.quorate.txn.read.ReadSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The state of a [PercolatorTransaction] that all its statements share.
///
/// @param readSet null unless the commit validates reads
record TransactionParts(
        Services services,
        TransactionOptions options,
        TransactionLifetime lifetime,
        Snapshots snapshots,
        MutationBuffer buffer,
        TransactionLocks locks,
        LockedValues lockedValues,
        ReadValidation validation,
        @Nullable ReadSet readSet) {
    /// Whether row locks are taken at once, instead of being checked by the commit.
    boolean isPessimistic() {
        return options.lockMode() == LockMode.PESSIMISTIC && !options.autocommit();
    }

    MoveMarkers moveMarkers() {
        return new MoveMarkers(this::firstWritten, snapshots::unvalidatedReader);
    }

    private @Nullable ByteSlice firstWritten(List<KeyRange> ranges, Timestamp from, Timestamp to) {
        return switch (services.committer().validate(lifetime.start(), ranges, from, to)) {
            case null -> null;
            case AbortReason.ReadChanged(ByteSlice key) -> key;
            default -> throw Conflicts.newerRow(true);
        };
    }
}
