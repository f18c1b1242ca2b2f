package io.quorate.sql.session.cron;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.RoleDirectory;
import io.quorate.sql.api.Client;
import io.quorate.sql.api.Portal;
import io.quorate.sql.api.Session;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.RoleDescriptor;
import io.quorate.sql.ddl.schema.SchemaManager;
import io.quorate.sql.type.SqlType;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads and writes the extension's tables in one database, as the first superuser. Each method is
/// one transaction at REPEATABLE READ. For one thread.
final class CronStore implements AutoCloseable {
    /// The most jobs of a database that [#jobs] returns.
    static final int JOBS_MAX = 10_000;

    private static final Logger log = LoggerFactory.getLogger(CronStore.class);
    private static final int RECORDS_MAX = 100_000;
    private static final int RECORDS_PER_DELETE = 1_000;

    /// The most characters that a record keeps of the command and of the message.
    private static final int RECORDED_LENGTH_MAX = 4_000;

    private static final Map<String, String> SETTINGS =
            Map.of(
                    "application_name", "pg_cron scheduler",
                    "default_transaction_isolation", "repeatable read",
                    "default_transaction_read_only", "off",
                    "read_consistency", "leader",
                    "lock_timeout", "1s",
                    "statement_timeout", "10s");

    private static final String JOBS =
            """
            SELECT jobid, j.jobid IS NOT NULL, CASE WHEN j.active THEN left(j.schedule, %d) END,
                coalesce(left(j.username, 64), ''), coalesce(left(j.database, 64), ''),
                c.schedule, coalesce(c.claimed_second, 0), c.runid,
                CASE WHEN c.database_name = left(j.database, 64) THEN c.home_oid END
            FROM (SELECT * FROM cron.job WHERE jobid BETWEEN $1::int8 AND $2::int8) j
            FULL JOIN (SELECT * FROM cron.job_claim WHERE jobid BETWEEN $1::int8 AND $2::int8) c USING (jobid)
            WHERE j.active IS NOT FALSE OR c.schedule IS NOT NULL OR c.runid IS NOT NULL
            ORDER BY jobid LIMIT %d
            """
                    .formatted(CronSchedule.LENGTH_LIMIT, JOBS_MAX);

    private final SchemaManager schemas;
    private final long database;
    private final Session session;

    private static final class Unmonitored implements Client {
        @Override
        public @Nullable InetSocketAddress address() {
            return null;
        }

        @Override
        public boolean isMonitored() {
            return false;
        }

        /// The session ends with its store, which is short-lived.
        @Override
        public void disconnect() {}
    }

    CronStore(SchemaManager schemas, CronScheduler.Sessions sessions, long database) {
        this.schemas = schemas;
        this.database = database;
        Map<String, String> settings = new TreeMap<>(SETTINGS);
        settings.putAll(CronInstallation.PRIVILEGED_SETTINGS);
        session = sessions.openInternal(database, settings, new Unmonitored());
    }

    /// Returns the jobs in order of id, without the inactive ones whose claims need no change.
    List<CronJob> jobs() {
        return transact(installation -> read(installation, Long.MIN_VALUE, Long.MAX_VALUE));
    }

    /// Brings a job's claim up to date, and returns the run that the caller may now start, if any.
    ///
    /// The caller holds the job's lock, so an open run has lost its node. The lock is no fence.
    /// But two transactions that write one claim conflict, and the claimed second never goes
    /// back, so each time is given out once. After a commit with an unknown outcome nobody runs it.
    Optional<CronRun.Claimed> claim(long id, LongSupplier nowMillis) {
        return transact(installation -> {
            List<CronJob> found = read(installation, id, id);
            long millis = nowMillis.getAsLong();
            return found.isEmpty() || !found.getFirst().needsClaim(millis / 1_000)
                    ? Optional.empty()
                    : Optional.ofNullable(advance(found.getFirst(), millis, installation));
        });
    }

    private CronRun.@Nullable Claimed advance(
            CronJob job, long nowMillis, CronInstallation installation) {
        if (job.openRun() != null) {
            run(
                    """
                    UPDATE cron.job_run_details SET status = 'failed', return_message = 'server restarted'
                    WHERE runid = $1::int8 AND status IN ('starting', 'running')
                    """,
                    job.openRun());
        }
        if (!job.exists()) {
            run("DELETE FROM cron.job_claim WHERE jobid = $1::int8", job.id());
            return null;
        }
        if (job.schedule() != null && CronSchedule.parse(job.schedule()) == null) {
            log.warn("cron job has an invalid schedule database={} job={}", database, job.id());
        }
        long nowSecond = nowMillis / 1_000;
        CronRun.Claimed claimed =
                job.isDue(nowSecond) ? recordRun(job, nowMillis, installation) : null;
        run(
                """
                INSERT INTO cron.job_claim (jobid, schedule, claimed_second, runid, database_name, home_oid)
                VALUES ($1::int8, $2, $3::int8, $4::int8, $5, $6::int8)
                ON CONFLICT (jobid) DO UPDATE
                SET schedule = $2, claimed_second = $3::int8, runid = $4::int8, database_name = $5, home_oid = $6::int8
                """,
                job.id(),
                job.schedule(),
                claimed == null ? job.usedSecond(nowSecond) : nowSecond,
                claimed == null ? null : claimed.runId(),
                job.database(),
                job.isForOtherDatabase() ? database : 0);
        return claimed;
    }

    private CronRun.Claimed recordRun(CronJob job, long nowMillis, CronInstallation installation) {
        @Nullable Object[] row =
                run(
                                """
                                SELECT nextval('cron.runid_seq'), jobname::text, left(database, 64), left(command, $2::int4),
                                    left(nodename, 255),
                                    (SELECT owner_oid FROM cron.job_claim WHERE jobid = $1::int8 AND owner_name = $3)
                                FROM cron.job WHERE jobid = $1::int8
                                """,
                                job.id(),
                                CronRun.COMMAND_LENGTH_MAX + 1,
                                job.user())
                        .getFirst();
        CronRun.Claimed claimed =
                new CronRun.Claimed(
                        job.id(),
                        (Long) present(row[0]),
                        (String) row[1],
                        (String) present(row[2]),
                        job.user(),
                        row[5] instanceof Long owner ? owner : recordOwner(job, installation),
                        (String) present(row[3]),
                        (String) present(row[4]));
        run(
                """
                INSERT INTO cron.job_run_details (jobid, runid, database, username, command, status, start_time)
                VALUES ($1::int8, $2::int8, $3, $4, $5, 'starting', $6::timestamptz)
                """,
                job.id(),
                claimed.runId(),
                claimed.database(),
                job.user(),
                shortened(claimed.command()),
                Instant.ofEpochMilli(nowMillis));
        return claimed;
    }

    /// Ties a job that no function has written to its role. Returns the role's oid, or 0.
    private long recordOwner(CronJob job, CronInstallation installation) {
        RoleDescriptor role = RoleDirectory.find(installation.schema(), job.user());
        if (role == null) {
            return 0;
        }
        run(
                """
                INSERT INTO cron.job_claim (jobid, owner_name, owner_oid) VALUES ($1::int8, $2, $3::int8)
                ON CONFLICT (jobid) DO UPDATE SET owner_name = $2, owner_oid = $3::int8
                """,
                job.id(),
                role.name(),
                role.oid());
        return role.oid();
    }

    void recordStart(CronRun.Claimed claimed, int processId) {
        transact(_ ->
                run(
                        "UPDATE cron.job_run_details SET status = 'running', job_pid = $2::int4 WHERE runid = $1::int8 AND status = 'starting'",
                        claimed.runId(),
                        processId));
    }

    /// Records how a run has ended. It is harmless to repeat.
    void recordEnd(CronRun.Claimed claimed, CronRun.Result result, long endMillis) {
        transact(_ -> {
            run(
                    "UPDATE cron.job_run_details SET status = $2, return_message = $3, end_time = $4::timestamptz WHERE runid = $1::int8",
                    claimed.runId(),
                    result.hasSucceeded() ? "succeeded" : "failed",
                    shortened(result.message()),
                    Instant.ofEpochMilli(endMillis));
            return run(
                    "UPDATE cron.job_claim SET runid = NULL WHERE jobid = $1::int8 AND runid = $2::int8",
                    claimed.jobId(),
                    claimed.runId());
        });
    }

    /// Deletes some of the records beyond the limit, and returns whether more may be left.
    boolean deleteOldRecords() {
        List<@Nullable Object[]> deleted =
                transact(_ ->
                        run(
                                """
                                DELETE FROM cron.job_run_details WHERE runid IN (
                                    SELECT runid FROM cron.job_run_details
                                    WHERE runid <= (SELECT max(runid) FROM cron.job_run_details) - $1::int8
                                    ORDER BY runid LIMIT $2::int8 FOR UPDATE SKIP LOCKED)
                                RETURNING runid
                                """,
                                RECORDS_MAX,
                                RECORDS_PER_DELETE));
        return deleted.size() == RECORDS_PER_DELETE;
    }

    @Override
    public void close() {
        session.close();
    }

    private List<CronJob> read(CronInstallation installation, long firstId, long lastId) {
        List<CronJob> jobs = new ArrayList<>();
        for (@Nullable Object[] row : run(JOBS, firstId, lastId)) {
            String target = (String) present(row[4]);
            boolean isForOther =
                    row[8] instanceof Long home
                            ? home == database
                            : !target.equals(installation.schema().database().name());
            jobs.add(
                    new CronJob(
                            (Long) present(row[0]),
                            (Boolean) present(row[1]),
                            installation.runsJobIn(target, isForOther) ? (String) row[2] : null,
                            (String) present(row[3]),
                            target,
                            isForOther,
                            (String) row[5],
                            (Long) present(row[6]),
                            (Long) row[7]));
        }
        return jobs;
    }

    /// The tables are checked under their locks, so that no user's table can take their place.
    private <T> T transact(Function<CronInstallation, T> work) {
        try {
            run("BEGIN");
            run("LOCK TABLE cron.job, cron.job_claim, cron.job_run_details IN ROW EXCLUSIVE MODE");
            Catalog catalog = schemas.catalog();
            if (!CronInstallation.servedDatabases(catalog).contains(database)) {
                throw new QuorateException(
                        ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                        "the database no longer runs cron jobs");
            }
            T result = work.apply(CronInstallation.require(catalog.schema(database)));
            run("COMMIT");
            return result;
        } catch (QuorateException error) {
            session.fail();
            run("ROLLBACK");
            throw error;
        }
    }

    /// Runs a statement whose parameters are passed as texts, and returns its rows.
    private List<@Nullable Object[]> run(String sql, @Nullable Object... parameters) {
        int[] types = new int[parameters.length];
        Arrays.fill(types, SqlType.TEXT.oid());
        List<@Nullable ByteSlice> values = new ArrayList<>();
        for (Object parameter : parameters) {
            values.add(parameter == null ? null : ByteSlice.utf8(parameter.toString()));
        }
        return session.attend(() -> {
            List<@Nullable Object[]> rows = new ArrayList<>();
            try (Portal portal =
                    session.bind(session.prepare(sql, types), values, new boolean[types.length])) {
                portal.execute(0, rows::add);
            }
            session.sync();
            return rows;
        });
    }

    private static String shortened(String text) {
        return text.codePointCount(0, text.length()) <= RECORDED_LENGTH_MAX
                ? text
                : text.substring(0, text.offsetByCodePoints(0, RECORDED_LENGTH_MAX));
    }

    private static Object present(@Nullable Object value) {
        return Check.present(value, "the column is not null");
    }
}
