package io.quorate.sql.notify;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.api.Session.Notification;
import io.quorate.tso.api.Timestamp;
import io.quorate.tso.api.TimestampOracle;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.api.LockMode;
import io.quorate.txn.api.Transaction;
import io.quorate.txn.api.TransactionManager;
import io.quorate.txn.api.TransactionOptions;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The stored notifications: one row per transaction (docs/internals/storage-format.md).
///
/// A key begins with a deadline that the transaction's commit timestamp may not exceed. A reader that has seen
/// snapshot `S` therefore finds all later commits among the keys from `S` on, however long the log is.
final class NotificationLog {
    private static final byte PREFIX = 'n';
    private static final int VERSION = 1;

    /// How long a commit may take, plus a second for each [#BYTES_PER_SECOND] that it writes.
    private static final long COMMIT_MILLIS = 15_000;

    private static final long BYTES_PER_SECOND = 256 << 10;

    /// How long rows outlive the garbage collection of their time.
    static final long RETAINED_MILLIS = 120_000;

    private final TransactionManager transactions;
    private final TimestampOracle oracle;

    /// The notifications of one transaction.
    ///
    /// @param order drawn when its commit began
    record Entry(long order, long database, List<Notification> notifications) {}

    NotificationLog(TransactionManager transactions, TimestampOracle oracle) {
        this.transactions = transactions;
        this.oracle = oracle;
    }

    /// Adds the row to a transaction that is about to commit, and returns the deadline for that.
    Timestamp append(Transaction transaction, long database, Collection<Notification> sent) {
        ByteWriter value = new ByteWriter(64);
        value.putByte(VERSION);
        value.putLong(database);
        value.putVarInt(sent.size());
        for (Notification notification : sent) {
            value.putInt(notification.processId());
            value.putString(notification.channel());
            value.putString(notification.payload());
        }
        Timestamp now = oracle.next();
        long seconds = (transaction.requestBytes() + value.length()) / BYTES_PER_SECOND;
        Timestamp deadline = Timestamp.of(now.millis() + COMMIT_MILLIS + seconds * 1000, 0);
        transaction.put(key(deadline, now.value()), value.toSlice());
        return deadline;
    }

    /// Commits the row in a transaction of its own.
    void publish(long database, Collection<Notification> sent) {
        Transaction transaction = begin(false);
        try {
            transaction.commit(append(transaction, database, sent));
        } catch (RuntimeException | Error failure) {
            transaction.rollback();
            throw failure;
        }
    }

    /// Reads the log from now on.
    Reader reader() {
        return new Reader();
    }

    /// For one thread at a time.
    final class Reader {
        /// The delivered keys that a later read finds again.
        private final NavigableSet<ByteSlice> seen = new TreeSet<>();

        private @Nullable Timestamp position;

        /// What was committed since the last call, in order. Changes nothing if it throws.
        ///
        /// The first call only finds the starting point, and its result is to be ignored.
        List<Entry> next() {
            Transaction transaction = begin(true);
            try {
                Timestamp snapshot = transaction.readTimestamp();
                ByteSlice from = key(position == null ? snapshot : position, 0);
                List<ByteSlice> keys = new ArrayList<>();
                List<Entry> entries = new ArrayList<>();
                KeyRange range = new KeyRange(from, key(Timestamp.MAX, 0));
                try (Transaction.RowCursor rows = transaction.scan(range, false, 0)) {
                    for (KeyValue row = rows.next(); row != null; row = rows.next()) {
                        if (!seen.contains(row.key())) {
                            keys.add(ByteSlice.wrap(row.key().toByteArray()));
                            entries.add(decode(row));
                        }
                    }
                }
                seen.addAll(keys);
                seen.headSet(key(snapshot, 0)).clear();
                position = snapshot;
                entries.sort(Comparator.comparingLong(Entry::order));
                return entries;
            } finally {
                transaction.rollback();
            }
        }
    }

    /// The rows that no reader needs at the safe point; null if there is none.
    @Nullable KeyRange expired(Timestamp safePoint) {
        if (safePoint.millis() <= RETAINED_MILLIS) {
            return null;
        }
        Timestamp end = Timestamp.of(safePoint.millis() - RETAINED_MILLIS, 0);
        KeyRange range = new KeyRange(key(Timestamp.ZERO, 0), key(end, 0));
        Transaction transaction = begin(true);
        try (Transaction.RowCursor rows = transaction.scan(range, false, 1)) {
            return rows.next() == null ? null : range;
        } finally {
            transaction.rollback();
        }
    }

    private Transaction begin(boolean readOnly) {
        return transactions.begin(
                new TransactionOptions(
                        Isolation.REPEATABLE_READ, LockMode.OPTIMISTIC, readOnly, false, 0));
    }

    private static ByteSlice key(Timestamp deadline, long order) {
        ByteWriter key = new ByteWriter(1 + 2 * Long.BYTES);
        key.putByte(PREFIX);
        key.putLong(deadline.value());
        key.putLong(order);
        return key.toSlice();
    }

    private static Entry decode(KeyValue row) {
        long order = new ByteReader(row.key().slice(1 + Long.BYTES)).getLong();
        ByteReader in = new ByteReader(row.value());
        int version = in.getByte();
        if (version != VERSION) {
            throw new CorruptBytes("notifications of version " + version);
        }
        long database = in.getLong();
        List<Notification> notifications = new ArrayList<>();
        for (int i = in.getCount(); i > 0; i--) {
            notifications.add(new Notification(in.getInt(), in.getString(), in.getString()));
        }
        return new Entry(order, database, notifications);
    }
}
