package io.quorate.sql.subscription;

import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.sql.access.Principal;
import io.quorate.sql.access.RoleDirectory;
import io.quorate.sql.api.Client;
import io.quorate.sql.catalog.RoleDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.Subscription;
import io.quorate.sql.ddl.lease.SchemaPin;
import io.quorate.sql.ddl.subscription.SubscriptionProgress;
import io.quorate.sql.ddl.subscription.SubscriptionRows;
import io.quorate.sql.internal.replication.ConnectionString;
import io.quorate.sql.internal.replication.MigrationNames;
import io.quorate.sql.internal.replication.Publisher;
import io.quorate.sql.session.SubscriberSession;
import java.net.InetSocketAddress;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// One run of a subscription, from its claim to its first error or a change of its definition. It takes its position from the stored
/// progress only, so nothing depends on how the run before it ended.
final class Attempt implements Client {
    private static final long WATCH_NANOS = 100_000_000L;

    private final Subscriptions.Context context;
    private final long database;
    private final Subscription subscription;
    private final long owner;
    private final Cancellation cancellation = new Cancellation();

    /// See [SubscriptionProgress#worker]; -1 before the claim.
    private long worker = -1;

    /// When the work of [#within] must end; null while there is none.
    private volatile @Nullable Long deadlineNanos;

    Attempt(Subscriptions.Context context, Schema schema, Subscription subscription) {
        this.context = context;
        this.subscription = subscription;
        database = schema.databaseOid();
        owner = subscription.ownerIn(schema);
    }

    /// Claims the subscription, and runs work until it fails or is outdated.
    ///
    /// @param work gets a session and the stored position
    void run(BiConsumer<SubscriberSession, Long> work) {
        try {
            cancellation.callNested(
                    env(),
                    () -> {
                        try (SubscriberSession session = openSession()) {
                            SubscriptionProgress claimed =
                                    call(rows -> rows.claim(session.processId()));
                            worker = claimed.worker();
                            if (!hasSuperuser()) {
                                throw Principal.refusal(
                                        "the owner of a subscription must be a superuser");
                            }
                            env().tasks()
                                    .start(
                                            "subscription-watch",
                                            Cancellation.shared(env(), this::watch));
                            work.accept(session, claimed.position());
                            return true;
                        }
                    });
        } finally {
            disconnect();
        }
    }

    private void watch() {
        while (!Cancellation.isWanted() && isCurrent() && hasSuperuser() && !isOverdue()) {
            Cancellation.sleep(env(), WATCH_NANOS);
        }
        disconnect();
    }

    /// Runs work, and cancels the attempt if that takes longer.
    <T> T within(long nanos, Supplier<T> work) {
        deadlineNanos = env().clock().nanos() + nanos;
        try {
            return work.get();
        } finally {
            deadlineNanos = null;
        }
    }

    private boolean isOverdue() {
        Long deadline = deadlineNanos;
        return deadline != null && env().clock().nanos() - deadline > 0;
    }

    /// Waits that long, or until the subscription is altered.
    void pause(long nanos) {
        for (long left = nanos; left > 0 && isCurrent(); left -= WATCH_NANOS) {
            Cancellation.sleep(env(), WATCH_NANOS);
            Cancellation.check();
        }
    }

    /// Whether the subscription is unchanged in this node's catalog.
    boolean isCurrent() {
        Schema schema = schema();
        return subscription.equals(schema.object(subscription.oid()))
                && subscription.ownerIn(schema) == owner;
    }

    private boolean hasSuperuser() {
        return Principal.of(schema(), owner).isSuperuser();
    }

    Schema schema() {
        return context.schemas().catalog().schema(database);
    }

    /// The recorded outline of the primary's schema; null unless the subscription is that of a standby.
    @Nullable String standbyOutline() {
        String setting = schema().database().settings().get(MigrationNames.STANDBY_SETTING);
        String prefix = subscription.name() + " ";
        return setting != null && setting.startsWith(prefix)
                ? setting.substring(prefix.length())
                : null;
    }

    /// Changes the progress in a transaction. Throws 40001 if this attempt may no longer commit.
    SubscriptionProgress update(SubscriptionRows rows, UnaryOperator<SubscriptionProgress> change) {
        if (!isCurrent()) {
            throw SchemaPin.schemaChanged();
        }
        return rows.update(worker, change);
    }

    <T> T call(Function<SubscriptionRows, T> work) {
        return SubscriptionRows.call(context.transactions(), subscription.oid(), work);
    }

    SubscriberSession openSession() {
        RoleDescriptor role = RoleDirectory.find(schema(), owner);
        if (role == null) {
            throw SchemaPin.schemaChanged();
        }
        return context.sessions().open(role, database, this);
    }

    Publisher connect(boolean replicates) {
        return context.publishers()
                .connect(
                        ConnectionString.parse(subscription.connection()),
                        subscription.name(),
                        replicates);
    }

    Env env() {
        return context.env();
    }

    Subscription subscription() {
        return subscription;
    }

    @Override
    public @Nullable InetSocketAddress address() {
        return null;
    }

    @Override
    public boolean isMonitored() {
        return false;
    }

    @Override
    public void disconnect() {
        cancellation.cancel("the subscription's worker was stopped");
    }
}
