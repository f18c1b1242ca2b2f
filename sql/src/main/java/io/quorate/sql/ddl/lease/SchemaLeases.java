package io.quorate.sql.ddl.lease;

import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.tso.api.ClusterMeta;
import io.quorate.tso.api.Timestamp;
import io.quorate.tso.api.TimestampOracle;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// This node's current schema, its leases on schema versions, and the pins that keep old leases from
/// being released. No lock is held during a call to another node.
public final class SchemaLeases {
    private static final Logger log = LoggerFactory.getLogger(SchemaLeases.class);

    /// How long after a renewal a lease is trusted without a timestamp to compare it with: a quarter of
    /// its length, since the oracle's time may run ahead of this node's clock.
    private static final long TRUSTED_NANOS = 5_000_000_000L;

    private static final long RENEW_BEFORE_COMMIT_MILLIS = 1_000;

    private final Env env;
    private final TimestampOracle oracle;
    private final ClusterMeta meta;
    private final ReentrantLock lock = new ReentrantLock();
    private final TreeMap<Long, Timestamp> leases = new TreeMap<>(); // guarded by lock

    /// Each with the time after which it is dropped.
    private final Map<SchemaPin, Timestamp> pins = new LinkedHashMap<>(); // guarded by lock

    private long releasedBelow; // guarded by lock
    private volatile @Nullable Catalog current;
    private volatile Renewal newest = new Renewal(-1, Timestamp.ZERO, 0);

    private record Renewal(long version, Timestamp until, long askedNanos) {}

    public SchemaLeases(Env env, TimestampOracle oracle, ClusterMeta meta) {
        this.env = env;
        this.oracle = oracle;
        this.meta = meta;
    }

    public @Nullable Catalog current() {
        return current;
    }

    /// Makes a committed schema the current one; false if it is not newer.
    public boolean install(Catalog committed) {
        return update(() -> {
            Catalog known = current;
            if (known != null && known.version() >= committed.version()) {
                return false;
            }
            current = committed;
            pins.keySet().forEach(pin -> pin.moveTo(committed));
            return true;
        });
    }

    /// False if the version is too old to be leased.
    public boolean renew(long version) {
        long askedNanos = env.clock().nanos();
        if (!(meta.renewSchemaLease(version) instanceof ClusterMeta.SchemaLease.Granted granted)) {
            return false;
        }
        return update(() -> {
            Timestamp until = leases.merge(version, granted.until(), Timestamp::max);
            if (version >= newest.version()) {
                newest = new Renewal(version, until, askedNanos);
            }
            pins.values().removeIf(oracle.lastSeen()::isAfter);
            return true;
        });
    }

    /// Whether the schema is the current one, and leased at every timestamp that this node has drawn.
    /// No later schema change can have returned to its client then.
    public boolean isLeased(Catalog schema) {
        Renewal renewal = newest;
        return renewal.version() == schema.version()
                && !oracle.lastSeen().isAfter(renewal.until())
                && env.clock().nanos() - renewal.askedNanos() < TRUSTED_NANOS;
    }

    /// Adds tables to a pin and registers it. False, with none added, if one is blocked or has changed.
    public boolean pin(SchemaPin pin, List<TableDescriptor> tables) {
        return update(() -> {
            Catalog now = register(pin);
            for (TableDescriptor table : tables) {
                if (!pin.allowsWrites(table)
                        && !SchemaPin.allowsWrites(now, table.oid(), table.version())) {
                    return false;
                }
            }
            tables.forEach(pin::wrote);
            return true;
        });
    }

    public void unpin(SchemaPin pin) {
        update(() -> pins.remove(pin) != null);
    }

    /// For a commit of unknown outcome, which may still arrive until its lease ends.
    public void unpinAtExpiry(SchemaPin pin) {
        update(() -> pins.replace(pin, newest.until()) != null);
    }

    /// The last timestamp at which a transaction with this pin may commit; zero if no lease covers it.
    public Timestamp maxCommit(SchemaPin pin) {
        Timestamp until = leaseFor(pin);
        if (until.millis() < oracle.lastSeen().millis() + RENEW_BEFORE_COMMIT_MILLIS
                && pin.schema() == current) {
            renew(pin.schema().version());
            until = leaseFor(pin);
        }
        return until.isBefore(oracle.lastSeen()) ? Timestamp.ZERO : until;
    }

    private Timestamp leaseFor(SchemaPin pin) {
        return update(() -> {
            // A pin that was released for a wait must hold its lease during the commit.
            register(pin);
            return pin.isGoodFor(pin.schema())
                    ? leases.getOrDefault(pin.schema().version(), Timestamp.ZERO)
                    : Timestamp.ZERO;
        });
    }

    private Catalog register(SchemaPin pin) {
        Catalog now = Check.present(current, "a schema is loaded before it is pinned");
        pins.put(pin, Timestamp.MAX);
        if (pin.schema() != now) {
            pin.moveTo(now);
        }
        return now;
    }

    /// Changes the state under the lock, then releases the leases that are no longer needed.
    private <T> T update(Supplier<T> change) {
        T result;
        long release;
        lock.lock();
        try {
            result = change.get();
            release = dropUnpinned() ? releasedBelow : 0;
        } finally {
            lock.unlock();
        }
        if (release > 0) {
            releaseBelow(release);
        }
        return result;
    }

    /// A released version is never used again, even if a renewal that overlapped was granted.
    private boolean dropUnpinned() {
        Catalog now = current;
        if (now == null || leases.isEmpty() || leases.firstKey() >= now.version()) {
            return false;
        }
        long oldest = now.version();
        for (SchemaPin pin : pins.keySet()) {
            long version = pin.schema().version();
            if (version >= releasedBelow) {
                oldest = Math.min(oldest, version);
            }
        }
        if (leases.firstKey() >= oldest) {
            return false;
        }
        leases.headMap(oldest).clear();
        releasedBelow = oldest;
        return true;
    }

    /// Runs after commits, which must not be reported as failed because of it.
    private void releaseBelow(long version) {
        try {
            Cancellation.seeThrough(
                    env, "release-leases", () -> meta.releaseSchemaLeasesBelow(version));
        } catch (QuorateException unreachable) {
            log.info(
                    "schema leases are left to expire below={} reason=\"{}\"",
                    version,
                    unreachable.message());
        }
    }
}
