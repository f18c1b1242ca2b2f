package io.quorate.sql.session.forward;

import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.sql.api.Pipeline;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.exec.NestedTables;
import io.quorate.sql.nested.PartSender;
import io.quorate.sql.plan.explain.PlanReport;
import io.quorate.sql.session.forward.ForwardReply.Ran;
import io.quorate.sql.session.forward.ForwardReply.Result;
import io.quorate.sql.session.forward.ForwardReply.Returned;
import io.quorate.sql.session.forward.ForwardReply.Settled;
import io.quorate.sql.session.forward.KeyLeaders.Home;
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
import io.quorate.sql.session.transaction.TransactionListener;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Takes each statement of a client where its [Route] says: it gathers the facts, asks for the route,
/// and sends the request or begins the statement here. If a request comes back, it asks again.
public final class Forwarder implements TransactionListener {
    private final SessionScope session;
    private final SessionSequences sequences;
    private final Router router;
    private final StatementLocator locator;
    private final RequestSender sender;
    private final ForwardingFacts facts;
    private final RoutineRuns routines;
    private final ProcedureParts parts;
    private final Siblings siblings;
    private final Pipelines pipelines;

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
        this.sequences = sequences;
        session = statements.session();
        router = new Router(session.transactions(), node.env());
        locator = new StatementLocator(node, session, statements.planner());
        sender = new RequestSender(node, session, sequences, notices);
        facts = new ForwardingFacts(node, session, sender, hasCursor, hasUpdatableCursor);
        routines = new RoutineRuns(node, session, sequences, notices);
        parts = new ProcedureParts(facts, routines);
        siblings = new Siblings(node, session, sequences, sender);
        pipelines = new Pipelines(node, statements, locator, sender, siblings, hasOnePortal);
    }

    /// Runs a DO or CALL, and returns its rows. It begins here, and moves if its watch finds that
    /// another node leads its keys. If its request comes back, it begins here again.
    public List<@Nullable Object[]> runRoutine(
            Invocation invocation, Supplier<List<@Nullable Object[]>> here) {
        if (isInRoutine() || !facts.isSwitchedOn()) {
            return here.get();
        }
        endLastStatement();
        StatementHandle handle = invocation.handle();
        boolean standsAlone = session.transactions().block().standsAlone();
        List<@Nullable Object[]> rows = new ArrayList<>(1);
        try {
            while (true) {
                Set<Fact> known =
                        routines.withHistory(
                                facts.ofRoutine(invocation, null, standsAlone), handle);
                routines.beginHere(handle, Route.chooseForRoutine(known), known);
                if (routines.runUnlessMoved(() -> rows.addAll(here.get()))) {
                    if (routines.isWatching()) {
                        routines.noteSuited(handle);
                    }
                    return rows;
                }
                if (moveRoutine(invocation, standsAlone) instanceof Ran ran) {
                    routines.noteSuited(handle);
                    Result result = ran.results().getFirst();
                    RowBytes.read(RowBytes.typesOf(handle), result.rowCount(), result.rows())
                            .forEachRemaining(rows::add);
                    return rows;
                }
            }
        } finally {
            session.nestedTables().clear();
            routines.endStatement();
        }
    }

    /// Undoes what a DO or CALL has done here, and sends it to the node that its watch has found.
    private Settled moveRoutine(Invocation invocation, boolean standsAlone) {
        Home home = routines.undo();
        NestedTables used = session.nestedTables().end();
        Set<Fact> known = facts.ofRoutine(invocation, null, standsAlone);
        known.add(Fact.ROUTINES_LED_ELSEWHERE);
        Route route = Route.chooseForRoutine(known);
        return route.place().value().sendsRequest()
                ? send(
                        invocation,
                        invocation.toCandidate(null, used),
                        session.schema(),
                        route,
                        home,
                        null)
                : sender.unsent(session.schema());
    }

    private Settled send(
            Invocation invocation,
            Candidate statement,
            Schema schema,
            Route route,
            Home home,
            PlanReport.@Nullable Format explain) {
        Settled reply = sender.sendOne(statement, schema, route, home, explain);
        if (route.place().value().isRoutineRun()) {
            routines.countSend();
            if (reply instanceof Returned returned) {
                routines.noteReturned(invocation.handle(), returned.why());
            }
        }
        return reply;
    }

    /// Returns the forwarding of a statement with a plan.
    ///
    /// @param explain the format of its report, if it runs for EXPLAIN
    public Forwarding of(Invocation invocation, PlanReport.@Nullable Format explain) {
        return isInRoutine() ? Forwarding.NONE : new OfStatement(invocation, explain);
    }

    private final class OfStatement implements Forwarding {
        private final Invocation invocation;
        private final PlanReport.@Nullable Format explain;

        OfStatement(Invocation invocation, PlanReport.@Nullable Format explain) {
            this.invocation = invocation;
            this.explain = explain;
        }

        @Override
        public Attempt attempt(Schema schema, RowStatement statement) {
            if (routines.isWatching()) {
                return moveWithRoutines(statement);
            }
            if (pipelines.hasResultAhead()) {
                return pipelines.takeResultAhead(invocation.handle());
            }
            endLastStatement();
            return facts.isSwitchedOn() ? routeByKeys(statement, schema) : new RunHere();
        }

        private Attempt routeByKeys(RowStatement statement, Schema schema) {
            Located located = locator.locate(invocation, schema);
            // Looking ahead may wait for the client, so it is done only where it can change the
            // route.
            boolean looksAhead =
                    !statement.has(Fact.STANDS_ALONE)
                            && explain == null
                            && pipelines.gainsFromCompany(located);
            Set<Fact> known = factsOf(statement, located, schema, looksAhead);
            Pipelines.Lookahead pipeline =
                    looksAhead && !known.contains(Fact.BOUND_TO_SESSION)
                            ? pipelines.lookAhead(located, schema)
                            : null;
            if (pipeline != null) {
                pipeline.addFacts(known);
            }
            Route route = routeOf(statement, located, known);
            if (!route.place().value().sendsRequest()) {
                return beginHere(statement, located, schema, known);
            }
            Attempt attempt;
            if (pipeline != null) {
                attempt = pipeline.run(route);
            } else if (locator.authorizeAndClaimRun(located, schema)) {
                Home home = Check.present(located.home(), "another node leads its keys");
                attempt = sendAlone(located, schema, route, home);
            } else {
                attempt = new RunHere();
            }
            return orBeginHere(attempt, statement, located, schema);
        }

        /// Undoes what the statement has done here, and sends it to the node that its watch has found.
        private Attempt moveWithRoutines(RowStatement statement) {
            Home home = routines.undo();
            locator.endObservation();
            Schema schema = session.schema();
            Located located = locator.locate(invocation, schema);
            Set<Fact> known =
                    facts.ofRoutine(invocation, located.plan(), statement.has(Fact.STANDS_ALONE));
            known.add(Fact.ROUTINES_LED_ELSEWHERE);
            Route route = routeOf(statement, located, known);
            Attempt attempt =
                    route.place().value().sendsRequest()
                            ? sendAlone(located, schema, route, home)
                            : new RunHere();
            return orBeginHere(attempt, statement, located, schema);
        }

        private Attempt sendAlone(Located located, Schema schema, Route route, Home home) {
            if (route.place().is(Route.Place.WHOLE) && !route.locks().is(Route.Locks.AT_COMMIT)) {
                located.plan().contention().noteLockingRun();
            }
            return switch (send(invocation, located.toCandidate(), schema, route, home, explain)) {
                case Ran ran -> located.resultOf(ran.results().getFirst(), home.node());
                case Returned _ -> new RunHere();
            };
        }

        /// Returns the result of an attempt. Without one, the statement begins here.
        private Attempt orBeginHere(
                Attempt attempt, RowStatement statement, Located located, Schema schema) {
            if (attempt instanceof ForwardedResult) {
                return attempt;
            }
            Cancellation.check();
            Set<Fact> known = factsOf(statement, located, schema, false);
            known.add(Fact.FORWARDING_FAILED);
            statement.setForwardingFacts(known);
            return beginHere(statement, located, schema, known);
        }

        private RunHere beginHere(
                RowStatement statement, Located located, Schema schema, Set<Fact> known) {
            Route route = router.route(statement, located.plan());
            locator.observe(located, schema);
            routines.beginHere(invocation.handle(), route, known);
            if (route.place().is(Route.Place.WATCHED)) {
                known.add(Fact.IS_WATCHED);
                statement.setForwardingFacts(known);
            }
            return new RunHere();
        }

        @Override
        public Route predict(Schema schema, RowStatement statement, Supplier<Route> onGateway) {
            if (!facts.isSwitchedOn()) {
                return onGateway.get();
            }
            Located located = locator.locate(invocation, schema);
            Route route = routeOf(statement, located, factsOf(statement, located, schema, false));
            // Otherwise the runner finds that forwarding has failed.
            return route.place().value().sendsRequest() && locator.wouldClaimRun(located, schema)
                    ? route
                    : onGateway.get();
        }

        private Set<Fact> factsOf(
                RowStatement statement, Located located, Schema schema, boolean looksAhead) {
            return routines.withHistory(
                    facts.ofStatement(
                            located, schema, statement.has(Fact.STANDS_ALONE), looksAhead),
                    invocation.handle());
        }

        private Route routeOf(RowStatement statement, Located located, Set<Fact> known) {
            statement.setForwardingFacts(known);
            return router.route(statement, located.plan());
        }

        @Override
        public void keepHere() {
            routines.keepHere();
        }

        @Override
        public void end() {
            routines.endStatement();
        }
    }

    private boolean isInRoutine() {
        return session.transactions().block().isInRoutine();
    }

    private void endLastStatement() {
        locator.endObservation();
        siblings.endStatement();
    }

    public PartSender partSender() {
        return parts;
    }

    public void setPipeline(Pipeline following) {
        pipelines.setPipeline(following);
    }

    /// At a Sync, or the end of a simple query.
    public void endRequest() {
        endLastStatement();
        sequences.dropUnused();
    }

    /// After an error: the statements that ran ahead are undone with the one that failed.
    public void dropAhead() {
        pipelines.dropResultsAhead();
        locator.dropObservation();
    }

    @Override
    public void beforeCommit() {
        locator.endObservation();
        Check.that(!pipelines.hasResultAhead(), "a pipeline runs the statements that it announced");
    }

    @Override
    public void endTransaction(boolean committed) {
        parts.endTransaction();
        pipelines.endTransaction();
        siblings.endTransaction();
    }

    @Override
    public void release(int savepointsLeft) {
        // No statement is ahead of a RELEASE.
    }

    @Override
    public void rollbackTo(int savepointsBefore) {
        pipelines.dropResultsAhead();
    }
}
