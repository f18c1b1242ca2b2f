package io.quorate.sql.session.forward;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Shortcut;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.api.Pipeline;
import io.quorate.sql.api.Pipeline.Upcoming;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.ddl.lease.SchemaPin;
import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.session.forward.ForwardReply.Result;
import io.quorate.sql.session.forward.KeyLeaders.Home;
import io.quorate.sql.session.prepared.ParameterValues;
import io.quorate.sql.session.prepared.StatementHandle;
import io.quorate.sql.session.runner.Fact;
import io.quorate.sql.session.runner.ForwardedResult;
import io.quorate.sql.session.runner.Forwarding;
import io.quorate.sql.session.runner.Route;
import io.quorate.sql.session.setting.StringSyntax;
import io.quorate.sql.session.state.SessionScope;
import io.quorate.sql.session.transaction.ActiveTransaction;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.api.LockMode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Looks at the statements that the client has sent behind the current one, runs them together with
/// it, and keeps their results until their turn.
///
/// The transaction adopts their writes all at once. That is safe because nothing comes between the
/// statements of a pipeline but an error, which undoes them all.
final class Pipelines {
    private static final Logger log = LoggerFactory.getLogger(Pipelines.class);

    private static final int STATEMENTS_MAX = 256;

    /// The most statements in one leaf that call a further node from there, one after the other.
    private static final int REMOTE_STATEMENTS_MAX = 4;

    /// The first part of a pipeline gets a leaf from this length on. Shorter ones wait less as siblings.
    private static final int PART_STATEMENTS_MIN = 8;

    /// A batch was worth sending if it had at most this many statements for each that ran ahead.
    private static final int SENT_PER_AHEAD_MAX = 4;

    private final ForwardingNode node;
    private final SessionScope session;
    private final RowStatements statements;
    private final StatementLocator locator;
    private final RequestSender sender;
    private final Siblings siblings;
    private final BooleanSupplier hasOnePortal;
    private final Deque<Ahead> ahead = new ArrayDeque<>();
    private Pipeline pipeline = Pipeline.NONE;

    /// Whether a pipeline of this transaction has come back early. The rest of a second one runs one by one, so that statements that
    /// depend on each other are not sent again and again.
    private boolean hasReturnedEarly;

    /// How many of the next statements run without looking ahead.
    private int statementsAlone;

    private record Ahead(String source, ForwardedResult result) {}

    Pipelines(
            ForwardingNode node,
            RowStatements statements,
            StatementLocator locator,
            RequestSender sender,
            Siblings siblings,
            BooleanSupplier hasOnePortal) {
        this.node = node;
        this.statements = statements;
        this.locator = locator;
        this.sender = sender;
        this.siblings = siblings;
        this.hasOnePortal = hasOnePortal;
        session = statements.session();
    }

    void setPipeline(Pipeline following) {
        pipeline = following;
    }

    boolean hasResultAhead() {
        return !ahead.isEmpty();
    }

    ForwardedResult takeResultAhead(StatementHandle handle) {
        Ahead next = ahead.removeFirst();
        Check.that(
                next.source().equals(handle.source()),
                "a pipeline runs the statements that it announced");
        if (!handle.hasColumns(next.result().plan().physical().columns())) {
            throw SchemaPin.schemaChanged();
        }
        return next.result();
    }

    void dropResultsAhead() {
        ahead.clear();
    }

    void endTransaction() {
        ahead.clear();
        statementsAlone = 0;
        hasReturnedEarly = false;
    }

    /// Whether a statement would call another node from here, so that later ones could share the wait.
    boolean gainsFromCompany(Located statement) {
        return statement.usesTables() && !staysWithin(node.env().node(), statement);
    }

    /// Returns the pipeline that begins with a statement; null if no other follows it. This may wait
    /// for the client.
    @Nullable Lookahead lookAhead(Located first, Schema schema) {
        if (statementsAlone > 0) {
            statementsAlone--;
            return null;
        }
        Iterator<Upcoming> following =
                hasOnePortal.getAsBoolean() && node.env().allows(Shortcut.RUN_AHEAD)
                        ? pipeline.following(node.pipelineWaitNanos())
                        : Collections.emptyIterator();
        return following.hasNext() ? new Lookahead(first, following, schema) : null;
    }

    /// Whether a statement calls no other node if it runs on this one, as far as known.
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
        ActiveTransaction active = session.transactions().active();
        if (active.isolation() != Isolation.READ_COMMITTED || plan.isPointQuery()) {
            return false;
        }
        return plan.physical().writes() && active.lockMode() == LockMode.PESSIMISTIC
                ? !plan.forwardability().isSingleRequest() && !plan.forwardability().isPlainInsert()
                : leader.equals(node.env().node());
    }

    /// The statements of one pipeline, which are planned and located as they are needed. They end
    /// before the first that uses no table.
    final class Lookahead {
        private final List<Located> located = new ArrayList<>();
        private final Iterator<Upcoming> following;
        private final Schema schema;

        /// Waiting for them and planning them counts against the first one's timeout.
        private final long untilNanos;

        private boolean isOver;

        /// How many would go to the leader of the first. The last of them has its keys there.
        private int countForLeader = 1;

        private Lookahead(Located first, Iterator<Upcoming> following, Schema schema) {
            this.following = following;
            this.schema = schema;
            untilNanos =
                    node.env().clock().nanos()
                            + TimeUnit.MILLISECONDS.toNanos(sender.limitMillis());
            located.add(first);
        }

        /// Adds the facts of the pipeline to those of its first statement.
        void addFacts(Set<Fact> facts) {
            facts.add(Fact.PIPELINED);
            Home home = located.getFirst().home();
            if (home == null || !facts.contains(Fact.LED_BY_OTHER_NODE)) {
                return;
            }
            int remote = 0;
            for (int i = 0; i < STATEMENTS_MAX && remote <= REMOTE_STATEMENTS_MAX && has(i); i++) {
                Located next = located.get(i);
                if (staysWithin(home.node(), next)
                        || (++remote <= REMOTE_STATEMENTS_MAX && next.isAt(home.node()))) {
                    countForLeader = i + 1;
                }
            }
            Fact.PIPELINE_HAS_ONE_LEADER.addIf(
                    remote <= REMOTE_STATEMENTS_MAX || countForLeader >= PART_STATEMENTS_MIN,
                    facts);
        }

        /// Runs the first statements in one leaf or as siblings, and returns the first result.
        Forwarding.Attempt run(Route route) {
            Batch batch = new Batch(session.transactions(), schema, route);
            Located first = located.getFirst();
            if (route.place().is(Route.Place.SIBLINGS)) {
                fill(batch, Siblings.COUNT_MAX, siblings.suitedPlans(batch));
                return keep(batch, siblings.run(batch, first.plan()), node.env().node());
            }
            Home home = Check.present(first.home(), "another node leads its keys");
            fill(batch, countForLeader, _ -> true);
            List<Result> results =
                    !batch.statements().isEmpty()
                                    && sender.send(batch, home, null)
                                            instanceof ForwardReply.Ran ran
                            ? ran.results()
                            : List.of();
            return keep(batch, results, home.node());
        }

        /// Adds the first statements until one cannot go with the others.
        private void fill(Batch batch, int countMax, Predicate<CompiledPlan> isWanted) {
            for (int i = 0; i < countMax && has(i) && isWanted.test(located.get(i).plan()); i++) {
                try {
                    if (!locator.authorizeAndClaimRun(located.get(i), schema)
                            || !batch.add(located.get(i).toCandidate())) {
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

        /// Returns the first result, and keeps the others for their statements.
        private Forwarding.Attempt keep(Batch batch, List<Result> results, NodeId ranOn) {
            int sent = batch.statements().size();
            // The first result does not count: that statement would have run now anyway.
            if (sent > 1 && sent > SENT_PER_AHEAD_MAX * (results.size() - 1)) {
                // A first statement without a result runs here at once, so it is not among the
                // rest.
                statementsAlone = hasReturnedEarly ? sent - Math.max(1, results.size()) : 0;
                hasReturnedEarly = true;
            }
            for (int i = 0; i < results.size(); i++) {
                Located statement = located.get(i);
                ahead.add(
                        new Ahead(
                                statement.invocation().handle().source(),
                                statement.resultOf(results.get(i), ranOn)));
            }
            return ahead.isEmpty() ? new Forwarding.RunHere() : ahead.removeFirst().result();
        }

        private boolean has(int position) {
            while (position >= located.size() && !isOver) {
                isOver = true;
                try {
                    isOver =
                            node.env().clock().nanos() - untilNanos >= 0
                                    || !following.hasNext()
                                    || !append(following.next());
                } catch (QuorateException early) {
                    leaveToItsTurn(early);
                }
            }
            return position < located.size();
        }

        /// Plans and locates the next statement. Returns false if it has to wait for its turn.
        private boolean append(Upcoming upcoming) {
            long bytes = upcoming.sql().length();
            for (ByteSlice value : upcoming.values()) {
                bytes += value == null ? 0 : value.length();
            }
            if (bytes > Invocation.BYTES_MAX) {
                return false;
            }
            StatementHandle handle =
                    upcoming.prepared() instanceof StatementHandle prepared
                            ? prepared
                            : statements.prepare(
                                    new StringSyntax(session.settings()).readAhead(upcoming.sql()),
                                    upcoming.parameterTypes(),
                                    false);
            CompiledPlan plan =
                    handle == null ? null : statements.planner().validPlanOf(handle, schema);
            if (handle == null
                    || plan == null
                    || handle.parameters().size() != upcoming.values().size()) {
                return false;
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
            Located next =
                    locator.locateVariant(new Invocation(handle, values, upcoming.rowsMax()), plan);
            return next.usesTables() && located.add(next);
        }

        private static void leaveToItsTurn(QuorateException early) {
            Cancellation.check();
            log.debug("a later statement will fail in its turn sqlstate={}", early.sqlState());
        }
    }
}
