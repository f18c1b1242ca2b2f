package io.quorate.sql.session.forward;

import io.quorate.sql.catalog.Schema;
import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.exec.NestedTables.Lock;
import io.quorate.sql.lock.SessionLocks;
import io.quorate.sql.lock.model.LockTag;
import io.quorate.sql.lock.model.TableLockMode;
import io.quorate.sql.session.forward.ForwardReply.Ran;
import io.quorate.sql.session.forward.ForwardReply.Refusal;
import io.quorate.sql.session.forward.ForwardReply.Returned;
import io.quorate.sql.session.runner.Route;
import io.quorate.sql.session.transaction.ReadLocks;
import io.quorate.sql.session.transaction.SchemaGuard;
import io.quorate.sql.session.transaction.SessionTransaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// Statements that are forwarded together, with the table locks and schema pins that the root holds
/// for their leaf. A delegate that commits takes its own.
///
/// For a brief request the root locks and pins all tables beforehand, and the delegate refuses a
/// statement that uses another. For a routine run it locks the expected tables beforehand, and the
/// others when the reply names them. The delegate has released those by then, so the leaf counts
/// only if no session has had a strong lock on them since it began.
final class Batch {
    /// The most bytes of text and values in a batch of several statements.
    private static final int BYTES_MAX = 512 << 10;

    private final SessionTransaction transactions;
    private final SessionLocks locks;
    private final SchemaGuard guard;
    private final ReadLocks readLocks;
    private final Schema schema;
    private final Route route;
    private boolean mayQueue;
    private final List<Candidate> statements = new ArrayList<>(1);

    /// For each statement of a leaf, the table locks and pins before it.
    private final List<Mark> marks = new ArrayList<>(1);

    /// In a routine run, tells whether a table may have had a strong lock since the run began.
    private final LongPredicate wasContended;

    private long bytes;

    private record Mark(int locks, Map<Long, Integer> written) {}

    Batch(SessionTransaction transactions, Schema schema, Route route) {
        this.transactions = transactions;
        this.schema = schema;
        this.route = route;
        locks = transactions.locks();
        guard = transactions.guard();
        readLocks = guard.readLocks();
        wasContended = isRoutineRun() ? locks.watchContention() : _ -> true;
    }

    Schema schema() {
        return schema;
    }

    Route route() {
        return route;
    }

    boolean isRoutineRun() {
        return route.place().value().isRoutineRun();
    }

    List<Candidate> statements() {
        return statements;
    }

    /// Adds a statement. Returns false if it does not fit, or would have to wait for a table.
    boolean add(Candidate statement) {
        bytes += statement.call().sql().length() + statement.call().values().length();
        boolean isAdded =
                route.commitsItself()
                        || ((statements.isEmpty() || bytes <= BYTES_MAX) && lockAhead(statement));
        if (isAdded) {
            statements.add(statement);
        }
        return isAdded;
    }

    private boolean lockAhead(Candidate statement) {
        transactions.starter().forLeaves(schema);
        Mark mark = new Mark(locks.mark(), guard.markWritten());
        boolean isLocked = false;
        try {
            if (statement.plan() != null) {
                readLocks.notePlan(statement.plan());
            }
            isLocked =
                    isRoutineRun()
                            ? tryLock(statement, statement.locks())
                            : !statement.locksOnDemand()
                                    && tryLock(statement, statement.locks())
                                    && pin(statement);
            return isLocked;
        } finally {
            if (isLocked) {
                marks.add(mark);
            } else {
                restore(mark);
            }
        }
    }

    private boolean tryLock(Candidate statement, List<Lock> wanted) {
        return (!statement.writes() || readLocks.tryBeginWriting())
                && readLocks.tryLockUncontended(wanted);
    }

    private boolean pin(Candidate statement) {
        return guard.admitForwarded(schema, statement.scanned(schema), statement.changed(schema));
    }

    /// Takes the locks that only the run of a leaf has shown. Returns false if one of their
    /// relations is being changed, or may have been since the delegate released it.
    boolean lockAfterRun(Ran ran) {
        return isRoutineRun() ? lockUsedTables(ran) : lockUsedSequences(ran);
    }

    private boolean lockUsedSequences(Ran ran) {
        List<Lock> wanted = new ArrayList<>();
        for (Lock lock : ran.tableLocks()) {
            if (isSequence(lock.table())) {
                wanted.add(lock);
            }
        }
        int held = locks.mark();
        return readLocks.tryLockUncontended(wanted)
                && (locks.mark() == held || guard.isNewest(schema));
    }

    /// Locks and pins just the tables that the leaf held at its end.
    private boolean lockUsedTables(Ran ran) {
        Candidate expected = statements.getFirst();
        Candidate used = new Candidate(expected.call(), expected.plan(), ran.nested());
        statements.set(0, used);
        List<Lock> held = ran.tableLocks();
        locks.releaseSince(
                marks.getFirst().locks(),
                (table, mode) -> !held.contains(ReadLocks.asPlanned(table, mode)));
        // A single query has locked with READ, which keeps no schema change out.
        boolean beginsWriting = used.writes() && !expected.writes();
        List<Lock> late =
                held.stream()
                        .filter(lock ->
                                beginsWriting || !locks.holds(lock.tag(), readLocks.modeOf(lock)))
                        .toList();
        return tryLock(used, held)
                && late.stream().noneMatch(lock -> wasContended.test(lock.table()))
                && held.stream().allMatch(lock -> guard.isUnchanged(schema, lock.table()))
                && pin(used);
    }

    /// Drops the later statements with their locks and pins. They take them again in their turn.
    void keepFirst(int count) {
        releaseFrom(count);
        statements.subList(count, statements.size()).clear();
    }

    /// Keeps only the locks and pins that the adopted statements have needed, and notes their reads.
    ///
    /// @param needed the table locks that their leaves held
    void endLeaves(int adopted, Set<Lock> needed) {
        releaseFrom(adopted);
        for (int i = 0; i < adopted; i++) {
            guard.noteLocks(schema, statements.get(i).locks());
        }
        if (adopted == 0 || isRoutineRun()) {
            return;
        }
        // The others were for checks and actions that the statements did not cause.
        int held = locks.mark();
        locks.releaseSince(
                marks.getFirst().locks(),
                (table, mode) -> !needed.contains(ReadLocks.asPlanned(table, mode)));
        if (locks.mark() < held) {
            Map<Long, Integer> written = new TreeMap<>(guard.markWritten());
            written.keySet()
                    .removeIf(table ->
                            !locks.holds(LockTag.relation(table), TableLockMode.ROW_EXCLUSIVE));
            guard.restoreWritten(written);
        }
    }

    private void releaseFrom(int position) {
        if (position < marks.size()) {
            restore(marks.get(position));
            marks.subList(position, marks.size()).clear();
        }
    }

    private void restore(Mark mark) {
        guard.restoreWritten(mark.written());
        if (isRoutineRun()) {
            locks.rollbackTo(mark.locks());
        } else {
            // The locks on sequences come last, but belong to the statements that have run.
            locks.releaseSince(mark.locks(), (relation, _) -> !isSequence(relation));
        }
    }

    private boolean isSequence(long relation) {
        return schema.sequence(relation) != null;
    }

    /// Notes in the plans what a reply says about their next runs.
    void learnFrom(ForwardReply reply) {
        CompiledPlan first = statements.getFirst().plan();
        if (first == null) {
            return;
        }
        // It went to the wrong node although the route was right, so it learns its keys anew.
        if (reply.remains().isMisplaced() && reply.remains().correction() == null) {
            first.forwardability().setRoutineKeys(null);
        }
        if (reply instanceof Returned returned) {
            // The lock of one key was sent only to save a timestamp. On a hot row it would come
            // back each time.
            boolean isLoneLock =
                    returned.remains().delta() != null
                            && statements.size() == 1
                            && first.locksOneKey();
            noteRefusal(0, isLoneLock ? Refusal.UNSUITED : returned.why());
        } else if (reply instanceof Ran ran) {
            noteRefusal(ran.results().size(), ran.refusalOfNext());
            if (route.commitsItself() && ran.results().getFirst().hadDependencies()) {
                first.contention().noteStillContended();
            }
            if (ran.nested().ranStatements()) {
                first.forwardability().noteNested(ran.nested());
            }
        }
    }

    void noteRefusal(int position, @Nullable Refusal why) {
        CompiledPlan plan = why == null ? null : statements.get(position).plan();
        if (plan != null && why == Refusal.UNSUITED) {
            plan.forwardability().noteRefusal();
        } else if (plan != null && why == Refusal.CONFLICT) {
            plan.contention().noteConflict();
        }
    }

    /// Lets the batch wait for the delegate's memory. Its sender has to send it again then.
    void allowQueuing() {
        mayQueue = true;
    }

    boolean mayQueue() {
        return mayQueue;
    }
}
