package io.quorate.sql.subscription;

import io.quorate.common.env.Env;
import io.quorate.sql.api.Client;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.RoleDescriptor;
import io.quorate.sql.catalog.Subscription;
import io.quorate.sql.ddl.schema.SchemaManager;
import io.quorate.sql.ddl.subscription.SubscriptionProgress;
import io.quorate.sql.ddl.subscription.SubscriptionRows;
import io.quorate.sql.exec.spill.TemporaryFiles;
import io.quorate.sql.internal.job.JobSource;
import io.quorate.sql.internal.job.JobSpec;
import io.quorate.sql.internal.job.Jobs;
import io.quorate.sql.internal.replication.Publisher;
import io.quorate.sql.session.SubscriberSession;
import io.quorate.sql.type.datetime.DateTimes;
import io.quorate.txn.internal.TransactionManager;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Offers a job for each enabled subscription, and keeps the metrics. Every node does, and one gets each job's lock.
public final class Subscriptions implements JobSource {
    private static final long READ_NANOS = 5_000_000_000L;

    private final Context context;
    private final Jobs jobs;

    /// The result of the last read, with its catalog version and time. Owned by the scheduler's thread.
    private List<JobSource.Due> due = List.of();

    private long readVersion = -1;
    private long readNanos;
    private volatile long lagSeconds;
    private volatile long failing;
    private volatile long incomplete;

    public interface Sessions {
        SubscriberSession open(RoleDescriptor role, long database, Client client);
    }

    /// What the worker of a subscription uses of its node.
    public record Context(
            Env env,
            TransactionManager transactions,
            SchemaManager schemas,
            TemporaryFiles files,
            Publisher.Connector publishers,
            Sessions sessions) {}

    public Subscriptions(Context context, Jobs jobs) {
        this.context = context;
        this.jobs = jobs;
        context.env().metrics().gauge("quorate_sql_subscription_lag_seconds", () -> lagSeconds);
        context.env().metrics().gauge("quorate_sql_subscriptions_failing", () -> failing);
        context.env().metrics().gauge("quorate_sql_subscriptions_incomplete", () -> incomplete);
    }

    @Override
    public List<JobSource.Due> due() {
        Catalog catalog = context.schemas().leases().current();
        long now = context.env().clock().nanos();
        if (catalog != null
                && (catalog.version() != readVersion || now - readNanos >= READ_NANOS)) {
            read(catalog);
            readVersion = catalog.version();
            readNanos = now;
        }
        return due;
    }

    private void read(Catalog catalog) {
        List<JobSource.Due> found = new ArrayList<>();
        long nowMicros = DateTimes.fromWallMillis(context.env().clock().wallMillis());
        long lagMicros = 0;
        long failures = 0;
        long withGaps = 0;
        for (long database : catalog.scopes().keySet()) {
            for (Subscription each : Subscription.allIn(catalog.objects(database))) {
                SubscriptionProgress progress =
                        SubscriptionRows.call(
                                        context.transactions(),
                                        each.oid(),
                                        SubscriptionRows::progress)
                                .orElse(null);
                failures += progress != null && progress.failure() != null ? 1 : 0;
                if (progress != null && each.isEnabled()) {
                    lagMicros = Math.max(lagMicros, progress.lagMicros(nowMicros));
                    List<String> unfollowed =
                            SubscriptionRows.call(
                                    context.transactions(),
                                    each.oid(),
                                    SubscriptionRows::unfollowed);
                    withGaps += unfollowed.isEmpty() ? 0 : 1;
                    JobSpec spec =
                            new JobSpec(
                                    JobSpec.Kind.SUBSCRIPTION,
                                    each.name(),
                                    database,
                                    each.ownerIn(catalog.schema(database)));
                    found.add(
                            new JobSource.Due(
                                    "subscription " + each.oid(), () -> run(spec, each.oid())));
                }
            }
        }
        due = found;
        lagSeconds = lagMicros / 1_000_000;
        failing = failures;
        incomplete = withGaps;
    }

    private void run(JobSpec spec, long oid) {
        jobs.run(
                spec,
                job -> {
                    new SubscriptionWorker(context, job).run(spec.database(), oid);
                    return oid;
                });
    }

    @Override
    public Duration interval() {
        return Duration.ofMillis(250);
    }

    /// A job never ends by itself, so none may wait for another.
    @Override
    public int parallelism() {
        return Integer.MAX_VALUE;
    }

    @Override
    public Duration pauseAfterCancel() {
        return Duration.ofMinutes(1);
    }
}
