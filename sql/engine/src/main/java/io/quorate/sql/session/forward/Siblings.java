package io.quorate.sql.session.forward;

import io.quorate.common.env.Promise;
import io.quorate.common.env.Trace;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.sequence.SequenceCache.Values;
import io.quorate.sql.session.forward.ForwardReply.Ran;
import io.quorate.sql.session.forward.ForwardReply.Result;
import io.quorate.sql.session.forward.ForwardReply.Returned;
import io.quorate.sql.session.forward.ForwardRequest.InLeaf;
import io.quorate.sql.session.runner.SequenceState;
import io.quorate.sql.session.runner.SessionSequences;
import io.quorate.sql.session.state.SessionScope;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Runs the statements of a pipeline at the same time, each as a request to a delegate on this node,
/// so that their calls to the regions overlap. The leaves read one snapshot, and are adopted in order
/// until one depends on an earlier one. Their sequence values are drawn ahead, in order.
final class Siblings {
    /// The most siblings. Each has a thread and a delegate.
    static final int COUNT_MAX = 64;

    /// A statement that draws more sequence values does not run beside others.
    private static final int VALUES_MAX = 256;

    /// How many rows without a primary key a sibling can number before it meets the next one's.
    private static final int HIDDEN_ROWS_EACH = 64;

    private final ForwardingNode node;
    private final SessionScope session;
    private final SessionSequences sequences;
    private final RequestSender sender;

    /// The plan that last ran here in place of siblings, and once it has ended the values it drew.
    private @Nullable CompiledPlan lastPlan;

    private @Nullable List<Values> lastValues;

    Siblings(
            ForwardingNode node,
            SessionScope session,
            SessionSequences sequences,
            RequestSender sender) {
        this.node = node;
        this.session = session;
        this.sequences = sequences;
        this.sender = sender;
    }

    /// Returns the test for the plans that can join a batch of siblings now.
    Predicate<CompiledPlan> suitedPlans(Batch batch) {
        // The first locks choose the primary key, and the first run of a plan shows which sequences
        // it draws from.
        boolean mayWrite =
                node.leaves().hasPrimary(session.transactions().starter().forLeaves(batch.schema()))
                        && lastPlan != null;
        return plan ->
                (mayWrite || !plan.physical().writes())
                        && !plan.forwardability().nested().ranStatements();
    }

    /// Returns the results of the first statements, which the transaction has adopted.
    ///
    /// @param first the plan of the first statement, which runs here next if there are no results
    List<Result> run(Batch batch, CompiledPlan first) {
        List<List<Values>> drawn = drawAhead(batch);
        batch.keepFirst(drawn.size());
        List<Result> results = new ArrayList<>();
        try {
            if (!drawn.isEmpty()) {
                runInLeaves(batch, drawn, results);
            }
        } finally {
            drawn.subList(results.size(), drawn.size())
                    .reversed()
                    .forEach(unused -> sequences.putBack(unused, batch.schema()));
        }
        if (results.isEmpty()) {
            lastPlan = first;
            lastValues = null;
            sequences.startJournal();
        }
        return results;
    }

    private void runInLeaves(Batch batch, List<List<Values>> drawn, List<Result> results) {
        try (LeafFork fork = new LeafFork(node, session, batch)) {
            List<ForwardReply> replies = runAll(requests(batch, fork.open(), drawn));
            try {
                for (ForwardReply reply : replies) {
                    if (reply instanceof Returned returned) {
                        batch.noteRefusal(results.size(), returned.why());
                    }
                    // With a value left over, the later ones would have other values than in order.
                    if (!(reply instanceof Ran ran)
                            || !ran.remains().sequences().drawn().isEmpty()
                            || !fork.adopt(ran)) {
                        break;
                    }
                    sequences.noteCurrent(ran.remains().sequences());
                    sender.accept(ran);
                    results.add(ran.results().getFirst());
                }
            } finally {
                replies.subList(results.size(), replies.size()).forEach(fork::discard);
            }
        }
        if (results.isEmpty()) {
            node.countReturned();
        }
    }

    private List<ForwardRequest> requests(Batch batch, InLeaf all, List<List<Values>> drawn) {
        // After an earlier sibling's nextval, currval would be out of date.
        SequenceState before =
                drawn.stream().allMatch(List::isEmpty)
                        ? sequences.state(batch.schema())
                        : SequenceState.NONE;
        List<ForwardRequest> requests = new ArrayList<>();
        for (int i = 0; i < drawn.size(); i++) {
            int hiddenRows = all.hiddenRows() + i * HIDDEN_ROWS_EACH;
            requests.add(
                    sender.request(
                            batch,
                            List.of(batch.statements().get(i).call()),
                            new InLeaf(all.seed(), true, true, hiddenRows, all.transactionId()),
                            new SequenceState(before.current(), before.lastOid(), drawn.get(i)),
                            null,
                            null));
        }
        return requests;
    }

    private List<ForwardReply> runAll(List<ForwardRequest> requests) {
        record Run(Promise<ForwardReply> reply, Trace trace) {}
        List<Run> runs = new ArrayList<>();
        for (ForwardRequest request : requests) {
            Run run = new Run(new Promise<>(), Trace.current().fork());
            runs.add(run);
            Runnable sibling =
                    () -> {
                        try {
                            run.reply().complete(run.trace().call(() -> node.runHere(request)));
                        } finally {
                            run.reply().complete(ForwardReply.declined(request.sequences()));
                        }
                    };
            node.env().tasks().start("sibling", sibling);
        }
        List<ForwardReply> replies = new ArrayList<>();
        for (Run run : runs) {
            // Each has a time limit.
            replies.add(run.reply().await());
            run.trace().join();
        }
        return replies;
    }

    /// Draws the sequence values of the first statements; of none if only one could run.
    private List<List<Values>> drawAhead(Batch batch) {
        List<Candidate> all = batch.statements();
        List<Values> used =
                lastPlan != null && lastValues != null && insertsFixedRows(lastPlan)
                        ? lastValues
                        : List.of();
        if (all.size() < 2 || used.stream().mapToLong(Values::count).sum() > VALUES_MAX) {
            return List.of();
        }
        if (!used.isEmpty()) {
            all = beforeDrawUnderLock(all);
        }
        int runs = (int) all.stream().filter(each -> each.plan() == lastPlan).count();
        Iterator<List<Values>> values = sequences.drawAhead(used, runs, batch.schema()).iterator();
        List<List<Values>> drawn = new ArrayList<>();
        for (Candidate each : all) {
            if (each.plan() == lastPlan && !values.hasNext()) {
                break;
            }
            drawn.add(each.plan() == lastPlan ? values.next() : List.of());
        }
        return drawn;
    }

    /// The statements before the first that draws after another has locked rows. Its values must wait for those locks.
    private List<Candidate> beforeDrawUnderLock(List<Candidate> all) {
        boolean hasLocked = false;
        for (int i = 0; i < all.size(); i++) {
            CompiledPlan plan = all.get(i).plan();
            if (plan != lastPlan) {
                boolean onlyInserts =
                        plan != null
                                && plan.physical().root() instanceof PlanNode.Insert insert
                                && insert.conflict() == null;
                hasLocked |= all.get(i).writes() && !onlyInserts;
            } else if (hasLocked) {
                return all.subList(0, i);
            }
        }
        return all;
    }

    /// Whether every run draws as many sequence values, and before it locks a row.
    private static boolean insertsFixedRows(CompiledPlan plan) {
        return plan.physical().root() instanceof PlanNode.Insert insert
                && (insert.conflict() == null
                        || insert.conflict().values().stream()
                                .noneMatch(value -> Exprs.isVolatile(value.expr())))
                && (insert.input() instanceof PlanNode.Project project
                                ? project.input()
                                : insert.input())
                        instanceof PlanNode.Values;
    }

    /// Notes the values that the last statement drew, if it ran here in place of siblings.
    void endStatement() {
        if (lastPlan != null && lastValues == null) {
            lastValues = sequences.endJournal();
        }
    }

    void endTransaction() {
        lastPlan = null;
        lastValues = null;
    }
}
