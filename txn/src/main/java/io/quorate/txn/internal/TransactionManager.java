package io.quorate.txn.internal;

import io.quorate.region.api.VersionQuery;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.OldTransactionManager;
import io.quorate.txn.api.PageLoader;
import io.quorate.txn.api.TransactionOptions;
import io.quorate.txn.api.WaitGraph;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The SQL engine's source of transactions, and its one boundary to the released [OldTransactionManager], which describes the
/// methods. Quorate's own transactions are unwrapped; any other becomes an [AdaptedTransaction].
public final class TransactionManager {
    private final OldTransactionManager manager;

    public record Stale(Transaction transaction, long lagNanos) {}

    public TransactionManager(OldTransactionManager manager) {
        this.manager = manager;
    }

    public Transaction begin(TransactionOptions options) {
        return Transaction.of(manager.begin(options));
    }

    public Transaction beginAt(TransactionOptions options, Timestamp snapshot) {
        return Transaction.of(manager.beginAt(options, snapshot));
    }

    public Transaction readAt(Timestamp snapshot) {
        return Transaction.of(manager.readAt(snapshot));
    }

    public @Nullable Stale beginStale(long lagNanosMax) {
        OldTransactionManager.Stale stale = manager.beginStale(lagNanosMax);
        return stale == null
                ? null
                : new Stale(Transaction.of(stale.transaction()), stale.lagNanos());
    }

    public long staleLagNanos() {
        return manager.staleLagNanos();
    }

    /// Null for a program's own manager: forwarded statements would bypass it.
    public @Nullable LeafTransactions leaves() {
        return manager instanceof InternalTransactionManager own ? own.leaves() : null;
    }

    /// A program's own manager keeps its own limit.
    public void setAgeLimit(LongSupplier seconds) {
        if (manager instanceof InternalTransactionManager own) {
            own.setAgeLimit(seconds);
        }
    }

    /// A program's own manager treats them as ordinary tables.
    public Runnable copyReferenceTables(ReferenceTables.Source catalog, ReferenceLocks locks) {
        return manager instanceof InternalTransactionManager own
                ? own.copyReferenceTables(catalog, locks)
                : () -> {};
    }

    public PageLoader loader() {
        return manager.loader();
    }

    public VersionQuery.Result export(VersionQuery query) {
        return manager.export(query);
    }

    public WaitGraph waitGraph() {
        return manager.waitGraph();
    }

    public TransactionManager.Outcome outcome(String token, Predicate<Timestamp> isRunning) {
        return manager.outcome(token, isRunning);
    }

    public enum Outcome {
        COMMITTED,
        ABORTED,
        IN_PROGRESS
    }
}
