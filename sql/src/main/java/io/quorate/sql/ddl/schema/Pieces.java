package io.quorate.sql.ddl.schema;

import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Promise;
import io.quorate.common.error.InternalErrors;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.Transaction;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/// Writes rows under numbers that no committed schema knows, in many small transactions: each is one entry
/// in the log of a region, without locks and without a second phase. Nobody sees any of them before the
/// schema's own transaction commits; if it never does, nobody ever will, and they are found and deleted as
/// [dead][DeadStorages].
///
/// A few pieces commit while the next one is made. For one thread.
final class Pieces implements RowTarget {
    /// What a transaction holds at most that is committed in one step.
    private static final long PIECE_BYTES = 448 << 10;

    private static final int UNDER_WAY_MAX = 8;

    private final SchemaManager manager;
    private final Transaction owner;
    private final Deque<Promise<Ended>> underWay = new ArrayDeque<>();
    private @Nullable Transaction piece;

    /// @param failure null if it was committed
    private record Ended(@Nullable Throwable failure) {}

    /// @param owner the transaction of the schema change
    Pieces(SchemaManager manager, Transaction owner) {
        this.owner = owner;
        this.manager = manager;
    }

    @Override
    public Transaction transaction() {
        if (piece == null) {
            piece = manager.beginOptimistic();
        }
        return piece;
    }

    /// Throws if an earlier piece could not be committed.
    @Override
    public void endRow() {
        if (transaction().requestBytes() >= PIECE_BYTES) {
            commit();
        }
    }

    /// Throws if a piece could not be committed.
    @Override
    public void finish() {
        commit();
        while (!underWay.isEmpty()) {
            awaitFirst();
        }
        // In its old snapshot the owner's next step would take the table for empty.
        owner.beginStatement();
    }

    /// Lets go of what a load that failed has left.
    void drop() {
        if (piece != null) {
            piece.rollback();
            piece = null;
        }
    }

    private void commit() {
        Transaction full = piece;
        if (full == null) {
            return;
        }
        if (underWay.size() == UNDER_WAY_MAX) {
            awaitFirst();
        }
        piece = null;
        Promise<Ended> end = new Promise<>();
        underWay.add(end);
        manager.env()
                .tasks()
                .start(
                        "commit-piece",
                        Cancellation.shared(
                                manager.env(),
                                () -> {
                                    try {
                                        full.commit(Timestamp.MAX);
                                        end.complete(new Ended(null));
                                    } catch (RuntimeException | Error failure) {
                                        end.complete(new Ended(failure));
                                        InternalErrors.rethrowIfFatal(failure);
                                        full.rollback();
                                    }
                                }));
    }

    private void awaitFirst() {
        Promise<Ended> first = Check.present(underWay.pollFirst(), "a piece is under way");
        Throwable failure = Cancellation.await(first).failure();
        if (failure != null) {
            throw InternalErrors.ofStatement(failure);
        }
    }
}
