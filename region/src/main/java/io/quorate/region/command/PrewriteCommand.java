package io.quorate.region.command;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.region.api.CommitProtocol;
import io.quorate.region.api.Dependency;
import io.quorate.region.api.KeyError;
import io.quorate.region.api.LockInfo;
import io.quorate.region.api.LockKind;
import io.quorate.region.api.Mutation;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionReply.Prewritten;
import io.quorate.region.api.RegionRequest.Prewrite;
import io.quorate.region.api.RowLock;
import io.quorate.region.format.LockRecord;
import io.quorate.region.format.Version;
import io.quorate.region.format.WriteRecord;
import io.quorate.region.mvcc.DecidedLocks;
import io.quorate.region.mvcc.KeyLocks;
import io.quorate.region.mvcc.MvccReader;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The first phase of a commit, or the whole of it where all mutations lie in one region.
///
/// Order of verdicts: the transaction's own commit record; then, key by key, its own lock or rollback
/// record; and only then other transactions' locks and versions.
///
/// A one-phase commit computes its timestamp from `maxRead`, the newest timestamp anyone read the
/// region at, which the caller took **after** it published these keys to readers. If the transaction
/// turns out to have prewritten a key before, the rest is prewritten as well and the answer has no
/// commit timestamp: the commit then takes its second phase. An async commit computes the minimum commit timestamp
/// of its locks in the same way.
///
/// An async prewrite [queues][LockRecord] behind the locks of a key if their commits are pending, and
/// lie at or below the mutation's floor. Any other prewrite waits for them.
public final class PrewriteCommand implements WriteCommand {
    private static final int BULK_KEYS_MIN = 128;

    private final Prewrite request;
    private final BitSet newKeys;
    private final List<Dependency> dependencies;
    private final DecidedLocks pending;
    private final Timestamp maxRead;
    private final boolean ignoreLocks;
    private List<Timestamp> predecessors = List.of();

    public PrewriteCommand(
            Prewrite request, BitSet newKeys, Timestamp maxRead, boolean ignoreLocks) {
        this(request, newKeys, List.of(), DecidedLocks.NONE, maxRead, ignoreLocks);
    }

    /// @param newKeys the positions of the mutations that put [new keys][io.quorate.region.internal.NewKeys]
    /// @param dependencies the pending versions on which some of the keys were locked
    /// @param pending the undecided locks behind which it may queue, with the commit timestamps
    ///     that they have unless an entry is lost
    /// @param ignoreLocks overwrite other transactions' locks: wrong, and only for showing so
    public PrewriteCommand(
            Prewrite request,
            BitSet newKeys,
            List<Dependency> dependencies,
            DecidedLocks pending,
            Timestamp maxRead,
            boolean ignoreLocks) {
        this.dependencies = dependencies;
        this.pending = pending;
        this.request = request;
        this.newKeys = newKeys;
        this.maxRead = maxRead;
        this.ignoreLocks = ignoreLocks;
    }

    @Override
    public List<ByteSlice> keys() {
        return keysOf(request);
    }

    /// Returns the keys of a request's mutations.
    public static List<ByteSlice> keysOf(Prewrite request) {
        List<ByteSlice> keys = new ArrayList<>(request.mutations().size());
        for (Mutation mutation : request.mutations()) {
            keys.add(mutation.key());
        }
        return keys;
    }

    /// Returns the keys whose values a request changes, and so leaves out those that it only locks.
    public static List<ByteSlice> changedKeysOf(Prewrite request) {
        List<ByteSlice> keys = new ArrayList<>(request.mutations().size());
        for (Mutation mutation : request.mutations()) {
            if (mutation.kind() != LockKind.LOCK) {
                keys.add(mutation.key());
            }
        }
        return keys;
    }

    @Override
    public @Nullable LockInfo lockOn(ByteSlice key) {
        for (Mutation mutation : request.mutations()) {
            if (mutation.key().equals(key)) {
                return new LockInfo(
                        key,
                        LockKind.PESSIMISTIC,
                        request.start(),
                        request.primary(),
                        request.ttlMillis(),
                        request.forUpdate(),
                        new Timestamp(request.start().value() + 1),
                        mutation.mode(),
                        CommitProtocol.TWO_PHASE,
                        List.of());
            }
        }
        return null;
    }

    @Override
    public Timestamp opensFor() {
        return request.start();
    }

    @Override
    public RegionReply.Answer refused(KeyError.TooOld error) {
        return new Prewritten(error, Timestamp.ZERO, null);
    }

    @Override
    public boolean mayUseFiles() {
        return !request.onePhase() && request.protocol() != CommitProtocol.ASYNC;
    }

    /// After [#evaluate]: returns the starts of the locks directly behind which it has queued its own.
    public List<Timestamp> predecessors() {
        return predecessors;
    }

    /// A mutation with the locks that its key has, of which `own` is the transaction's.
    ///
    /// @param queueFloor the pending commit of the last lock, if the mutation may queue behind it
    private record Target(
            Mutation mutation,
            KeyLocks locks,
            @Nullable LockRecord own,
            boolean isNewKey,
            @Nullable Timestamp queueFloor) {
        boolean isPrewritten() {
            return own != null && !own.isPessimistic();
        }
    }

    @Override
    public Outcome evaluate(MvccReader reader) {
        reader.prefetch(this::keysThatMustNotExist);
        List<Target> targets = new ArrayList<>(request.mutations().size());
        KeyError error = null;
        boolean untouched = true;
        for (Mutation mutation : request.mutations()) {
            KeyLocks locks = reader.locks(mutation.key());
            boolean isNewKey = mutation.kind() == LockKind.PUT && newKeys.get(targets.size());
            Target target =
                    new Target(
                            mutation,
                            locks,
                            locks.of(request.start()),
                            isNewKey,
                            queueFloor(mutation, locks));
            targets.add(target);
            Version record =
                    target.own() == null ? reader.recordOf(mutation.key(), request.start()) : null;
            if (record != null && !record.isRollback()) {
                return Outcome.unchanged(alreadyCommitted(record.at()));
            }
            if (target.isPrewritten()) {
                untouched = false;
                error = error == null ? stillQueued(reader, target) : error;
            } else if (error == null) {
                error =
                        record != null
                                ? new KeyError.RolledBack(mutation.key())
                                : obstacle(reader, target);
                error = error == null ? unmetDependency(reader, target) : error;
            }
        }
        if (error != null) {
            return Outcome.unchanged(new Prewritten(error, Timestamp.ZERO, null));
        }
        TxnWrites writes = new TxnWrites(reader);
        return request.onePhase() && untouched
                ? commitAtOnce(targets, writes)
                : prewrite(targets, writes);
    }

    /// Returns the pending commit of the key's last lock if the mutation may queue behind it, and
    /// else null. Whether a key exists is judged only on versions, so an insert never queues.
    private @Nullable Timestamp queueFloor(Mutation mutation, KeyLocks locks) {
        if (pending.isEmpty()
                || request.protocol() != CommitProtocol.ASYNC
                || request.onePhase()
                || mutation.mode().isShared()
                || mutation.mustNotExist()
                || ignoreLocks
                || locks.isQueueFull()) {
            return null;
        }
        Timestamp commit = null;
        for (LockRecord lock : locks.queue()) {
            commit = pending.commitOf(locks.key(), lock.start());
            if (commit == null
                    || commit.isAfter(mutation.conflictFloor())
                    || commit.isBefore(lock.minCommit())) {
                return null;
            }
        }
        return commit;
    }

    /// Refuses a repeated prewrite whose lock is queued, since its answer would count as a commit.
    private static @Nullable KeyError stillQueued(MvccReader reader, Target target) {
        LockRecord own = Check.present(target.own(), "the key is prewritten");
        LockInfo first = TxnWrites.firstAheadOf(reader, target.locks(), own);
        return first == null ? null : new KeyError.Locked(first);
    }

    private List<ByteSlice> keysThatMustNotExist() {
        return request.mutations().stream()
                .filter(Mutation::mustNotExist)
                .map(Mutation::key)
                .toList();
    }

    private RegionReply.Answer alreadyCommitted(Timestamp commit) {
        return request.onePhase()
                ? new Prewritten(null, commit, commit)
                : new Prewritten(new KeyError.Committed(commit), Timestamp.ZERO, null);
    }

    private @Nullable KeyError obstacle(MvccReader reader, Target target) {
        Mutation mutation = target.mutation();
        LockRecord own = target.own();
        boolean isCovered = own != null && own.mode().covers(mutation.mode());
        LockInfo blocking = ignoreLocks ? null : blocking(target, isCovered);
        if (blocking != null) {
            if (mutation.pessimistic() && own == null && !mayBePredecessor(blocking, mutation)) {
                // Whoever holds the key now took it after our lock was lost.
                return new KeyError.PessimisticLockNotFound(mutation.key());
            }
            // A conflict that is there already is not worth a wait. Whether the key exists depends
            // on the holder.
            KeyError lost =
                    mutation.mustNotExist()
                            ? null
                            : conflict(
                                    reader,
                                    mutation.key(),
                                    false,
                                    mutation.conflictFloor(),
                                    mutation.mode());
            return lost == null ? new KeyError.Locked(blocking) : lost;
        }
        if (own != null && isCovered && !mutation.mustNotExist() && isGuarded(own, mutation)) {
            return null;
        }
        // A lost lock that nobody made use of does no harm: nobody wrote since it was taken.
        return conflict(
                reader,
                mutation.key(),
                mutation.mustNotExist(),
                mutation.conflictFloor(),
                mutation.mode());
    }

    /// Returns the lock for which a mutation has to wait, if any. The transaction's own row lock
    /// excludes all others but those of the queue, behind which it may have been granted.
    private @Nullable LockInfo blocking(Target target, boolean isCovered) {
        KeyLocks others = target.locks();
        if (isCovered && (target.queueFloor() != null || others.stored().isEmpty())) {
            return null;
        }
        if (isCovered) {
            others = others.onlyQueue();
        } else if (target.queueFloor() != null) {
            others = others.withoutQueue();
        }
        return others.blocking(request.start(), target.mutation().mode());
    }

    /// Checks the dependencies on a key. The transaction's own lock does not prove them, since it may
    /// have been taken again from a later leader.
    private @Nullable KeyError unmetDependency(MvccReader reader, Target target) {
        for (int i = 0; i < dependencies.size(); i++) {
            Dependency dependency = dependencies.get(i);
            KeyError error =
                    dependency.key().equals(target.locks().key())
                                    && !queuesBehind(target, dependency)
                            ? CheckDependencyCommand.obstacle(reader, dependency)
                            : null;
            if (error != null) {
                return error;
            }
        }
        return null;
    }

    /// Whether the queue takes over a dependency: the mutation's lock is rolled back unless the
    /// writer of that version commits in time.
    private boolean queuesBehind(Target target, Dependency dependency) {
        Timestamp commit = pending.commitOf(dependency.key(), dependency.start());
        return target.queueFloor() != null
                && commit != null
                && !commit.isAfter(dependency.commit())
                && target.locks().onlyQueue().of(dependency.start()) != null;
    }

    /// Whether the lock may have been decided before this transaction locked the key. A new leader has lost that decision too,
    /// so the lock has to be resolved. Its commit timestamp then tells whether there is a conflict.
    private static boolean mayBePredecessor(LockInfo lock, Mutation mutation) {
        return lock.protocol() == CommitProtocol.ASYNC
                && !lock.minCommit().isAfter(mutation.conflictFloor());
    }

    /// Whether there was nothing newer than the floor when the key was locked, and hence is nothing now.
    private static boolean isGuarded(LockRecord own, Mutation mutation) {
        return !own.forUpdate().isAfter(mutation.conflictFloor());
    }

    /// A conflicting commit after the floor, or a value that is there and must not be. That a key exists is
    /// told first: the coordinator decides whether trying again could bring another answer.
    static @Nullable KeyError conflict(
            MvccReader reader, ByteSlice key, boolean mustNotExist, Timestamp floor, RowLock mode) {
        if (mustNotExist && reader.newestValue(key) != null) {
            return new KeyError.AlreadyExists(key);
        }
        Version newer = reader.conflictAfter(key, floor, mode);
        return newer == null
                ? null
                : new KeyError.WriteConflict(key, newer.record().start(), newer.at());
    }

    private Outcome prewrite(List<Target> targets, TxnWrites writes) {
        boolean isAsync = request.protocol() == CommitProtocol.ASYNC;
        Timestamp minCommit =
                isAsync
                        ? computedCommit(targets)
                        : new Timestamp(
                                Timestamp.max(request.start(), request.forUpdate()).value() + 1);
        Timestamp least = Timestamp.ZERO;
        List<Timestamp> ahead = new ArrayList<>(0);
        for (Target target : targets) {
            LockRecord lock = target.own();
            if (lock == null || lock.isPessimistic()) {
                if (isAsync && minCommit.isAfter(request.maxCommit())) {
                    return tooLate();
                }
                lock = lockFor(target, minCommit, writes);
                writes.putLock(ignoreLocks ? withoutStored(target.locks()) : target.locks(), lock);
                if (lock.isQueued()) {
                    ahead.add(target.locks().queue().getLast().start());
                }
            }
            least = Timestamp.max(least, lock.minCommit());
        }
        predecessors = ahead;
        return writes.with(new Prewritten(null, least, null));
    }

    private static KeyLocks withoutStored(KeyLocks locks) {
        return new KeyLocks(locks.key(), List.of(), locks.held());
    }

    private LockRecord lockFor(Target target, Timestamp least, TxnWrites writes) {
        Mutation mutation = target.mutation();
        LockRecord own = target.own();
        Timestamp forUpdate = request.forUpdate();
        Timestamp minCommit = least;
        long ttlMillis = request.ttlMillis();
        if (own != null) {
            forUpdate = Timestamp.max(forUpdate, own.forUpdate());
            minCommit = Timestamp.max(minCommit, own.minCommit());
            ttlMillis = Math.max(ttlMillis, own.ttlMillis());
        }
        return new LockRecord(
                mutation.kind(),
                request.start(),
                request.primary(),
                ttlMillis,
                forUpdate,
                minCommit,
                writes.placeValue(
                        mutation, request.start(), request.mutations().size() >= BULK_KEYS_MIN),
                mutation.mode(),
                request.protocol(),
                mutation.key().equals(request.primary()) ? request.secondaries() : List.of(),
                target.isNewKey(),
                target.queueFloor());
    }

    private Outcome commitAtOnce(List<Target> targets, TxnWrites writes) {
        Timestamp commit = computedCommit(targets);
        if (commit.isAfter(request.maxCommit())) {
            return tooLate();
        }
        for (Target target : targets) {
            Mutation mutation = target.mutation();
            if (target.own() != null) {
                writes.dropPessimisticLock(target.locks(), target.own());
            }
            ByteSlice inside = writes.placeValue(mutation, request.start(), true);
            writes.putVersion(
                    target.locks(),
                    commit,
                    WriteRecord.committing(
                            mutation.kind(), request.start(), inside, mutation.mode()),
                    target.isNewKey());
        }
        return writes.with(new Prewritten(null, commit, commit));
    }

    private Outcome tooLate() {
        KeyError tooLate = new KeyError.CommitTooLate(request.maxCommit());
        return Outcome.unchanged(new Prewritten(tooLate, Timestamp.ZERO, null));
    }

    /// Odd, hence never a timestamp of the oracle; later than everything read here so far, than the
    /// versions that the mutations allow below them, and not before what readers pushed the
    /// transaction to. And no later than that: all of these go back to (even) timestamps that the
    /// oracle gave out before, so the next one it gives out lies after the commit, and whoever starts
    /// after hearing of the commit sees it.
    private Timestamp computedCommit(List<Target> targets) {
        Timestamp last =
                Timestamp.max(maxRead, Timestamp.max(request.start(), request.forUpdate()));
        for (Target target : targets) {
            last = Timestamp.max(last, target.mutation().conflictFloor());
            if (target.own() != null) {
                last = Timestamp.max(last, new Timestamp(target.own().minCommit().value() - 1));
            }
        }

        return new Timestamp((last.value() + 1) | 1);
    }
}
