package io.quorate.sql.notify;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.env.Env;
import io.quorate.common.env.Slack;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.api.Session.Notification;
import io.quorate.tso.api.Timestamp;
import io.quorate.tso.api.TimestampOracle;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.api.LockMode;
import io.quorate.txn.api.TransactionOptions;
import io.quorate.txn.internal.Transaction;
import io.quorate.txn.internal.TransactionManager;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The stored notifications: one row per transaction (docs/internals/storage-format.md).
///
/// A key begins with a deadline that the transaction's commit timestamp may not exceed. A reader that has seen
/// snapshot `S` therefore finds all later commits among the keys from `S` on, however long the log is.
///
/// That is still 15 s of rows, so a writer also promises to commit [#PROMPT_MILLIS] after it chose the key, and readers scan
/// only the newest keys. A writer that needs longer first commits a *marker*: a row without notifications, 15 s further on in
/// the log. For as long as a reader's scan includes the marker, it looks up the late row too.
final class NotificationLog {
    private static final Logger log = LoggerFactory.getLogger(NotificationLog.class);
    private static final byte PREFIX = 'n';
    private static final int VERSION = 1;

    /// How long a commit may take, plus a second for each [#BYTES_PER_SECOND] that it writes, and [Slack].
    private static final long COMMIT_MILLIS = 15_000;

    /// How long a commit may take without a marker, plus the same seconds.
    private static final long PROMPT_MILLIS = 250;

    private static final long BYTES_PER_SECOND = 256 << 10;

    /// How long rows outlive the garbage collection of their time.
    static final long RETAINED_MILLIS = 120_000;

    private final Env env;
    private final TransactionManager transactions;
    private final TimestampOracle oracle;
    private final LongAdder rowsRead;

    /// The notifications of one transaction.
    ///
    /// @param order drawn when its commit began
    record Entry(long order, long database, List<Notification> notifications) {}

    NotificationLog(Env env, TransactionManager transactions, TimestampOracle oracle) {
        this.env = env;
        this.transactions = transactions;
        this.oracle = oracle;
        rowsRead = env.metrics().counter("quorate_sql_notification_rows_read_total");
    }

    /// Adds the row to a transaction that is about to commit. Returns the limit for that commit, which is extended when it is
    /// asked for again.
    Supplier<Timestamp> append(
            Transaction transaction, long database, Collection<Notification> sent) {
        ByteSlice value = encode(database, sent);
        Timestamp now = oracle.next();
        long seconds = (transaction.requestBytes() + value.length()) / BYTES_PER_SECOND;
        Timestamp deadline = plus(now, Slack.stretchMillis(env, COMMIT_MILLIS) + seconds * 1000);
        transaction.statement().put(key(deadline, now.value()), value);
        return new Limit(deadline, now.value());
    }

    /// Commits the row in a transaction of its own.
    void publish(long database, Collection<Notification> sent) {
        commitAlone(transaction -> append(transaction, database, sent));
    }

    private void commitAlone(Function<Transaction, Supplier<Timestamp>> write) {
        Transaction transaction = begin(false);
        try {
            transaction.commit(write.apply(transaction));
        } catch (RuntimeException | Error failure) {
            transaction.rollback();
            throw failure;
        }
    }

    /// The latest commit timestamp of a row. For one thread at a time.
    private final class Limit implements Supplier<Timestamp> {
        private final Timestamp deadline;
        private final long order;
        private boolean wasAsked;
        private boolean isMarked;

        Limit(Timestamp deadline, long order) {
            this.deadline = deadline;
            this.order = order;
        }

        @Override
        public Timestamp get() {
            if (wasAsked && !isMarked) {
                isMarked = mark();
            }
            wasAsked = true;
            return isMarked ? deadline : plus(deadline, PROMPT_MILLIS - COMMIT_MILLIS);
        }

        /// If this fails, the limit stays and the commit fails by it, with a definite outcome.
        private boolean mark() {
            try {
                commitAlone(transaction -> {
                    transaction
                            .statement()
                            .put(key(plus(deadline, COMMIT_MILLIS), order), encode(0, List.of()));
                    return () -> deadline;
                });
                return true;
            } catch (QuorateException failure) {
                log.warn("late notifications not marked reason={}", failure.message());
                return false;
            }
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

        /// Where the next scan begins; null before the first.
        private @Nullable Timestamp from;

        /// What was committed since the last call, in order. Changes nothing if it throws.
        ///
        /// The first call only finds the starting point, and its result is to be ignored.
        List<Entry> next() {
            Transaction transaction = begin(true);
            try {
                Timestamp snapshot = transaction.statement().readTimestamp();
                Timestamp next = plus(snapshot, COMMIT_MILLIS - PROMPT_MILLIS);
                Map<ByteSlice, Entry> found =
                        unseen(transaction, key(from == null ? next : from, 0));
                seen.addAll(found.keySet());
                // No marker of a later scan names an older key.
                seen.headSet(key(plus(next, -COMMIT_MILLIS), 0)).clear();
                from = next;
                return found.values().stream()
                        .sorted(Comparator.comparingLong(Entry::order))
                        .toList();
            } finally {
                transaction.rollback();
            }
        }

        private Map<ByteSlice, Entry> unseen(Transaction transaction, ByteSlice start) {
            Map<ByteSlice, Entry> found = new TreeMap<>();
            List<ByteSlice> late = new ArrayList<>();
            KeyRange range = new KeyRange(start, key(Timestamp.MAX, 0));
            try (Transaction.RowCursor rows = transaction.statement().scan(range, false, 0)) {
                for (KeyValue row = rows.next(); row != null; row = rows.next()) {
                    rowsRead.increment();
                    if (seen.contains(row.key())) {
                        continue;
                    }
                    Entry entry = decode(row.key(), row.value());
                    if (entry.notifications().isEmpty()) {
                        Timestamp marked =
                                new Timestamp(new ByteReader(row.key().slice(1)).getLong());
                        late.add(key(plus(marked, -COMMIT_MILLIS), entry.order()));
                    } else {
                        found.put(ByteSlice.wrap(row.key().toByteArray()), entry);
                    }
                }
            }
            late.removeIf(key -> seen.contains(key) || found.containsKey(key));
            if (!late.isEmpty()) {
                rowsRead.add(late.size());
                transaction
                        .statement()
                        .get(late)
                        .forEach((key, value) -> found.put(key, decode(key, value)));
            }
            return found;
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
        try (Transaction.RowCursor rows = transaction.statement().scan(range, false, 1)) {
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

    private static Timestamp plus(Timestamp timestamp, long millis) {
        return Timestamp.of(Math.max(0, timestamp.millis() + millis), 0);
    }

    private static ByteSlice encode(long database, Collection<Notification> sent) {
        ByteWriter value = new ByteWriter(64);
        value.putByte(VERSION);
        value.putLong(database);
        value.putVarInt(sent.size());
        for (Notification notification : sent) {
            value.putInt(notification.processId());
            value.putString(notification.channel());
            value.putString(notification.payload());
        }
        return value.toSlice();
    }

    private static Entry decode(ByteSlice key, ByteSlice value) {
        long order = new ByteReader(key.slice(1 + Long.BYTES)).getLong();
        ByteReader in = new ByteReader(value);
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
