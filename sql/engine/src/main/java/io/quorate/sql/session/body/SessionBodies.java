package io.quorate.sql.session.body;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Tasks;
import io.quorate.common.error.Restart;
import io.quorate.sql.access.Principal;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.function.Volatility;
import io.quorate.sql.nested.BodyRunner;
import io.quorate.sql.nested.PartSender;
import io.quorate.sql.session.portal.Cursors;
import io.quorate.sql.session.prepared.SessionMemory;
import io.quorate.sql.session.prepared.StatementPlanner;
import io.quorate.sql.session.runner.Bodies;
import io.quorate.sql.session.runner.StatementContext;
import io.quorate.sql.session.runner.StatementRunner;
import io.quorate.sql.session.service.Workspaces;
import io.quorate.sql.session.state.SessionScope;
import io.quorate.sql.session.transaction.SessionTransaction;
import io.quorate.sql.session.transaction.TransactionBlock;
import io.quorate.txn.internal.Transaction;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The routine calls of one session, and what they share.
public final class SessionBodies implements Bodies {
    /// A delegate runs on a thread with a smaller stack.
    private static final int DELEGATE_DEPTH_MAX = 16;

    private final SessionScope session;
    private final StatementRunner runner;
    private final StatementPlanner planner;
    private final SessionMemory memory;
    private final Workspaces workspaces;
    private final BodyCache cache;
    private final CallStack stack;
    private final BodyCursors cursors;
    private final Cursors sessionCursors;

    private @Nullable ClientStatements client;
    private @Nullable PartSender partSender;

    private Allowed allowed = Allowed.ALL;
    private @Nullable Body innermost;

    // What `namesVersion` stands for.
    private long namesVersion;
    private boolean mayHaveChanged = true;
    private @Nullable Schema schema;
    private List<String> searchPath = List.of();
    private @Nullable Principal principal;

    /// What the routines of a forwarded statement may do. Anything else sends it back to its gateway.
    public enum Allowed {
        NOTHING,
        EXPRESSIONS,
        /// Short statements on rows.
        STATEMENTS,
        /// Also long ones, loops over queries, cursors, exception handlers, CALL, DO and NOTIFY.
        ALL
    }

    public SessionBodies(
            SessionScope session,
            StatementRunner runner,
            StatementPlanner planner,
            SessionMemory memory,
            Workspaces workspaces,
            Cursors sessionCursors,
            Tasks tasks) {
        stack = new CallStack(tasks);
        this.session = session;
        this.runner = runner;
        this.planner = planner;
        this.memory = memory;
        this.workspaces = workspaces;
        this.sessionCursors = sessionCursors;
        cache = new BodyCache(memory.plans());
        cursors = new BodyCursors(sessionCursors, session.transactions());
    }

    /// Must precede the first call of a routine.
    public void serve(ClientStatements statements) {
        client = statements;
    }

    /// For a client's session.
    public void sendPartsBy(PartSender sender) {
        partSender = sender;
    }

    @Nullable PartSender partSender() {
        return partSender;
    }

    /// For a delegate's next statement.
    public void allow(Allowed next) {
        allowed = next;
    }

    @Override
    public void requireSessionTransaction() {
        runner.inner().requireSessionTransaction();
    }

    @Override
    public @Nullable ByteSlice currentRowKey(
            String cursor, long tableOid, Schema schema, Transaction transaction) {
        cursors.requireOwn(cursor);
        return sessionCursors.currentRowKey(cursor, tableOid, schema, transaction);
    }

    @Override
    public void noteRowMove(ByteSlice key, @Nullable ByteSlice newKey) {
        sessionCursors.moves().add(key, newKey);
    }

    @Override
    public BodyRunner enterFunction(StatementContext caller, Volatility volatility) {
        return enter(
                caller, volatility == Volatility.VOLATILE ? Body.Kind.VOLATILE : Body.Kind.READING);
    }

    @Override
    public BodyRunner enterProcedure(StatementContext caller, boolean mayEndTransaction) {
        SessionTransaction transactions = session.transactions();
        transactions.clock().beginStatement();
        boolean isFree =
                innermost == null
                        ? !transactions.block().isInBlock()
                        : innermost.mayEndTransaction();
        return enter(
                caller,
                mayEndTransaction && isFree ? Body.Kind.PROCEDURE : Body.Kind.ATOMIC_PROCEDURE);
    }

    private Body enter(StatementContext caller, Body.Kind kind) {
        if (allowed == Allowed.NOTHING
                || (innermost != null && innermost.depth() >= DELEGATE_DEPTH_MAX)) {
            session.transactions().starter().requireGateway();
        }
        Cancellation.step();
        long stackBytes = stack.enter(innermost == null ? 1 : innermost.depth() + 1);
        Body body = new Body(this, innermost, caller, kind, stackBytes);
        resume(body);
        return body;
    }

    /// Makes a call the innermost; null for none.
    void resume(@Nullable Body body) {
        innermost = body;
        session.transactions()
                .block()
                .setLevel(body == null ? TransactionBlock.Level.CLIENT : body.level());
        mayHaveChanged = true;
    }

    /// Changes with the schema, the search path and the role, once [#noteChange] has been called.
    long namesVersion() {
        if (mayHaveChanged) {
            mayHaveChanged = false;
            Schema newSchema = session.schema();
            List<String> newPath = session.searchPath();
            Principal newPrincipal = session.principal();
            if (newSchema != schema || newPrincipal != principal || !newPath.equals(searchPath)) {
                schema = newSchema;
                searchPath = newPath;
                principal = newPrincipal;
                namesVersion++;
            }
        }
        return namesVersion;
    }

    /// Something has run that can change the session.
    void noteChange() {
        mayHaveChanged = true;
    }

    void requireStatements() {
        if (allowed != Allowed.STATEMENTS && allowed != Allowed.ALL) {
            throw Restart.NEEDS_GATEWAY.error();
        }
    }

    void requireAll() {
        if (allowed != Allowed.ALL) {
            throw Restart.NEEDS_GATEWAY.error();
        }
    }

    ClientStatements client() {
        requireAll();
        return Check.present(client, "the session is set up");
    }

    SessionScope session() {
        return session;
    }

    StatementRunner runner() {
        return runner;
    }

    StatementPlanner planner() {
        return planner;
    }

    SessionMemory memory() {
        return memory;
    }

    Workspaces workspaces() {
        return workspaces;
    }

    BodyCache cache() {
        return cache;
    }

    BodyCursors cursors() {
        return cursors;
    }
}
