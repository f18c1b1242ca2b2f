package io.quorate.sql.session.forward;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Network.CallResult;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.common.env.Trace;
import io.quorate.region.api.KeyRange;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.exec.constraint.DeferredChecks;
import io.quorate.sql.feed.log.CapturedChanges;
import io.quorate.sql.plan.explain.PlanReport;
import io.quorate.sql.row.Keys;
import io.quorate.sql.sequence.SequenceCache.Values;
import io.quorate.sql.session.forward.ForwardReply.Ending;
import io.quorate.sql.session.forward.ForwardRequest.InLeaf;
import io.quorate.sql.session.forward.KeyLeaders.Home;
import io.quorate.sql.session.runner.ForwardedResult;
import io.quorate.sql.session.runner.SequenceState;
import io.quorate.sql.session.runner.SessionSequences;
import io.quorate.sql.session.state.SessionScope;
import io.quorate.sql.session.transaction.ActiveTransaction;
import io.quorate.sql.session.transaction.TransactionStarter;
import io.quorate.sql.session.transaction.WriterId;
import io.quorate.sql.type.SessionFormat;
import io.quorate.txn.internal.InternalTransaction;
import io.quorate.txn.internal.LeafTransactions.Fork;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Runs statements in leaves of the session's transaction. Each method returns the results of the first so many, whose
/// writes and locks the transaction has then. Nothing is left of the others.
final class LeafForwarder {
    /// How many rows without a primary key a sibling can number before it meets the next one's.
    private static final int HIDDEN_ROWS_PER_SIBLING = 64;

    /// How long a cancelled statement waits to hear which locks it has taken.
    private static final long CANCEL_WAIT_NANOS = 250_000_000;

    private final ForwardingNode node;
    private final SessionScope session;
    private final ActiveTransaction active;
    private final TransactionStarter starter;
    private final DeferredChecks deferred;
    private final CapturedChanges captured;
    private final WriterId writerId;
    private final SessionSequences sequences;
    private final Requests requests;

    LeafForwarder(
            ForwardingNode node,
            SessionScope session,
            SessionSequences sequences,
            Requests requests) {
        this.node = node;
        this.session = session;
        this.sequences = sequences;
        this.requests = requests;
        active = session.transactions().active();
        starter = session.transactions().starter();
        deferred = session.transactions().deferred();
        captured = session.transactions().captured();
        writerId = session.transactions().writerId();
    }

    /// One after the other, in one leaf on the node that leads their keys.
    List<ForwardedResult> runOn(
            Home home, Batch batch, Schema schema, PlanReport.@Nullable Format explain) {
        List<Candidate> statements = batch.statements();
        InternalTransaction root = starter.forLeaves(schema);
        boolean hasListed = beginStatements(root, statements);
        try (Fork fork = node.leaves().fork(root, rangesOf(statements, schema), false)) {
            ForwardRequest request =
                    requests.of(
                            schema,
                            new InLeaf(fork.seed(), false, !deferred.isEmpty()),
                            statements.stream().map(Candidate::call).toList(),
                            sequences.state(schema),
                            active.hiddenRows(),
                            explain,
                            home);
            CallResult<ForwardReply> called =
                    sharesLocks(root, statements)
                            ? callForLocks(home, request, fork)
                            : node.call(home, request);
            if (!(called instanceof CallResult.Answered<ForwardReply>(ForwardReply reply))) {
                node.count(0, true);
                return List.of();
            }
            statements.getFirst().notePlacement(reply);
            if (!adopt(fork, reply, batch, schema)) {
                sequences.continueFrom(new SequenceState(Map.of(), 0, reply.allDrawn()), schema);
                Candidate first = statements.getFirst();
                // The lock of one key was sent only to save a timestamp. On a hot row it would come
                // back each time.
                boolean isUnsuited =
                        !reply.results().isEmpty()
                                || (statements.size() == 1 && first.plan().locksOneKey());
                first.noteReturned(isUnsuited ? Ending.UNSUITED : reply.ending());
                node.count(0, true);
                return List.of();
            }
            sequences.continueFrom(reply.sequences(), schema);
            List<ForwardedResult> results = new ArrayList<>(reply.results().size());
            for (ForwardReply.Result result : reply.results()) {
                results.add(accept(statements.get(results.size()), result, home.node(), schema));
            }
            if (results.size() < statements.size()) {
                statements.get(results.size()).noteReturned(reply.ending());
            }
            node.count(results.size(), false);
            return results;
        } finally {
            writerId.endStatement(root, hasListed);
        }
    }

    /// Lists the root if the statements write, and assigns its id if they may read the versions of its rows.
    /// The result is for [WriterId#endStatement].
    private boolean beginStatements(InternalTransaction root, List<Candidate> statements) {
        boolean writes = false;
        for (Candidate statement : statements) {
            writes |= statement.writes();
            writerId.beforeForwarding(root, statement.plan(), writes);
        }
        return writes && writerId.beginWrite();
    }

    /// Whether the leaf may take locks under the root's start, which only the root can release.
    private static boolean sharesLocks(InternalTransaction root, List<Candidate> statements) {
        return root.startedAt() != null
                && !root.isOptimistic()
                && statements.stream().anyMatch(Candidate::writes);
    }

    /// After a cancel it still waits briefly for the reply, and discards it.
    private CallResult<ForwardReply> callForLocks(Home home, ForwardRequest request, Fork fork) {
        Promise<CallResult<ForwardReply>> result = new Promise<>();
        if (Cancellation.seeThrough(
                node.env(), "forward", () -> result.complete(node.call(home, request)))) {
            return result.await();
        }
        Cancellation.ignore(() -> result.await(node.env(), CANCEL_WAIT_NANOS));
        if (result.peek() instanceof CallResult.Answered<ForwardReply>(ForwardReply reply)
                && reply.delta() != null) {
            fork.discard(reply.delta());
        }
        throw Cancellation.error();
    }

    /// At the same time, each in a leaf on this node, so that their requests to the regions overlap. They read one snapshot,
    /// and are adopted in order until one depends on an earlier one.
    ///
    /// @param drawn for each the sequence values that it may use
    List<ForwardedResult> runAtOnce(Batch batch, List<List<Values>> drawn, Schema schema) {
        List<Candidate> statements = batch.statements();
        List<ForwardedResult> results = new ArrayList<>();
        InternalTransaction root = starter.forStatement(schema);
        boolean hasListed = beginStatements(root, statements);
        try (Fork fork = node.leaves().fork(root, rangesOf(statements, schema), true)) {
            // After an earlier sibling's nextval, currval would be out of date.
            SequenceState before =
                    drawn.stream().allMatch(List::isEmpty)
                            ? sequences.state(schema)
                            : SequenceState.NONE;
            List<ForwardRequest> all = new ArrayList<>();
            for (int i = 0; i < statements.size(); i++) {
                all.add(
                        requests.of(
                                schema,
                                new InLeaf(fork.seed(), true, true),
                                List.of(statements.get(i).call()),
                                new SequenceState(before.current(), before.lastOid(), drawn.get(i)),
                                active.hiddenRows() + i * HIDDEN_ROWS_PER_SIBLING,
                                null,
                                null));
            }
            List<ForwardReply> replies = runAll(all);
            try {
                for (ForwardReply reply : replies) {
                    Candidate statement = statements.get(results.size());
                    // With a value left over, the later ones would have other values than in order.
                    if (!reply.sequences().drawn().isEmpty()
                            || !adopt(fork, reply, batch, schema)) {
                        statement.noteReturned(reply.ending());
                        break;
                    }
                    sequences.noteCurrent(reply.sequences());
                    results.add(
                            accept(
                                    statement,
                                    reply.results().getFirst(),
                                    node.env().node(),
                                    schema));
                }
            } finally {
                replies.subList(results.size(), replies.size()).stream()
                        .map(ForwardReply::delta)
                        .filter(Objects::nonNull)
                        .forEach(fork::discard);
            }
            node.count(results.size(), results.isEmpty());
            return results;
        } finally {
            writerId.endStatement(root, hasListed);
            drawn.subList(results.size(), drawn.size())
                    .reversed()
                    .forEach(unused -> sequences.putBack(unused, schema));
        }
    }

    private List<ForwardReply> runAll(List<ForwardRequest> all) {
        record Run(Promise<ForwardReply> reply, Trace trace) {}
        List<Run> runs = new ArrayList<>();
        for (ForwardRequest request : all) {
            Run run = new Run(new Promise<>(), Trace.current().fork());
            runs.add(run);
            node.env()
                    .tasks()
                    .start(
                            "sibling",
                            () -> {
                                try {
                                    run.reply()
                                            .complete(
                                                    run.trace().call(() -> node.runHere(request)));
                                } finally {
                                    run.reply()
                                            .complete(
                                                    ForwardReply.refusing(request, Ending.FAILED));
                                }
                            });
        }
        List<ForwardReply> replies = new ArrayList<>();
        for (Run run : runs) {
            // Each has a time limit.
            replies.add(run.reply().await());
            run.trace().join();
        }
        return replies;
    }

    private ForwardedResult accept(
            Candidate statement, ForwardReply.Result result, NodeId ranOn, Schema schema) {
        InternalTransaction root = active.current();
        if (statement.writes() && root != null && root.hasWrites()) {
            statement
                    .tables(schema)
                    .forEach(table ->
                            writerId.noteRows(root, Keys.ofIndex(table, table.primary()).start()));
        }
        deferred.addEncoded(result.checks(), statement.plan().physical().root());
        captured.addEncoded(result.changes());
        return statement.resultOf(result, ranOn);
    }

    private boolean adopt(Fork fork, ForwardReply reply, Batch batch, Schema schema) {
        ByteSlice delta = reply.delta();
        if (delta == null) {
            return false;
        }
        if (reply.results().isEmpty() || !batch.lockSequences(reply)) {
            fork.discard(delta);
            return false;
        }
        SessionFormat format = session.format();
        if (!fork.adopt(delta, encoded -> new ForwardedDuplicate(encoded, schema, format))) {
            return false;
        }
        batch.noteAdopted(reply);
        reply.addUsageTo(session.usage().tally());
        starter.adoptedLeaf(schema);
        active.skipHiddenRowsTo(reply.hiddenRows());
        return true;
    }

    private static List<KeyRange> rangesOf(List<Candidate> statements, Schema schema) {
        Set<Long> seen = new HashSet<>();
        List<KeyRange> ranges = new ArrayList<>();
        for (Candidate statement : statements) {
            for (TableDescriptor table : statement.tables(schema)) {
                if (seen.add(table.oid())) {
                    ranges.addAll(
                            Keys.ofTable(
                                    Check.present(
                                            schema.table(table.oid()),
                                            "a plan's table is in its schema")));
                }
            }
        }
        return ranges;
    }
}
