package io.quorate.sql.session.cron;

import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.api.Client;
import io.quorate.sql.api.Session;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.ddl.schema.SchemaManager;
import io.quorate.sql.internal.job.JobSource;
import io.quorate.sql.internal.job.Jobs;
import io.quorate.tso.api.ClusterMeta;
import io.quorate.tso.internal.ClockOffsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Starts the runs of cron jobs. One node reads the jobs every second, and offers those whose claims
/// have to change. A job's lock keeps its runs apart, and [CronStore#claim] gives each time out once.
public final class CronScheduler implements JobSource {
    private static final Logger log = LoggerFactory.getLogger(CronScheduler.class);
    private static final int RUNS_MAX = 32;
    private static final int RUNS_PER_ROLE_MAX = 16;
    private static final int END_ATTEMPTS_MAX = 30;
    private static final long SECOND_NANOS = 1_000_000_000L;
    private static final long UPKEEP_NANOS = 60 * SECOND_NANOS;

    /// How far this node's clock may differ from the cluster's time, and still be used.
    private static final long CLOCK_OFFSET_MILLIS_MAX = 1_000;

    /// Open runs come first, so that they count for their roles, and then the longest waits.
    private static final Comparator<Pending> URGENCY =
            Comparator.comparing((Pending each) -> each.job().openRun() == null)
                    .thenComparingLong(each -> each.job().claimedSecond());

    private final Env env;
    private final SchemaManager schemas;
    private final ClusterMeta meta;
    private final Jobs jobs;
    private final BooleanSupplier runsHere;
    private final Sessions sessions;
    private final List<Running> running = new CopyOnWriteArrayList<>();

    /// When each database last had its upkeep on this node.
    private final Map<Long, Long> upkeepNanos = new ConcurrentHashMap<>();

    /// Opens the sessions that jobs need.
    public interface Sessions {
        /// Opens a session as for a client that has proved who it is.
        Session logIn(String user, String database, Map<String, String> settings, Client client);

        /// Opens a session of the first superuser that has no defaults and keeps no database in use.
        Session openInternal(long database, Map<String, String> settings, Client client);
    }

    private record Pending(long database, CronJob job) {}

    private record Running(long database, long jobId, CronRun run) {}

    /// @param runsHere whether this node is the one that starts runs
    public CronScheduler(
            SchemaManager schemas,
            ClusterMeta meta,
            Jobs jobs,
            BooleanSupplier runsHere,
            Sessions sessions) {
        env = schemas.env();
        this.schemas = schemas;
        this.meta = meta;
        this.jobs = jobs;
        this.runsHere = runsHere;
        this.sessions = sessions;
    }

    @Override
    public int parallelism() {
        return RUNS_MAX;
    }

    /// CANCEL JOB ends one run, and the schedule goes on.
    @Override
    public Duration pauseAfterCancel() {
        return Duration.ZERO;
    }

    @Override
    public List<Due> due() {
        // A run that begins after this line may belong to a job that the reads below miss.
        List<Running> begun = List.copyOf(running);
        Catalog catalog = schemas.leases().current();
        boolean starts = runsHere.getAsBoolean();
        if (catalog == null || (!starts && begun.isEmpty())) {
            return List.of();
        }
        List<Long> databases = CronInstallation.servedDatabases(catalog);
        upkeepNanos.keySet().retainAll(databases);
        begun.stream()
                .filter(each -> !databases.contains(each.database()))
                .forEach(each -> each.run().cancel());
        List<Due> due = new ArrayList<>();
        List<Pending> pending = new ArrayList<>();
        for (long database : databases) {
            pending.addAll(poll(database, begun));
            Long last = upkeepNanos.get(database);
            if (last == null || env.clock().nanos() - last >= UPKEEP_NANOS) {
                due.add(new Due("cron " + database, () -> keepUp(database)));
            }
        }
        pending.sort(URGENCY);
        Map<String, Integer> offered = new HashMap<>();
        for (Pending each : pending) {
            if (offered.merge(each.job().user(), 1, Integer::sum) <= RUNS_PER_ROLE_MAX) {
                long id = each.job().id();
                due.add(
                        new Due(
                                "cron " + each.database() + " " + id,
                                () -> claimAndRun(each.database(), id)));
            }
        }
        return starts ? due : List.of();
    }

    /// Cancels the runs of a database's jobs that were removed or deactivated, and returns the jobs
    /// whose claims have to change. A database that cannot be read does not stop the others.
    private List<Pending> poll(long database, List<Running> begun) {
        try (CronStore store = new CronStore(schemas, sessions, database)) {
            List<CronJob> all = store.jobs();
            Set<Long> active =
                    all.stream()
                            .filter(job -> job.schedule() != null)
                            .map(CronJob::id)
                            .collect(Collectors.toSet());
            begun.stream()
                    .filter(each -> each.database() == database && !active.contains(each.jobId()))
                    .forEach(each -> each.run().cancel());
            long nowSecond = nowMillis() / 1_000;
            return all.stream()
                    .filter(job -> job.needsClaim(nowSecond))
                    .map(job -> new Pending(database, job))
                    .toList();
        } catch (QuorateException error) {
            // The upkeep meets a lasting failure too, and warns of it.
            log.debug(
                    "cron jobs are not known database={} reason=\"{}\"", database, error.message());
            return List.of();
        }
    }

    private void claimAndRun(long database, long jobId) {
        try (CronStore store = new CronStore(schemas, sessions, database)) {
            CronRun.Claimed claimed = store.claim(jobId, this::nowMillis).orElse(null);
            if (claimed == null) {
                return;
            }
            Running entry = new Running(database, jobId, new CronRun(env, claimed));
            running.add(entry);
            CronRun.Result result;
            try {
                result =
                        entry.run()
                                .execute(
                                        jobs,
                                        sessions,
                                        schemas.catalog(),
                                        processId -> recordStart(store, claimed, processId));
            } finally {
                running.remove(entry);
            }
            recordEnd(store, database, claimed, result);
        }
    }

    /// A failure here leaves the record at `starting`, and does not cost the job its run.
    private static void recordStart(CronStore store, CronRun.Claimed claimed, int processId) {
        try {
            store.recordStart(claimed, processId);
        } catch (QuorateException error) {
            log.warn(
                    "the start of a cron run is not recorded run={} reason=\"{}\"",
                    claimed.runId(),
                    error.message());
        }
    }

    /// Tries for a while, since the next claim would record the run as lost.
    private void recordEnd(
            CronStore store, long database, CronRun.Claimed claimed, CronRun.Result result) {
        long endMillis = nowMillis();
        for (int attempt = 1;
                CronInstallation.servedDatabases(schemas.catalog()).contains(database);
                attempt++) {
            try {
                store.recordEnd(claimed, result, endMillis);
                return;
            } catch (QuorateException error) {
                if (attempt == END_ATTEMPTS_MAX) {
                    throw error;
                }
            }
            Cancellation.sleep(env, SECOND_NANOS);
            Cancellation.check();
        }
    }

    /// Deletes old records, and warns if the database has too many jobs.
    private void keepUp(long database) {
        upkeepNanos.put(database, env.clock().nanos());
        try (CronStore store = new CronStore(schemas, sessions, database)) {
            if (store.jobs().size() == CronStore.JOBS_MAX) {
                log.warn(
                        "only the first {} cron jobs run database={}",
                        CronStore.JOBS_MAX,
                        database);
            }
            while (store.deleteOldRecords()) {
                Cancellation.check();
            }
        }
    }

    /// Returns the node's time, which `now()` shows in a run, unless that is wrong. A fast clock would
    /// use up future times, and a slow one would find the present used up.
    private long nowMillis() {
        long ownMillis = env.clock().wallMillis();
        ClockOffsets own = meta.clockOffsets().get(env.node());
        return own == null || Math.abs(own.clockMillis()) <= CLOCK_OFFSET_MILLIS_MAX
                ? ownMillis
                : ownMillis - own.clockMillis();
    }
}
