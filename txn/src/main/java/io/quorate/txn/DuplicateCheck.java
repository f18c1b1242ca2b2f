package io.quorate.txn;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.LockKind;
import io.quorate.region.api.Mutation;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.region.api.RowLock;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.DuplicateError;
import io.quorate.txn.buffer.MutationBuffer;
import io.quorate.txn.call.ValueBudget;
import io.quorate.txn.commit.AbortReason;
import io.quorate.txn.commit.CommitPlan;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Tells a duplicate key from a write conflict after an optimistic commit has failed.
///
/// A prewrite stops at its first error. If that is an inserted key that exists, the key may still have been computed from a
/// row that has changed since, such as a counter. With row locks the transaction would have computed another key.
record DuplicateCheck(
        Services services, Snapshots snapshots, TransactionLocks locks, CommitPlan plan) {
    /// Why the commit would have failed without the duplicate; null if the duplicate is the error to report.
    @Nullable AbortReason conflictBehind(ByteSlice duplicate) {
        if (plan.locked()) {
            return null;
        }
        Map<Timestamp, List<ByteSlice>> byFloor = new LinkedHashMap<>();
        boolean hasLocks = false;
        for (Mutation mutation : plan.mutations()) {
            Cancellation.step();
            boolean isLocked = locks.protectsValue(mutation.key());
            hasLocks |= isLocked;
            if (isLocked
                    || (mutation.mode().covers(RowLock.SHARE)
                            && !mutation.mustNotExist()
                            && !mutation.conflictFloor().equals(CommitPlan.NO_FLOOR))) {
                byFloor.computeIfAbsent(mutation.conflictFloor(), _ -> new ArrayList<>())
                        .add(mutation.key());
            }
        }
        if (byFloor.isEmpty()) {
            return null;
        }
        // The usual case, which spares a large insert the reads below.
        if (!hasLocks
                && snapshots.unvalidatedReader(Collections.min(byFloor.keySet())).get(duplicate)
                        != null) {
            return null;
        }
        Timestamp now = services.oracle().next();
        for (Map.Entry<Timestamp, List<ByteSlice>> group : byFloor.entrySet()) {
            Timestamp floor = group.getKey();
            AbortReason reason =
                    services.committer()
                            .validate(plan.start(), rowsRead(group.getValue(), floor), floor, now);
            if (reason != null) {
                return reason instanceof AbortReason.ReadChanged(ByteSlice key)
                        ? new AbortReason.Conflict(key)
                        : reason;
            }
        }
        return null;
    }

    /// Returns the error for a conflict on the lock of a value of a deferrable key, if another transaction has stored that value.
    /// Returns null for any other conflict, and if a row has changed from which the value may come.
    @Nullable QuorateException duplicateAt(
            ByteSlice conflict,
            DuplicateError error,
            MutationBuffer buffer,
            ReadValidation validation) {
        Mutation own =
                plan.mutations().stream()
                        .filter(each ->
                                each.kind() == LockKind.PUT && each.key().startsWith(conflict))
                        .findAny()
                        .orElse(null);
        if (own == null) {
            return null;
        }
        // A committed value has one entry, which this transaction may have deleted.
        List<KeyValue> stored =
                snapshots
                        .unvalidatedReader(services.oracle().next())
                        .scanFronts(List.of(KeyRange.prefix(conflict)), 1, 1, ValueBudget.ofLocks())
                        .getFirst();
        ByteSlice other = stored.isEmpty() ? null : stored.getFirst().key();
        return other == null
                        || buffer.has(other)
                        || conflictBehind(other) != null
                        || validation.contradicts(other)
                ? null
                : error.of(own.key(), own.value());
    }

    /// Leaves out the index entries of new rows, which a true duplicate shares with the row that it duplicates.
    private List<KeyRange> rowsRead(List<ByteSlice> keys, Timestamp floor) {
        Map<ByteSlice, ByteSlice> existing =
                snapshots.unvalidatedReader(floor).getAll(keys, ValueBudget.ofLocks());
        return keys.stream()
                .filter(key -> existing.containsKey(key) || locks.protectsValue(key))
                .map(key -> new KeyRange(key, key.successor()))
                .toList();
    }
}
