package io.quorate.sql.ddl.lease;

import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.common.env.Slack;
import io.quorate.common.error.QuorateException;
import io.quorate.common.internal.StripedLock;
import io.quorate.common.internal.StripedLock.Stripe;
import io.quorate.sql.catalog.Catalog;
import io.quorate.tso.api.ClusterMeta;
import io.quorate.tso.api.Timestamp;
import io.quorate.tso.api.TimestampOracle;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// This node's current catalog and its leases on schema versions. No lock is held during a call to another node.
///
/// A lease on a version keeps the second version after it from being committed, so it also covers every later version.
/// A new catalog is therefore leased as soon as it is installed. The old lease is then transferred to it, unless a commit
/// is in flight under the old one that the new version would refuse.
public final class SchemaLeases {
    private static final Logger log = LoggerFactory.getLogger(SchemaLeases.class);

    /// How long after a renewal a lease is trusted without a timestamp to compare it with: half of its
    /// length, since a new leader of the oracle may move time ahead by 1.5 s.
    private static final long TRUSTED_NANOS = 2_000_000_000L;

    private static final long RENEW_BEFORE_COMMIT_MILLIS = 1_000;
    private static final int STRIPES = 16;

    private final Env env;
    private final TimestampOracle oracle;
    private final ClusterMeta meta;

    /// Its parts are the commits in flight. A commit checks the catalog and registers under one stripe, so a new catalog or a
    /// dropped lease, which take all stripes, comes wholly before or after.
    private final StripedLock<Map<SchemaPin, Commit>> lock =
            new StripedLock<>(STRIPES, _ -> new LinkedHashMap<>());

    private final TreeMap<Long, Timestamp> leases = new TreeMap<>(); // guarded by lock

    private long droppedBelow; // guarded by lock

    /// Completed and replaced whenever leases are dropped.
    private Promise<Boolean> nextDrop = new Promise<>(); // guarded by lock

    private volatile @Nullable Catalog current;

    /// No node has, nor ever gets again, a lease on a version below this one.
    private volatile long everyoneAt;

    private volatile Renewal newest = new Renewal(-1, Timestamp.ZERO, 0);

    private record Renewal(long version, Timestamp until, long trustedUntilNanos) {}

    /// A commit that may still happen at or before `limit`, under the lease on `version`.
    private record Commit(long version, Timestamp limit) {}

    public SchemaLeases(Env env, TimestampOracle oracle, ClusterMeta meta) {
        this.env = env;
        this.oracle = oracle;
        this.meta = meta;
    }

    public @Nullable Catalog current() {
        return current;
    }

    /// Makes a committed catalog the current one; false if it is not newer. [#transferOld] has to follow.
    public boolean install(Catalog committed) {
        lock.lockAll();
        try {
            Catalog known = current;
            if (known != null && known.version() >= committed.version()) {
                return false;
            }
            current = committed;
            moveCommits();
            return true;
        } finally {
            lock.unlockAll();
        }
    }

    /// Gives up the leases on older versions that no commit needs.
    public void transferOld() {
        update(() -> true);
    }

    /// As [#transferOld], but a transfer to `version` itself is left to the caller, who makes it for many nodes at once. True if
    /// this node has given up its leases below `version`.
    public boolean giveUpBelow(long version) {
        long release;
        boolean isGivenUp;
        lock.lockAll();
        try {
            release = dropUnused();
            isGivenUp = droppedBelow >= version;
        } finally {
            lock.unlockAll();
        }
        if (release > 0 && release != version) {
            transferTo(release);
        }
        return isGivenUp;
    }

    /// If commits in flight keep a lease below `version`, waits until the last of them drops it.
    void awaitDropBelow(long version, long timeoutNanos) {
        Promise<Boolean> drop;
        lock.lockAll();
        try {
            if (leases.headMap(version).isEmpty()) {
                return;
            }
            drop = nextDrop;
        } finally {
            lock.unlockAll();
        }
        drop.await(env, timeoutNanos);
    }

    /// Transfers the leases of nodes that have [given them up][#giveUpBelow]. A failure leaves them to expire.
    public void transfer(List<NodeId> nodes, long version) {
        transferTo(
                version,
                () ->
                        nodes.equals(List.of(env.node()))
                                ? meta.transferSchemaLeases(version)
                                : meta.transferSchemaLeases(nodes, version));
    }

    /// Whether it is known that no node has, nor ever gets again, a lease below the version.
    public boolean isEveryoneAt(long version) {
        return version <= everyoneAt;
    }

    public void noteEveryoneAt(long version) {
        everyoneAt = version;
    }

    /// False if the version is too old to be leased.
    public boolean renew(long version) {
        long askedNanos = env.clock().nanos();
        if (!(meta.renewSchemaLease(version) instanceof ClusterMeta.SchemaLease.Granted granted)) {
            return false;
        }
        long trustedUntilNanos = trustedUntil(granted.until(), askedNanos);
        return update(() -> {
            Timestamp until = leases.merge(version, granted.until(), Timestamp::max);
            if (version >= newest.version()) {
                newest = new Renewal(version, until, trustedUntilNanos);
            }
            lock.forEach(commits ->
                    commits.values().removeIf(commit -> oracle.lastSeen().isAfter(commit.limit())));
            moveCommits();
            return true;
        });
    }

    /// A slow cluster grants longer leases. A fresh timestamp tells how much of one is left; a new leader of the oracle may then
    /// move time further ahead too.
    private long trustedUntil(Timestamp until, long askedNanos) {
        long trustedNanos = TRUSTED_NANOS;
        long jumpNanos = Slack.oracleWindowMillis(env) * 1_000_000;
        if (jumpNanos > 0) {
            long spentNanos = env.clock().nanos() - askedNanos;
            long leftNanos = (until.millis() - oracle.next().millis()) * 1_000_000;
            trustedNanos =
                    Math.max(trustedNanos, spentNanos + leftNanos - TRUSTED_NANOS - jumpNanos);
        }
        return askedNanos + trustedNanos;
    }

    /// Whether the catalog is the current one, and leased at every timestamp that this node has drawn.
    /// No later schema change can have returned to its client then.
    public boolean isLeased(Catalog catalog) {
        Renewal renewal = newest;
        Catalog now = current;
        return now != null
                && now.version() == catalog.version()
                && renewal.version() >= 0
                && renewal.version() <= catalog.version()
                && !oracle.lastSeen().isAfter(renewal.until())
                && env.clock().nanos() - renewal.trustedUntilNanos() < 0;
    }

    /// Whether the catalog is the current one and leased at this moment, for a read that had no timestamp. Asks the oracle
    /// only if that has not answered within the lease's grace.
    public boolean isLeasedNow(Catalog catalog) {
        Timestamp time = oracle.leaseTime();
        return !time.isAfter(newest.until()) && catalog == current && isLeased(catalog);
    }

    /// The last timestamp at which a transaction with this pin may commit; zero if no lease covers it.
    /// The lease is kept until [#endCommit] or that timestamp.
    public Timestamp maxCommit(SchemaPin pin) {
        Timestamp until = leaseFor(pin);
        if (until.millis() < oracle.lastSeen().millis() + RENEW_BEFORE_COMMIT_MILLIS) {
            renew(loaded().version());
            until = leaseFor(pin);
        }
        return until.isBefore(oracle.lastSeen()) ? Timestamp.ZERO : until;
    }

    /// Not for a commit of unknown outcome, which may still arrive.
    public void endCommit(SchemaPin pin) {
        updateCommit(pin, commits -> commits.remove(pin) != null);
    }

    private Timestamp leaseFor(SchemaPin pin) {
        return updateCommit(
                pin,
                commits -> {
                    Catalog now = loaded();
                    Timestamp until = leases.get(now.version());
                    if (until == null || !pin.mayCommitIn(now)) {
                        return Timestamp.ZERO;
                    }
                    Commit earlier = commits.get(pin);
                    if (earlier != null && earlier.limit().isAfter(until)) {
                        return earlier.limit();
                    }
                    commits.put(pin, new Commit(now.version(), until));
                    return until;
                });
    }

    private Catalog loaded() {
        return Check.present(current, "a catalog is loaded before anything is written");
    }

    /// Extends the current version's lease by the older ones, and puts commits under it where it accepts them.
    private void moveCommits() {
        Catalog now = current;
        if (now != null) {
            leases.headMap(now.version()).values().stream()
                    .reduce(Timestamp::max)
                    .ifPresent(older -> leases.merge(now.version(), older, Timestamp::max));
        }
        Timestamp until = now == null ? null : leases.get(now.version());
        if (now != null && until != null) {
            lock.forEach(commits ->
                    commits.replaceAll((pin, commit) ->
                            commit.version() < now.version()
                                            && !commit.limit().isAfter(until)
                                            && pin.mayCommitIn(now)
                                    ? new Commit(now.version(), commit.limit())
                                    : commit));
        }
    }

    /// Changes the state under the lock, then transfers the leases that are no longer needed.
    private <T> T update(Supplier<T> change) {
        T result;
        long release;
        lock.lockAll();
        try {
            result = change.get();
            release = dropUnused();
        } finally {
            lock.unlockAll();
        }
        if (release > 0) {
            transferTo(release);
        }
        return result;
    }

    /// As [#update], under the pin's stripe alone unless an old lease is left.
    private <T> T updateCommit(SchemaPin pin, Function<Map<SchemaPin, Commit>, T> change) {
        T result;
        try (Stripe<Map<SchemaPin, Commit>> stripe = lock.lock(pin.hashCode())) {
            result = change.apply(stripe.part());
            if (!hasOldLease()) {
                return result;
            }
        }
        transferOld();
        return result;
    }

    private boolean hasOldLease() {
        Catalog now = current;
        return now != null && !leases.isEmpty() && leases.firstKey() < now.version();
    }

    /// Returns the version below which leases were dropped; 0 if none was.
    private long dropUnused() {
        if (!hasOldLease()) {
            return 0;
        }
        LongSummaryStatistics inUse = new LongSummaryStatistics();
        lock.forEach(commits -> commits.values().forEach(commit -> inUse.accept(commit.version())));
        long oldest = Math.min(loaded().version(), inUse.getMin());
        if (leases.firstKey() >= oldest) {
            return 0;
        }
        leases.headMap(oldest).clear();
        droppedBelow = Math.max(droppedBelow, oldest);
        nextDrop.complete(true);
        nextDrop = new Promise<>();
        return oldest;
    }

    private void transferTo(long version) {
        transfer(List.of(env.node()), version);
    }

    /// Runs after commits, which must not be reported as failed because of it.
    private void transferTo(long version, BooleanSupplier request) {
        try {
            Cancellation.seeThrough(
                    env,
                    "transfer-leases",
                    () -> {
                        if (request.getAsBoolean()) {
                            noteEveryoneAt(version);
                        }
                    });
        } catch (QuorateException unreachable) {
            log.info(
                    "schema leases are left to expire below={} reason=\"{}\"",
                    version,
                    unreachable.message());
        }
    }
}
