package io.quorate.sql.session.forward;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Network.CallResult;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.exec.NestedTables;
import io.quorate.sql.exec.NestedTables.Lock;
import io.quorate.sql.lock.SessionLocks;
import io.quorate.sql.row.Keys;
import io.quorate.sql.session.forward.ForwardRequest.InLeaf;
import io.quorate.sql.session.runner.SequenceState;
import io.quorate.sql.session.runner.SessionSequences;
import io.quorate.sql.session.state.SessionScope;
import io.quorate.sql.session.transaction.ReadLocks;
import io.quorate.sql.session.transaction.SchemaGuard;
import io.quorate.sql.session.transaction.SessionTransaction;
import io.quorate.sql.type.SessionFormat;
import io.quorate.txn.internal.InternalTransaction;
import io.quorate.txn.internal.LeafTransactions.Fork;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// One routine run in a leaf of the session's transaction.
///
/// The root locks the tables that it expects beforehand, and the others when the reply names them. The delegate has released those by
/// then. So a leaf that used any counts only if no session has had a strong lock on them since it began. The delegate gives up
/// a wait for a row if another session wants an expected table that the run has not reached.
final class RoutineLeaf {
    private final ForwardingNode node;
    private final SessionScope session;
    private final SessionTransaction transactions;
    private final SessionLocks locks;
    private final SchemaGuard guard;
    private final SessionSequences sequences;
    private final Requests requests;
    private final RoutineCall statement;
    private final Schema schema;
    private final InternalTransaction root;

    private final int locksBefore;
    private final LongPredicate wasContended;

    private boolean isAdopted;

    RoutineLeaf(
            ForwardingNode node,
            SessionScope session,
            SessionSequences sequences,
            Requests requests,
            RoutineCall statement) {
        this.node = node;
        this.session = session;
        this.sequences = sequences;
        this.requests = requests;
        this.statement = statement;
        schema = statement.schema();
        transactions = session.transactions();
        locks = transactions.locks();
        guard = transactions.guard();
        root = transactions.starter().forLeaves(schema);
        locksBefore = locks.mark();
        wasContended = locks.watchContention();
    }

    /// Null if there is no reply that counts. If the reply has a result, the transaction has its writes and locks.
    @Nullable ForwardReply run(PolledCall call) {
        Map<Long, Integer> pinsBefore = guard.markWritten();
        boolean hasListed = transactions.writerId().beginWrite();
        if (statement.plan() != null) {
            guard.readLocks().notePlan(statement.plan());
        }
        try {
            NestedTables expected = statement.withOwn(statement.call().nested());
            return tryLock(expected.writes(), expected.locks())
                    ? send(call, expected.writes())
                    : null;
        } finally {
            if (!isAdopted) {
                guard.restoreWritten(pinsBefore);
                locks.rollbackTo(locksBefore);
            }
            transactions.writerId().endStatement(root, hasListed);
        }
    }

    private boolean tryLock(boolean writes, List<Lock> wanted) {
        return (!writes || guard.readLocks().tryBeginWriting())
                && guard.readLocks().tryLockUncontended(wanted);
    }

    private @Nullable ForwardReply send(PolledCall call, boolean writes) {
        if (statement.plan() != null) {
            transactions.writerId().beforeForwarding(root, statement.plan(), writes);
        }
        try (Fork fork = node.leaves().forkComplete(root)) {
            ForwardRequest request =
                    requests.of(
                            schema,
                            new InLeaf(fork.seed(), false, !transactions.deferred().isEmpty()),
                            List.of(statement.call()),
                            sequences.state(schema),
                            transactions.active().hiddenRows(),
                            statement.explain(),
                            statement.home());
            if (!(call.send(request)
                    instanceof CallResult.Answered<ForwardReply>(ForwardReply reply))) {
                return null;
            }
            if (merge(fork, reply)) {
                sequences.continueFrom(reply.sequences(), schema);
                return reply;
            }
            sequences.continueFrom(new SequenceState(Map.of(), 0, reply.allDrawn()), schema);
            return reply.results().isEmpty() && reply.failure() == null ? reply : null;
        }
    }

    /// Adopts or discards the delta. That of an error has only a snapshot and reads, which outlast a ROLLBACK TO.
    private boolean merge(Fork fork, ForwardReply reply) {
        ByteSlice delta = reply.delta();
        RoutineWire.Effects effects = reply.effects();
        if (delta == null || effects == null) {
            return false;
        }
        NestedTables used = statement.withOwn(effects.tables());
        boolean counts = false;
        try {
            counts =
                    reply.results().isEmpty()
                            ? effects.failure() != null
                            : admit(
                                    used,
                                    Check.present(reply.tableLocks(), "a leaf reports its locks"));
        } finally {
            if (!counts) {
                fork.discard(delta);
            }
        }
        SessionFormat format = session.format();
        if (!counts
                || !fork.adopt(delta, encoded -> new ForwardedDuplicate(encoded, schema, format))) {
            return false;
        }
        if (!reply.results().isEmpty()) {
            isAdopted = true;
            accept(reply, used);
        }
        return true;
    }

    /// Locks and pins just the tables that the leaf held at its end.
    private boolean admit(NestedTables used, List<Lock> held) {
        locks.releaseSince(
                locksBefore, (table, mode) -> !held.contains(ReadLocks.asPlanned(table, mode)));
        // Unlike ACCESS SHARE, the locks of a transaction that has only read keep no change out.
        boolean beginsWriting =
                used.writes() && !statement.withOwn(statement.call().nested()).writes();
        List<Lock> late =
                held.stream()
                        .filter(lock ->
                                beginsWriting
                                        || !locks.holds(lock.tag(), guard.readLocks().modeOf(lock)))
                        .toList();
        return tryLock(used.writes(), held)
                && late.stream().noneMatch(lock -> wasContended.test(lock.table()))
                && held.stream().allMatch(lock -> guard.isUnchanged(schema, lock.table()))
                && guard.admitForwarded(schema, used.scannedIn(schema), used.changedIn(schema));
    }

    private void accept(ForwardReply reply, NestedTables used) {
        ForwardReply.Result result = reply.results().getFirst();
        reply.addUsageTo(session.usage().tally());
        guard.readLocks().noteReads(schema, used.locks());
        if (used.ranStatements()) {
            transactions.starter().adoptedLeaf(schema);
        }
        transactions.active().skipHiddenRowsTo(reply.hiddenRows());
        if (root.hasWrites()) {
            for (TableDescriptor table : used.changedIn(schema)) {
                transactions
                        .writerId()
                        .noteRows(root, Keys.ofIndex(table, table.primary()).start());
            }
        }
        if (statement.plan() != null) {
            transactions.deferred().addEncoded(result.checks(), statement.plan().physical().root());
        }
        transactions.captured().addEncoded(result.changes());
    }
}
