package io.quorate.sql.session.forward;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Clock;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.RoundTrips;
import io.quorate.common.env.Shortcut;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.ddl.lease.SchemaLeases;
import io.quorate.sql.ddl.lease.SchemaPin;
import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.exec.Forwardability;
import io.quorate.sql.exec.GatewayRuns;
import io.quorate.sql.internal.pipeline.Pipeline;
import io.quorate.sql.internal.pipeline.Pipeline.Upcoming;
import io.quorate.sql.lock.SessionLocks;
import io.quorate.sql.notify.SessionChannels;
import io.quorate.sql.plan.PhysicalPlan;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.explain.PlanReport;
import io.quorate.sql.sequence.SequenceCache.Values;
import io.quorate.sql.session.forward.TableLeaders.Location;
import io.quorate.sql.session.forward.TableLeaders.On;
import io.quorate.sql.session.forward.TableLeaders.Scattered;
import io.quorate.sql.session.forward.TableLeaders.Unknown;
import io.quorate.sql.session.prepared.ParameterValues;
import io.quorate.sql.session.prepared.StatementHandle;
import io.quorate.sql.session.runner.ForwardedResult;
import io.quorate.sql.session.runner.Forwarding;
import io.quorate.sql.session.runner.SessionSequences;
import io.quorate.sql.session.state.SessionScope;
import io.quorate.sql.session.transaction.ActiveTransaction;
import io.quorate.sql.session.transaction.TransactionBlock;
import io.quorate.sql.session.transaction.TransactionListener;
import io.quorate.sql.session.transaction.TransactionStarter;
import io.quorate.txn.internal.InternalTransaction;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides where the statements of a session run, and keeps the results of those that ran ahead of their turn.
///
/// | Tables are led by | A change that stands alone | Another statement | A pipeline |
/// |---|---|---|---|
/// | this node | here | here | here, one by one |
/// | one other node | [WholeForwarder] | in a leaf there | in one leaf there |
/// | several nodes | here | here | in sibling leaves here |
///
/// The transaction adopts a pipeline's writes all at once. That is safe because its statements follow without anything in
/// between but an error, which undoes them all.
public final class Forwarder implements TransactionListener {
    private static final Logger log = LoggerFactory.getLogger(Forwarder.class);

    private static final int STATEMENTS_MAX = 256;

    /// Each has a thread and a delegate.
    private static final int SIBLINGS_MAX = 64;

    /// A statement that draws more sequence values does not run beside others.
    private static final int SIBLING_VALUES_MAX = 256;

    private static final int PAUSE_MAX = 64;

    private final ForwardingNode node;
    private final SessionScope session;
    private final ActiveTransaction active;
    private final TransactionBlock block;
    private final TransactionStarter starter;
    private final SessionLocks locks;
    private final SessionChannels channels;
    private final RowStatements statements;
    private final SessionSequences sequences;
    private final SchemaLeases leases;

    private final BooleanSupplier hasOnePortal;
    private final Requests requests;
    private final WholeForwarder wholes;
    private final LeafForwarder leaves;
    private final Deque<Ahead> ahead = new ArrayDeque<>();
    private Pipeline pipeline = Pipeline.NONE;

    /// After a pipeline that came back early, so many statements run alone; and that number for the next time.
    private int pausedStatements;

    private int nextPause = 1;

    /// The plan that last ran here on scattered tables, and the sequence values that it drew; null until it has ended.
    private @Nullable CompiledPlan lastPlan;

    private @Nullable List<Values> lastValues;

    /// Of the last statement, if it runs here to save CPU time and its round trips are not reported yet.
    private @Nullable GatewayRuns measured;

    private long roundTripsBefore;

    /// Of the last statement, if it runs here and the tables of its routines are not reported yet.
    private @Nullable Forwardability observed;

    private record Ahead(String source, ForwardedResult result) {}

    /// @param hasOnePortal whether no other portal is open, which could read between the statements of a pipeline
    public Forwarder(
            ForwardingNode node,
            RowStatements statements,
            SessionSequences sequences,
            SchemaLeases leases,
            BooleanSupplier hasOnePortal) {
        this.node = node;
        this.statements = statements;
        this.sequences = sequences;
        this.leases = leases;

        this.hasOnePortal = hasOnePortal;
        session = statements.session();
        active = session.transactions().active();
        block = session.transactions().block();
        starter = session.transactions().starter();
        locks = session.transactions().locks();
        channels = session.transactions().channels();
        requests = new Requests(session);
        wholes = new WholeForwarder(node, session, sequences, requests);
        leaves = new LeafForwarder(node, session, sequences, leases, requests);
    }

    public void setPipeline(Pipeline following) {
        pipeline = following;
    }

    /// @param explain null unless the statement runs for EXPLAIN ANALYZE
    public Forwarding of(Invocation statement, PlanReport.@Nullable Format explain) {
        return (schema, standsAlone) ->
                ahead.isEmpty()
                        ? run(statement, schema, standsAlone, explain)
                        : takeAhead(statement.handle());
    }

    private ForwardedResult takeAhead(StatementHandle handle) {
        Ahead next = ahead.removeFirst();
        Check.that(
                next.source().equals(handle.source()),
                "a pipeline runs the statements that it announced");
        if (!handle.hasColumns(next.result().plan().physical().columns())) {
            throw SchemaPin.schemaChanged();
        }
        return next.result();
    }

    private @Nullable ForwardedResult run(
            Invocation invocation,
            Schema schema,
            boolean standsAlone,
            PlanReport.@Nullable Format explain) {
        if (block.isInRoutine()) {
            return null;
        }
        endMeasurement();
        if (!node.isEnabled() || !session.settings().forStatements().forwards()) {
            return null;
        }
        if (lastPlan != null && lastValues == null) {
            lastValues = sequences.endJournal();
        }
        CompiledPlan generic = statements.planner().genericPlanOf(invocation.handle(), schema);
        CompiledPlan plan =
                staysHere(generic, schema)
                        ? generic
                        : statements
                                .planner()
                                .variantOf(generic, invocation.handle(), invocation.values());

        ForwardedResult result = forward(invocation, plan, schema, standsAlone, explain);
        if (result == null && schema.temporaryNamespace() == null) {
            observed = plan.forwardability();
            session.nestedTables().start();
        }
        return result;
    }

    /// True spares estimating the values twice.
    private boolean staysHere(CompiledPlan generic, Schema schema) {
        return generic.physical().bySelectivity() != null
                && generic.physical().pruning() == null
                && node.leaders().of(generic, schema) instanceof On(NodeId leader)
                && leader.equals(node.env().node());
    }

    private @Nullable ForwardedResult forward(
            Invocation invocation,
            CompiledPlan plan,
            Schema schema,
            boolean standsAlone,
            PlanReport.@Nullable Format explain) {
        Location location = node.leaders().of(plan, schema);
        boolean looksAhead = !standsAlone && explain == null;
        boolean isWorthTrying =
                location instanceof On(NodeId leader)
                        ? !leader.equals(node.env().node())
                        : location instanceof Scattered && looksAhead;
        if (!isWorthTrying
                || !starter.mayForward(schema)
                || !requests.canDescribeSession()
                || !node.env().allows(Shortcut.FORWARD)) {
            return null;
        }
        Iterator<Upcoming> following = looksAhead ? following() : Collections.emptyIterator();
        Batch batch = new Batch(session, statements.planner(), schema);
        ForwardedResult result;
        if (!(location instanceof On(NodeId leader))) {
            result =
                    following.hasNext()
                            ? runAtOnce(invocation, plan, following, batch, schema)
                            : null;
        } else if (explain == null && !following.hasNext() && takesOneHopHere(plan)) {
            return null;
        } else {
            Candidate first = batch.check(invocation, plan);
            // Another session may just have reported that its routines use no table.
            if (first == null || first.tables().isEmpty()) {
                return null;
            }
            result =
                    standsAlone && first.writes()
                            ? runWhole(first, leader, schema, explain)
                            : runInLeaf(first, following, batch, leader, schema, explain);
        }
        if (result == null) {
            Cancellation.check();
        }
        return result;
    }

    private Iterator<Upcoming> following() {
        if (pausedStatements > 0) {
            pausedStatements--;
            return Collections.emptyIterator();
        }
        return hasOnePortal.getAsBoolean() && node.env().allows(Shortcut.RUN_AHEAD)
                ? pipeline.following(node.pipelineWaitNanos())
                : Collections.emptyIterator();
    }

    /// A read or lock of one key is a lighter request than a forwarded statement.
    private boolean takesOneHopHere(CompiledPlan plan) {
        if (plan.forwardability().nested().ranStatements()) {
            return false;
        }
        InternalTransaction open = active.current();
        boolean hasStarted = open != null && open.startedAt() != null;
        if (plan.isPointQuery() && !plan.physical().writes()) {
            return starter.mayReadNewest() ? leases.wasConfirmedLately() : hasStarted;
        }
        if (!hasStarted || !plan.gatewayRuns().claim()) {
            return false;
        }
        measured = plan.gatewayRuns();
        roundTripsBefore = RoundTrips.soFar();
        return true;
    }

    private void endMeasurement() {
        if (observed != null) {
            observed.noteNested(session.nestedTables().end());
            observed = null;
        }
        if (measured != null) {
            measured.record(RoundTrips.soFar() - roundTripsBefore);
            measured = null;
        }
    }

    private @Nullable ForwardedResult runWhole(
            Candidate statement,
            NodeId leader,
            Schema schema,
            PlanReport.@Nullable Format explain) {
        // Queued notifications commit with the statement, and only within the lease of advisory
        // locks.
        return channels.mark() == 0
                        && !locks.holdsAdvisoryLocks()
                        && node.env().allows(Shortcut.FORWARD_COMMIT)
                ? wholes.run(statement, leader, schema, explain)
                : null;
    }

    private @Nullable ForwardedResult runInLeaf(
            Candidate first,
            Iterator<Upcoming> following,
            Batch batch,
            NodeId leader,
            Schema schema,
            PlanReport.@Nullable Format explain) {
        if (!batch.add(first)) {
            return null;
        }
        On there = new On(leader);
        extend(
                batch,
                following,
                STATEMENTS_MAX,
                next -> there.equals(node.leaders().of(next, schema)),
                schema);
        return keep(batch, leaves.runOn(leader, batch, schema, explain));
    }

    private @Nullable ForwardedResult runAtOnce(
            Invocation invocation,
            CompiledPlan plan,
            Iterator<Upcoming> following,
            Batch batch,
            Schema schema) {
        // The first locks choose the primary key, and the first run of a plan shows which sequences
        // it draws from.
        boolean mayWrite = node.leaves().hasPrimary(starter.forLeaves(schema)) && lastPlan != null;
        Predicate<CompiledPlan> isWanted =
                each ->
                        (mayWrite || !each.physical().writes())
                                && !each.forwardability().nested().ranStatements()
                                && !(node.leaders().of(each, schema) instanceof Unknown);
        Candidate first = isWanted.test(plan) ? batch.check(invocation, plan) : null;
        ForwardedResult result = null;
        if (first != null && batch.add(first)) {
            extend(batch, following, SIBLINGS_MAX, isWanted, schema);
            List<List<Values>> drawn = drawAhead(batch, schema);
            batch.keepFirst(drawn.size());
            result =
                    keep(
                            batch,
                            drawn.isEmpty() ? List.of() : leaves.runAtOnce(batch, drawn, schema));
        }
        if (result == null) {
            lastPlan = plan;
            lastValues = null;
            sequences.startJournal();
        }
        return result;
    }

    /// The sequence values of the first so many statements; none if only one could run.
    private List<List<Values>> drawAhead(Batch batch, Schema schema) {
        List<Candidate> all = batch.statements();
        List<Values> used =
                lastPlan != null && lastValues != null && insertsFixedRows(lastPlan.physical())
                        ? lastValues
                        : List.of();
        if (all.size() < 2 || used.stream().mapToLong(Values::count).sum() > SIBLING_VALUES_MAX) {
            return List.of();
        }
        if (!used.isEmpty()) {
            all = beforeDrawUnderLock(all);
        }
        int runs = (int) all.stream().filter(each -> each.plan() == lastPlan).count();
        Iterator<List<Values>> values = sequences.drawAhead(used, runs, schema).iterator();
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
            Candidate each = all.get(i);
            if (each.plan() != lastPlan) {
                hasLocked |=
                        each.writes()
                                && !(each.plan().physical().root() instanceof PlanNode.Insert insert
                                        && insert.conflict() == null);
            } else if (hasLocked) {
                return all.subList(0, i);
            }
        }
        return all;
    }

    /// Whether every run draws as many sequence values, and before it locks a row.
    private static boolean insertsFixedRows(PhysicalPlan plan) {
        return plan.root() instanceof PlanNode.Insert insert
                && (insert.conflict() == null
                        || insert.conflict().values().stream()
                                .noneMatch(value -> Exprs.isVolatile(value.expr())))
                && (insert.input() instanceof PlanNode.Project project
                                ? project.input()
                                : insert.input())
                        instanceof PlanNode.Values;
    }

    /// Adds statements of the pipeline until one cannot go with the others.
    private void extend(
            Batch batch,
            Iterator<Upcoming> following,
            int countMax,
            Predicate<CompiledPlan> isWanted,
            Schema schema) {
        // Waiting for them and planning them counts against the first one's timeout.
        Clock clock = node.env().clock();
        long untilNanos = clock.nanos() + TimeUnit.MILLISECONDS.toNanos(requests.limitMillis());
        try {
            while (batch.statements().size() < countMax
                    && clock.nanos() - untilNanos < 0
                    && following.hasNext()) {
                Candidate next = candidateOf(following.next(), batch, isWanted, schema);
                if (next == null || !batch.add(next)) {
                    return;
                }
            }
        } catch (QuorateException early) {
            Cancellation.check();
            log.debug("a later statement will fail in its turn reason=\"{}\"", early.message());
        }
    }

    private @Nullable Candidate candidateOf(
            Upcoming upcoming, Batch batch, Predicate<CompiledPlan> isWanted, Schema schema) {
        long bytes = upcoming.sql().length();
        for (ByteSlice value : upcoming.values()) {
            bytes += value == null ? 0 : value.length();
        }
        if (bytes > Candidate.BYTES_MAX) {
            return null;
        }
        StatementHandle handle =
                upcoming.prepared() instanceof StatementHandle prepared
                        ? prepared
                        : statements.prepare(upcoming.sql(), upcoming.parameterTypes(), false);
        CompiledPlan plan =
                handle == null ? null : statements.planner().validPlanOf(handle, schema);
        if (handle == null
                || plan == null
                || handle.parameters().size() != upcoming.values().size()) {
            return null;
        }
        @Nullable Object[] values =
                handle.parameters().isEmpty()
                        ? handle.literals()
                        : handle.values(
                                ParameterValues.decode(
                                        handle.parameters(),
                                        upcoming.values(),
                                        upcoming.binary(),
                                        session.format()));
        Invocation invocation = new Invocation(handle, values, upcoming.rowsMax());
        CompiledPlan pruned = statements.planner().variantOf(plan, handle, invocation.values());
        return isWanted.test(pruned) ? batch.check(invocation, pruned) : null;
    }

    /// Returns the first result, and keeps the others for their statements.
    private @Nullable ForwardedResult keep(Batch batch, List<ForwardedResult> results) {
        List<Candidate> sent = batch.statements();
        for (int i = 1; i < results.size(); i++) {
            ahead.add(new Ahead(sent.get(i).handle().source(), results.get(i)));
        }
        if (sent.size() > 1 && 4 * results.size() < sent.size() + 4) {
            pausedStatements = nextPause - 1;
            nextPause = Math.min(2 * nextPause, PAUSE_MAX);
        }
        batch.keepFirst(results.size());
        batch.releaseUnused();
        return results.isEmpty() ? null : results.getFirst();
    }

    /// At a Sync, or the end of a simple query.
    public void endRequest() {
        endMeasurement();
        if (lastPlan != null && lastValues == null) {
            lastValues = sequences.endJournal();
        }
        sequences.dropUnused();
    }

    /// After an error: the statements that ran ahead are undone with the one that failed.
    public void dropAhead() {
        ahead.clear();
        // It may have failed before it reached all its tables.
        observed = null;
        session.nestedTables().clear();
    }

    @Override
    public void beforeCommit() {
        endMeasurement();
        Check.that(ahead.isEmpty(), "a pipeline runs the statements that it announced");
    }

    @Override
    public void endTransaction(boolean committed) {
        ahead.clear();
        pausedStatements = 0;
        nextPause = 1;
        lastPlan = null;
        lastValues = null;
    }

    @Override
    public void release(int savepointsLeft) {
        // No statement is ahead of a RELEASE.
    }

    @Override
    public void rollbackTo(int savepointsBefore) {
        ahead.clear();
    }
}
