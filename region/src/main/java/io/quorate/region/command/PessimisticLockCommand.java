package io.quorate.region.command;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.CommitProtocol;
import io.quorate.region.api.Dependency;
import io.quorate.region.api.HeldLock;
import io.quorate.region.api.KeyError;
import io.quorate.region.api.LockInfo;
import io.quorate.region.api.LockKind;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionReply.Locked;
import io.quorate.region.api.RegionRequest.PessimisticLock;
import io.quorate.region.api.RowLock;
import io.quorate.region.format.LockRecord;
import io.quorate.region.format.Version;
import io.quorate.region.format.WriteRecord;
import io.quorate.region.mvcc.DecidedLocks;
import io.quorate.region.mvcc.HeldLocks;
import io.quorate.region.mvcc.KeyLocks;
import io.quorate.region.mvcc.MvccReader;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Locks keys for a statement of a running transaction: none, or as many as fit into a reply. A key with a commit
/// in a conflicting mode after the statement's `forUpdate` is refused, for the statement did not see it.
///
/// A request for the newest version is not refused: its `forUpdate` is raised to what is there. Where
/// there is no value, or only one that somebody has not committed yet, there is nothing to lock.
///
/// A key that must not exist and does is reported only if no other key has an obstacle. So one request tells that no
/// transaction is changing any of several rows.
///
/// A request that *accepts pending versions* is answered at once if the row has only pending updates
/// and locks. Its reply names the newest update as a [Dependency], which implies the earlier ones.
///
/// A request that comes again finds its own locks and keeps the larger `forUpdate`. One that comes
/// after the transaction ended finds the end's record; only after a mere
/// [PessimisticRollbackCommand], which leaves no record, it may leave a lock behind: that lock never
/// commits, and goes when its time has run out.
public final class PessimisticLockCommand implements WriteCommand {
    /// No further key is locked once the values in the reply are this large.
    private static final long REPLY_BYTES_MAX = 4 << 20;

    private final PessimisticLock request;
    private final boolean acceptsPending;
    private final DecidedLocks pendingLocks;

    /// @param acceptsPending see [io.quorate.region.api.RegionCall#acceptsPending]
    /// @param pendingLocks the undecided locks on which it may be granted, with the commit timestamps
    ///     that they have unless an entry is lost
    public PessimisticLockCommand(
            PessimisticLock request, boolean acceptsPending, DecidedLocks pendingLocks) {
        this.pendingLocks = pendingLocks;
        this.request = request;
        this.acceptsPending =
                acceptsPending && !request.mode().isShared() && !request.mustNotExist();
    }

    @Override
    public List<ByteSlice> keys() {
        return request.keys();
    }

    /// A lock that never came into the log, or that a fail-over loses, is missed by the prewrite, which
    /// then checks again that nobody wrote since the key was locked.
    @Override
    public Timestamp earlyAnswerAsOf() {
        return new Timestamp(request.forUpdate().value() & ~1L);
    }

    @Override
    public boolean mayAnswerAhead(MvccReader reader, RegionReply.Answer reply) {
        return switch (reply.error()) {
            case null ->
                    request.keys().stream()
                            .allMatch(
                                    key -> isSafeAhead(reader, key, ((Locked) reply).forUpdate()));
            // The sender only asks again, for the newest version or with a wait.
            case KeyError.Locked _, KeyError.WriteConflict _ -> acceptsPending;
            default -> false;
        };
    }

    private boolean isSafeAhead(MvccReader reader, ByteSlice key, Timestamp floor) {
        List<Version> pending = reader.pendingVersions(key);
        return (acceptsPending && mayBuildOn(reader, key, pending, floor))
                || pendingConflict(reader, key, pending) == null;
    }

    @Override
    public Timestamp opensFor() {
        return request.start();
    }

    @Override
    public RegionReply.Answer refused(KeyError.TooOld error) {
        return Locked.refused(error);
    }

    @Override
    public Outcome evaluate(MvccReader reader) {
        if (request.returnValues() || request.mustNotExist() || request.newest()) {
            reader.prefetch(request::keys);
        }
        TxnWrites writes = new TxnWrites(reader);
        List<@Nullable ByteSlice> values = new ArrayList<>();
        boolean inMemory = reader.held().hasRoomFor(request.keys().size());
        for (ByteSlice key : pendingLocks.byKey().keySet()) {
            assumeQueue(reader, reader.locks(key), inMemory);
        }
        Timestamp forUpdate = forUpdate(reader);
        long replyBytes = 0;
        KeyError duplicate = null;
        List<Dependency> dependencies = new ArrayList<>(0);
        for (ByteSlice key : request.keys()) {
            if (replyBytes >= REPLY_BYTES_MAX) {
                break;
            }
            KeyLocks locks = reader.locks(key);
            LockRecord lock = locks.of(request.start());
            if (request.newest() && isAbsent(reader, locks)) {
                values.add(null);
                continue;
            }
            KeyError error = obstacle(reader, locks, lock, forUpdate);
            if (error instanceof KeyError.AlreadyExists) {
                duplicate = duplicate == null ? error : duplicate;
                continue;
            }
            if (error != null) {
                return Outcome.unchanged(Locked.refused(error));
            }
            if (lock == null && inMemory && HeldLocks.takes(key, request.primary())) {
                writes.hold(locks, lockFor(null, forUpdate));
            } else if (lock == null || isRaised(lock, forUpdate)) {
                writes.changeLock(locks, lockFor(lock, forUpdate));
            }
            Dependency dependency = dependencyOn(reader, key, forUpdate);
            if (dependency != null) {
                dependencies.add(dependency);
            }
            if (request.returnValues()) {
                ByteSlice value =
                        request.mode() == RowLock.KEY_SHARE
                                        && pendingConflict(reader, key, reader.pendingVersions(key))
                                                == null
                                ? reader.durableValue(key)
                                : reader.newestValue(key);
                values.add(value);
                replyBytes += value == null ? 0 : value.length();
            }
        }
        return duplicate != null
                ? Outcome.unchanged(Locked.refused(duplicate))
                : writes.with(
                        new Locked(
                                null,
                                values,
                                forUpdate,
                                dependencies.isEmpty() ? null : dependencies));
    }

    /// Has the reader show a key's pending locks as versions, if the row lock may be granted behind
    /// them. That lock has to stay in memory. A request that does not accept pending versions takes
    /// its turn too if it may wait, or later arrivals would keep it out, and its reply then waits for
    /// the decisions. The last lock of a full queue stays in the way.
    private void assumeQueue(MvccReader reader, KeyLocks locks, boolean inMemory) {
        LockRecord own = locks.of(request.start());
        boolean isBehindQueue = own != null && !own.mode().isShared();
        // A leader that is storing its row locks could not store one that is upgraded now.
        boolean staysInMemory =
                own == null
                        ? inMemory && HeldLocks.takes(locks.key(), request.primary())
                        : locks.isHeld(request.start()) && (inMemory || isBehindQueue);
        boolean takesTurn =
                acceptsPending || (request.waitMillis() > 0 && !request.mode().isShared());
        if (!staysInMemory || !(isBehindQueue || takesTurn)) {
            return;
        }
        List<LockRecord> queue = locks.queue();
        int countMax = !isBehindQueue && locks.isQueueFull() ? queue.size() - 1 : queue.size();
        List<Timestamp> commits = new ArrayList<>(countMax);
        for (LockRecord lock : queue.subList(0, countMax)) {
            Timestamp commit = pendingLocks.commitOf(locks.key(), lock.start());
            if (commit == null) {
                break;
            }
            commits.add(commit);
        }
        if (!commits.isEmpty()) {
            reader.assumeQueue(locks, commits);
        }
    }

    /// Returns the key's newest pending update; null if there is none, or the reply waits for it.
    private @Nullable Dependency dependencyOn(MvccReader reader, ByteSlice key, Timestamp floor) {
        List<Version> pending = acceptsPending ? reader.pendingVersions(key) : List.of();
        Version update = newestPut(pending);
        return update != null && mayBuildOn(reader, key, pending, floor)
                ? new Dependency(
                        key, update.record().start(), update.at(), reader.isQueued(key, update))
                : null;
    }

    /// Whether a lock may be granted before a key's pending versions are applied.
    ///
    /// | Pending | Why the grant waits |
    /// |---|---|
    /// | An insert or a deletion | A count of changed rows would reveal it |
    /// | A rollback | If it is lost, its transaction may still commit below the lock's floor |
    /// | The second phase of an update | It may refer to attached keys that its loss takes away |
    /// | A mere lock at the end of a queue | Its timestamp becomes the floor, but no dependency. If another region loses it, a third writer may commit at that floor |
    /// | A queue that ends below a floor which another key has raised | If the row lock is dropped, a third writer may commit between the two |
    private boolean mayBuildOn(
            MvccReader reader, ByteSlice key, List<Version> pending, Timestamp floor) {
        for (Version version : pending) {
            if (version.isRollback() || version.record().kind() == WriteRecord.Kind.DELETE) {
                return false;
            }
        }
        Version update = newestPut(pending);
        if (!pending.isEmpty() && reader.isQueued(key, pending.getLast())) {
            Version last = pending.getLast();
            if (!last.equals(update)
                    || floor.isAfter(Timestamp.max(last.at(), earlyAnswerAsOf()))) {
                return false;
            }
        }
        return update == null
                || ((reader.isQueued(key, update)
                                || reader.isPendingInOnePhase(key, update.record().start()))
                        && reader.durableValue(key) != null);
    }

    /// An entry that adds a sharer to a record repeats it, so the last PUT may not be the newest.
    private static @Nullable Version newestPut(List<Version> versions) {
        Version newest = null;
        for (Version version : versions) {
            if (version.record().kind() == WriteRecord.Kind.PUT
                    && (newest == null || version.at().isAfter(newest.at()))) {
                newest = version;
            }
        }
        return newest;
    }

    /// Returns the key's last pending version on which a grant depends; null if there is none.
    /// KEY SHARE passes the update of a row that also exists durably.
    private @Nullable Version pendingConflict(
            MvccReader reader, ByteSlice key, List<Version> pending) {
        boolean hasPut = false;
        for (Version version : pending.reversed()) {
            WriteRecord record = version.record();
            boolean isPut = record.kind() == WriteRecord.Kind.PUT;
            if (record.mode().conflictsWith(request.mode())
                    || record.kind() == WriteRecord.Kind.DELETE
                    || (isPut && !hasPut && reader.durableValue(key) == null)) {
                return version;
            }
            hasPut |= isPut;
        }
        return null;
    }

    private Timestamp forUpdate(MvccReader reader) {
        Timestamp forUpdate = request.forUpdate();
        if (request.newest()) {
            for (ByteSlice key : request.keys()) {
                // Past a delete, the insert that follows it becomes a conflict for KEY SHARE.
                Version conflict = reader.conflictAfter(key, forUpdate, request.mode());
                while (conflict != null) {
                    forUpdate = conflict.at();
                    conflict = reader.conflictAfter(key, forUpdate, request.mode());
                }
            }
        }
        return forUpdate;
    }

    /// Whether no committed row is there. One that is being committed may be: its lock decides.
    private static boolean isAbsent(MvccReader reader, KeyLocks locks) {
        return locks.pendingWrite() == null && reader.newestValue(locks.key()) == null;
    }

    private @Nullable KeyError obstacle(
            MvccReader reader, KeyLocks locks, @Nullable LockRecord own, Timestamp forUpdate) {
        ByteSlice key = locks.key();
        if (own != null && (own.mode().covers(request.mode()) || !own.isPessimistic())) {
            return request.mustNotExist() && reader.newestValue(key) != null
                    ? new KeyError.AlreadyExists(key)
                    : conflictBelow(reader, key, own, forUpdate);
        }
        Version record = reader.recordOf(key, request.start());
        if (record != null) {
            return record.isRollback()
                    ? new KeyError.RolledBack(key)
                    : new KeyError.Committed(record.at());
        }
        HeldLock weaker = request.upgraded();
        if (weaker != null
                && (own == null || own.forUpdate().isAfter(weaker.since()))
                && reader.conflictAfter(key, weaker.since(), weaker.mode()) != null) {
            return new KeyError.PessimisticLockNotFound(key);
        }
        LockInfo blocking = locks.blocking(request.start(), request.mode());
        if (blocking != null) {
            return new KeyError.Locked(blocking);
        }
        LockRecord put = locks.pendingWrite();
        if (put != null && reader.newestValue(key) == null) {
            // KEY SHARE passes a put, but whether this row exists depends on it.
            return new KeyError.Locked(put.info(key));
        }
        return PrewriteCommand.conflict(
                reader, key, request.mustNotExist(), forUpdate, request.mode());
    }

    /// The transaction may not know of its lock, if a leaf took it at a later timestamp. It proves nothing about the time before.
    private @Nullable KeyError conflictBelow(
            MvccReader reader, ByteSlice key, LockRecord own, Timestamp forUpdate) {
        if (!own.isPessimistic()) {
            return null;
        }
        HeldLock weaker = request.upgraded();
        if (weaker != null
                && own.forUpdate().isAfter(weaker.since())
                && reader.conflictAfter(key, weaker.since(), weaker.mode()) != null) {
            return new KeyError.PessimisticLockNotFound(key);
        }
        return own.forUpdate().isAfter(forUpdate)
                ? PrewriteCommand.conflict(reader, key, false, forUpdate, request.mode())
                : null;
    }

    /// Whether our own lock is to be written again. One that was prewritten since is stronger
    /// already: this request is late. One that names another primary is left of a statement that was
    /// given up: nobody keeps it alive.
    private boolean isRaised(LockRecord own, Timestamp forUpdate) {
        boolean namesAnother = !own.primary().equals(request.primary());
        return own.isPessimistic()
                && (!own.mode().covers(request.mode())
                        || forUpdate.isAfter(own.forUpdate())
                        || (namesAnother && forUpdate.equals(own.forUpdate())));
    }

    private LockRecord lockFor(@Nullable LockRecord own, Timestamp forUpdate) {
        Timestamp minCommit = new Timestamp(Timestamp.max(request.start(), forUpdate).value() + 1);
        long ttlMillis = request.ttlMillis();
        RowLock mode = request.mode();
        Timestamp lockedAt = forUpdate;
        if (own != null) {
            mode = mode.orStronger(own.mode());
            lockedAt = Timestamp.max(lockedAt, own.forUpdate());
            minCommit = Timestamp.max(minCommit, own.minCommit());
            ttlMillis = Math.max(ttlMillis, own.ttlMillis());
        }
        return new LockRecord(
                LockKind.PESSIMISTIC,
                request.start(),
                request.primary(),
                ttlMillis,
                lockedAt,
                minCommit,
                null,
                mode,
                CommitProtocol.TWO_PHASE,
                List.of());
    }
}
