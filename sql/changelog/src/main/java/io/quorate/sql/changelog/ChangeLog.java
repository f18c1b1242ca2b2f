package io.quorate.sql.changelog;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.version.ClusterFeature;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.region.api.VersionPage;
import io.quorate.region.api.VersionQuery;
import io.quorate.tso.api.Timestamp;
import io.quorate.tso.api.TimestampOracle;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.api.LockMode;
import io.quorate.txn.api.TransactionOptions;
import io.quorate.txn.internal.Transaction;
import io.quorate.txn.internal.TransactionManager;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// A node's access to the change log.
///
/// A transaction commits its [Head] as a new *version* of one of a few keys. So the log has the transaction's atomicity and
/// commit timestamp, and the versions between two timestamps are found without a look at any table. A key also has an
/// epoch by whose end it is written for the last time, which lets readers and garbage collection leave old keys behind.
public final class ChangeLog {
    /// A key rests while this many others are used, so that the lock of its last commit is gone.
    private static final int RESTING = 8;

    /// How long a commit may take at least, plus a second for each [#BYTES_PER_SECOND] that it writes.
    private static final long COMMIT_MILLIS = 240_000;

    private static final long BYTES_PER_SECOND = 256 << 10;
    private static final long TICK_NANOS = 1_000_000;

    private static final TransactionOptions READER =
            new TransactionOptions(Isolation.REPEATABLE_READ, LockMode.OPTIMISTIC, true, false, 0);

    private static final TransactionOptions WRITER =
            new TransactionOptions(Isolation.READ_COMMITTED, LockMode.OPTIMISTIC, false, false, 0);

    private final Env env;
    private final TransactionManager transactions;
    private final TimestampOracle oracle;
    private final LongAdder loggedBytes;

    /// Guarded by itself.
    private final Deque<Writer> free = new ArrayDeque<>();

    /// The end of a head's key. One transaction uses it at a time.
    ///
    /// @param id the start of the transaction that used it first, and so unique in the cluster
    private record Writer(long id, Timestamp lastCommit) {}

    public ChangeLog(Env env, TransactionManager transactions, TimestampOracle oracle) {
        this.env = env;
        this.transactions = transactions;
        this.oracle = oracle;
        loggedBytes = env.metrics().counter("quorate_sql_change_log_written_bytes_total");
    }

    /// Returns the commit timestamp.
    Timestamp commit(
            Transaction transaction, long database, Head head, UnaryOperator<Timestamp> commit) {
        // The floor of a write must come from the oracle, or the commit could pass the oracle's
        // time.
        Timestamp now = Timestamp.max(oracle.lastSeen(), head.start());
        long millis = COMMIT_MILLIS + transaction.requestBytes() / BYTES_PER_SECOND * 1_000;
        long epoch =
                Math.min(
                        LogKeys.epochOf(now.millis() + millis),
                        LogKeys.epochOf(now.millis()) + LogKeys.EPOCHS_AHEAD_MAX);
        Writer writer = take(now, head.start());
        try {
            transaction
                    .statement()
                    .overwrite(LogKeys.head(database, epoch, writer.id()), head.encode(), now);
            Timestamp committed = commit.apply(LogKeys.deadlineOf(epoch));
            giveBack(new Writer(writer.id(), committed));
            loggedBytes.add(
                    (long) head.chunks() * CapturedChanges.CHUNK_BYTES + head.tail().length());
            return committed;
        } catch (QuorateException error) {
            if (error.code() != ErrorCode.TRANSACTION_RESOLUTION_UNKNOWN) {
                giveBack(writer);
            }
            throw error;
        }
    }

    boolean omitsKeptValues() {
        return ClusterFeature.UNCHANGED_VALUES.isActive(env);
    }

    Transaction beginWriter() {
        return transactions.begin(WRITER);
    }

    /// Commits a transaction of [#beginWriter], and returns its end position.
    long commitAlone(Transaction writer, long database, Head head) {
        Timestamp committed;
        try {
            committed = commit(writer, database, head, writer::commit);
        } catch (QuorateException error) {
            // The client's own transaction is not in doubt.
            throw error.code() == ErrorCode.TRANSACTION_RESOLUTION_UNKNOWN
                    ? new QuorateException(
                            ErrorCode.CANNOT_CONNECT_NOW,
                            "the change log does not answer, and may or may not have the message",
                            error)
                    : error;
        }
        // Positions are known once their millisecond is over.
        var _ = current();
        return committedIn(database, Lsn.millisOfCommit(committed)).stream()
                .filter(each -> each.start().equals(head.start()))
                .findAny()
                .orElseThrow()
                .endLsn();
    }

    long positionBeforeCommit(Transaction open) {
        return Lsn.of(Timestamp.max(open.start(), oracle.lastSeen()).millis());
    }

    private Writer take(Timestamp now, Timestamp start) {
        synchronized (free) {
            return free.size() > RESTING && !free.getFirst().lastCommit().isAfter(now)
                    ? free.removeFirst()
                    : new Writer(start.value(), Timestamp.ZERO);
        }
    }

    private void giveBack(Writer writer) {
        synchronized (free) {
            free.addLast(writer);
        }
    }

    /// The log can be read up to this position now. Commits of the current millisecond lie behind it.
    public long readable() {
        return Lsn.of(oracle.next().millis());
    }

    /// A readable position behind all that was committed before the call. Waits for the next millisecond.
    public long current() {
        long before = readable();
        long now = readable();
        while (now == before) {
            Cancellation.sleep(env, TICK_NANOS);
            Cancellation.check();
            now = readable();
        }
        return now;
    }

    /// Reads the transactions whose commit positions are at or after `from`.
    ///
    /// @param restart asked if garbage collection has passed the reader: the position before which nothing is needed
    public LogReader reader(long database, long from, LongSupplier restart) {
        return new LogReader(transactions, database, from, restart);
    }

    private List<LoggedTransaction> committedIn(long database, long millis) {
        return Check.present(
                reader(database, Lsn.of(millis), () -> 0).next(Lsn.of(millis + 1)),
                "a millisecond is one batch");
    }

    /// The keys that no reader at or after the safe point needs, and that nobody writes any more.
    public List<KeyRange> expired(Timestamp safePoint) {
        List<KeyRange> dead = new ArrayList<>();
        Transaction transaction = transactions.begin(READER);
        try {
            ByteSlice end = KeyRange.prefix(LogKeys.HEADS).end();
            ByteSlice oldest = firstKey(transaction, new KeyRange(LogKeys.HEADS, end));
            while (oldest != null) {
                long database = LogKeys.databaseOf(oldest);
                ByteSlice kept = LogKeys.head(database, LogKeys.epochOf(safePoint.millis()), 0);
                if (oldest.compareTo(kept) < 0) {
                    dead.add(new KeyRange(LogKeys.head(database, 0, 0), kept));
                }
                oldest = firstKey(transaction, new KeyRange(LogKeys.head(database + 1, 0, 0), end));
            }
            KeyRange chunks = new KeyRange(LogKeys.CHUNKS, LogKeys.chunk(safePoint, 0));
            oldest = firstKey(transaction, chunks);
            if (oldest != null) {
                KeyRange old =
                        committedBy(chunks, safePoint, transaction.statement().readTimestamp());
                if (old.contains(oldest)) {
                    dead.add(old);
                }
            }
            return dead;
        } finally {
            transaction.rollback();
        }
    }

    /// The beginning of the range, up to the first key that was committed after the safe point.
    private KeyRange committedBy(KeyRange range, Timestamp safePoint, Timestamp now) {
        VersionQuery query = new VersionQuery(range, safePoint, now, false, 1);
        while (query != null) {
            VersionQuery.Result result = transactions.export(query);
            VersionPage.Cursor later = result.page().cursor();
            if (later.next()) {
                return new KeyRange(range.start(), later.key());
            }
            query = result.rest();
        }
        return range;
    }

    private static @Nullable ByteSlice firstKey(Transaction transaction, KeyRange range) {
        try (Transaction.RowCursor rows = transaction.statement().scan(range, false, 1)) {
            KeyValue first = rows.next();
            return first == null ? null : first.key();
        }
    }
}
