package io.quorate.sql.session.forward;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Shortcut;
import io.quorate.common.env.Trace;
import io.quorate.common.error.QuorateException;
import io.quorate.common.error.Restart;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.ddl.lease.SchemaPin;
import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.exec.Forwardability;
import io.quorate.sql.exec.NestedTables;
import io.quorate.sql.exec.route.PlanKeys;
import io.quorate.sql.function.CallContext;
import io.quorate.sql.internal.pipeline.Pipeline;
import io.quorate.sql.internal.pipeline.Pipeline.Upcoming;
import io.quorate.sql.lock.SessionLocks;
import io.quorate.sql.nested.PartSender;
import io.quorate.sql.notify.SessionChannels;
import io.quorate.sql.plan.PhysicalPlan;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.explain.PlanReport;
import io.quorate.sql.sequence.SequenceCache.Values;
import io.quorate.sql.session.forward.KeyLeaders.Home;
import io.quorate.sql.session.prepared.ParameterValues;
import io.quorate.sql.session.prepared.StatementHandle;
import io.quorate.sql.session.runner.Fact;
import io.quorate.sql.session.runner.ForwardedResult;
import io.quorate.sql.session.runner.Forwarding;
import io.quorate.sql.session.runner.Route;
import io.quorate.sql.session.runner.Router;
import io.quorate.sql.session.runner.RowStatement;
import io.quorate.sql.session.runner.SessionSequences;
import io.quorate.sql.session.state.NoticeQueue;
import io.quorate.sql.session.state.SessionScope;
import io.quorate.sql.session.transaction.ActiveTransaction;
import io.quorate.sql.session.transaction.TransactionBlock;
import io.quorate.sql.session.transaction.TransactionListener;
import io.quorate.sql.session.transaction.TransactionStarter;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.api.LockMode;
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
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds the leader of a statement's keys, and sends the statement where its [Route] says. It takes the rest of a pipeline along,
/// and keeps the results of those statements until their turn. A pipeline runs in one leaf on another node if that leads nearly
/// all its keys, and otherwise in sibling leaves here.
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

    /// A pipeline takes so many statements along that have keys elsewhere. They cost calls from that node, one after the other.
    private static final int STRANGERS_MAX = 4;

    /// A part of a pipeline gets a leaf of its own from this length on. Shorter ones wait less as siblings.
    private static final int PART_STATEMENTS_MIN = 8;

    /// A pipeline was worth sending if at least one in so many of its statements ran ahead of its turn.
    private static final int SENT_PER_AHEAD_MAX = 4;

    private final ForwardingNode node;
    private final Router router;
    private final SessionScope session;
    private final ActiveTransaction active;
    private final TransactionBlock block;
    private final TransactionStarter starter;
    private final SessionLocks locks;
    private final SessionChannels channels;
    private final RowStatements statements;
    private final SessionSequences sequences;

    private final BooleanSupplier hasOnePortal;
    private final BooleanSupplier hasCursor;
    private final BooleanSupplier hasUpdatableCursor;
    private final Requests requests;
    private final WholeForwarder wholes;
    private final LeafForwarder leaves;
    private final RoutineForwarder routines;
    private final PartForwarder parts;
    private final Deque<Ahead> ahead = new ArrayDeque<>();
    private Pipeline pipeline = Pipeline.NONE;

    /// Whether a pipeline of this transaction has come back early. The rest of a second one runs one by one, so that statements that
    /// depend on each other are not sent again and again.
    private boolean hasReturnedEarly;

    /// So many of the next statements run without looking ahead.
    private int statementsAlone;

    /// The plan that last ran here on scattered tables, and the sequence values that it drew; null until it has ended.
    private @Nullable CompiledPlan lastPlan;

    private @Nullable List<Values> lastValues;

    /// The last statement, if it runs here and what its routines use is not reported yet.
    private @Nullable Located observed;

    /// @param home null if no one node leads its keys
    /// @param nested what its routines are expected to use. It is read once, since other sessions update the plan's
    private record Located(
            Invocation invocation, CompiledPlan plan, @Nullable Home home, NestedTables nested) {
        Located(Invocation invocation, CompiledPlan plan, @Nullable Home home) {
            this(invocation, plan, home, plan.forwardability().nested());
        }

        boolean isAt(NodeId node) {
            return home != null && home.node().equals(node);
        }
    }

    private record Ahead(String source, ForwardedResult result) {}

    /// @param hasOnePortal whether no other portal is open, which could read between the statements of a pipeline
    /// @param hasCursor whether a cursor is open, which a routine could name
    /// @param hasUpdatableCursor whether a cursor is open that must learn of deleted and moved rows
    public Forwarder(
            ForwardingNode node,
            RowStatements statements,
            SessionSequences sequences,
            NoticeQueue notices,
            BooleanSupplier hasOnePortal,
            BooleanSupplier hasCursor,
            BooleanSupplier hasUpdatableCursor) {
        this.node = node;
        this.statements = statements;
        this.sequences = sequences;

        this.hasOnePortal = hasOnePortal;
        this.hasCursor = hasCursor;
        this.hasUpdatableCursor = hasUpdatableCursor;
        session = statements.session();
        active = session.transactions().active();
        block = session.transactions().block();
        starter = session.transactions().starter();
        locks = session.transactions().locks();
        channels = session.transactions().channels();
        router = new Router(session.transactions(), node.env());
        requests = new Requests(session);
        wholes = new WholeForwarder(node, session, sequences, requests);
        leaves = new LeafForwarder(node, session, sequences, requests);
        routines = new RoutineForwarder(node, session, sequences, notices, requests, wholes);
        parts =
                new PartForwarder(
                        node,
                        session,
                        routines,
                        () ->
                                isSwitchedOn()
                                        && allowsRoutineRun(session.schema())
                                        && canDelegate(session.schema()));
    }

    public PartSender partSender() {
        return parts;
    }

    public void setPipeline(Pipeline following) {
        pipeline = following;
    }

    /// @param explain null unless the statement runs for EXPLAIN ANALYZE
    public Forwarding of(Invocation invocation, PlanReport.@Nullable Format explain) {
        if (block.isInRoutine()) {
            return Forwarding.NONE;
        }
        return new Forwarding() {
            @Override
            public @Nullable ForwardedResult run(Schema schema, RowStatement statement) {
                if (routines.isWatching()) {
                    return move(invocation, statement, explain);
                }
                return ahead.isEmpty()
                        ? runNext(invocation, statement, schema, explain)
                        : takeAhead(invocation.handle());
            }

            @Override
            public void keepHere() {
                routines.keepHere();
            }

            @Override
            public void end() {
                routines.endStatement();
            }

            @Override
            public @Nullable Route predict(Schema schema, RowStatement statement) {
                return isEnabled()
                        ? predictRoute(locate(invocation, schema), statement, schema)
                        : null;
            }
        };
    }

    private boolean isEnabled() {
        return !block.isInRoutine() && isSwitchedOn();
    }

    private boolean isSwitchedOn() {
        return node.isEnabled() && session.settings().forStatements().forwards();
    }

    private @Nullable Route predictRoute(Located located, RowStatement statement, Schema schema) {
        noteFacts(located, statement, schema, false);
        Route route = router.route(statement, located.plan());
        if (route.place().is(Route.Place.GATEWAY)) {
            return null;
        }
        Batch batch = new Batch(session, statements.planner(), schema);
        if (batch.candidateOf(located.invocation(), located.plan(), located.nested()) == null) {
            statement.note(Fact.FORWARDING_FAILED);
            return null;
        }
        return route;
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

    private @Nullable ForwardedResult runNext(
            Invocation invocation,
            RowStatement statement,
            Schema schema,
            PlanReport.@Nullable Format explain) {
        endLastStatement();
        if (!isEnabled()) {
            return null;
        }
        Located located = locate(invocation, schema);
        ForwardedResult result = forward(located, statement, schema, explain);
        if (result == null) {
            observe(located, schema);
        }
        return result;
    }

    private void endLastStatement() {
        endObservation();
        if (lastPlan != null && lastValues == null) {
            lastValues = sequences.endJournal();
        }
    }

    /// Before a statement runs here.
    private void observe(Located statement, Schema schema) {
        if (schema.temporaryNamespace() != null) {
            return;
        }
        observed = statement;
        session.nestedTables().start();
        if (statement.plan().mayRunVolatileRoutine()
                && !statement.isAt(node.env().node())
                && canMove(statement.invocation(), statement.plan(), schema)) {
            routines.watch(statement.invocation().handle());
        }
    }

    /// Runs a DO or CALL, which begins here and may move. Returns its rows.
    public List<@Nullable Object[]> runRoutine(
            Invocation invocation, Supplier<List<@Nullable Object[]>> here) {
        if (!isEnabled()) {
            return here.get();
        }
        endLastStatement();
        boolean standsAlone = block.standsAlone();
        try {
            List<@Nullable Object[]> rows = null;
            while (rows == null) {
                rows = runWatched(invocation, here);
                rows = rows == null ? moveRoutine(invocation, standsAlone) : rows;
            }
            return rows;
        } finally {
            session.nestedTables().clear();
            routines.endStatement();
        }
    }

    /// Null if it is to move.
    private @Nullable List<@Nullable Object[]> runWatched(
            Invocation invocation, Supplier<List<@Nullable Object[]>> here) {
        if (canMove(invocation, null, session.schema())) {
            session.nestedTables().start();
            routines.watch(invocation.handle());
        }
        try {
            List<@Nullable Object[]> rows = here.get();
            if (routines.isWatching()) {
                routines.noteSuited(invocation.handle());
            }
            return rows;
        } catch (QuorateException error) {
            if (Restart.of(error) != Restart.NEEDS_LEADER) {
                throw error;
            }
            Trace.current().addRestart(node.env(), error);
            return null;
        }
    }

    /// Null if it has to run here after all, as for the next.
    private @Nullable List<@Nullable Object[]> moveRoutine(
            Invocation invocation, boolean standsAlone) {
        StatementHandle handle = invocation.handle();
        Home home = routines.undo();
        NestedTables used = session.nestedTables().end();
        Schema schema = session.schema();
        if (!canMove(invocation, null, schema)) {
            return null;
        }
        boolean commits = standsAlone && canDelegateCommit() && routines.suitsReceipt(null);
        ForwardReply reply =
                routines.send(
                        handle,
                        new RoutineCall(
                                Candidate.callOf(invocation, null, used),
                                null,
                                commits,
                                home,
                                schema,
                                null));
        if (reply == null || reply.results().isEmpty()) {
            return null;
        }
        routines.noteSuited(handle);
        ForwardReply.Result result = reply.results().getFirst();
        List<@Nullable Object[]> rows = new ArrayList<>(1);
        RowBytes.read(RowBytes.typesOf(handle), result.rowCount(), result.rows())
                .forEachRemaining(rows::add);
        return rows;
    }

    private @Nullable ForwardedResult move(
            Invocation invocation, RowStatement statement, PlanReport.@Nullable Format explain) {
        Home home = routines.undo();
        endObservation();
        Schema schema = session.schema();
        Located located = locate(invocation, schema);
        CompiledPlan plan = located.plan();
        if (canMove(invocation, plan, schema)) {
            boolean commits =
                    statement.has(Fact.STANDS_ALONE)
                            && canDelegateCommit()
                            && routines.suitsReceipt(plan);
            Candidate moved =
                    new Candidate(
                            invocation.handle(),
                            plan,
                            Candidate.callOf(invocation, plan, located.nested()));
            ForwardedResult result = sendRoutine(moved, commits, home, schema, explain);
            if (result != null) {
                statement.movedTo(commits ? Route.Place.WHOLE : Route.Place.LEAF);
                return result;
            }
        }
        statement.note(Fact.FORWARDING_FAILED);
        observe(located, schema);
        return null;
    }

    private @Nullable ForwardedResult sendRoutine(
            Candidate statement,
            boolean commits,
            Home home,
            Schema schema,
            PlanReport.@Nullable Format explain) {
        ForwardReply reply =
                routines.send(
                        statement.handle(),
                        new RoutineCall(
                                statement.call(),
                                statement.plan(),
                                commits,
                                home,
                                schema,
                                explain));
        if (reply == null) {
            return null;
        }
        statement.notePlacement(reply);
        if (reply.results().isEmpty()) {
            statement.noteReturned(reply.ending());
            return null;
        }
        return statement.resultOf(reply.results().getFirst(), home.node());
    }

    /// @param plan null for DO and CALL
    private boolean canMove(Invocation invocation, @Nullable CompiledPlan plan, Schema schema) {
        return allowsRoutineRun(schema)
                && canDelegate(schema)
                && Candidate.canSend(invocation, plan, schema, session.format())
                && (plan == null
                        || (!plan.physical().access().readsSystemViews()
                                && plan.forwardability().readsAlike(session.format())));
    }

    private boolean allowsRoutineRun(Schema schema) {
        return routines.isAvailable(schema) && !hasCursor.getAsBoolean();
    }

    private Located locate(Invocation invocation, Schema schema) {
        CompiledPlan generic = statements.planner().genericPlanOf(invocation.handle(), schema);
        if (generic.physical().bySelectivity() != null && generic.physical().pruning() == null) {
            // This spares a local statement estimating its values twice.
            Located early = new Located(invocation, generic, homeOf(generic, invocation));
            if (early.isAt(node.env().node())) {
                return early;
            }
        }
        CompiledPlan plan =
                statements.planner().variantOf(generic, invocation.handle(), invocation.values());
        return new Located(invocation, plan, homeOf(plan, invocation));
    }

    private @Nullable Home homeOf(CompiledPlan plan, Invocation invocation) {
        Forwardability known = plan.forwardability();
        if (!known.isSuited()) {
            return null;
        }
        PlanKeys ofRoutines = known.routineKeys();
        return node.leaders()
                .of(
                        ofRoutines == null ? known.keys() : ofRoutines,
                        invocation.values(),
                        session.callsBeforeStatement());
    }

    private @Nullable ForwardedResult forward(
            Located located,
            RowStatement statement,
            Schema schema,
            PlanReport.@Nullable Format explain) {
        NodeId self = node.env().node();
        boolean looksAhead =
                !statement.has(Fact.STANDS_ALONE)
                        && explain == null
                        && usesTables(located)
                        && !staysWithin(self, located);
        noteFacts(located, statement, schema, looksAhead);
        // Looking ahead may wait for the client, so it is done only where it can change the route.
        Iterator<Upcoming> following =
                looksAhead && !statement.has(Fact.BOUND_TO_SESSION)
                        ? following()
                        : Collections.emptyIterator();
        statement.noteIf(following.hasNext(), Fact.PIPELINED);

        Route route = router.route(statement, located.plan());
        if (route.place().is(Route.Place.GATEWAY)) {
            return null;
        }
        ForwardedResult result =
                route.place().is(Route.Place.PIPELINE)
                        ? runPipeline(
                                located,
                                statement.has(Fact.LED_BY_OTHER_NODE) ? located.home() : null,
                                following,
                                schema)
                        : runAlone(located, route, schema, explain);
        if (result == null) {
            statement.note(Fact.FORWARDING_FAILED);
            Cancellation.check();
        }
        return result;
    }

    /// Notes where the statement's keys are and, if it could leave this node, what else its route depends on.
    private void noteFacts(
            Located located, RowStatement statement, Schema schema, boolean looksAhead) {
        Home home = located.home();
        if (home == null) {
            statement.note(Fact.NO_SINGLE_LEADER);
        } else if (located.isAt(node.env().node())) {
            statement.note(Fact.LED_HERE);
        } else if (node.runsOtherRelease(home.node())) {
            statement.note(Fact.LED_BY_OTHER_RELEASE);
        } else {
            statement.note(Fact.LED_BY_OTHER_NODE);
            statement.noteIf(located.nested().ranStatements(), Fact.ROUTINES_RUN_STATEMENTS);
            statement.noteIf(located.nested().writes(), Fact.ROUTINES_WRITE);
            statement.noteIf(
                    node.leaves().leadsOracle(home.node())
                            && needsTimestamp(statement, located.plan()),
                    Fact.NEEDS_TIMESTAMP_FROM_LEADER);
            statement.noteIf(
                    statement.has(Fact.STANDS_ALONE) && !canDelegateCommit(),
                    Fact.COMMIT_BOUND_TO_SESSION);
        }
        if (looksAhead || statement.has(Fact.LED_BY_OTHER_NODE)) {
            statement.noteIf(!canDelegate(schema), Fact.BOUND_TO_SESSION);
        }
    }

    private boolean canDelegate(Schema schema) {
        return starter.mayForward(schema)
                && !hasUpdatableCursor.getAsBoolean()
                && requests.canDescribeSession()
                && node.env().allows(Shortcut.FORWARD);
    }

    private boolean canDelegateCommit() {
        return channels.mark() == 0
                && !locks.holdsAdvisoryLocks()
                && node.env().allows(Shortcut.FORWARD_COMMIT);
    }

    private static boolean usesTables(Located statement) {
        Forwardability known = statement.plan().forwardability();
        return statement.home() != null
                || (known.isSuited() && (!known.keys().isEmpty() || known.usesReferenceTable()));
    }

    private Iterator<Upcoming> following() {
        if (statementsAlone > 0) {
            statementsAlone--;
            return Collections.emptyIterator();
        }
        return hasOnePortal.getAsBoolean() && node.env().allows(Shortcut.RUN_AHEAD)
                ? pipeline.following(node.pipelineWaitNanos())
                : Collections.emptyIterator();
    }

    /// Whether a statement on one key would need a call to the oracle for itself alone, if it ran here.
    private boolean needsTimestamp(RowStatement statement, CompiledPlan plan) {
        InternalTransaction open = active.current();
        if (open != null && open.startedAt() != null) {
            return false;
        }
        if (plan.isPointQuery()) {
            return !starter.mayReadNewest();
        }
        boolean takesSpare =
                plan.locksOneKey()
                        && !plan.forwardability().isPlainInsert()
                        && !statement.has(Fact.STANDS_ALONE);
        return !(takesSpare && node.leaves().expectSpareStart());
    }

    /// Notes the tables that the routines of the last statement used, and their keys unless those were where they were expected.
    private void endObservation() {
        Located last = observed;
        if (last == null) {
            return;
        }
        observed = null;
        Forwardability known = last.plan().forwardability();
        List<PlanKeys.Run> runs = session.nestedTables().runs();
        known.noteNested(session.nestedTables().end());
        if (!runs.isEmpty() && known.keys().isEmpty()) {
            CallContext calls = session.callsBeforeStatement();
            Home actual = node.leaders().of(runs, calls);
            if (known.routineKeys() == null || (actual != null && !last.isAt(actual.node()))) {
                known.setRoutineKeys(
                        known.keys().withRoutines(runs, last.invocation().values(), calls));
            }
        }
    }

    private @Nullable ForwardedResult runAlone(
            Located statement, Route route, Schema schema, PlanReport.@Nullable Format explain) {
        Home home = Check.present(statement.home(), "another node leads its keys");
        Batch batch = new Batch(session, statements.planner(), schema);
        Candidate only = batch.check(statement.invocation(), statement.plan(), statement.nested());
        if (only == null) {
            return null;
        }
        if ((statement.nested().ranStatements() || statement.plan().triggers().likelyWrite())
                && allowsRoutineRun(schema)
                && routines.hasCheapSeed()) {
            boolean commits =
                    route.place().is(Route.Place.WHOLE) && routines.suitsReceipt(only.plan());
            return sendRoutine(only, commits, home, schema, explain);
        }
        if (route.place().is(Route.Place.WHOLE)) {
            return wholes.run(only, route, home, schema, explain);
        }
        return batch.add(only) ? keep(batch, leaves.runOn(home, batch, schema, explain)) : null;
    }

    /// Sends the statements to the first one's node if nearly all belong there, or a long first part does.
    ///
    /// @param home of the first; null if that is no other node
    private @Nullable ForwardedResult runPipeline(
            Located first, @Nullable Home home, Iterator<Upcoming> following, Schema schema) {
        Lookahead all = new Lookahead(first, following, schema);
        Batch batch = new Batch(session, statements.planner(), schema);
        if (home != null) {
            // The part to send ends with the last statement that has its keys on that node.
            // A stranger is a statement that would call another node from there.
            int count = 1;
            int strangers = 0;
            for (int i = 0; i < STATEMENTS_MAX && strangers <= STRANGERS_MAX && all.has(i); i++) {
                if (staysWithin(home.node(), all.get(i))) {
                    count = i + 1;
                } else if (++strangers <= STRANGERS_MAX && all.get(i).isAt(home.node())) {
                    count = i + 1;
                }
            }
            // Siblings cannot run the statements of routines.
            if (strangers <= STRANGERS_MAX
                    || count >= PART_STATEMENTS_MIN
                    || runsRoutines(first.plan())) {
                all.addTo(batch, count, _ -> true);
                return batch.statements().isEmpty()
                        ? null
                        : keep(batch, leaves.runOn(home, batch, schema, null));
            }
        }
        return runAtOnce(all, batch, schema);
    }

    /// Whether a statement of a pipeline calls no other node if it runs on this one, as far as known.
    private boolean staysWithin(NodeId leader, Located statement) {
        return (statement.isAt(leader) || statement.plan().forwardability().readsOnlyCopies())
                && (node.leaves().leadsOracle(leader) || !drawsSnapshot(statement.plan(), leader))
                && !node.leaders()
                        .callsOthers(
                                leader,
                                statement.plan().forwardability().keys(),
                                statement.invocation().values(),
                                session.callsBeforeStatement());
    }

    /// The statements of a leaf share a snapshot while they lock nothing.
    private boolean drawsSnapshot(CompiledPlan plan, NodeId leader) {
        if (active.isolation() != Isolation.READ_COMMITTED || plan.isPointQuery()) {
            return false;
        }
        return plan.physical().writes() && active.lockMode() == LockMode.PESSIMISTIC
                ? !plan.forwardability().isSingleRequest() && !plan.forwardability().isPlainInsert()
                : leader.equals(node.env().node());
    }

    private static boolean runsRoutines(CompiledPlan plan) {
        return plan.forwardability().nested().ranStatements();
    }

    private @Nullable ForwardedResult runAtOnce(Lookahead all, Batch batch, Schema schema) {
        // The first locks choose the primary key, and the first run of a plan shows which sequences
        // it draws from.
        boolean mayWrite = node.leaves().hasPrimary(starter.forLeaves(schema)) && lastPlan != null;
        all.addTo(
                batch,
                SIBLINGS_MAX,
                each -> (mayWrite || !each.physical().writes()) && !runsRoutines(each));
        ForwardedResult result = null;
        if (!batch.statements().isEmpty()) {
            List<List<Values>> drawn = drawAhead(batch, schema);
            batch.keepFirst(drawn.size());
            result =
                    keep(
                            batch,
                            drawn.isEmpty() ? List.of() : leaves.runAtOnce(batch, drawn, schema));
        }
        if (result == null) {
            lastPlan = all.get(0).plan();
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

    /// The statements of a pipeline, which are planned and located as they are asked for. They end before the first that uses no table.
    private final class Lookahead {
        private final List<Located> located = new ArrayList<>();
        private final Iterator<Upcoming> following;
        private final Schema schema;

        /// Waiting for them and planning them counts against the first one's timeout.
        private final long untilNanos;

        private boolean isOver;

        Lookahead(Located first, Iterator<Upcoming> following, Schema schema) {
            this.following = following;
            this.schema = schema;
            untilNanos =
                    node.env().clock().nanos()
                            + TimeUnit.MILLISECONDS.toNanos(requests.limitMillis());
            located.add(first);
        }

        boolean has(int position) {
            while (position >= located.size() && !isOver) {
                isOver = true;
                try {
                    Located next =
                            node.env().clock().nanos() - untilNanos < 0 && following.hasNext()
                                    ? locate(following.next(), schema)
                                    : null;
                    if (next != null && usesTables(next)) {
                        located.add(next);
                        isOver = false;
                    }
                } catch (QuorateException early) {
                    leaveToItsTurn(early);
                }
            }
            return position < located.size();
        }

        Located get(int position) {
            return located.get(position);
        }

        /// Adds the first statements until one cannot go with the others.
        void addTo(Batch batch, int countMax, Predicate<CompiledPlan> isWanted) {
            for (int i = 0; i < countMax && has(i) && isWanted.test(get(i).plan()); i++) {
                try {
                    Candidate next =
                            batch.check(get(i).invocation(), get(i).plan(), get(i).nested());
                    if (next == null || !batch.add(next)) {
                        return;
                    }
                } catch (QuorateException error) {
                    if (i == 0) {
                        throw error;
                    }
                    leaveToItsTurn(error);
                    return;
                }
            }
        }

        private static void leaveToItsTurn(QuorateException early) {
            Cancellation.check();
            log.debug("a later statement will fail in its turn sqlstate={}", early.sqlState());
        }
    }

    private @Nullable Located locate(Upcoming upcoming, Schema schema) {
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
        CompiledPlan variant = statements.planner().variantOf(plan, handle, values);
        return new Located(invocation, variant, homeOf(variant, invocation));
    }

    /// Returns the first result, and keeps the others for their statements.
    private @Nullable ForwardedResult keep(Batch batch, List<ForwardedResult> results) {
        List<Candidate> sent = batch.statements();
        for (int i = 1; i < results.size(); i++) {
            ahead.add(new Ahead(sent.get(i).handle().source(), results.get(i)));
        }
        // The first result does not count: that statement would have run now anyway.
        int ranAhead = results.size() - 1;
        if (sent.size() > 1 && sent.size() > SENT_PER_AHEAD_MAX * ranAhead) {
            // A first statement without a result runs here at once, so it is not among the rest.
            int rest = sent.size() - Math.max(1, results.size());
            statementsAlone = hasReturnedEarly ? rest : 0;
            hasReturnedEarly = true;
        }
        batch.keepFirst(results.size());
        batch.noteReads();
        batch.releaseUnused();
        return results.isEmpty() ? null : results.getFirst();
    }

    /// At a Sync, or the end of a simple query.
    public void endRequest() {
        endLastStatement();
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
        endObservation();
        Check.that(ahead.isEmpty(), "a pipeline runs the statements that it announced");
    }

    @Override
    public void endTransaction(boolean committed) {
        parts.endTransaction();
        ahead.clear();
        statementsAlone = 0;
        hasReturnedEarly = false;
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
