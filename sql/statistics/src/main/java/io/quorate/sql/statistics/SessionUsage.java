package io.quorate.sql.statistics;

import io.quorate.sql.catalog.statistics.UsageCounter;
import io.quorate.sql.catalog.statistics.UsageCounter.Kind;
import io.quorate.sql.catalog.statistics.UsageTally;
import io.quorate.sql.catalog.statistics.UsageTally.Count;
import io.quorate.sql.catalog.statistics.UsageTotals;
import io.quorate.sql.ddl.schema.TemporaryObjects;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Collects a session's usage counts, passes them to its node, and reads the cluster's. For the session's thread.
public final class SessionUsage {
    private final ClusterUsage cluster;
    private final long database;
    private final TemporaryObjects temporary;
    private final Consumer<String> warnings;
    private final UsageTally tally = new UsageTally();

    /// The counts of temporary and uncommitted objects, which only this session sees.
    private final UsageTally unshared = new UsageTally();

    /// The counts that the running transaction has published.
    private final UsageTally ofTransaction = new UsageTally();

    /// What the transaction has read, by scope.
    private final Map<Long, UsageTotals> snapshot = new TreeMap<>();

    private boolean hasStatement;

    public SessionUsage(
            ClusterUsage cluster, TemporaryObjects temporary, Consumer<String> warnings) {
        this.cluster = cluster;
        this.temporary = temporary;
        this.warnings = warnings;
        database = temporary.database();
    }

    /// Where statements count.
    public UsageTally tally() {
        return tally;
    }

    /// Makes the running transaction count. The empty one between COMMIT and Sync does not.
    public void noteStatement() {
        hasStatement = true;
    }

    /// @param continues whether the statement goes on in another transaction, as a procedure does
    public void endTransaction(boolean committed, boolean continues) {
        if (hasStatement) {
            cluster.add(new Count((committed ? Kind.COMMITS : Kind.ROLLBACKS).of(database), 1));
        }
        hasStatement &= continues;
        clearSnapshot();
        publish();
        ofTransaction.clear();
    }

    /// Passes the counts so far to the node.
    public void publish() {
        for (Count count : tally.take()) {
            ofTransaction.add(count.counter(), count.value());
            if (temporary.hasRelation(count.counter().object()) || !cluster.add(count)) {
                unshared.add(count.counter(), count.value());
            }
        }
    }

    /// Between transactions: publishes the counts of the objects that were created, and forgets those of dropped ones.
    public void publishCreated() {
        ofTransaction.clear();
        for (Count count : unshared.take()) {
            if (temporary.hasRelation(count.counter().object())) {
                unshared.add(count.counter(), count.value());
            } else {
                cluster.addInitial(count);
            }
        }
    }

    /// The totals as the transaction first read them.
    ///
    /// @param scope a database for the counters of its tables, or [io.quorate.sql.catalog.Catalog#SHARED] for those of all databases
    public UsageTotals read(long scope) {
        return snapshot.computeIfAbsent(
                scope,
                _ -> {
                    publish();
                    List<Count> counts = unshared.take();
                    unshared.addAll(counts);
                    UsageTally own = new UsageTally();
                    own.addAll(counts);
                    return cluster.read(
                            scope,
                            own,
                            node ->
                                    warnings.accept(
                                            "the latest statistics of node "
                                                    + node.value()
                                                    + " are missing"));
                });
    }

    /// Returns the counts of the running transaction's finished statements.
    public UsageTotals readTransaction() {
        publish();
        return new UsageTotals(ofTransaction);
    }

    public void clearSnapshot() {
        snapshot.clear();
    }

    /// Resets some counters of the session's database.
    public void reset(Predicate<UsageCounter> which) {
        publish();
        cluster.reset(
                database,
                which,
                node ->
                        warnings.accept(
                                "the latest statistics of node "
                                        + node.value()
                                        + " were not reset"));
        unshared.addAll(
                unshared.take().stream().filter(each -> !which.test(each.counter())).toList());
        clearSnapshot();
    }
}
