package io.quorate.pgwire;

import io.quorate.common.codec.ByteWriter;
import io.quorate.common.env.Env;
import io.quorate.common.env.Promise;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.InternalErrors;
import io.quorate.common.error.QuorateException;
import io.quorate.pgwire.codec.ReplyWriter;
import io.quorate.pgwire.message.FrontendMessage;
import io.quorate.sql.api.BackupWire;
import io.quorate.sql.api.Client;
import io.quorate.sql.api.Prepared;
import io.quorate.sql.api.ResultColumn;
import io.quorate.sql.api.Session;
import io.quorate.sql.api.SqlEngine;
import io.quorate.sql.internal.DrainWire;
import io.quorate.sql.internal.LoginLog;
import io.quorate.sql.internal.login.ClientOrigin;
import io.quorate.sql.internal.login.LoginAttempt;
import io.quorate.sql.internal.replication.ReplicationSession;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One client: opening, then messages until the end. Runs on a virtual thread of its own.
final class PgConnection implements Client {
    private static final Logger log = LoggerFactory.getLogger(PgConnection.class);
    private static final Set<String> NOT_SETTINGS =
            Set.of("user", "database", "options", "replication");

    private static final int REQUESTS_PER_CALL = 32;

    private final Env env;
    private final SqlEngine engine;
    private final CancelKeys cancelKeys;
    private final ConnectionIo io;
    private final Authentication authentication;
    private final Supplier<CommitFaults> faults;
    private final Supplier<ConnectionDrain.Phase> drainPhase;
    private final int cancelKey;
    private final ReplyWriter reply = new ReplyWriter(new ByteWriter(8192));
    private final RowDescriptions descriptions;
    private final Promise<Boolean> ended = new Promise<>();
    private volatile @Nullable QuorateException termination;
    private volatile boolean isDrainable;
    private volatile @Nullable Session current;

    PgConnection(
            Env env,
            SqlEngine engine,
            CancelKeys cancelKeys,
            ConnectionIo io,
            Authentication authentication,
            Supplier<CommitFaults> faults,
            Supplier<ConnectionDrain.Phase> drainPhase) {
        this.drainPhase = drainPhase;
        this.faults = faults;
        this.env = env;
        this.engine = engine;
        this.cancelKeys = cancelKeys;
        this.io = io;
        descriptions = new RowDescriptions(reply, io::sends);
        this.authentication = authentication;
        byte[] secret = new byte[Integer.BYTES];
        env.random().nextSecret(secret);
        cancelKey = ByteBuffer.wrap(secret).getInt();
    }

    void start(Runnable onEnd) {
        env.tasks()
                .start(
                        "pg-" + io.remoteAddress(),
                        () -> {
                            try {
                                run();
                            } catch (RuntimeException | Error unexpected) {
                                breakDown(unexpected);
                                InternalErrors.rethrowIfFatal(unexpected);
                            } finally {
                                io.close();
                                onEnd.run();
                                ended.complete(true);
                            }
                        });
    }

    @Override
    public @Nullable InetSocketAddress address() {
        return io.remoteAddress() instanceof InetSocketAddress address ? address : null;
    }

    @Override
    public InetSocketAddress serverAddress() {
        return io.localAddress();
    }

    @Override
    public @Nullable SSLSession tls() {
        return io.tlsSession();
    }

    @Override
    public boolean wasOfferedTls() {
        return authentication.offersTls();
    }

    @Override
    public boolean hasCancelKey(int key) {
        return key == cancelKey;
    }

    @Override
    public void wake() {
        io.wake();
    }

    @Override
    public boolean redescribe(Prepared statement, List<ResultColumn> columns) {
        return descriptions.correct(statement, columns);
    }

    @Override
    public void beforeCommit() {
        if (faults.get().conflicts()) {
            throw new QuorateException(
                    ErrorCode.SERIALIZATION_FAILURE,
                    "could not serialize access: a test has injected a conflict");
        }
    }

    @Override
    public void afterCommit() {
        if (faults.get().losesReply()) {
            drop();
        }
    }

    /// Whether it has asked for a session that a drain waits for.
    boolean isDrainable() {
        return isDrainable;
    }

    private ConnectionDrain.Phase drainPhase() {
        return isDrainable ? drainPhase.get() : ConnectionDrain.Phase.SERVING;
    }

    /// Breaks the connection without telling the client why.
    void drop() {
        io.drop();
    }

    /// Ends the connection from outside: the client gets 57P01.
    @Override
    public void disconnect() {
        disconnect(Conversation.terminated());
    }

    @Override
    public void disconnect(QuorateException reason) {
        termination = reason;
        Session session = current;
        if (session != null) {
            session.abandon();
        }
        io.post(new FrontendMessage.Gone());
    }

    /// Waits for the end, but not for ever: a session may wait for a node that is gone.
    void awaitEnd(long timeoutNanos) {
        if (ended.await(env, Math.max(0, timeoutNanos)) == null) {
            log.warn("connection does not end remote={}", io.remoteAddress());
        }
    }

    private void run() {
        switch (io.next()) {
            case FrontendMessage.CancelRequest cancel -> cancel(cancel);
            case FrontendMessage.Startup startup -> converse(startup);
            case FrontendMessage.Broken broken -> breakOff(broken);
            default -> {
                // Gone before it said anything.
            }
        }
    }

    /// Behind a load balancer the request may reach any node.
    private void cancel(FrontendMessage.CancelRequest request) {
        if (request.secret().length() != Integer.BYTES) {
            return;
        }
        int key = request.secret().asByteBuffer().getInt();
        try {
            if (!cancelKeys.cancel(request.processId(), key)) {
                engine.forwardCancel(request.processId(), key);
            }
        } catch (QuorateException unreachable) {
            log.warn(
                    "cancel request not delivered pid={} reason={}",
                    request.processId(),
                    unreachable.message());
        }
    }

    private void converse(FrontendMessage.Startup startup) {
        Session session = openSession(startup);
        if (session == null) {
            io.send(reply.buffer());
            return;
        }
        current = session;
        io.whenLost(session::abandon);
        io.decodeWith(session::clientEncoding);
        reply.setEncoding(session.clientEncoding());
        cancelKeys.register(session, this);
        try {
            Map<String, String> reported = greet(session);
            serve(session, reported);
        } finally {
            cancelKeys.remove(session);
            session.close();
        }
    }

    private @Nullable Session openSession(FrontendMessage.Startup startup) {
        String user = startup.parameters().getOrDefault("user", "");
        String database = startup.parameters().getOrDefault("database", "");
        ClientOrigin origin = authentication.origin();
        LoginAttempt login = new LoginAttempt(user, database.isEmpty() ? user : database, origin);
        String via =
                origin.certificate() instanceof ClientOrigin.Certificate.OfNode
                        ? "node_key"
                        : "sql";
        LoginLog.Attempt attempt =
                new LoginLog.Attempt(via, user, login.database(), origin.address());
        try {
            Session session = logIn(startup, login);
            if (session != null) {
                engine.loginLog().accepted(attempt, session.processId());
            }
            return session;
        } catch (QuorateException refused) {
            engine.loginLog().refused(attempt, refused.code());
            reply.error("FATAL", engine.diagnose(refused));
            return null;
        }
    }

    /// Null if the client has left. Throws what it is refused with.
    private @Nullable Session logIn(FrontendMessage.Startup startup, LoginAttempt login) {
        if (login.user().isEmpty()) {
            throw new QuorateException(
                    ErrorCode.INVALID_AUTHORIZATION_SPECIFICATION,
                    "no PostgreSQL user name specified in startup packet");
        }
        // Set before the phase is read, so that a drain either counts this connection or refuses
        // it.
        isDrainable =
                !DrainWire.ADMIN_APPLICATION.equals(startup.parameters().get("application_name"));
        if (drainPhase() != ConnectionDrain.Phase.SERVING) {
            throw new QuorateException(ErrorCode.CANNOT_CONNECT_NOW, "the node is draining");
        }

        String replication = startup.parameters().getOrDefault("replication", "off");
        if (!replication.matches("database|(?i)off|false|no|0")) {
            throw new QuorateException(
                            ErrorCode.FEATURE_NOT_SUPPORTED,
                            "a connection with replication=" + replication + " is not supported")
                    .withHint(
                            "Use replication=database for logical replication, or quorate backup.");
        }

        // As in PostgreSQL, a parameter of its own overrides the same setting in the options.
        Map<String, String> settings =
                new LinkedHashMap<>(StartupOptions.parse(startup.parameters().get("options")));
        startup.parameters()
                .forEach((name, value) -> {
                    if (!NOT_SETTINGS.contains(name) && !name.startsWith("_pq_.")) {
                        settings.put(name, value);
                    }
                });
        List<String> unknown =
                startup.parameters().keySet().stream().filter(n -> n.startsWith("_pq_.")).toList();
        if (startup.minor() > 0 || !unknown.isEmpty()) {
            reply.negotiateProtocol(unknown);
        }
        if (!authentication.run(
                settings.containsKey(BackupWire.SETTING) ? login.asBackup() : login, reply)) {
            return null;
        }
        if (ReplicationSession.LOGICAL.equals(
                startup.parameters().get(ReplicationSession.SETTING))) {
            settings.put(ReplicationSession.SETTING, ReplicationSession.LOGICAL);
        }
        return engine.open(login.user(), login.database(), settings, this);
    }

    private Map<String, String> greet(Session session) {
        reply.authenticationOk();
        session.takeNotices().forEach(reply::notice);
        Map<String, String> reported = new TreeMap<>(session.reportedSettings());
        reported.forEach(reply::parameterStatus);
        reply.backendKeyData(session.processId(), cancelKey);
        reply.readyForQuery(session.transactionStatus());
        io.send(reply.buffer());
        return reported;
    }

    private void serve(Session session, Map<String, String> reported) {
        Conversation conversation =
                new Conversation(
                        env,
                        session,
                        io,
                        reply,
                        descriptions,
                        reported,
                        () -> termination,
                        engine::diagnose,
                        new ConnectionDrain(env.clock(), session, this::drainPhase));
        try {
            boolean open = true;
            while (open) {
                open = serveSome(session, conversation);
            }
        } catch (QuorateException fatal) {
            reply.error("FATAL", engine.diagnose(fatal));
            io.send(reply.buffer());
        }
    }

    /// Serves up to [#REQUESTS_PER_CALL] requests. Returns false when the connection is over.
    ///
    /// The JVM compiles a method that returns much sooner than an endless loop. While the loop's
    /// frame is interpreted, the thread saves and restores all frames above it on a slow path.
    private boolean serveSome(Session session, Conversation conversation) {
        for (int served = 0; served < REQUESTS_PER_CALL; served++) {
            FrontendMessage message = conversation.awaitMessage();
            QuorateException reason = termination;
            if (reason != null) {
                throw reason;
            }
            if (!session.attend(() -> takeRun(conversation, message))) {
                return false;
            }
        }
        return true;
    }

    /// Takes a message and those that came with it, up to the first after which the client may wait for an answer: a
    /// cancel between two of them is not lost. False when the connection is over.
    private boolean takeRun(Conversation conversation, FrontendMessage first) {
        for (FrontendMessage message = whole(first);
                conversation.take(message);
                message = whole(io.next())) {
            if (!leadsOn(message) || io.peek() == null || termination != null) {
                return true;
            }
        }
        return false;
    }

    /// Returns a message, after waiting for it if it is postponed.
    private FrontendMessage whole(FrontendMessage message) {
        if (!(message instanceof FrontendMessage.Postponed postponed)) {
            return message;
        }
        FrontendMessage received = io.receive(postponed);
        QuorateException reason = termination;
        if (reason != null) {
            throw reason;
        }
        return received;
    }

    private static boolean leadsOn(FrontendMessage message) {
        return message instanceof FrontendMessage.Parse
                || message instanceof FrontendMessage.Bind
                || message instanceof FrontendMessage.DescribeStatement
                || message instanceof FrontendMessage.DescribePortal
                || message instanceof FrontendMessage.Execute;
    }

    /// A failure outside a statement, such as during a rollback, leaves the session in an unknown state: the
    /// connection ends, and the client is told why.
    private void breakDown(Throwable unexpected) {
        log.error("connection failed remote={}", io.remoteAddress(), unexpected);
        reply.fatal(ErrorCode.INTERNAL_ERROR, "internal error: " + unexpected);
        io.send(reply.buffer());
    }

    private void breakOff(FrontendMessage.Broken broken) {
        String error = broken.error();
        if (error != null) {
            reply.fatal(broken.code(), error);
            io.send(reply.buffer());
        }
    }
}
