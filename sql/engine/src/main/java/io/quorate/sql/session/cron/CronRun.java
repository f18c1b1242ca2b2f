package io.quorate.sql.session.cron;

import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Promise;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.InternalErrors;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.RoleDirectory;
import io.quorate.sql.api.Client;
import io.quorate.sql.api.Portal;
import io.quorate.sql.api.Session;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.RoleDescriptor;
import io.quorate.sql.internal.job.JobSource;
import io.quorate.sql.internal.job.JobSpec;
import io.quorate.sql.internal.job.Jobs;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/// Executes a job's command once, as the client of an ordinary session of the job's role.
final class CronRun implements Client {
    static final int COMMAND_LENGTH_MAX = 100_000;

    private static final String CANCELED = "job canceled";
    private static final Set<String> OWN_HOSTS = Set.of("", "localhost", "127.0.0.1", "::1");

    private final Env env;
    private final Claimed claimed;

    /// Completes with the run's message if something outside of its session ends it.
    private final Promise<String> stopped = new Promise<>();

    private boolean isConnected;

    /// A run that is recorded, and that no other node will start.
    ///
    /// @param owner the oid of the role that was named `user` when the job became its own, or 0
    record Claimed(
            long jobId,
            long runId,
            @Nullable String jobName,
            String database,
            String user,
            long owner,
            String command,
            String host) {}

    record Result(boolean hasSucceeded, String message) {}

    CronRun(Env env, Claimed claimed) {
        this.env = env;
        this.claimed = claimed;
    }

    static void requireShort(String command) {
        if (command.codePointCount(0, command.length()) > COMMAND_LENGTH_MAX) {
            throw new QuorateException(
                            ErrorCode.PROGRAM_LIMIT_EXCEEDED,
                            "the command of a job has at most "
                                    + COMMAND_LENGTH_MAX
                                    + " characters")
                    .withHint("Put the statements into a procedure.");
        }
    }

    /// Runs the command on the calling thread, where SHOW JOBS lists it.
    ///
    /// @param onStart gets the session's process id before the command begins
    Result execute(
            Jobs jobs, CronScheduler.Sessions sessions, Catalog catalog, IntConsumer onStart) {
        DatabaseDescriptor database = catalog.database(claimed.database());
        String name = claimed.jobName() == null ? "" : " (" + claimed.jobName() + ")";
        JobSpec spec =
                new JobSpec(
                        JobSpec.Kind.CRON,
                        "cron job " + claimed.jobId() + name,
                        database == null ? 0 : database.oid(),
                        claimed.owner());
        try {
            return jobs.run(
                    spec,
                    job -> {
                        job.report("run " + claimed.runId(), 0, 0);
                        try (Session session = connect(sessions, catalog)) {
                            onStart.accept(session.processId());
                            return new Result(true, runUntilStopped(session));
                        }
                    });
        } catch (QuorateException error) {
            return new Result(false, messageOf(error));
        }
    }

    /// Ends the run early. From any thread.
    void cancel() {
        stopped.complete(CANCELED);
    }

    @Override
    public @Nullable InetSocketAddress address() {
        return null;
    }

    @Override
    public void disconnect() {
        stopped.complete("connection lost");
    }

    @Override
    public void disconnect(QuorateException reason) {
        stopped.complete("FATAL:  " + reason.message() + "\n");
    }

    private Session connect(CronScheduler.Sessions sessions, Catalog catalog) {
        if (!OWN_HOSTS.contains(claimed.host()) && !claimed.host().startsWith("/")) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "a job cannot run on the other server \"" + claimed.host() + "\"");
        }
        RoleDescriptor role = RoleDirectory.find(catalog.schema(Catalog.SHARED), claimed.user());
        if (role != null && role.oid() != claimed.owner()) {
            throw new QuorateException(
                    ErrorCode.INVALID_AUTHORIZATION_SPECIFICATION,
                    "the job belongs to an earlier role named \"%s\"; schedule it again"
                            .formatted(claimed.user()));
        }
        Session session =
                sessions.logIn(
                        claimed.user(),
                        claimed.database(),
                        Map.of("application_name", "pg_cron"),
                        this);
        isConnected = true;
        return session;
    }

    /// A session has its own cancellation, so another thread passes that of the job on.
    private String runUntilStopped(Session session) {
        Cancellation.check();
        Promise<Boolean> ended = new Promise<>();
        stopped.whenDone(_ -> session.abandon());
        env.tasks()
                .start(
                        "cron-run-watch",
                        Cancellation.shared(
                                env,
                                () -> {
                                    if (ended.awaitUnlessCancelled() == null) {
                                        cancel();
                                    }
                                }));
        try {
            return session.attend(() -> runCommand(session));
        } finally {
            ended.complete(true);
        }
    }

    /// Runs the command as the simple query protocol does, and describes its last result.
    private String runCommand(Session session) {
        try {
            requireShort(claimed.command());
            List<Session.ScriptStatement> script = session.parseScript(claimed.command());
            if (script.size() == 1) {
                session.expectSync();
            }
            String message = "";
            for (Session.ScriptStatement statement : script) {
                Cancellation.check();
                message = runStatement(session, statement);
                session.takeNotices();
            }
            session.sync();
            return message;
        } catch (RuntimeException | Error failure) {
            QuorateException error = InternalErrors.ofStatement(failure);
            session.fail(error);
            throw error;
        }
    }

    private static String runStatement(Session session, Session.ScriptStatement statement) {
        long[] rows = {0};
        try (Portal portal = session.bind(session.prepare(statement), List.of(), new boolean[0])) {
            if (!(portal.execute(0, _ -> rows[0]++) instanceof Portal.Outcome.Complete complete)) {
                throw new QuorateException(ErrorCode.FEATURE_NOT_SUPPORTED, "COPY not supported");
            }
            return portal.returnsRows()
                    ? rows[0] + (rows[0] == 1 ? " row" : " rows")
                    : complete.tag();
        }
    }

    /// Words a failure as pg_cron does, which takes the form of errors from libpq.
    private String messageOf(QuorateException error) {
        String stop = stopped.peek();
        if (error.code() != ErrorCode.TRANSACTION_RESOLUTION_UNKNOWN) {
            if (JobSource.isAbandoned()) {
                return "server restarted";
            }
            if (stop != null) {
                return stop;
            }
        }
        return isConnected
                ? line("ERROR", error.message())
                        + line("DETAIL", error.detail())
                        + line("HINT", error.hint())
                        + line("CONTEXT", error.context())
                : "connection failed: " + error.message();
    }

    private static String line(String label, @Nullable String text) {
        return text == null ? "" : label + ":  " + text + "\n";
    }
}
