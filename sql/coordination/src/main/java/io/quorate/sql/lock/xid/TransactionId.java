package io.quorate.sql.lock.xid;

import io.quorate.common.check.Check;
import io.quorate.common.env.Promise;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.lock.node.LockLease;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.internal.Transaction;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The id of a session's running transaction. For the session's thread, unless a method says otherwise.
///
/// Invariants:
///
/// - From its first write or row lock to its end, a transaction is listed under a number below every later snapshot.
/// - Its id is above the commit of each version that it had read or locked by then, and below its own commit.
/// - No timestamp is drawn and no node is called unless the transaction asks for its id.
///
/// A writer is first listed under a placeholder. After the statement its start takes that place and is *reserved* as its id,
/// if it satisfies the second invariant and no snapshot has passed it. Otherwise the id is drawn when it is asked for.
/// The placeholder then stays, since a reader may be waiting for it.
public final class TransactionId {
    private static final long UNLISTED = 0;

    private final ClusterIds cluster;

    private volatile ClusterIds.@Nullable Assigned assigned;
    private ClusterIds.@Nullable Assigned reserved;

    /// The placeholder, or the reserved start.
    private long listedAs = UNLISTED;

    /// Whether a statement that wrote or locked has ended.
    private boolean isWriter;

    /// Whether the statement that drew the start has ended.
    private boolean isStartOld;

    /// The last timestamp at which the transaction can have committed; zero if it has not. A commit's threads raise it.
    private volatile Timestamp latestCommit = Timestamp.ZERO;

    private @Nullable Promise<Boolean> commitEnd;

    private Timestamp lastSnapshot = Timestamp.ZERO;
    private List<Long> lastRunning = List.of();

    public TransactionId(ClusterIds cluster) {
        this.cluster = cluster;
    }

    /// Null until it is asked for. For any thread.
    public @Nullable Timestamp ifAssigned() {
        ClusterIds.Assigned own = assigned;
        return own == null ? null : new Timestamp(own.id());
    }

    public boolean isWriter() {
        return isWriter;
    }

    /// Whether snapshots list the transaction, under any number.
    public boolean isListed() {
        return assigned != null || listedAs != UNLISTED;
    }

    /// Lists the transaction before a statement that may write or lock rows. False if it was listed already.
    public boolean beginWrite() {
        if (isListed()) {
            return false;
        }
        listedAs = cluster.addWriter();
        return true;
    }

    /// Undoes [#beginWrite], unless the transaction has become a writer.
    public void cancelWrite() {
        if (!isWriter) {
            unlist();
        }
    }

    /// @param hasWritten whether the transaction has written or locked anything
    public void endStatement(Transaction transaction, Isolation isolation, boolean hasWritten) {
        boolean hasStarted = transaction.startedAt() != null;
        if (hasWritten && !isWriter) {
            beginWrite();
            if (assigned == null && hasStarted && isStartCurrent(transaction, isolation)) {
                reserved = cluster.reserve(listedAs, transaction.start());
                listedAs = reserved == null ? listedAs : reserved.id();
            }
            isWriter = true;
        }
        isStartOld = hasStarted;
    }

    /// Assigns the id, which the transaction must not have yet.
    public Timestamp assign(Transaction transaction, Isolation isolation) {
        Check.that(assigned == null, "a transaction has one id");
        Timestamp start = transaction.start();
        ClusterIds.Assigned own = reserved;
        if (own != null) {
            cluster.local().registerReserved(own.id());
            listedAs = UNLISTED;
        } else {
            own =
                    isStartCurrent(transaction, isolation)
                            ? cluster.assign(start, isolation != Isolation.READ_COMMITTED)
                            : cluster.assignFresh();
            if (own.id() == start.value() || !transaction.hasWrites()) {
                cancelWrite();
            }
        }
        assigned = own;
        return new Timestamp(own.id());
    }

    /// Above READ COMMITTED a transaction can neither read nor replace a version from after its start.
    private boolean isStartCurrent(Transaction transaction, Isolation isolation) {
        return isolation != Isolation.READ_COMMITTED
                || !(isStartOld || transaction.hasSpareStart() || transaction.hasReadPastStart());
    }

    private void unlist() {
        if (listedAs != UNLISTED) {
            // An unknown outcome has no limit if the transaction held no lock, and must not be
            // listed for ever.
            cluster.local()
                    .endWriter(
                            listedAs,
                            latestCommit.equals(Timestamp.MAX) ? Timestamp.ZERO : latestCommit);
            listedAs = UNLISTED;
        }
    }

    /// The lease within which the transaction must commit; null without an id.
    public @Nullable LockLease lease() {
        return assigned == null ? null : assigned.lease();
    }

    /// Commits a transaction that is listed, and notes its timestamp.
    ///
    /// @param limit gives the last timestamp at which it may commit
    public Timestamp commit(
            Transaction transaction,
            Supplier<Timestamp> limit,
            Function<Supplier<Timestamp>, Timestamp> commit) {
        if (assigned != null) {
            beginCommit(transaction, assigned);
        }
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

    private void beginCommit(Transaction transaction, ClusterIds.Assigned own) {
        if (!own.mayCommit()) {
            throw new QuorateException(
                            ErrorCode.SERIALIZATION_FAILURE,
                            "the transaction's id is older than its node's lock lease")
                    .withHint("Run the transaction again.");
        }
        commitEnd = new Promise<>();
        Timestamp listedUntil = cluster.local().beginCommit(own.id(), commitEnd);
        if (listedUntil.isAfter(transaction.start())) {
            transaction.dependOn(listedUntil);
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
        }
        unlist();
        reserved = null;
        isWriter = false;
        isStartOld = false;
        latestCommit = Timestamp.ZERO;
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
