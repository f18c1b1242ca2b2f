package io.quorate.sql.session;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Clock;
import io.quorate.common.env.Trace;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.text.CharacterEncoding;
import io.quorate.common.trace.TraceLevel;
import io.quorate.sql.activity.SessionActivity;
import io.quorate.sql.api.HeldOutput;
import io.quorate.sql.api.Pipeline;
import io.quorate.sql.api.Portal;
import io.quorate.sql.api.Prepared;
import io.quorate.sql.api.Session.Notice;
import io.quorate.sql.api.Session.ScriptStatement;
import io.quorate.sql.api.Session.TransactionStatus;
import io.quorate.sql.ddl.online.JobSession;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.function.resolve.Functions;
import io.quorate.sql.internal.login.InternalClient;
import io.quorate.sql.internal.replication.ReplicationSession;
import io.quorate.sql.monitor.SessionRecorder;
import io.quorate.sql.monitor.StatementMonitor;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.ast.Statement;
import io.quorate.sql.parse.source.ParsedStatement;
import io.quorate.sql.session.audit.StatementAudit;
import io.quorate.sql.session.forward.Forwarder;
import io.quorate.sql.session.forward.ForwardingNode;
import io.quorate.sql.session.portal.BoundPortal;
import io.quorate.sql.session.portal.Cursors;
import io.quorate.sql.session.portal.RowPortals;
import io.quorate.sql.session.portal.SettlingPortal;
import io.quorate.sql.session.portal.TimedPortal;
import io.quorate.sql.session.prepared.CachedPlans;
import io.quorate.sql.session.prepared.FunctionCallQuery;
import io.quorate.sql.session.prepared.NamedStatements;
import io.quorate.sql.session.prepared.ParameterValues;
import io.quorate.sql.session.prepared.SelectInto;
import io.quorate.sql.session.prepared.SessionMemory;
import io.quorate.sql.session.prepared.StatementHandle;
import io.quorate.sql.session.prepared.StatementKinds;
import io.quorate.sql.session.prepared.StatementPlanner;
import io.quorate.sql.session.replication.ReplicationCommands;
import io.quorate.sql.session.runner.StatementRunner;
import io.quorate.sql.session.service.Services;
import io.quorate.sql.session.service.UtilityServices;
import io.quorate.sql.session.setting.StatementSettings;
import io.quorate.sql.session.setting.StringSyntax;
import io.quorate.sql.session.state.Activity;
import io.quorate.sql.session.state.RecordedSession;
import io.quorate.sql.session.state.SessionLogin;
import io.quorate.sql.session.state.SessionScope;
import io.quorate.sql.session.state.TransactionTimeout;
import io.quorate.sql.session.transaction.SessionTransaction;
import io.quorate.sql.session.transaction.Settlement;
import io.quorate.sql.session.transaction.TransactionListener;
import io.quorate.sql.session.utility.StatementDispatcher;
import io.quorate.sql.type.value.HeapSize;
import io.quorate.txn.internal.Transaction;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A session on this node: the calls of the protocol, each handed to the part that does the work.
public final class SqlSession implements ReplicationSession {
    private final Clock clock;
    private final Functions builtIns;
    private final Trace trace;
    private final RecordedSession recorded;

    /// Null unless its client is monitored.
    private final @Nullable SessionRecorder recorder;

    private final StatementMonitor monitor;
    private final Runnable onClose;
    private final SessionMemory memory;
    private final SessionParts parts;
    private final SessionTransaction transactions;
    private final Settlement settlement;
    private final SessionScope session;
    private final StringSyntax strings;
    private final Forwarder forwarder;
    private final Activity activity;
    private final TransactionTimeout transactionTimeout;

    private final NamedStatements named;
    private final Cursors cursors;
    private final Runnable startTimeout;
    private final CachedPlans cachedPlans;
    private final StatementPlanner planner;
    private final StatementRunner runner;
    private final StatementDispatcher dispatcher;
    private final StatementAudit audit;

    /// Whether the last request has ended outside a transaction, and no other has begun.
    private boolean isBetweenTransactions = true;

    /// The statement that was parsed last in this exchange, if it has inferred a parameter's type.
    /// Null once another is parsed or bound, or it is bound a second time.
    private @Nullable StatementHandle justParsed;

    /// Null unless the client has asked for logical replication.
    private final @Nullable ReplicationCommands replication;

    /// @param alone whether the text is all that was sent
    private record Parsed(String text, Statement statement, boolean alone)
            implements ScriptStatement {}

    /// @param plan that of the statement, or of the one inside it that has its parameters
    private record Analysed(StatementHandle handle, @Nullable CompiledPlan plan) {}

    public SqlSession(
            Services services,
            UtilityServices utilities,
            ForwardingNode forwarding,
            SessionLogin login,
            Map<String, String> startSettings,
            Runnable onClose) {
        this(services, utilities, forwarding, login, true, startSettings, onClose);
    }

    /// @param hasDefaults whether the defaults of the cluster, the database and the role apply
    public SqlSession(
            Services services,
            UtilityServices utilities,
            ForwardingNode forwarding,
            SessionLogin login,
            boolean hasDefaults,
            Map<String, String> startSettings,
            Runnable onClose) {
        this.onClose = onClose;
        clock = services.env().clock();
        monitor = services.monitor();
        builtIns = services.planning().binder().functions();
        Map<String, String> settings = new LinkedHashMap<>(startSettings);
        boolean replicates = settings.remove(SETTING, LOGICAL);
        parts =
                new SessionParts(
                        services, login, hasDefaults, settings, services.catalogFunctions()::names);
        memory = parts.memory();
        session = parts.session();
        strings = new StringSyntax(session.settings());
        transactions = session.transactions();
        settlement = transactions.settlement();
        transactionTimeout =
                new TransactionTimeout(
                        services.env(), login.client(), session.settings(), transactions.block());
        transactions.completion().addListener(transactionTimeout);
        activity =
                new Activity(
                        clock,
                        login.client(),
                        session,
                        parts.cancels(),
                        transactionTimeout,
                        parts.claim(),
                        transactions.block()::isInRoutine);
        named = parts.named();
        audit =
                new StatementAudit(
                        session, named, hasDefaults && !(login.client() instanceof InternalClient));
        cursors = parts.cursors();
        startTimeout = activity::startTimeout;
        cachedPlans = parts.statements().cache();
        planner = parts.statements().planner();
        runner = parts.runner();
        forwarder =
                new Forwarder(
                        forwarding,
                        parts.statements(),
                        parts.functions().sequences(),
                        parts.notices(),
                        cursors::hasAtMostOne,
                        cursors::hasDeclared,
                        cursors.moves()::isWatched);
        transactions.completion().addListener(forwarder);
        transactions.completion().addListener(new UsageListener());
        dispatcher =
                new StatementDispatcher(
                        utilities,
                        parts.functions(),
                        new RowPortals(planner, runner, forwarder, activity),
                        cachedPlans,
                        named,
                        cursors,
                        memory);
        parts.bodies().serve(dispatcher);
        parts.bodies().sendPartsBy(forwarder.partSender());
        replication =
                replicates
                        ? new ReplicationCommands(
                                services.env(),
                                services.clusterFunctions(),
                                services.feed(),
                                session,
                                parts.slots())
                        : null;
        recorded = new RecordedSession(session);
        recorder = login.client().isMonitored() ? monitor.open(recorded, memory.traces()) : null;
        trace = recorder == null ? new Trace(TraceLevel.ROUND_TRIPS) : recorder.trace();
    }

    @Override
    public void setPipeline(Pipeline pipeline) {
        forwarder.setPipeline(pipeline);
        settlement.setPipeline(pipeline);
    }

    @Override
    public void holdOutputIn(HeldOutput output) {
        settlement.holdOutputIn(output);
    }

    @Override
    public void settle() {
        settlement.settleOutput();
    }

    SessionParts parts() {
        return parts;
    }

    // For the node, from any thread.

    /// What the keys of its temporary tables begin with.
    public List<ByteSlice> temporaryRows() {
        return transactions.temporary().rows();
    }

    /// What it does now.
    public SessionActivity activity() {
        SessionLogin login = session.login();
        SessionActivity now =
                activity.describe(
                        login.processId(),
                        login.database(),
                        login.userName(),
                        transactions.clock().nowMicros());
        return replication == null ? now : now.asWalSender();
    }

    /// Ends its client's connection.
    public void disconnect() {
        session.login().client().disconnect();
    }

    /// Cancels the running statement if the key is its client's.
    public void cancel(int key) {
        if (session.login().client().hasCancelKey(key)) {
            cancel();
        }
    }

    @Override
    public void cancel() {
        parts.cancels().cancel(false);
    }

    @Override
    public void abandon() {
        parts.cancels().cancel(true);
    }

    @Override
    public @Nullable Reply runCommand(String text) {
        if (replication == null || !ReplicationCommands.isCommand(text)) {
            return null;
        }
        settlement.beforeEffect();
        activity.receives(text);
        return replication.run(text);
    }

    // Preparing.

    @Override
    public List<ScriptStatement> parseScript(String sent) {
        followSystemDefaults();
        String sql = strings.read(sent);
        memory.forgetUnnamed();
        memory.endStatements();
        activity.receivesScript(sql);
        noteStatement(sql);
        List<ScriptStatement> only = cachedPlans.findScript(sql, startTimeout);
        if (only != null) {
            return only;
        }
        List<ParsedStatement> script = Parser.parseScript(sql);
        List<ScriptStatement> statements = new ArrayList<>();
        for (ParsedStatement parsed : script) {
            Statement statement = SelectInto.asCreateTable(parsed.statement());
            statements.add(
                    script.size() == 1
                            ? new Parsed(sql, statement, true)
                            : new Parsed(parsed.text(), statement, false));
        }
        return statements;
    }

    @Override
    public Prepared prepare(ScriptStatement statement) {
        forgetJustParsed();
        return analysed(statement.text(), () -> prepareOfScript(statement));
    }

    private StatementHandle prepareOfScript(ScriptStatement statement) {
        noteStatement(statement.text());
        if (statement instanceof Parsed sent) {
            transactions.block().setInScript(!sent.alone());
            activity.startTimeout();
        }
        StatementHandle handle =
                switch (statement) {
                    case StatementHandle found -> {
                        transactions.block().requireUsable();
                        yield found;
                    }
                    case Parsed parsed when parsed.alone() ->
                            prepareWhole(parsed.text(), parsed.statement(), CachedPlans.UNDECLARED);
                    case Parsed parsed -> preparePart(parsed);
                    default -> throw new IllegalArgumentException("a statement of another session");
                };
        if (!handle.parameters().isEmpty()) {
            // Nobody gives a statement of a script its values.
            throw new QuorateException(ErrorCode.UNDEFINED_PARAMETER, "there is no parameter $1");
        }
        return handle;
    }

    @Override
    public Prepared prepare(String sql, int[] parameterTypes) {
        memory.forgetUnnamed();
        StatementHandle handle = parse(sql, parameterTypes);
        memory.keepUnnamed(handle);
        return handle;
    }

    @Override
    public Prepared prepare(String name, String sql, int[] parameterTypes) {
        settlement.settleOutput();
        named.requireFree(name);
        StatementHandle handle = parse(sql, parameterTypes);
        named.add(name, handle, sql, transactions.clock().nowMicros(), false);
        return handle;
    }

    @Override
    public Prepared prepareCall(int functionOid) {
        transactions.block().requireUsable();
        FunctionCallQuery query = FunctionCallQuery.of(functionOid, builtIns, session.schema());
        return parse(
                query.sql(), query.parameterTypes().stream().mapToInt(Integer::intValue).toArray());
    }

    private StatementHandle parse(String sent, int[] parameterTypes) {
        followSystemDefaults();
        String sql = strings.read(sent);
        forgetJustParsed();
        activity.receives(sql);
        noteStatement(sql);
        activity.startTimeout();
        Supplier<Analysed> analysis = () -> findOrParse(sql, parameterTypes);
        StatementHandle handle =
                audited(sql, () -> transactions.analysis().lockPrepared(analysis, Analysed::plan))
                        .handle();
        justParsed = handle.infersTypes() ? handle : null;
        return handle;
    }

    private void forgetJustParsed() {
        if (justParsed != null) {
            justParsed.endFirstRun();
            justParsed = null;
        }
    }

    /// As [#audited], for an analysis. If that fails, it waits for a change of its tables and runs again.
    private <T> T analysed(String sql, Supplier<T> analysis) {
        try {
            return transactions
                    .analysis()
                    .retrying(() -> {
                        try {
                            return analysis.get();
                        } catch (QuorateException error) {
                            activity.startTimeout();
                            throw error;
                        }
                    });
        } catch (QuorateException refused) {
            audit.refused(sql);
            throw refused;
        }
    }

    /// Runs a step that precedes a statement's execution, and tells the audit log if it fails.
    private <T> T audited(String sql, Supplier<T> step) {
        try {
            return step.get();
        } catch (QuorateException refused) {
            audit.refused(sql);
            throw refused;
        }
    }

    private void followSystemDefaults() {
        if (isBetweenTransactions) {
            isBetweenTransactions = false;
            parts.followSystemDefaults();
        }
    }

    private Analysed findOrParse(String sql, int[] parameterTypes) {
        memory.endStatements();
        StatementHandle handle = cachedPlans.find(sql, parameterTypes);
        if (handle != null) {
            transactions.block().requireUsable();
            return new Analysed(handle, handle.lastPlan());
        }
        List<ParsedStatement> script = Parser.parseScript(sql);
        if (script.isEmpty()) {
            return new Analysed(StatementHandle.empty(), null);
        }
        if (script.size() > 1) {
            throw new QuorateException(
                    ErrorCode.SYNTAX_ERROR,
                    "cannot insert multiple commands into a prepared statement");
        }
        Statement statement = SelectInto.asCreateTable(script.getFirst().statement());
        StatementHandle prepared = prepareWhole(sql, statement, parameterTypes);
        Statement inner = StatementKinds.innerStatement(statement);
        if (inner == null || !sql.contains("$")) {
            return new Analysed(prepared, prepared.lastPlan());
        }
        StatementHandle withParameters =
                dispatcher.prepare(sql, inner, session.typesOf(parameterTypes));
        prepared.inheritParameters(withParameters);
        return new Analysed(prepared, withParameters.lastPlan());
    }

    /// One of several statements of a script.
    private StatementHandle preparePart(Parsed part) {
        if (StatementKinds.hasPlan(part.statement())) {
            transactions.block().requireUsable();
            session.refreshSchema();
            StatementHandle cached = cachedPlans.find(part.text(), CachedPlans.UNDECLARED);
            if (cached != null) {
                return cached;
            }
        }
        return prepareWhole(part.text(), part.statement(), CachedPlans.UNDECLARED);
    }

    /// A statement that is all of its text, by which its plan can be cached.
    private StatementHandle prepareWhole(String sql, Statement statement, int[] declared) {
        return StatementKinds.hasPlan(statement)
                ? planner.prepareAndCache(sql, statement, declared)
                : dispatcher.prepare(sql, statement, session.typesOf(declared));
    }

    @Override
    public @Nullable Prepared prepared(String name) {
        return named.find(name);
    }

    @Override
    public Prepared revalidate(Prepared prepared) {
        StatementHandle handle = (StatementHandle) prepared;
        if (recorder != null) {
            recorder.prepares(handle.text());
        }
        followSystemDefaults();
        return analysed(handle.text(), () -> current(handle));
    }

    /// Returns the statement as it is under the current schema. One that was just parsed is planned
    /// again only when it runs, where it can infer its types anew.
    private StatementHandle current(StatementHandle handle) {
        return handle == justParsed ? handle : dispatcher.revalidate(handle);
    }

    @Override
    public void deallocate(String name) {
        if (name.isEmpty()) {
            memory.forgetUnnamed();
        } else {
            settlement.settleOutput();
        }
        named.remove(name);
    }

    // Binding.

    @Override
    public Portal bind(Prepared prepared, List<@Nullable ByteSlice> values, boolean[] binary) {
        StatementHandle handle = (StatementHandle) prepared;
        followSystemDefaults();
        return audited(
                handle.text(), () -> monitoredPortal(handle, decode(handle, values, binary)));
    }

    @Override
    public Portal bind(
            String name, Prepared prepared, List<@Nullable ByteSlice> values, boolean[] binary) {
        StatementHandle handle = (StatementHandle) prepared;
        followSystemDefaults();
        return audited(handle.text(), () -> bindNamed(name, handle, values, binary));
    }

    private Portal bindNamed(
            String name,
            StatementHandle handle,
            List<@Nullable ByteSlice> values,
            boolean[] binary) {
        StatementHandle current = current(handle);
        @Nullable Object[] parameters = decode(current, values, binary);
        BoundPortal portal =
                new BoundPortal(cursors, name, current, monitoredPortal(current, parameters));
        cursors.add(portal, HeapSize.of(parameters), false, transactions.savepoints().count());
        return portal;
    }

    @Override
    public @Nullable Portal portal(String name) {
        return cursors.find(name);
    }

    @Override
    public boolean fetchesBinary(Prepared prepared) {
        return cursors.fetchesBinary((StatementHandle) prepared);
    }

    private @Nullable Object[] decode(
            StatementHandle handle, List<@Nullable ByteSlice> values, boolean[] binary) {
        noteStatement(handle.text());
        cursors.requireUsable(handle);
        if (handle != justParsed || handle.isInFirstRun()) {
            forgetJustParsed();
        }
        if (handle.parameters().isEmpty()) {
            return handle.literals();
        }
        @Nullable Object[] decoded =
                ParameterValues.decode(handle.parameters(), values, binary, session.format());
        dispatcher.checkDomains(handle, decoded);
        @Nullable Object[] all = handle.values(decoded);
        if (handle == justParsed) {
            handle.beginFirstRun(values, binary, all);
        }
        return all;
    }

    /// A portal for a statement that the client itself sent, which counts in `pg_stat_statements` and the audit log.
    private Portal monitoredPortal(StatementHandle handle, @Nullable Object[] parameters) {
        SettlingPortal portal =
                new SettlingPortal(
                        transactions, runner, handle, () -> dispatcher.portal(handle, parameters));
        return audit.watch(
                handle.isEmpty() || recorder == null
                        ? portal
                        : new TimedPortal(
                                portal,
                                handle,
                                recorded.currentOrigin(),
                                clock,
                                recorder,
                                parts.claim()),
                handle);
    }

    // Requests and their ends.

    private void noteStatement(String sql) {
        if (recorder != null) {
            recorder.prepares(sql);
            session.usage().noteStatement();
        }
    }

    private final class UsageListener implements TransactionListener {
        @Override
        public void endTransaction(boolean committed) {
            session.usage().endTransaction(committed, transactions.block().isInRoutine());
            if (recorder != null && !transactions.block().isInRoutine()) {
                recorder.noteTransactionEnd();
            }
        }

        @Override
        public void beforeCommit() {}

        @Override
        public void release(int savepointsLeft) {}

        @Override
        public void rollbackTo(int savepointsBefore) {}
    }

    @Override
    public <T> T attend(Supplier<T> request) {
        try {
            return parts.attendTraced(trace, request);
        } finally {
            cursors.chargeUnnamed();
        }
    }

    /// Runs schema work that commits its own steps. For a session without a client.
    public void runSteps(String description, Consumer<JobSession> steps) {
        activity.receives(description);
        attend(() -> {
            dispatcher.runSteps(steps);
            return description;
        });
    }

    /// Lets the session write to a standby. For a session without a client.
    public void exemptFromStandby() {
        transactions.active().standby().exempt();
    }

    /// Leaves deadlocks with this session to its `lock_timeout`. For a session without a client.
    public void yieldInDeadlocks() {
        transactions.locks().yieldInDeadlocks();
    }

    /// Runs a schema change that has no SQL form, and returns its notices. For a session without a client.
    ///
    /// @param commits false leaves the change to be rolled back when the session is closed
    public List<Notice> changeSchema(
            String description, boolean commits, Consumer<DdlSession> change) {
        activity.receives(description);
        return attend(() -> {
            dispatcher.applySchemaChange(description, change);
            if (commits) {
                runner.commits().commit();
            }
            return takeNotices();
        });
    }

    @Override
    public void expectSync() {
        transactions.block().expectSync();
    }

    @Override
    public void sync() {
        transactions.block().endMessages();
        if (recorder != null) {
            recorder.endMessages();
        }
        try {
            if (!transactions.block().isExplicit()) {
                commitImplicit();
            }
            settlement.settleOutput();
        } finally {
            endStatements(false);
        }
    }

    private void commitImplicit() {
        Transaction open = transactions.active().current();
        boolean writes = open != null && open.hasWrites();
        long beganNanos = writes ? clock.nanos() : 0;
        String sqlState = null;
        try {
            activity.startTimeout();
            runner.commits().commit();
        } catch (QuorateException error) {
            QuorateException visible = runner.errors().visible(error);
            sqlState = visible.sqlState();
            throw visible;
        } finally {
            if (recorder != null && (writes || sqlState != null)) {
                recorder.recordCommit(writes ? clock.nanos() - beganNanos : 0, sqlState);
            }
        }
    }

    @Override
    public QuorateException fail(QuorateException cause) {
        try {
            QuorateException error = settlement.settled(cause);
            audit.failed(error);
            if (recorder != null) {
                Cancellation.ignore(() -> recorder.recordFailure(error));
            }
            return error;
        } finally {
            fail();
        }
    }

    @Override
    public void fail() {
        transactions.block().endMessages();
        if (session.login().client().isMonitored()) {
            monitor.countError();
        }
        forwarder.dropAhead();
        transactions.completion().fail();
        endStatements(true);
    }

    private void endStatements(boolean hasFailed) {
        forgetJustParsed();
        if (recorder != null) {
            recorder.endRequest(hasFailed);
        }
        parts.workspaces().endStatements();
        parts.slots().endStatements();
        forwarder.endRequest();
        transactions.completion().endRequest();
        settlement.stopAccepting();
        // Output is held at this point only if settling has failed.
        settlement.discardOutput();
        settlement.forgetEnded();
        session.usage().publish();
        if (!transactions.block().isExplicit()) {
            session.usage().publishCreated();
            parts.claim().noteTransactionEnd();
        }
        activity.rests(transactions.block().status());
        audit.endStatements();
        isBetweenTransactions = transactionStatus() == TransactionStatus.IDLE;
        // A failed block without savepoints has released everything.
        if (transactionStatus() == TransactionStatus.IN_TRANSACTION
                || transactions.savepoints().count() > 0) {
            transactionTimeout.start();
        } else {
            transactionTimeout.stop();
        }
    }

    @Override
    public void close() {
        try {
            parts.close();
        } finally {
            if (recorder != null) {
                recorder.close();
            }
            onClose.run();
        }
    }

    // What the connection tells its client.

    @Override
    public int processId() {
        return session.login().processId();
    }

    @Override
    public CharacterEncoding clientEncoding() {
        return session.settings().clientEncoding();
    }

    @Override
    public Map<String, String> reportedSettings() {
        // This brings `is_superuser` up to date.
        session.principal();
        return session.settings().reported();
    }

    @Override
    public TransactionStatus transactionStatus() {
        return transactions.block().status();
    }

    @Override
    public long idleTimeoutMillis() {
        StatementSettings current = session.settings().forStatements();
        return transactions.block().isExplicit()
                ? current.idleTransactionMillis()
                : current.idleSessionMillis();
    }

    @Override
    public boolean holdsAdvisoryLocks() {
        return transactions.locks().holdsAdvisoryLocks();
    }

    @Override
    public List<Notice> takeNotices() {
        return parts.notices().take();
    }

    @Override
    public void sendNoticesTo(Consumer<Notice> client) {
        parts.notices().sendTo(client);
    }

    @Override
    public <T> T holdingNotices(Supplier<T> work) {
        return parts.notices().holding(work);
    }

    @Override
    public List<Notification> takeNotifications() {
        return transactions.block().isExplicit() ? List.of() : transactions.channels().take();
    }
}
