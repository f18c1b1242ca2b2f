package io.quorate.sql.session.forward;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.region.api.KeyRange;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.exec.NestedTables.Lock;
import io.quorate.sql.row.Keys;
import io.quorate.sql.session.forward.ForwardReply.Ran;
import io.quorate.sql.session.forward.ForwardRequest.InLeaf;
import io.quorate.sql.session.runner.Route;
import io.quorate.sql.session.state.SessionScope;
import io.quorate.sql.session.transaction.SessionTransaction;
import io.quorate.sql.session.transaction.WriterId;
import io.quorate.sql.type.SessionFormat;
import io.quorate.txn.internal.LeafTransactions;
import io.quorate.txn.internal.LeafTransactions.Fork;
import io.quorate.txn.internal.Transaction;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The root's side of the leaf or the sibling leaves of one batch. Once it is closed, the session's
/// transaction has the writes and locks of the adopted statements, and nothing of the others.
final class LeafFork implements AutoCloseable {
    private final LeafTransactions leaves;
    private final SessionScope session;
    private final SessionTransaction transactions;
    private final WriterId writerId;
    private final Batch batch;
    private final Schema schema;
    private final boolean hasSiblings;
    private final Transaction root;
    private final Set<Lock> tableLocks = new HashSet<>();
    private @Nullable Fork fork;
    private boolean writes;
    private boolean hasListed;
    private int adopted;

    LeafFork(ForwardingNode node, SessionScope session, Batch batch) {
        this.session = session;
        this.batch = batch;
        leaves = node.leaves();
        transactions = session.transactions();
        writerId = transactions.writerId();
        schema = batch.schema();
        hasSiblings = batch.route().place().is(Route.Place.SIBLINGS);
        root =
                hasSiblings
                        ? transactions.starter().forStatement(schema)
                        : transactions.starter().forLeaves(schema);
    }

    /// Forks the root, and returns the state that its leaves start from.
    InLeaf open() {
        for (Candidate statement : batch.statements()) {
            writes |= statement.writes();
            if (statement.plan() != null) {
                writerId.beforeForwarding(root, statement.plan(), writes);
            }
        }
        hasListed = (writes || batch.isRoutineRun()) && writerId.beginWrite();
        fork =
                batch.isRoutineRun()
                        ? leaves.forkComplete(root)
                        : leaves.fork(root, ranges(), hasSiblings);
        return new InLeaf(
                fork.seed(),
                hasSiblings,
                hasSiblings || !transactions.deferred().isEmpty(),
                transactions.active().hiddenRows(),
                writerId.ifAssigned());
    }

    private List<KeyRange> ranges() {
        Set<Long> seen = new HashSet<>();
        List<KeyRange> ranges = new ArrayList<>();
        for (Candidate statement : batch.statements()) {
            for (TableDescriptor table : statement.tables(schema)) {
                if (seen.add(table.oid())) {
                    TableDescriptor current = schema.table(table.oid());
                    ranges.addAll(
                            Keys.ofTable(
                                    Check.present(current, "a plan's table is in its schema")));
                }
            }
        }
        return ranges;
    }

    /// Whether a leaf may take locks under the root's start, which only the root can release.
    boolean sharesLocks() {
        return writes && root.startedAt() != null && !root.isOptimistic();
    }

    /// Takes over the leaf of a reply, or discards it and returns false. The leaf of an error has
    /// only a snapshot and reads, which outlast a ROLLBACK TO.
    boolean adopt(ForwardReply reply) {
        ByteSlice delta = reply.remains().delta();
        if (delta == null) {
            return false;
        }
        boolean counts = false;
        try {
            counts =
                    reply instanceof Ran ran
                            ? batch.lockAfterRun(ran)
                            : reply instanceof ForwardReply.Failed;
        } finally {
            if (!counts) {
                discard(reply);
            }
        }
        SessionFormat format = session.format();
        if (!counts
                || !fork().adopt(delta, bytes -> new ForwardedDuplicate(bytes, schema, format))) {
            return false;
        }
        if (reply instanceof Ran ran) {
            accept(ran);
        }
        return true;
    }

    private void accept(Ran ran) {
        tableLocks.addAll(ran.tableLocks());
        transactions.active().skipHiddenRowsTo(ran.hiddenRows());
        for (ForwardReply.Result result : ran.results()) {
            Candidate statement = batch.statements().get(adopted++);
            if (statement.plan() != null || statement.nested().ranStatements()) {
                transactions.starter().adoptedLeaf(schema);
            }
            if (statement.writes() && root.hasWrites()) {
                for (TableDescriptor table : statement.tables(schema)) {
                    writerId.noteRows(root, Keys.ofIndex(table, table.primary()).start());
                }
            }
            if (statement.plan() != null) {
                transactions
                        .deferred()
                        .addEncoded(result.checks(), statement.plan().physical().root());
            }
            transactions.captured().addEncoded(result.changes());
        }
    }

    /// Notes the row locks of a leaf that does not count, so that [#close] releases them.
    void discard(ForwardReply reply) {
        ByteSlice delta = reply.remains().delta();
        if (delta != null) {
            fork().discard(delta);
        }
    }

    private Fork fork() {
        return Check.present(fork, "the fork is open");
    }

    @Override
    public void close() {
        try {
            if (fork != null) {
                fork.close();
            }
        } finally {
            batch.endLeaves(adopted, tableLocks);
            writerId.endStatement(root, hasListed);
        }
    }
}
