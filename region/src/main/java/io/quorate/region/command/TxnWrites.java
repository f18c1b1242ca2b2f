package io.quorate.region.command;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.LockInfo;
import io.quorate.region.api.LockKind;
import io.quorate.region.api.Mutation;
import io.quorate.region.api.RegionFaults.Rule;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RowLock;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.format.LockRecord;
import io.quorate.region.format.ShortValue;
import io.quorate.region.format.VersionKey;
import io.quorate.region.format.WriteRecord;
import io.quorate.region.mvcc.HeldLocks;
import io.quorate.region.mvcc.KeyLocks;
import io.quorate.region.mvcc.MvccReader;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The writes of one command, in terms of locks and versions. The locks of each key change once at most.
///
/// Every end of a prewritten lock passes through [#commit] or [#rollback], which also promote or
/// roll back the [queued locks][LockRecord] behind it.
final class TxnWrites {
    private final MvccReader reader;
    private final EngineBatch batch = new EngineBatch();
    private final List<HeldLocks.Change> changes = new ArrayList<>();
    private final List<ByteSlice> freed = new ArrayList<>(0);
    private Timestamp read = Timestamp.ZERO;

    /// @param reader that the command reads with
    TxnWrites(MvccReader reader) {
        this.reader = reader;
    }

    WriteCommand.Outcome with(RegionReply.Answer reply) {
        return new WriteCommand.Outcome(batch, changes, freed, read, reply);
    }

    /// Has later one-phase and async commits of the region lie after a timestamp, or at it if it is a computed one.
    void readAt(Timestamp timestamp) {
        if (!timestamp.equals(Timestamp.MAX)) {
            read = Timestamp.max(read, new Timestamp(timestamp.value() & ~1L));
        }
    }

    /// A lock for all replicas, in the place of the one that its transaction has.
    void putLock(KeyLocks locks, LockRecord lock) {
        checkOrder(lock);
        if (locks.isHeld(lock.start())) {
            changes.add(new HeldLocks.Change(locks.key(), without(locks.held(), lock.start())));
        }
        store(locks.key(), including(locks.stored(), lock));
    }

    /// Moves the locks that only the leader has into the engine.
    void storeHeld(KeyLocks locks) {
        if (!locks.held().isEmpty()) {
            changes.add(new HeldLocks.Change(locks.key(), List.of()));
            store(
                    locks.key(),
                    Stream.concat(locks.stored().stream(), locks.held().stream()).toList());
        }
    }

    /// A pessimistic lock that only the leader has.
    void hold(KeyLocks locks, LockRecord lock) {
        checkOrder(lock);
        Check.that(lock.isPessimistic(), "only a pessimistic lock may be lost");
        changes.add(new HeldLocks.Change(locks.key(), including(locks.held(), lock)));
    }

    /// The same lock with another time or mode in it, where the key has it.
    void changeLock(KeyLocks locks, LockRecord lock) {
        if (locks.isHeld(lock.start())) {
            hold(locks, lock);
        } else {
            putLock(locks, lock);
        }
    }

    void weaken(KeyLocks locks, LockRecord lock, RowLock mode) {
        Check.that(lock.isPessimistic(), "a prewritten lock keeps its mode");
        changeLock(locks, lock.withMode(mode));
        freed.add(locks.key());
    }

    /// Removes a pessimistic lock, which leaves no trace.
    void dropPessimisticLock(KeyLocks locks, LockRecord lock) {
        Check.that(lock.isPessimistic(), "only a pessimistic lock goes without a record");
        dropLock(locks, lock.start());
    }

    /// Keeps a value beside the lock or the version that names it, if it is too long to stand inside;
    /// returns what stands inside.
    ///
    /// @param allowsLonger whether the limit is [ShortValue#BULK_BYTES_MAX]
    @Nullable ByteSlice placeValue(Mutation mutation, Timestamp start, boolean allowsLonger) {
        if (mutation.kind() != LockKind.PUT) {
            // A receipt stays inside whatever its length: only a PUT refers to DEFAULT.
            return mutation.kind() == LockKind.LOCK && !mutation.value().isEmpty()
                    ? mutation.value()
                    : null;
        }
        if (mutation.value().length()
                <= (allowsLonger ? ShortValue.BULK_BYTES_MAX : ShortValue.BYTES_MAX)) {
            return mutation.value();
        }
        batch.put(Family.DEFAULT, VersionKey.encode(mutation.key(), start), mutation.value());
        return null;
    }

    /// Returns the first lock of the key if a lock is queued; null if it is that lock's turn.
    static @Nullable LockInfo firstAheadOf(MvccReader reader, KeyLocks locks, LockRecord lock) {
        return lock.isQueued() && reader.keeps(Rule.QUEUED_LOCK_IS_NOT_PREWRITTEN)
                ? locks.queue().getFirst().info(locks.key())
                : null;
    }

    /// Makes a version of a prewritten lock. The next lock of the queue becomes the first, unless the
    /// commit is above its floor: it was then computed for an earlier commit, and is rolled back.
    void commit(KeyLocks locks, LockRecord lock, Timestamp commit) {
        Check.that(firstAheadOf(reader, locks, lock) == null, "a queued lock waits for its turn");
        Check.that(
                !commit.isBefore(lock.minCommit()),
                "a commit at %s lies not before the lock's least one, %s",
                commit.value(),
                lock.minCommit().value());
        List<LockRecord> behind = locks.behind(lock);
        if (behind.isEmpty() || lock.isQueued()) {
            dropLock(locks, lock.start());
        } else if (isInTimeFor(behind.getFirst(), commit)) {
            keepOnly(
                    locks,
                    including(without(locks.stored(), lock.start()), behind.getFirst().promoted()));
        } else {
            dropWithQueue(locks, lock);
        }
        putVersion(locks, commit, WriteRecord.committing(lock), lock.isNewKey());
    }

    private boolean isInTimeFor(LockRecord next, Timestamp commit) {
        return !commit.isAfter(Check.present(next.queueFloor(), "a queued lock has a floor"))
                || !reader.keeps(Rule.LATE_COMMIT_ROLLS_QUEUE_BACK);
    }

    /// @param isNewKey whether the record is a PUT of a key that has no value
    void putVersion(KeyLocks locks, Timestamp commit, WriteRecord record, boolean isNewKey) {
        Check.that(commit.isAfter(record.start()), "a commit lies after its start timestamp");
        ByteSlice key = locks.key();
        boolean isComputed = (commit.value() & 1) == 1;
        WriteRecord there = isComputed ? reader.recordAt(key, commit) : null;
        WriteRecord written = record;
        if (there != null) {
            written = record.sharedWith(there);
        } else if (!record.changesValue() && locks.pendingWrite() == null) {
            // A row that many children refer to gathers lock records, which readers must not step
            // through.
            readAt(commit);
            written = record.withLastChange(reader.lastChange(key, commit));
        }
        ByteSlice versionKey = VersionKey.encode(key, commit);
        if (isNewKey) {
            reader.noteNewKey(key, versionKey);
        }
        batch.put(Family.WRITE, versionKey, written.encode());
    }

    /// Ends the transaction on this key for ever, and removes its lock if it has one. The locks
    /// that are queued behind it are rolled back too.
    void rollback(KeyLocks locks, Timestamp start, boolean protect) {
        LockRecord lock = locks.of(start);
        if (lock != null) {
            dropWithQueue(locks, lock);
            dropValue(locks.key(), lock);
        } else if (isCommittedAt(locks.key(), start)) {
            // No transaction starts at a commit timestamp, but a client may ask for the outcome of
            // one.
            return;
        }
        putRollback(locks.key(), start, protect);
    }

    /// Removes a lock, and rolls back those behind it. Their records are protected, because they
    /// decide those transactions.
    private void dropWithQueue(KeyLocks locks, LockRecord lock) {
        List<LockRecord> behind = locks.behind(lock);
        if (behind.isEmpty()) {
            dropLock(locks, lock.start());
            return;
        }
        List<LockRecord> rest = new ArrayList<>(without(locks.stored(), lock.start()));
        rest.removeAll(behind);
        keepOnly(locks, rest);
        for (LockRecord queued : behind) {
            dropValue(locks.key(), queued);
            putRollback(locks.key(), queued.start(), true);
        }
    }

    private void dropValue(ByteSlice key, LockRecord lock) {
        if (lock.kind() == LockKind.PUT && lock.shortValue() == null) {
            batch.delete(Family.DEFAULT, VersionKey.encode(key, lock.start()));
        }
    }

    private void putRollback(ByteSlice key, Timestamp start, boolean protect) {
        batch.put(
                Family.WRITE,
                VersionKey.encode(key, start),
                WriteRecord.rollback(start, protect).encode());
    }

    private boolean isCommittedAt(ByteSlice key, Timestamp at) {
        WriteRecord there = reader.recordAt(key, at);
        return there != null && there.kind() != WriteRecord.Kind.ROLLBACK;
    }

    private void dropLock(KeyLocks locks, Timestamp start) {
        if (locks.isHeld(start)) {
            changes.add(new HeldLocks.Change(locks.key(), without(locks.held(), start)));
            freed.add(locks.key());
        } else {
            keepOnly(locks, without(locks.stored(), start));
        }
    }

    /// Replaces the key's stored locks by those that are left of them.
    private void keepOnly(KeyLocks locks, List<LockRecord> rest) {
        if (rest.isEmpty()) {
            batch.delete(Family.LOCK, locks.key());
        } else {
            store(locks.key(), rest);
            freed.add(locks.key());
        }
    }

    private void store(ByteSlice key, List<LockRecord> locks) {
        batch.put(Family.LOCK, key, LockRecord.encode(locks));
    }

    private static void checkOrder(LockRecord lock) {
        Check.that(
                lock.minCommit().isAfter(lock.start()), "a commit lies after its start timestamp");
    }

    private static List<LockRecord> without(List<LockRecord> locks, Timestamp start) {
        if (locks.isEmpty() || (locks.size() == 1 && locks.getFirst().belongsTo(start))) {
            return List.of();
        }
        List<LockRecord> others = new ArrayList<>(locks);
        others.removeIf(lock -> lock.belongsTo(start));
        return others;
    }

    /// Adds a lock at the end, in place of its transaction's. A lock of the queue keeps its place.
    private static List<LockRecord> including(List<LockRecord> locks, LockRecord lock) {
        for (int i = 0; i < locks.size() && locks.get(i).isOfQueue(); i++) {
            if (locks.get(i).belongsTo(lock.start())) {
                List<LockRecord> all = new ArrayList<>(locks);
                all.set(i, lock);
                return all;
            }
        }
        List<LockRecord> others = without(locks, lock.start());
        if (others.isEmpty()) {
            return List.of(lock);
        }
        List<LockRecord> all = new ArrayList<>(others);
        all.add(lock);
        return all;
    }
}
