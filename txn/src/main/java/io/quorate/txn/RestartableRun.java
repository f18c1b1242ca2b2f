package io.quorate.txn;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.QuorateException;
import io.quorate.txn.lock.Conflicts;
import io.quorate.txn.lock.PessimisticLocker;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// One run of a READ COMMITTED statement that takes locks.
///
/// A run that meets a newer row is *stale*. It goes on at its snapshot, only to lock all that it needs, and is then taken
/// back. It fires no more triggers. The next run finds those rows unchanged, however many writers there are.
final class RestartableRun {
    /// Rows that are new to a run can make it stale too, so a statement might never end beside writers that insert rows and
    /// then change them. After this many runs it keeps its snapshot, and rechecks the rows that have changed.
    private static final int RUNS_WITHOUT_RECHECK = 2;

    /// Bounds the memory of `skipped`.
    private static final int SKIPPED_KEYS_MAX = 1_024;

    private boolean isRunning;
    private int attempt;
    private boolean isStale;

    /// Where the run's locks begin in the lock table.
    private int lockMark;

    /// The rows that an upsert has skipped in any run. Looked up by key only.
    private Set<ByteSlice> skipped = Set.of();

    /// The newer rows that the first run has locked, until the second has ended. Null if none.
    private @Nullable KeptRows kept;

    /// The run of the next handle, with what it needs from this one if it repeats the statement.
    RestartableRun next() {
        RestartableRun next = new RestartableRun();
        next.skipped = skipped;
        next.kept = kept;
        return next;
    }

    /// See [io.quorate.txn.internal.TxnStatement#runRestartable].
    void run(int number, int heldLocks, Runnable statement) {
        lockMark = heldLocks;
        if (number == 0) {
            skipped = Set.of();
            kept = null;
        }
        attempt = number;
        isRunning = true;
        try {
            statement.run();
            requireCurrent();
        } catch (QuorateException error) {
            if (isStale && error.code().mayDependOnRows()) {
                throw Conflicts.newerRow(true);
            }
            throw error;
        } finally {
            isRunning = false;
            isStale = false;
            attempt = 0;
            kept = number == 0 ? kept : null;
        }
    }

    boolean isRunning() {
        return isRunning;
    }

    /// Whether the current run took the lock at this position of the lock table.
    boolean hasTaken(int position) {
        return isRunning && position >= lockMark;
    }

    void noteSkipped(List<ByteSlice> keys) {
        if (skipped.isEmpty()) {
            skipped = new HashSet<>();
        }
        keys.stream().limit(SKIPPED_KEYS_MAX - skipped.size()).forEach(skipped::add);
    }

    boolean wasSkipped(ByteSlice key) {
        return isRerun() && skipped.contains(key);
    }

    /// Returns the rows that the first run has kept for this one; null if it is another run.
    @Nullable KeptRows keptRows() {
        return attempt == 1 ? kept : null;
    }

    boolean isStale() {
        return isStale;
    }

    /// Dooms the run. Throws NEWER_ROW at once outside of [#run].
    void markStale() {
        if (!isRunning) {
            throw Conflicts.newerRow(true);
        }
        isStale = true;
    }

    boolean isRerun() {
        return attempt > 0;
    }

    boolean rechecksRows() {
        return attempt >= RUNS_WITHOUT_RECHECK && !isStale;
    }

    /// A stand-in for this run, which becomes stale in its place while rows are locked for a recheck.
    RestartableRun standIn() {
        RestartableRun standIn = new RestartableRun();
        standIn.isRunning = isRunning;
        standIn.attempt = attempt;
        standIn.lockMark = lockMark;
        return standIn;
    }

    /// Runs a part of the statement as this [stand-in][#standIn]. Throws NEWER_ROW if the part has met a newer row.
    void runPart(Runnable part) {
        run(attempt, lockMark, part);
    }

    /// Throws NEWER_ROW at once outside of [#run].
    void locked(PessimisticLocker.Result result) {
        if (!result.metNewer()) {
            return;
        }
        markStale();
        if (attempt == 0) {
            if (kept == null) {
                kept = new KeptRows();
            }
            kept.keep(result.rows());
        }
    }

    /// Once the statement has asked for all its rows: throws NEWER_ROW if it is stale.
    void requireCurrent() {
        if (isStale) {
            throw Conflicts.newerRow(true);
        }
    }
}
