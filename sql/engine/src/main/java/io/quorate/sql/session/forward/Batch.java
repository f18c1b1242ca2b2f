package io.quorate.sql.session.forward;

import io.quorate.sql.catalog.Schema;
import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.exec.NestedTables;
import io.quorate.sql.lock.SessionLocks;
import io.quorate.sql.lock.model.LockTag;
import io.quorate.sql.lock.model.TableLockMode;
import io.quorate.sql.plan.PhysicalPlan;
import io.quorate.sql.session.prepared.StatementPlanner;
import io.quorate.sql.session.state.SessionScope;
import io.quorate.sql.session.transaction.ReadLocks;
import io.quorate.sql.session.transaction.SessionTransaction;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Statements that are forwarded together, with their table locks and schema pins.
final class Batch {
    private static final int BYTES_MAX = 512 << 10;

    private final SessionScope session;
    private final SessionTransaction transactions;
    private final ReadLocks readLocks;
    private final StatementPlanner planner;
    private final Schema schema;
    private final List<Candidate> statements = new ArrayList<>(1);

    /// For each statement, the table locks and pins before it.
    private final List<Mark> marks = new ArrayList<>(1);

    /// The table locks that the statements took where they ran; null if some node did not tell.
    private @Nullable Set<NestedTables.Lock> used = new HashSet<>();

    private long bytes;

    private record Mark(int locks, Map<Long, Integer> written) {}

    Batch(SessionScope session, StatementPlanner planner, Schema schema) {
        this.session = session;
        this.planner = planner;
        this.schema = schema;
        transactions = session.transactions();
        readLocks = transactions.guard().readLocks();
    }

    List<Candidate> statements() {
        return statements;
    }

    /// Null if it has to run on the gateway. Throws if the session may not run it.
    @Nullable Candidate check(Invocation invocation, CompiledPlan plan, NestedTables nested) {
        PhysicalPlan physical = planner.authorize(plan).physical();
        transactions.visibleSchema().requireWritable(physical, physical.kind().name());

        return candidateOf(invocation, plan, nested);
    }

    /// As [#check], whether or not the session may run it.
    @Nullable Candidate candidateOf(Invocation invocation, CompiledPlan plan, NestedTables nested) {
        if (!plan.reads().holdWithoutTemporary(schema)
                || (nested.ranStatements() && schema.temporaryNamespace() != null)
                || (nested.writes() && transactions.active().isReadOnly())) {
            return null;
        }
        return (plan.physical().writes() || nested.writes())
                        && (!transactions.deferred().hasDefaultModes()
                                || transactions.deferred().mayReorderChecks())
                ? null
                : Candidate.of(invocation, plan, nested, schema, session.format());
    }

    /// False if it does not fit, or would have to wait for a table.
    boolean add(Candidate statement) {
        bytes += statement.bytes();
        PhysicalPlan plan = statement.plan().physical();
        Mark mark = new Mark(transactions.locks().mark(), transactions.guard().markWritten());
        boolean isAdmitted = false;
        try {
            transactions.starter().forLeaves(schema);
            readLocks.notePlan(statement.plan());
            isAdmitted =
                    bytes <= BYTES_MAX
                            && !statement.plan().locks().hasOnDemandMembers()
                            && (!statement.writes() || readLocks.tryBeginWriting())
                            && readLocks.tryLockUncontended(statement.plan().locks().all())
                            && transactions
                                    .guard()
                                    .admitForwarded(
                                            schema, plan.access().scanned(), plan.changedTables())
                            && admit(statement.call().nested());
        } finally {
            if (!isAdmitted) {
                restore(mark);
            }
        }
        if (isAdmitted) {
            statements.add(statement);
            marks.add(mark);
        }
        return isAdmitted;
    }

    private boolean admit(NestedTables nested) {
        return !nested.ranStatements()
                || (!nested.locksOnDemand()
                        && readLocks.tryLockUncontended(nested.locks())
                        && transactions
                                .guard()
                                .admitForwarded(
                                        schema,
                                        nested.scannedIn(schema),
                                        nested.changedIn(schema)));
    }

    /// Drops the later statements with their table locks and pins. They take them again in their turn.
    void keepFirst(int count) {
        if (count < statements.size()) {
            restore(marks.get(count));
            statements.subList(count, statements.size()).clear();
        }
    }

    /// Takes over the locks on the sequences that a leaf has used, which only its run shows. False if one of them is being
    /// changed, or may have been since the delegate released it.
    boolean lockSequences(ForwardReply reply) {
        List<NestedTables.Lock> ofLeaf = reply.tableLocks();
        if (ofLeaf == null) {
            return true;
        }
        List<NestedTables.Lock> ofSequences = new ArrayList<>();
        for (NestedTables.Lock lock : ofLeaf) {
            if (isSequence(lock.table())) {
                ofSequences.add(lock);
            }
        }
        int held = transactions.locks().mark();
        return readLocks.tryLockUncontended(ofSequences)
                && (transactions.locks().mark() == held || transactions.guard().isNewest(schema));
    }

    private boolean isSequence(long relation) {
        return schema.sequence(relation) != null;
    }

    /// The transaction has adopted the leaf of this reply.
    void noteAdopted(ForwardReply reply) {
        List<NestedTables.Lock> locks = reply.tableLocks();
        if (locks == null) {
            used = null;
        } else if (used != null) {
            used.addAll(locks);
        }
    }

    /// Records the reads of the statements, once they have run.
    void noteReads() {
        for (Candidate statement : statements) {
            readLocks.noteReads(schema, statement.plan().locks().all());
            readLocks.noteReads(schema, statement.call().nested().locks());
        }
    }

    /// Once the statements have run: drops the locks and pins for the checks and actions that they did not cause.
    void releaseUnused() {
        Set<NestedTables.Lock> needed = used;
        if (needed == null || statements.isEmpty()) {
            return;
        }
        SessionLocks locks = transactions.locks();
        int held = locks.mark();
        locks.releaseSince(
                marks.getFirst().locks(),
                (table, mode) -> !needed.contains(ReadLocks.asPlanned(table, mode)));
        if (locks.mark() < held) {
            Map<Long, Integer> written = new TreeMap<>(transactions.guard().markWritten());
            written.keySet()
                    .removeIf(table ->
                            !locks.holds(LockTag.relation(table), TableLockMode.ROW_EXCLUSIVE));
            transactions.guard().restoreWritten(written);
        }
    }

    private void restore(Mark mark) {
        transactions.guard().restoreWritten(mark.written());
        // The locks on sequences come last, but belong to the statements that have run.
        transactions.locks().releaseSince(mark.locks(), (relation, _) -> !isSequence(relation));
    }
}
