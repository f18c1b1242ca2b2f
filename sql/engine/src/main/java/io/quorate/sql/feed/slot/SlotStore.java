package io.quorate.sql.feed.slot;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.feed.log.Lsn;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.api.LockMode;
import io.quorate.txn.api.Transaction;
import io.quorate.txn.api.TransactionOptions;
import io.quorate.txn.internal.InternalTransaction;
import io.quorate.txn.internal.NodeTransactions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The rows of the cluster's replication slots. Each call is a transaction of its own, and may be repeated.
public record SlotStore(NodeTransactions transactions) {
    public static final int SLOTS_MAX = 64;

    private static final ByteSlice PREFIX = ByteSlice.utf8("f");
    public static final KeyRange ROWS = KeyRange.prefix(PREFIX);
    private static final int TRIES = 16;

    private static final TransactionOptions OPTIONS =
            new TransactionOptions(Isolation.SERIALIZABLE, LockMode.OPTIMISTIC, false, false, 0);

    /// In order of name.
    public List<Slot> all() {
        return call(SlotStore::all);
    }

    public @Nullable Slot find(String name) {
        return call(transaction -> Optional.ofNullable(read(transaction, name))).orElse(null);
    }

    /// Stores a slot that is being created. The caller holds the lock of its name, which no slot has.
    public Slot create(String name, long database, boolean isTemporary, long keepMillis) {
        return call(transaction -> {
            if (all(transaction).stream().filter(each -> !each.name().equals(name)).count()
                    >= SLOTS_MAX) {
                throw new QuorateException(
                                ErrorCode.CONFIGURATION_LIMIT_EXCEEDED,
                                "all replication slots are in use")
                        .withHint("A cluster has at most " + SLOTS_MAX + ". Drop one.");
            }
            Slot other = read(transaction, name);
            if (other != null && other.state() != Slot.State.CREATING) {
                throw alreadyExists(name);
            }
            Timestamp now = transaction.start();
            long position = Lsn.of(now.millis());
            Slot slot =
                    new Slot(
                            name,
                            now.value(),
                            database,
                            isTemporary,
                            keepMillis,
                            Slot.State.CREATING,
                            position,
                            position,
                            0,
                            null);
            transaction.statement().put(key(name), slot.encode());
            return slot;
        });
    }

    /// Changes the stored form of a slot, and returns the result. Throws UNDEFINED_OBJECT if it was dropped.
    public Slot update(Slot slot, UnaryOperator<Slot> change) {
        return call(transaction -> {
            Slot stored = read(transaction, slot.name());
            if (stored == null || stored.id() != slot.id()) {
                throw missing(slot.name());
            }
            Slot changed = change.apply(stored);
            if (!changed.equals(stored)) {
                transaction.statement().put(key(slot.name()), changed.encode());
            }
            return changed;
        });
    }

    /// Does nothing if it is gone.
    public void delete(Slot slot) {
        call(transaction -> {
            Slot stored = read(transaction, slot.name());
            if (stored != null && stored.id() == slot.id()) {
                transaction.statement().delete(key(slot.name()));
            }
            return slot;
        });
    }

    /// Whether a slot of the database can still use logged changes.
    public boolean needsChanges(long database) {
        return all().stream()
                .anyMatch(slot -> slot.database() == database && slot.state() != Slot.State.LOST);
    }

    /// What a slot's row becomes when the cluster is recovered: its consumer may be ahead of the data. Empty to delete it.
    public static Optional<ByteSlice> afterRecovery(ByteSlice row) {
        Slot slot = Slot.decode(row);
        return slot.needsSession() ? Optional.empty() : Optional.of(slot.lostInRecovery().encode());
    }

    public static QuorateException missing(String name) {
        return new QuorateException(
                ErrorCode.UNDEFINED_OBJECT, "replication slot \"" + name + "\" does not exist");
    }

    public static QuorateException alreadyExists(String name) {
        return new QuorateException(
                ErrorCode.DUPLICATE_OBJECT, "replication slot \"" + name + "\" already exists");
    }

    private static List<Slot> all(InternalTransaction transaction) {
        List<Slot> slots = new ArrayList<>();
        try (Transaction.RowCursor rows = transaction.statement().scan(ROWS, false, 0)) {
            for (KeyValue row = rows.next(); row != null; row = rows.next()) {
                slots.add(Slot.decode(row.value()));
            }
        }
        return slots;
    }

    private static @Nullable Slot read(InternalTransaction transaction, String name) {
        ByteSlice value = transaction.statement().get(key(name));
        return value == null ? null : Slot.decode(value);
    }

    private static ByteSlice key(String name) {
        return PREFIX.concat(ByteSlice.utf8(name));
    }

    private <T> T call(Function<InternalTransaction, T> body) {
        for (int tries = 1; ; tries++) {
            InternalTransaction transaction = transactions.begin(OPTIONS);
            try {
                T result = body.apply(transaction);
                if (transaction.hasWrites()) {
                    transaction.commit(Timestamp.MAX);
                }
                return result;
            } catch (QuorateException error) {
                if (error.code() == ErrorCode.TRANSACTION_RESOLUTION_UNKNOWN) {
                    // The client's own transaction is not in doubt.
                    throw new QuorateException(
                            ErrorCode.CANNOT_CONNECT_NOW,
                            "the replication slots do not answer",
                            error);
                }
                if (tries == TRIES
                        || !error.sqlState().equals(ErrorCode.SERIALIZATION_FAILURE.sqlState())) {
                    throw error;
                }
            } finally {
                transaction.rollback();
            }
            Cancellation.check();
        }
    }
}
