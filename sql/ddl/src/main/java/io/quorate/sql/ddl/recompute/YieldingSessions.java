package io.quorate.sql.ddl.recompute;

import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Promise;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.Acls;
import io.quorate.sql.access.RoleDirectory;
import io.quorate.sql.api.Session;
import io.quorate.sql.catalog.RoleDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.ddl.online.JobSession;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.internal.job.JobSpec;
import io.quorate.sql.internal.job.Jobs;
import io.quorate.sql.lock.ClusterLocks;
import io.quorate.sql.lock.model.LockListing;
import io.quorate.sql.lock.model.LockTag;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Runs the work of [ComputedDataJobs] on a table in sessions that yield to the application.
///
/// A session acts as the table's owner, because an expression may call a user's function. It never
/// causes a deadlock error, and is cancelled once it has made another session wait for two seconds.
public final class YieldingSessions {
    private static final long STALL_NANOS_MAX = 2_000_000_000L;
    private static final long WATCH_NANOS = 250_000_000L;
    private static final long OLD_TRANSACTION_MICROS = 1_000_000;

    /// The SQLSTATEs of lost connections, outdated logins, conflicts, lock timeouts and cancels
    /// begin with these.
    private static final List<String> TRANSIENT = List.of("08", "28", "40", "55P03", "57");

    private final Env env;
    private final ClusterLocks locks;
    private final Jobs jobs;
    private final Engine engine;

    /// What the jobs need of the SQL engine.
    public interface Engine {
        /// The age of the oldest open transaction of a database; 0 if it has none.
        long oldestTransactionMicros(long database);

        /// Commits a schema change in a new session that has a short `lock_timeout`.
        ///
        /// @param opened is given the session first
        void changeSchema(
                RoleDescriptor role,
                long database,
                Consumer<Session> opened,
                Consumer<DdlSession> change);

        /// Runs work that commits its own steps, in a new session that has a long `lock_timeout`.
        ///
        /// @param opened is given the session first
        void runSteps(
                RoleDescriptor role,
                long database,
                Consumer<Session> opened,
                Consumer<JobSession> steps);
    }

    public YieldingSessions(Env env, ClusterLocks locks, Jobs jobs, Engine engine) {
        this.env = env;
        this.locks = locks;
        this.jobs = jobs;
        this.engine = engine;
    }

    /// Whether the same work may succeed a little later.
    public static boolean isTransient(QuorateException error) {
        return TRANSIENT.stream().anyMatch(error.code().sqlState()::startsWith);
    }

    /// Whether this node runs the jobs, which the host of the table locks does.
    boolean runHere() {
        return locks.isHost();
    }

    /// Whether a transaction may hold a table of the database for long, or has a snapshot from
    /// which it could not write there after a schema change.
    boolean hasOldTransaction(Schema schema) {
        return engine.oldestTransactionMicros(schema.databaseOid()) >= OLD_TRANSACTION_MICROS;
    }

    /// Runs work as a job, which operators can see and cancel.
    void runJob(TableDescriptor table, Schema schema, String phase, Runnable work) {
        String description = "computed data of " + table.schema() + "." + table.name();
        jobs.run(
                new JobSpec(JobSpec.Kind.CONVERSION, description, schema.databaseOid(), 0),
                job -> {
                    job.report(phase, 0, 0);
                    work.run();
                    return true;
                });
    }

    /// Commits a schema change that may keep the table's writers out.
    void changeSchema(TableDescriptor table, Schema schema, Consumer<DdlSession> change) {
        watched(
                table,
                schema,
                (owner, opened) ->
                        engine.changeSchema(owner, schema.databaseOid(), opened, change));
    }

    /// Runs work beside which the table's writers go on.
    void runSteps(TableDescriptor table, Schema schema, Consumer<JobSession> steps) {
        watched(
                table,
                schema,
                (owner, opened) -> engine.runSteps(owner, schema.databaseOid(), opened, steps));
    }

    private void watched(
            TableDescriptor table,
            Schema schema,
            BiConsumer<RoleDescriptor, Consumer<Session>> work) {
        RoleDescriptor owner =
                Check.present(
                        RoleDirectory.find(schema, Acls.owner(schema, table.oid())),
                        "an owner is a role");
        Promise<Boolean> ended = new Promise<>();
        try {
            work.accept(
                    owner,
                    session ->
                            env.tasks()
                                    .start(
                                            "table-upgrade-watch",
                                            Cancellation.shared(env, () -> watch(session, ended))));
        } finally {
            ended.complete(true);
        }
    }

    /// Cancels the session with its job, or some time after the first other session has waited for it.
    private void watch(Session session, Promise<Boolean> ended) {
        try {
            while (!blocksAnother(session.processId())) {
                if (ended.await(env, WATCH_NANOS) != null) {
                    return;
                }
            }
            ended.await(env, STALL_NANOS_MAX - WATCH_NANOS);
        } catch (QuorateException error) {
            if (!Cancellation.isCauseOf(error)) {
                throw error;
            }
        }
        while (!ended.isDone()) {
            session.cancel();
            env.tasks().sleepNanos(WATCH_NANOS);
        }
    }

    private boolean blocksAnother(int processId) {
        List<LockListing.Lock> all = locks.list().locks();
        Set<LockTag> own =
                all.stream()
                        .filter(lock -> lock.session() == processId)
                        .map(LockListing.Lock::tag)
                        .collect(Collectors.toSet());
        return all.stream()
                .anyMatch(lock ->
                        !lock.isGranted()
                                && own.contains(lock.tag())
                                && locks.blockingSessions(lock.session()).contains(processId));
    }
}
