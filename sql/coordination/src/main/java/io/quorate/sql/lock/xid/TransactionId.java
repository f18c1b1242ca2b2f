package io.quorate.sql.lock.xid;

import io.quorate.common.check.Check;
import io.quorate.common.env.Promise;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.lock.node.LockLease;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.internal.InternalTransaction;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The id of a session's running transaction, which it gets when it first asks for it. For the session's thread.
public final class TransactionId {
    private final ClusterIds cluster;
    private ClusterIds.@Nullable Assigned assigned;

    /// The last timestamp at which the transaction can have committed; zero if it has not. A commit's threads raise it.
    private volatile Timestamp latestCommit = Timestamp.ZERO;

    private @Nullable Promise<Boolean> commitEnd;

    private Timestamp lastSnapshot = Timestamp.ZERO;
    private List<Long> lastRunning = List.of();

    public TransactionId(ClusterIds cluster) {
        this.cluster = cluster;
    }

    public boolean isAssigned() {
        return assigned != null;
    }

    public long get(InternalTransaction transaction, Isolation isolation) {
        if (assigned == null) {
            assigned = cluster.assign(transaction.start(), isolation != Isolation.READ_COMMITTED);
        }
        return assigned.id();
    }

    /// The lease within which the transaction must commit; null without an id.
    public @Nullable LockLease lease() {
        return assigned == null ? null : assigned.lease();
    }

    /// Commits a transaction that has an id, and notes its timestamp.
    ///
    /// @param limit gives the last timestamp at which it may commit
    public Timestamp commit(
            InternalTransaction transaction,
            Supplier<Timestamp> limit,
            Function<Supplier<Timestamp>, Timestamp> commit) {
        ClusterIds.Assigned own = Check.present(assigned, "the transaction has an id");
        if (!own.mayCommit()) {
            throw new QuorateException(
                            ErrorCode.SERIALIZATION_FAILURE,
                            "the transaction's id is older than its node's lock lease")
                    .withHint("Run the transaction again.");
        }
        commitEnd = new Promise<>();
        transaction.dependOn(cluster.local().beginCommit(own.id(), commitEnd));
        try {
            Timestamp committed = commit.apply(() -> noteLimit(limit.get()));
            latestCommit = committed;
            return committed;
        } catch (QuorateException error) {
            if (error.code() != ErrorCode.TRANSACTION_RESOLUTION_UNKNOWN) {
                latestCommit = Timestamp.ZERO;
            }
            throw error;
        }
    }

    private synchronized Timestamp noteLimit(Timestamp limit) {
        latestCommit = Timestamp.max(latestCommit, limit);
        return limit;
    }

    /// After a commit or rollback.
    public void end() {
        if (assigned != null) {
            cluster.local().end(assigned.id(), latestCommit);
            if (commitEnd != null) {
                commitEnd.complete(true);
            }
            assigned = null;
            commitEnd = null;
            latestCommit = Timestamp.ZERO;
        }
    }

    /// The ids below a snapshot that had not ended by then, ascending. Asks the cluster once for a snapshot.
    public List<Long> runningAt(Timestamp snapshot) {
        if (!snapshot.equals(lastSnapshot)) {
            lastRunning = cluster.runningAt(snapshot);
            lastSnapshot = snapshot;
        }
        return lastRunning;
    }
}
