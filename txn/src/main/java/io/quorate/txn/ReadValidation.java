package io.quorate.txn;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.HeldLock;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RowLock;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.buffer.MutationBuffer;
import io.quorate.txn.call.ValueBudget;
import io.quorate.txn.lock.Conflicts;
import io.quorate.txn.read.ReadSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Checks that what a transaction has read is still true. A SERIALIZABLE one records its reads here for its commit to validate.
///
/// @param readSet null unless the commit validates reads
record ReadValidation(
        Services services,
        TransactionLifetime lifetime,
        Snapshots snapshots,
        MutationBuffer buffer,
        @Nullable ReadSet readSet) {
    void countAsRead(KeyRange range) {
        if (readSet != null) {
            readSet.addDeclared(range);
        }
    }

    void countAsRead(ByteSlice key) {
        if (readSet != null) {
            readSet.add(key);
        }
    }

    /// A rollback to a savepoint released the key's lock. The client has seen the row, and nothing protects it any more.
    void countUnlocked(ByteSlice key) {
        if (readSet != null) {
            readSet.addUncounted(key);
        }
    }

    void excludeFromValidation(KeyRange range) {
        if (readSet != null) {
            readSet.exclude(range);
        }
    }

    /// The spans that the commit has to validate.
    List<KeyRange> toValidate(Predicate<ByteSlice> isProtected) {
        return readSet == null ? List.of() : readSet.without(isProtected);
    }

    /// The error for an inserted key that exists. That it exists is a read: if a SERIALIZABLE transaction has seen it
    /// absent, or has read anything else that is outdated now, no serial order may have both answers.
    QuorateException duplicateOf(ByteSlice key, boolean autocommit) {
        if (contradicts(key)) {
            return Conflicts.readChanged(autocommit);
        }
        countAsRead(key);
        return Check.present(buffer.duplicateOf(key), "only an inserted key must not exist");
    }

    /// Whether no serial order may have both the reads so far and the existence of a key.
    boolean contradicts(ByteSlice key) {
        return readSet != null
                && snapshots.unvalidatedReader(lifetime.transactionSnapshot()).get(key) == null
                && (readSet.contains(key) || hasOutdatedReads());
    }

    private boolean hasOutdatedReads() {
        List<KeyRange> spans = toValidate(_ -> false);
        return !spans.isEmpty()
                && services.committer()
                                .validate(
                                        lifetime.start(),
                                        spans,
                                        lifetime.transactionSnapshot(),
                                        services.oracle().next())
                        != null;
    }

    void release() {

        if (readSet != null) {
            readSet.release();
        }
    }

    /// For an optimistic transaction without writes: fails if a row has changed in a way that its noted lock would have prevented.
    /// The locks of other transactions are no conflict, since this one can be ordered before them.
    void verifyNoted(Map<HeldLock, List<ByteSlice>> noted) {

        if (noted.isEmpty()) {
            return;
        }
        Timestamp now = services.oracle().next();
        noted.forEach((lock, keys) -> {
            if (lock.mode() == RowLock.KEY_SHARE
                    ? !presentAt(now, keys).containsAll(presentAt(lock.since(), keys))
                    : mayHaveChanged(keys, lock.since(), now)) {
                throw Conflicts.newerRow(false);
            }
        });
    }

    private Set<ByteSlice> presentAt(Timestamp snapshot, List<ByteSlice> keys) {
        return snapshots.unvalidatedReader(snapshot).getAll(keys, ValueBudget.ofLocks()).keySet();
    }

    private boolean mayHaveChanged(List<ByteSlice> keys, Timestamp from, Timestamp to) {
        List<KeyRange> spans =
                keys.stream().map(key -> new KeyRange(key, key.successor())).toList();
        return services.committer().validate(lifetime.start(), spans, from, to) != null;
    }
}
