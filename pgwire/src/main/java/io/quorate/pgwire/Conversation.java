package io.quorate.pgwire;

import io.quorate.common.check.Check;
import io.quorate.common.env.Clock;
import io.quorate.common.env.Env;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.InternalErrors;
import io.quorate.common.error.QuorateException;
import io.quorate.pgwire.codec.ReplyWriter;
import io.quorate.pgwire.message.FrontendMessage;
import io.quorate.sql.api.Portal;
import io.quorate.sql.api.Portal.Outcome;
import io.quorate.sql.api.Prepared;
import io.quorate.sql.api.Session;
import io.quorate.sql.api.Session.Notice;
import io.quorate.sql.api.Session.ScriptStatement;
import io.quorate.sql.api.Session.TransactionStatus;
import io.quorate.sql.internal.replication.ReplicationSession;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The two query protocols over one session. After an error in the extended one, everything up to the
/// next Sync is skipped.
final class Conversation {

    private static final int FLUSH_BYTES = 32 * 1024;

    private final Session session;
    private final ConnectionIo io;
    private final ReplyWriter reply;
    private final Map<String, String> reported;

    /// Which settings were compared with those reported last.
    private Map<String, String> settingsSeen = Map.of();

    private final Env env;
    private final Clock clock;
    private final Supplier<@Nullable QuorateException> termination;
    private final UnaryOperator<QuorateException> diagnosis;
    private final ConnectionDrain drain;
    private final Portals portals;
    private final CopyFlow copies;
    private final MessagePipeline pipeline;
    private final RowDescriptions descriptions;
    private @Nullable Prepared unnamed;
    private boolean skipping;

    /// The name of the portal that was bound last, until it runs or takes its snapshot.
    private @Nullable String justBound;

    /// Whether ReadyForQuery was the last thing that happened.
    private boolean idle = true;

    Conversation(
            Env env,
            Session session,
            ConnectionIo io,
            ReplyWriter reply,
            RowDescriptions descriptions,
            Map<String, String> reported,
            Supplier<@Nullable QuorateException> termination,
            UnaryOperator<QuorateException> diagnosis,
            ConnectionDrain drain) {
        this.drain = drain;
        this.diagnosis = diagnosis;
        this.env = env;
        clock = env.clock();
        this.termination = termination;
        this.session = session;
        this.io = io;
        this.reply = reply;
        this.descriptions = descriptions;
        this.reported = reported;
        portals = new Portals(session);
        copies = new CopyFlow(io, reply, this::flush);
        pipeline = new MessagePipeline(session, io, this::find);
        session.setPipeline(pipeline);
        session.holdOutputIn(reply);
        session.sendNoticesTo(notice -> {
            // During a stream, a ReplicationFlow may write from another thread.
            synchronized (reply) {
                reply.notice(notice);
                flush();
            }
        });
    }

    /// Sends the replies so far. Throws the error that must replace them if some are held, and rest
    /// on a commit that was lost.
    private void flush() {
        if (reply.isHolding()) {
            session.settle();
        }
        Check.that(!reply.isHolding(), "held replies are settled before they are sent");
        io.send(reply.buffer());
    }

    /// Waits for the client's next message, and sends notifications meanwhile. Throws when an idle timeout expires or
    /// a drain ends the connection.
    FrontendMessage awaitMessage() {
        if (!idle) {
            return io.next();
        }
        long timeoutMillis = session.idleTimeoutMillis();
        long timeoutNanos =
                timeoutMillis == 0 ? ConnectionIo.FOREVER_NANOS : timeoutMillis * 1_000_000;
        long startNanos = timeoutMillis == 0 ? 0 : clock.nanos();
        for (long leftNanos = timeoutNanos; leftNanos > 0; ) {
            FrontendMessage message = io.next(Math.min(leftNanos, drain.waitNanos()));
            if (message != null) {
                return message;
            }
            sendNotifications();
            flush();
            if (timeoutMillis > 0) {
                leftNanos = timeoutNanos - (clock.nanos() - startNanos);
            }
        }
        throw session.transactionStatus() == TransactionStatus.IDLE
                ? new QuorateException(
                        ErrorCode.IDLE_SESSION_TIMEOUT,
                        "terminating connection due to idle-session timeout")
                : new QuorateException(
                        ErrorCode.IDLE_IN_TRANSACTION_SESSION_TIMEOUT,
                        "terminating connection due to idle-in-transaction timeout");
    }

    /// Takes one message; false when the connection is over. A thrown QuorateException ends it too.
    boolean take(FrontendMessage message) {
        if (message instanceof FrontendMessage.CopyData
                || message instanceof FrontendMessage.CopyDone
                || message instanceof FrontendMessage.CopyFail) {
            // Left over from a COPY that failed. As in PostgreSQL, the session stays idle.
            return true;
        }
        idle = false;
        followEncoding();
        if (justBound != null) {
            followBind(justBound, message);
        }
        if (skipping && !endsSkipping(message)) {
            return true;
        }
        switch (message) {
            case FrontendMessage.Query query -> simpleQuery(query.sql());
            case FrontendMessage.Sync _ -> sync();
            case FrontendMessage.Terminate _, FrontendMessage.Gone _ -> {
                return false;
            }
            case FrontendMessage.Broken broken -> {
                String error = broken.error();
                if (error != null) {
                    throw new QuorateException(broken.code(), error);
                }
                return false;
            }
            case FrontendMessage.CopyData _,
                    FrontendMessage.CopyDone _,
                    FrontendMessage.CopyFail _ ->
                    throw Check.unreachable("ignored above");
            case FrontendMessage.Postponed _ -> throw Check.unreachable("the caller receives it");
            case FrontendMessage.Encoded _ ->
                    throw Check.unreachable("it is decoded when it is taken");
            case FrontendMessage.FunctionCall call -> functionCall(call);
            case FrontendMessage.Opening _ ->
                    throw new QuorateException(
                            ErrorCode.PROTOCOL_VIOLATION, "a connection opens only once");
            case FrontendMessage.Malformed malformed when malformed.complete() -> {
                skipping = false;
                report(malformed(malformed));
                ready();
            }
            case FrontendMessage.Parse _,
                    FrontendMessage.Bind _,
                    FrontendMessage.DescribeStatement _,
                    FrontendMessage.DescribePortal _,
                    FrontendMessage.Execute _,
                    FrontendMessage.CloseStatement _,
                    FrontendMessage.ClosePortal _,
                    FrontendMessage.Flush _,
                    FrontendMessage.Malformed _ ->
                    extended(message);
        }
        return true;
    }

    /// Gives a query the snapshot of its Bind. An Execute that follows at once takes the snapshot
    /// itself, so that the query can still be forwarded or read a single key without one.
    private void followBind(String name, FrontendMessage next) {
        if (next instanceof FrontendMessage.DescribePortal) {
            return;
        }
        justBound = null;
        boolean isUsedUp =
                switch (next) {
                    case FrontendMessage.Execute execute -> execute.portal().equals(name);
                    case FrontendMessage.ClosePortal close -> close.portal().equals(name);
                    case FrontendMessage.Sync _ ->
                            session.transactionStatus() == TransactionStatus.IDLE;
                    case FrontendMessage.Terminate _,
                            FrontendMessage.Gone _,
                            FrontendMessage.Broken _ ->
                            true;
                    default -> false;
                };
        if (!isUsedUp && !skipping) {
            try {
                portals.require(name).portal().takeSnapshot();
            } catch (RuntimeException | Error failure) {
                report(InternalErrors.ofStatement(failure));
                skipping = true;
                flush();
            }
        }
    }

    private static boolean endsSkipping(FrontendMessage message) {
        return message instanceof FrontendMessage.Sync
                || (message instanceof FrontendMessage.Malformed bad && bad.type() == 'S')
                || message instanceof FrontendMessage.Terminate
                || message instanceof FrontendMessage.Gone
                || message instanceof FrontendMessage.Broken;
    }

    private void simpleQuery(String sql) {
        try {
            portals.close("");
            unnamed = null;
            ReplicationSession.Reply replicated =
                    session instanceof ReplicationSession replication
                            ? replication.runCommand(sql)
                            : null;
            if (replicated != null) {
                new ReplicationFlow(env, io, reply, drain).answer(replicated);
                session.sync();
                complete(new Outcome.Complete(replicated.tag()));
                ready();
                return;
            }
            List<ScriptStatement> script = session.parseScript(sql);

            Outcome last = new Outcome.Empty();
            for (int i = 0; i < script.size(); i++) {
                if (i > 0) {
                    complete(last);
                }
                pipeline.setScript(script.subList(i + 1, script.size()));
                Prepared prepared = session.prepare(script.get(i));
                if (script.size() == 1 && mayCommitItself(prepared.returnsRows())) {
                    session.expectSync();
                }
                last = runSimple(prepared);
            }
            // The last statement is complete only once the implicit transaction has committed.
            session.sync();
            complete(last);
        } catch (RuntimeException | Error failure) {
            report(InternalErrors.ofStatement(failure));
        }
        pipeline.setScript(null);
        ready();
    }

    /// Whether a statement may commit before its rows are written. The conversion of a row can fail,
    /// and that error must roll the statement back.
    private boolean mayCommitItself(boolean returnsRows) {
        return !returnsRows || session.clientEncoding().isUtf8();
    }

    /// Makes replies follow the session's encoding. An error does not call this: it goes out in the
    /// encoding of its statement, even if its rollback restores another.
    private void followEncoding() {
        reply.setEncoding(session.clientEncoding());
    }

    private Outcome runSimple(Prepared prepared) {
        descriptions.parsed(prepared);
        int[] formats = session.fetchesBinary(prepared) ? Portals.BINARY : Portals.TEXT;
        Portals.Entry bound = portals.bind("", prepared, List.of(), new boolean[0], formats);
        try (Portal portal = bound.portal()) {
            if (portal.returnsRows()) {
                descriptions.write(prepared, portal.columns(), formats);
            }
            return run(bound, 0);
        }
    }

    private void extended(FrontendMessage message) {
        try {
            switch (message) {
                case FrontendMessage.Parse parse -> parse(parse);
                case FrontendMessage.Bind bind -> bind(bind);
                case FrontendMessage.DescribeStatement describe ->
                        describeStatement(describe.statement());
                case FrontendMessage.DescribePortal describe -> describePortal(describe.portal());
                case FrontendMessage.Execute execute -> {
                    Portals.Entry bound = portals.require(execute.portal());
                    if (io.peek() instanceof FrontendMessage.Sync
                            && !bound.portal().readsFromClient()
                            && mayCommitItself(bound.portal().returnsRows())) {
                        session.expectSync();
                    }
                    complete(run(bound, execute.rowsMax()));
                }
                case FrontendMessage.CloseStatement close -> {
                    closeStatement(close.statement());
                    reply.bare('3');
                }
                case FrontendMessage.ClosePortal close -> {
                    portals.close(close.portal());
                    reply.bare('3');
                }
                case FrontendMessage.Flush _ -> flush();
                case FrontendMessage.Malformed malformed -> {
                    if (malformed.type() == 'P') {
                        unnamed = null;
                    }
                    throw malformed(malformed);
                }
                default ->
                        throw new QuorateException(
                                ErrorCode.PROTOCOL_VIOLATION, "not an extended query message");
            }
            if (reply.buffer().length() >= FLUSH_BYTES) {
                flush();
            }
        } catch (RuntimeException | Error failure) {
            report(InternalErrors.ofStatement(failure));
            skipping = true;
            // An error goes out at once, because the Flush behind it is skipped.
            flush();
        }
    }

    private void parse(FrontendMessage.Parse parse) {
        if (parse.statement().isEmpty()) {
            // The previous one must not survive a failure.
            unnamed = null;
            Prepared parsed = session.prepare(parse.sql(), parse.parameterTypes());
            unnamed = parsed;
            descriptions.parsed(parsed);
        } else {
            descriptions.parsed(
                    session.prepare(parse.statement(), parse.sql(), parse.parameterTypes()));
        }
        reply.bare('1');
    }

    private void closeStatement(String name) {
        if (name.isEmpty()) {
            unnamed = null;
        }
        session.deallocate(name);
    }

    private void bind(FrontendMessage.Bind bind) {
        Prepared prepared = session.revalidate(statement(bind.statement()));
        int expected = prepared.parameterTypes().length;
        if (bind.values().size() != expected) {
            throw new QuorateException(
                    ErrorCode.PROTOCOL_VIOLATION,
                    "bind message supplies "
                            + bind.values().size()
                            + " parameters, but prepared statement \""
                            + bind.statement()
                            + "\" requires "
                            + expected);
        }
        checkFormats(bind.parameterFormats(), expected, "parameter formats", "parameters");
        if (prepared.returnsRows()) {
            checkFormats(
                    bind.resultFormats(), prepared.columns().size(), "result formats", "columns");
        }

        descriptions.bound(prepared, bind.resultFormats());

        portals.bind(bind.portal(), prepared, bind.values(), bind.binary(), bind.resultFormats());
        justBound = bind.portal();
        reply.bare('2');
    }

    private static void checkFormats(int[] formats, int count, String what, String of) {
        if (formats.length > 1 && formats.length != count) {
            throw new QuorateException(
                    ErrorCode.PROTOCOL_VIOLATION,
                    "bind message has " + formats.length + " " + what + " but " + count + " " + of);
        }
    }

    private void describeStatement(String name) {
        Prepared prepared = statement(name);
        requireDescribable(prepared.returnsRows());
        reply.parameterDescription(prepared.parameterTypes());
        Prepared current = session.revalidate(prepared);
        if (current.returnsRows()) {
            descriptions.write(current, current.columns(), Portals.TEXT);
        } else {
            reply.bare('n');
        }
    }

    private void describePortal(String name) {
        Portals.Entry bound = portals.require(name);
        requireDescribable(bound.portal().returnsRows());
        if (bound.portal().returnsRows()) {
            descriptions.write(bound.statement(), bound.portal().columns(), bound.resultFormats());
        } else {
            reply.bare('n');
        }
    }

    private @Nullable Prepared find(String name) {
        return name.isEmpty() ? unnamed : session.prepared(name);
    }

    private Prepared statement(String name) {
        Prepared prepared = find(name);
        if (prepared == null) {
            throw new QuorateException(
                    ErrorCode.INVALID_SQL_STATEMENT_NAME,
                    name.isEmpty()
                            ? "unnamed prepared statement does not exist"
                            : "prepared statement \"" + name + "\" does not exist");
        }
        return prepared;
    }

    private void requireDescribable(boolean returnsRows) {
        if (returnsRows && session.transactionStatus() == TransactionStatus.FAILED) {
            throw new QuorateException(
                    ErrorCode.IN_FAILED_SQL_TRANSACTION,
                    "current transaction is aborted, commands ignored until end of transaction block");
        }
    }

    /// Sends up to `rowsMax` rows, or carries out a whole COPY. The outcome is for [#complete].
    private Outcome run(Portals.Entry bound, int rowsMax) {
        Portal portal = bound.portal();
        Outcome outcome =
                portal.execute(
                        rowsMax,
                        values -> {
                            followEncoding();
                            reply.dataRow(portal.columns(), bound.resultFormats(), values);
                            if (reply.buffer().length() >= FLUSH_BYTES) {
                                flush();
                            }
                        });
        descriptions.forget();
        followEncoding();
        sendNotices();
        return switch (outcome) {
            case Outcome.CopyIn copy -> new Outcome.Complete(receive(copy));
            case Outcome.CopyOut copy -> new Outcome.Complete(copies.send(copy.source()));
            case Outcome.Complete _, Outcome.Suspended _, Outcome.Empty _ -> outcome;
        };
    }

    /// Some drivers do not read while they send COPY data. Notices would fill the socket and block both sides.
    private String receive(Outcome.CopyIn copy) {
        return session.holdingNotices(() -> copies.receive(copy.sink()));
    }

    private void complete(Outcome outcome) {
        drain.completed(outcome instanceof Outcome.Empty);
        sendNotices();
        if (outcome instanceof Outcome.Complete(String tag)) {
            reply.commandComplete(tag);
            portals.prune();
        } else {
            reply.bare(outcome instanceof Outcome.Suspended ? 's' : 'I');
        }
    }

    private void sync() {
        skipping = false;
        try {
            session.sync();
        } catch (RuntimeException | Error failure) {
            report(InternalErrors.ofStatement(failure));
        }

        ready();
    }

    private void ready() {
        drain.beforeReady();
        idle = true;
        followEncoding();
        descriptions.forget();
        if (session.transactionStatus() == TransactionStatus.IDLE) {
            portals.closeAll();
        }
        sendNotices();
        sendNotifications();
        sendChangedSettings();
        reply.readyForQuery(session.transactionStatus());
        flush();
    }

    private void report(QuorateException cause) {
        QuorateException error = session.fail(cause);
        sendNotices();
        if (error.code() == ErrorCode.TRANSACTION_RESOLUTION_UNKNOWN) {
            // Nothing may go on from a transaction whose outcome nobody knows.
            throw error;
        }
        QuorateException reason = termination.get();
        if (reason != null
                && (error.code() == ErrorCode.QUERY_CANCELED
                        || error.code() == ErrorCode.CONNECTION_FAILURE
                        || error.code() == ErrorCode.ADMIN_SHUTDOWN)) {
            // Clients retry after 57P01, but not after a cancel.
            throw reason;
        }
        if (drain.hasEnded()) {
            throw error;
        }
        reply.error("ERROR", diagnosis.apply(error));
        if (copies.lostSynchronization()) {
            throw new QuorateException(
                    ErrorCode.PROTOCOL_VIOLATION,
                    "terminating connection because protocol synchronization was lost");
        }
    }

    static QuorateException terminated() {
        return new QuorateException(
                ErrorCode.ADMIN_SHUTDOWN, "terminating connection due to administrator command");
    }

    private void functionCall(FrontendMessage.FunctionCall call) {
        try {
            pipeline.setScript(List.of());
            FunctionCalls.run(call, session, reply, this::sendNotices);
        } catch (RuntimeException | Error failure) {
            report(InternalErrors.ofStatement(failure));
        }
        pipeline.setScript(null);
        ready();
    }

    private static QuorateException malformed(FrontendMessage.Malformed malformed) {
        for (ErrorCode code : ErrorCode.values()) {
            if (code.sqlState().equals(malformed.sqlState())) {
                return new QuorateException(code, malformed.error());
            }
        }
        return new QuorateException(ErrorCode.PROTOCOL_VIOLATION, malformed.error());
    }

    private void sendNotifications() {
        for (Session.Notification notification : session.takeNotifications()) {
            reply.notification(notification);
            if (reply.buffer().length() >= FLUSH_BYTES) {
                flush();
            }
        }
    }

    private void sendNotices() {
        for (Notice notice : session.takeNotices()) {
            reply.notice(notice);
        }
    }

    private void sendChangedSettings() {
        Map<String, String> settings = session.reportedSettings();
        if (settings == settingsSeen) {
            return;
        }
        settingsSeen = settings;
        for (Map.Entry<String, String> setting : settings.entrySet()) {
            @Nullable String before = reported.put(setting.getKey(), setting.getValue());
            if (!setting.getValue().equals(before)) {
                reply.parameterStatus(setting.getKey(), setting.getValue());
            }
        }
    }
}
