package io.quorate.region.replica;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Promise;
import io.quorate.raftstore.api.ProposeResult;
import io.quorate.raftstore.api.RaftGroup;
import io.quorate.raftstore.internal.Proposal;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.LockInfo;
import io.quorate.region.api.RegionFaults.Rule;
import io.quorate.region.api.RowLock;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.format.LockRecord;
import io.quorate.region.internal.AttachedKeys;
import io.quorate.region.mvcc.PendingEntry;
import io.quorate.region.mvcc.PendingWrites;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The *tail* of a leader's log: the entries of its term that are appended and not yet applied, by
/// key. Commands read it on top of the engine, so an entry can *release* its latches and row locks at
/// its append, and many writes of one key share a Raft round. No method blocks.
///
/// **A released entry is applied unless the term ends, and before every entry that was computed from
/// it.**
///
/// | What could break that | Why it does not |
/// |---|---|
/// | Raft refuses the entry | That precedes the append, so the entry still has its latches |
/// | A new term | Raft keeps a prefix of this term's entries, and successors are proposed only in this term |
/// | A transfer of leadership | The leader [releases nothing][#pauseFor] for a while, and waits for its tail before it hands over |
/// | An earlier split, merge or safe point that is not applied yet | It was [announced][#announce] before it was proposed, and nothing is released until it is applied |
/// | One that was applied since the command's evaluation | The entry's epoch and start are compared again at the append |
///
/// An entry that is not released keeps its latches until its result is known. An entry joins the
/// tail before it is proposed, while its latches still hide it from commands.
final class RegionTail {
    // Limits for a leader whose applier or followers stall.
    private static final int ENTRIES_PER_KEY_MAX = 64;
    private static final long BYTES_MAX = 8 << 20;

    /// An entry with more keys keeps its latches, since the Raft loop would have to release them.
    private static final int KEYS_PER_ENTRY_MAX = 1_024;

    private final ReplicaContext context;
    private final RegionMachine machine;
    private final long term;

    /// The lists are in the order of the log, and are never changed. Adding takes the key's latch.
    private final Map<ByteSlice, List<PendingEntry>> byKey = new ConcurrentHashMap<>();

    /// The size of the entries in `byKey`. It is zero only if there are none.
    private final AtomicLong bytes = new AtomicLong();

    /// The number of announced entries whose result is not known yet.
    private final AtomicInteger announced = new AtomicInteger();

    /// Until when nothing is released, by the clock.
    private volatile long pausedUntilNanos;

    /// The part that a command or a carrier has in an entry. No method may block.
    interface Writer {
        /// Returns the keys that it has latched; none if it writes others too.
        List<ByteSlice> keys();

        /// Implements [PendingEntry#lockOn].
        default @Nullable LockInfo lockOn(ByteSlice key) {
            return null;
        }

        /// Releases the latches. Called once: at the append, or else just before [#end].
        ///
        /// @param takesEffect whether the entry is written, or will be unless the term ends
        void release(boolean takesEffect);

        /// Learns the entry's result, before its proposer and the commands that wait for it.
        void end(boolean isWritten);
    }

    RegionTail(ReplicaContext context, RegionMachine machine, long term) {
        this.context = context;
        this.machine = machine;
        this.term = term;
        pausedUntilNanos = context.env().clock().nanos();
    }

    /// Adds an entry to a batch of proposals. From then on the entry releases its writers' latches.
    Appending propose(
            RaftGroup group, RegionEntry entry, List<Writer> writers, ProposalBatch batch) {
        ByteSlice data = WritePipeline.encode(entry);
        Appending appending = new Appending(entry, data.length(), writers);
        Promise<ProposeResult> result = new Promise<>();
        if (!(entry instanceof RegionEntry.Write)) {
            announced.incrementAndGet();
            result.whenDone(_ -> announced.decrementAndGet());
        }
        result.whenDone(appending::end);
        batch.add(new Proposal(group, term, data, result, appending::appended));
        if (!context.faults().keeps(Rule.RELEASE_WAITS_FOR_APPEND)) {
            appending.appended();
        }
        return appending;
    }

    /// Proposes an entry that holds no latches, and may void later entries or delete their keys.
    Promise<ProposeResult> announce(RaftGroup group, RegionEntry entry) {
        ByteSlice data = entry.encode();
        Rule rule =
                entry instanceof RegionEntry.Collect
                        ? Rule.RELEASE_STOPS_AT_COLLECT
                        : Rule.RELEASE_STOPS_AT_SPLIT;
        int count = context.faults().keeps(rule) ? 1 : 0;
        announced.addAndGet(count);
        Promise<ProposeResult> result = group.propose(term, data);
        result.whenDone(_ -> announced.addAndGet(-count));
        return result;
    }

    /// Returns whether an announced entry may be in the log and not yet applied.
    boolean hasAnnounced() {
        return announced.get() > 0;
    }

    /// Releases nothing for a while, so that no command depends on an entry when the term ends.
    void pauseFor(long nanos) {
        pausedUntilNanos = context.env().clock().nanos() + nanos;
    }

    boolean isEmpty() {
        return bytes.get() == 0;
    }

    boolean has(ByteSlice key) {
        return byKey.containsKey(key);
    }

    /// Copies the entries of some keys. Without the keys' latches, the last entry of each may not be
    /// appended yet.
    PendingWrites of(List<ByteSlice> keys) {
        if (isEmpty()) {
            return PendingWrites.NONE;
        }
        Map<ByteSlice, List<PendingEntry>> found = null;
        for (ByteSlice key : keys) {
            List<PendingEntry> entries = byKey.get(key);
            if (entries != null) {
                found = found == null ? new HashMap<>() : found;
                found.put(key, entries);
            }
        }
        return found == null ? PendingWrites.NONE : new PendingWrites(found);
    }

    /// Copies the entries of all keys.
    PendingWrites all() {
        return new PendingWrites(new HashMap<>(byKey));
    }

    /// Returns the first conflicting row lock under which another transaction's entry writes one of
    /// the keys; null if there is none.
    @Nullable LockInfo firstBlocking(List<ByteSlice> keys, Timestamp start, RowLock mode) {
        for (ByteSlice key : keys) {
            for (PendingEntry entry : byKey.getOrDefault(key, List.of())) {
                LockInfo lock = entry.lockOn(key);
                if (lock != null
                        && !lock.start().equals(start)
                        && lock.mode().conflictsWith(mode)) {
                    return lock;
                }
            }
        }
        return null;
    }

    /// Returns the wanted locks that the entries store in a range, in no order and with repetitions.
    List<LockInfo> locksIn(KeyRange range, Predicate<LockRecord> wanted) {
        List<LockInfo> locks = new ArrayList<>(0);
        byKey.forEach((key, entries) -> {
            for (PendingEntry entry : range.contains(key) ? entries : List.<PendingEntry>of()) {
                for (EngineBatch.Write write : entry.writesOf(key).all()) {
                    ByteSlice value = write.value();
                    if (write.family() == Family.LOCK && value != null) {
                        LockRecord.decodeAll(value).stream()
                                .filter(wanted)
                                .forEach(lock -> locks.add(lock.info(key)));
                    }
                }
            }
        });
        return locks;
    }

    /// Returns whether no entry that is in the log now can void a write. The announcements are read
    /// first, because one ends only after the machine shows its effect.
    private boolean isSureToApply(RegionEntry.Write write) {
        if (hasAnnounced()) {
            return false;
        }
        Timestamp start = write.opensFor();
        return write.epoch().version() == machine.descriptor().epoch().version()
                && !machine.mergeState().isFrozen()
                && (start == null || !start.isBefore(machine.retention().safePoint()));
    }

    /// An entry from its proposal to its result.
    final class Appending {
        private final RegionEntry entry;
        private final int entryBytes;
        private final List<Writer> writers;

        /// Null if the entry stays out of the tail, and so keeps its latches.
        private final @Nullable PendingEntry pending;

        /// A store that stops ends its proposals from another thread than the Raft loop.
        private final AtomicBoolean hasLatches = new AtomicBoolean(true);

        private final Promise<Boolean> placed = new Promise<>();
        private final Promise<Boolean> released = new Promise<>();
        private final Promise<ProposeResult> result = new Promise<>();

        private Appending(RegionEntry entry, int entryBytes, List<Writer> writers) {
            this.entry = entry;
            this.entryBytes = entryBytes;
            this.writers = writers;
            pending =
                    entry instanceof RegionEntry.Write write && fits()
                            ? join(new PendingEntry(write.writes(), writers.getFirst()::lockOn))
                            : null;
        }

        /// Completes with true if the entry is appended, and only an unplanned end of the term can
        /// undo it. Otherwise completes with false when its result is known.
        Promise<Boolean> placed() {
            return placed;
        }

        /// Completes with true if the entry is released at its append, and else with false when its
        /// result is known.
        Promise<Boolean> released() {
            return released;
        }

        /// Completes after the writers have learned the result.
        Promise<ProposeResult> result() {
            return result;
        }

        /// An attached key is read by plain reads, which do not see the tail.
        private boolean fits() {
            if (bytes.get() + entryBytes > BYTES_MAX) {
                return false;
            }
            for (Writer writer : writers) {
                if (writer.keys().isEmpty() || writer.keys().size() > KEYS_PER_ENTRY_MAX) {
                    return false;
                }
                for (ByteSlice key : writer.keys()) {
                    if (AttachedKeys.isAttached(key)
                            || byKey.getOrDefault(key, List.of()).size() >= ENTRIES_PER_KEY_MAX) {
                        return false;
                    }
                }
            }
            return true;
        }

        private PendingEntry join(PendingEntry joining) {
            bytes.addAndGet(entryBytes);
            List<PendingEntry> alone = List.of(joining);
            for (Writer writer : writers) {
                for (ByteSlice key : writer.keys()) {
                    byKey.merge(key, alone, RegionTail::concat);
                }
            }
            return joining;
        }

        private void leave(PendingEntry leaving) {
            for (Writer writer : writers) {
                for (ByteSlice key : writer.keys()) {
                    byKey.computeIfPresent(key, (_, entries) -> without(entries, leaving));
                }
            }
            bytes.addAndGet(-entryBytes);
        }

        private void appended() {
            if (entry instanceof RegionEntry.Write write
                    && context.env().clock().nanos() - pausedUntilNanos >= 0
                    && isSureToApply(write)) {
                if (pending != null && hasLatches.getAndSet(false)) {
                    writers.forEach(writer -> writer.release(true));
                    released.complete(true);
                }
                placed.complete(true);
            }
        }

        private void end(ProposeResult outcome) {
            boolean isWritten =
                    outcome instanceof ProposeResult.Applied(_, _, ApplyResult.Written _);
            boolean isReleased = !hasLatches.getAndSet(false);
            boolean endsTerm =
                    outcome instanceof ProposeResult.Undetermined
                            || outcome instanceof ProposeResult.NotLeader;
            Check.that(
                    !isReleased
                            || isWritten
                            || endsTerm
                            || machine.lifecycle().isStopped()
                            || !context.faults().disabled().isEmpty(),
                    "a released entry is lost only with its term: %s",
                    outcome);
            // The locks in memory have followed a released entry, so a lost one stays beside them.
            if (pending != null && !(isReleased && endsTerm)) {
                leave(pending);
            }
            if (!isReleased) {
                writers.forEach(writer -> writer.release(isWritten));
                released.complete(false);
            }
            writers.forEach(writer -> writer.end(isWritten));
            if (pending != null) {
                pending.applied().complete(isWritten);
            }
            placed.complete(false);
            result.complete(outcome);
        }
    }

    private static List<PendingEntry> concat(List<PendingEntry> earlier, List<PendingEntry> later) {
        List<PendingEntry> all = new ArrayList<>(earlier.size() + later.size());
        all.addAll(earlier);
        all.addAll(later);
        return all;
    }

    /// Returns null if no entry is left.
    private static @Nullable List<PendingEntry> without(
            List<PendingEntry> entries, PendingEntry leaving) {
        if (entries.size() == 1) {
            return entries.getFirst() == leaving ? null : entries;
        }
        List<PendingEntry> rest = new ArrayList<>(entries);
        rest.remove(leaving);
        return rest;
    }
}
