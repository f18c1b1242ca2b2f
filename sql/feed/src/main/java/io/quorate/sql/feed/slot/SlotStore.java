package io.quorate.sql.feed.slot;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.Codecs;
import io.quorate.common.env.Env;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.version.ClusterFeature;
import io.quorate.region.api.KeyRange;
import io.quorate.sql.changelog.Lsn;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.api.LockMode;
import io.quorate.txn.internal.OwnTransactions;
import io.quorate.txn.internal.RecordTable;
import io.quorate.txn.internal.Transaction;
import io.quorate.txn.internal.TransactionManager;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The rows of the cluster's replication slots. Each call is a transaction of its own, and may be repeated.
public record SlotStore(TransactionManager transactions) {
    public static final int SLOTS_MAX = 64;

    private static final RecordTable<Slot> TABLE =
            new RecordTable<>(ByteSlice.utf8("f"), Codecs.versioned(1, Slot.class));
    public static final KeyRange ROWS = KeyRange.prefix(TABLE.prefix());
    private static final int TRIES = 16;

    /// In order of name.
    public List<Slot> all() {
        return call(SlotStore::all);
    }

    public @Nullable Slot find(String name) {
        return call(transaction -> Optional.ofNullable(TABLE.row(name).read(transaction)))
                .orElse(null);
    }

    /// Stores a slot that is being created. The caller holds the lock of its name, which no slot has.
    ///
    /// @param keepMillis the value of `max_slot_keep_time`, which is 0 for no limit
    public Slot create(String name, long database, boolean isTemporary, long keepMillis, Env env) {
        return call(transaction -> {
            if (all(transaction).stream().filter(each -> !each.name().equals(name)).count()
                    >= SLOTS_MAX) {
                throw new QuorateException(
                                ErrorCode.CONFIGURATION_LIMIT_EXCEEDED,
                                "all replication slots are in use")
                        .withHint("A cluster has at most " + SLOTS_MAX + ". Drop one.");
            }
            Slot other = TABLE.row(name).read(transaction);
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
                            keepMillis == 0 ? Slot.NO_LIMIT : keepMillis,
                            Slot.State.CREATING,
                            position,
                            position,
                            0,
                            null,
                            ClusterFeature.SLOTS_WITHOUT_LIMIT.isActive(env));
            TABLE.row(name).write(transaction, slot);
            return slot;
        });
    }

    /// Changes the stored form of a slot, and returns the result. Throws UNDEFINED_OBJECT if it was dropped.
    public Slot update(Slot slot, UnaryOperator<Slot> change) {
        return call(transaction -> {
            Slot stored = TABLE.row(slot.name()).read(transaction);
            if (stored == null || stored.id() != slot.id()) {
                throw missing(slot.name());
            }
            Slot changed = change.apply(stored);
            if (!changed.equals(stored)) {
                TABLE.row(slot.name()).write(transaction, changed);
            }
            return changed;
        });
    }

    /// Does nothing if it is gone.
    public void delete(Slot slot) {
        call(transaction -> {
            Slot stored = TABLE.row(slot.name()).read(transaction);
            if (stored != null && stored.id() == slot.id()) {
                TABLE.row(slot.name()).delete(transaction);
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
        Slot slot = Codecs.decode(TABLE.codec(), row);
        return slot.needsSession()
                ? Optional.empty()
                : Optional.of(Codecs.encode(TABLE.codec(), slot.lostInRecovery()));
    }

    public static QuorateException missing(String name) {
        return new QuorateException(
                ErrorCode.UNDEFINED_OBJECT, "replication slot \"" + name + "\" does not exist");
    }

    public static QuorateException alreadyExists(String name) {
        return new QuorateException(
                ErrorCode.DUPLICATE_OBJECT, "replication slot \"" + name + "\" already exists");
    }

    private static List<Slot> all(Transaction transaction) {
        return List.copyOf(TABLE.readAll(transaction).values());
    }

    private <T> T call(Function<Transaction, T> body) {
        try {
            return new OwnTransactions(transactions, Isolation.SERIALIZABLE, LockMode.OPTIMISTIC)
                    .retrying(TRIES, OwnTransactions::isConflict)
                    .call(body);
        } catch (QuorateException error) {
            if (error.code() == ErrorCode.TRANSACTION_RESOLUTION_UNKNOWN) {
                // The client's own transaction is not in doubt.
                throw new QuorateException(
                        ErrorCode.CANNOT_CONNECT_NOW, "the replication slots do not answer", error);
            }
            throw error;
        }
    }
}
