package io.quorate.raftstore.raft;

import io.quorate.common.check.Check;
import io.quorate.raftstore.raft.message.Entry;
import io.quorate.raftstore.raft.message.EntryKind;
import io.quorate.raftstore.raft.message.Snapshot;
import io.quorate.raftstore.raft.ready.HardState;
import io.quorate.raftstore.raft.ready.LogMark;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The log of one replica: what the storage holds, then the [LogTail]; and how much of it is
/// committed, handed out for applying, and applied.
///
/// Invariants: `applied <= handedOut <= commit <= lastIndex`; indexes have no gap and terms never
/// fall; nothing at or below `commit` is ever replaced.
final class ReplicaLog {
    private final RaftStorage storage;
    private final Applying applying;
    private final boolean applyBeforeDurable;
    private long commit;
    private long handedOut;
    private long applied;
    private LogTail tail;

    /// Marks the start of the log until the driver has installed it.
    private @Nullable Snapshot installing;

    /// The next Ready writes this snapshot, if any, and then the entries from `writeFrom` on.
    private @Nullable Snapshot snapshotToWrite;

    private long writeFrom;

    /// The term of the latest leader of whose log this one is known to be a prefix.
    private long leaderTerm;

    ReplicaLog(RaftStorage storage, HardState hardState, RaftConfig config) {
        this.storage = storage;
        this.tail = new LogTail(storage.lastIndex());
        this.writeFrom = tail.end();
        this.applying = new Applying(config.maxApplyingBytes());
        this.applyBeforeDurable = config.applyBeforeDurable();
        long start = storage.firstIndex() - 1;
        this.commit = Math.max(start, hardState.commit());
        this.applied = Math.max(start, config.applied());
        this.handedOut = applied;
        this.leaderTerm = hardState.leaderTerm();
        // The state machine may be ahead of the commit index that was written last, never of the
        // entries: what it applied was committed.
        this.commit = Math.max(commit, applied);
        Check.that(commit <= lastIndex(), "log ends at %s before commit %s", lastIndex(), commit);
    }

    long firstIndex() {
        return installing != null ? installing.index() + 1 : storage.firstIndex();
    }

    long lastIndex() {
        return tail.end() - 1;
    }

    long lastTerm() {
        return term(lastIndex());
    }

    long commit() {
        return commit;
    }

    long applied() {
        return applied;
    }

    long leaderTerm() {
        return leaderTerm;
    }

    /// The last index given to the driver for writing; at or above the last durable one.
    long lastHandedOutForWriting() {
        return writeFrom - 1;
    }

    /// Whether the term at `index` is known: from just before the first entry to the last.
    boolean knowsTerm(long index) {
        return index >= firstIndex() - 1 && index <= lastIndex();
    }

    /// The term at an index of which it is known.
    long term(long index) {
        if (index >= tail.first()) {
            return tail.term(index);
        }
        Check.that(knowsTerm(index), "the term of %s is known up to %s", index, lastIndex());
        return installing != null && installing.index() == index
                ? installing.term()
                : storage.term(index);
    }

    boolean matches(long index, long term) {
        return knowsTerm(index) && term(index) == term;
    }

    /// Whether a log that ends in `(term, index)` has everything that this one may have committed
    /// (thesis, 3.6.1).
    boolean isUpToDate(long term, long index) {
        long own = lastTerm();
        return term > own || (term == own && index >= lastIndex());
    }

    /// The largest index up to `index` whose term is at most `term`: entries after it cannot agree
    /// with a log that has `term` at `index`.
    long lastIndexNotAfterTerm(long index, long term) {
        if (!knowsTerm(index)) {
            return index;
        }
        // Terms never fall, and compacted entries count as term zero, so bisection applies.
        long low = 0;
        long high = index;
        while (low < high) {
            long middle = (low + high + 1) >>> 1;
            if (termOrZero(middle) <= term) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    /// The term at `index`, zero where it is not known.
    long termOrZero(long index) {
        return knowsTerm(index) ? term(index) : 0;
    }

    /// See [RaftStorage#prefetch].
    boolean prefetch(long index) {
        return index >= tail.first() || storage.prefetch(index);
    }

    /// Entries from `low` to the end of the log, at least one if there is any, up to `maxBytes`.
    List<Entry> entriesFrom(long low, long maxBytes) {
        return low > lastIndex() ? List.of() : slice(low, lastIndex() + 1, maxBytes);
    }

    /// Entries `low` (inclusive) to `high` (exclusive), at least one, up to `maxBytes`.
    List<Entry> slice(long low, long high, long maxBytes) {
        Check.that(
                low >= firstIndex() && low < high && high <= lastIndex() + 1,
                "entries [%s, %s) are in the log",
                low,
                high);
        List<Entry> stored = List.of();
        if (low < tail.first()) {
            stored = storage.entries(low, Math.min(high, tail.first()), maxBytes);
            Check.that(!stored.isEmpty(), "the storage has entry %s", low);
        }
        long reached = low + stored.size();
        if (reached == high || reached < tail.first()) {
            return stored;
        }
        List<Entry> recent = limit(tail.read(reached, high), maxBytes);
        return stored.isEmpty()
                ? recent
                : limit(Stream.concat(stored.stream(), recent.stream()).toList(), maxBytes);
    }

    /// A leader appends to its own log.
    void appendAsLeader(long term, List<Entry> entries) {
        Check.that(entries.getFirst().index() == lastIndex() + 1, "a leader never truncates");
        leaderTerm = term;
        checkTerms(lastTerm(), entries);
        tail.put(entries);
    }

    /// A follower takes over what the leader of `leader` term sent, if it follows on `(prevTerm,
    /// prevIndex)` here. Entries it already has stay as they are.
    ///
    /// @return whether it followed on
    boolean maybeAppend(long leader, long prevTerm, long prevIndex, List<Entry> entries) {
        if (!matches(prevIndex, prevTerm)) {
            return false;
        }
        Check.that(leader >= leaderTerm, "leader %s is not before %s", leader, leaderTerm);
        checkTerms(prevTerm, entries);
        for (int i = 0; i < entries.size(); i++) {
            Entry entry = entries.get(i);
            if (!matches(entry.index(), entry.term())) {
                Check.that(
                        entry.index() > commit,
                        "entry %s conflicts below commit %s",
                        entry.index(),
                        commit);
                Check.that(
                        entry.index() > lastIndex() || leader > leaderTerm,
                        "the leader of %s contradicts itself at %s",
                        leader,
                        entry.index());
                tail.put(entries.subList(i, entries.size()));
                writeFrom = Math.min(writeFrom, entry.index());
                break;
            }
        }
        // What follows the last entry sent may still contradict this leader. Only without such a
        // rest is the whole log the leader's, and may marks of it carry the leader's term.
        if (lastIndex() == prevIndex + entries.size()) {
            leaderTerm = leader;
        }
        return true;
    }

    void commitTo(long index) {
        if (index > commit) {
            Check.that(index <= lastIndex(), "commit %s past the end %s", index, lastIndex());
            commit = index;
        }
    }

    /// The log is replaced by a snapshot that is ahead of it.
    void restore(long leader, Snapshot snapshot) {
        Check.that(snapshot.index() > commit, "a snapshot never takes back what is committed");
        leaderTerm = leader;
        installing = snapshot;
        snapshotToWrite = snapshot;
        tail = new LogTail(snapshot.index());
        writeFrom = tail.end();
        commit = snapshot.index();
    }

    /// Whether a snapshot is waiting to be installed.
    boolean hasPendingSnapshot() {
        return installing != null;
    }

    @Nullable Snapshot snapshotToSend() {
        return installing != null ? installing : storage.snapshot();
    }

    boolean hasUnhandedWrites() {
        return snapshotToWrite != null || writeFrom < tail.end();
    }

    List<Entry> entriesToWrite() {
        return tail.read(writeFrom, tail.end());
    }

    @Nullable Snapshot snapshotToWrite() {
        return snapshotToWrite;
    }

    /// What becomes durable with everything handed out so far; null if all is durable already.
    @Nullable LogMark markToAwait() {
        return tail.isEmpty() ? null : new LogMark(leaderTerm, lastIndex());
    }

    void writesHandedOut() {
        snapshotToWrite = null;
        writeFrom = tail.end();
    }

    /// Takes note of a durable mark; one of an earlier leader says nothing about this log.
    void durable(long markTerm, long index) {
        Check.that(markTerm <= leaderTerm, "mark of %s is not ahead", markTerm, leaderTerm);
        if (markTerm == leaderTerm) {
            Check.that(index < writeFrom, "only what was handed out becomes durable: %s", index);
            tail.release(index);
        }
    }

    void snapshotDurable(long index) {
        if (installing != null && installing.index() == index) {
            Check.that(snapshotToWrite == null, "only a snapshot that was handed out is installed");
            installing = null;
        }
        if (index > applied) {
            applied(index);
        }
    }

    boolean hasCommittedToApply() {
        return handedOut < appliableIndex() && !applying.isPaused() && prefetch(handedOut + 1);
    }

    /// The next committed entries to apply, up to the limit of what may be under way.
    List<Entry> committedToApply() {
        return hasCommittedToApply()
                ? slice(handedOut + 1, appliableIndex() + 1, applying.room())
                : List.of();
    }

    void committedHandedOut(List<Entry> entries) {
        if (!entries.isEmpty()) {
            handedOut = entries.getLast().index();
            applying.add(entries, handedOut < appliableIndex());
        }
    }

    boolean isApplyPaused() {
        return applying.isPaused();
    }

    /// Whether committed entries are with the driver, not yet applied.
    boolean hasHandedOutToApply() {
        return applied < handedOut;
    }

    /// Returns the payload bytes of the entries that have been applied with this.
    long applied(long index) {
        Check.that(index >= applied, "applied goes up: %s after %s", index, applied);
        Check.that(index <= commit, "applied %s is committed up to %s", index, commit);
        applied = index;
        handedOut = Math.max(handedOut, index);
        return applying.applied(index);
    }

    /// Whether a membership change is among the committed entries that are not applied.
    boolean hasUnappliedConfChange(long pageBytes) {
        long low = Math.max(applied + 1, firstIndex());
        for (; low <= commit && low < tail.first(); low++) {
            if (storage.kind(low) != EntryKind.NORMAL) {
                return true;
            }
        }
        while (low <= commit) {
            List<Entry> page = slice(low, commit + 1, pageBytes);
            for (Entry entry : page) {
                if (entry.kind() != EntryKind.NORMAL) {
                    return true;
                }
            }
            low += page.size();
        }
        return false;
    }

    private long appliableIndex() {
        if (hasPendingSnapshot()) {
            return handedOut;
        }
        return applyBeforeDurable ? commit : Math.min(commit, tail.first() - 1);
    }

    private static void checkTerms(long prevTerm, List<Entry> entries) {
        if (entries.isEmpty()) {
            return;
        }
        long first = entries.getFirst().index();
        long term = prevTerm;
        // A run is of one term and has no gap.
        int count = entries instanceof EntryRun ? 1 : entries.size();
        for (int i = 0; i < count; i++) {
            Entry entry = entries.get(i);
            Check.that(entry.term() >= term, "terms never fall: %s, %s", term, entry.term());
            Check.that(entry.index() == first + i, "entries have no gap at %s", entry.index());
            term = entry.term();
        }
    }

    private static List<Entry> limit(List<Entry> entries, long maxBytes) {
        if (EntryRun.sizeBytes(entries) <= maxBytes) {
            return entries;
        }
        long size = 0;
        for (int i = 0; i < entries.size(); i++) {
            size += entries.get(i).sizeBytes();
            if (i > 0 && size > maxBytes) {
                return entries.subList(0, i);
            }
        }
        return entries;
    }
}
