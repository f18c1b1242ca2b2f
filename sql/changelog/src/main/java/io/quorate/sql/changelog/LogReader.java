package io.quorate.sql.changelog;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.VersionPage;
import io.quorate.region.api.VersionQuery;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.TransactionManager;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Reads a database's log in commit order, in whole milliseconds. For one thread.
///
/// Each read is a snapshot read of the heads' keys: it waits for or pushes the commits in its way, and nothing commits at or
/// below its timestamp afterwards. So what it returns is complete, and every reader computes the same positions.
public final class LogReader {
    private static final int PAGE_BYTES = 1 << 20;

    /// A batch is larger only if one millisecond is.
    private static final long BATCH_BYTES_MAX = 4 << 20;

    /// What a transaction takes in a batch besides its head.
    private static final int TRANSACTION_BYTES = 160;

    /// The positions of a transaction besides those of its changes: its commit and its end.
    private static final int FRAME = 2;

    private final TransactionManager transactions;
    private final long database;
    private final LongSupplier restart;
    private long position;

    /// How many milliseconds the next read may cover.
    private long spanMillis = 1_024;

    private long batchBytes;

    private record Version(Timestamp commit, Head head) {}

    LogReader(TransactionManager transactions, long database, long from, LongSupplier restart) {
        this.restart = restart;
        this.transactions = transactions;
        this.database = database;
        position = from;
    }

    /// Every transaction with a commit position below this one has been returned.
    public long position() {
        return position;
    }

    /// About how much memory the last batch takes.
    public long batchBytes() {
        return batchBytes;
    }

    /// The next transactions, perhaps none; null if the reader has reached `limit`.
    ///
    /// @param limit [readable][ChangeLog#readable]
    public @Nullable List<LoggedTransaction> next(long limit) {
        while (true) {
            try {
                return nextBatch(limit);
            } catch (QuorateException error) {
                // A slot moves over time without changes by itself, and so may overtake its reader.
                long needed = error.code() == ErrorCode.SNAPSHOT_TOO_OLD ? restart.getAsLong() : 0;
                if (needed <= position) {
                    throw error;
                }
                position = needed;
            }
        }
    }

    private @Nullable List<LoggedTransaction> nextBatch(long limit) {
        long fromMillis = Lsn.millisOf(position);
        while (fromMillis < Lsn.millisOf(limit)) {
            long millis = Math.min(spanMillis, Lsn.millisOf(limit) - fromMillis);
            List<Version> versions = read(fromMillis, fromMillis + millis);
            if (versions == null) {
                spanMillis = Math.max(1, millis / 4);
                continue;
            }
            if (millis == spanMillis && batchBytes < BATCH_BYTES_MAX / 2) {
                spanMillis *= 2;
            }
            List<LoggedTransaction> batch = numbered(versions);
            batch.removeIf(transaction -> transaction.commitLsn() < position);
            position = Lsn.of(fromMillis + millis);
            return batch;
        }
        return null;
    }

    /// The position up to which nothing is logged: the millisecond of the next transaction, or else `limit`. The reader
    /// cannot be used afterwards.
    public long emptyUntil(long limit) {
        for (List<LoggedTransaction> batch = next(limit); batch != null; batch = next(limit)) {
            if (!batch.isEmpty()) {
                return Lsn.of(Lsn.millisOf(batch.getFirst().commitLsn()));
            }
        }
        return limit;
    }

    /// Null if it is too much.
    private @Nullable List<Version> read(long fromMillis, long untilMillis) {
        KeyRange heads =
                new KeyRange(
                        LogKeys.head(database, LogKeys.epochOf(fromMillis), 0),
                        LogKeys.head(
                                database,
                                LogKeys.epochOf(untilMillis) + LogKeys.EPOCHS_AHEAD_MAX + 1,
                                0));
        VersionQuery query =
                new VersionQuery(
                        heads,
                        Timestamp.of(fromMillis, 0),
                        Timestamp.of(untilMillis, 0),
                        false,
                        PAGE_BYTES);
        List<Version> versions = new ArrayList<>();
        batchBytes = 0;
        while (query != null) {
            Cancellation.check();
            VersionQuery.Result result = transactions.export(query);
            for (VersionPage.Cursor each = result.page().cursor(); each.next(); ) {
                ByteSlice value = Check.present(each.value(), "heads are never deleted one by one");
                versions.add(new Version(each.commit(), Head.decode(value)));
                batchBytes += value.length() + TRANSACTION_BYTES;
            }
            if (batchBytes > BATCH_BYTES_MAX && untilMillis - fromMillis > 1) {
                return null;
            }
            query = result.rest();
        }
        return versions;
    }

    private List<LoggedTransaction> numbered(List<Version> versions) {
        // Transactions with the same commit timestamp are independent of each other.
        versions.sort(
                Comparator.comparing(Version::commit)
                        .thenComparing(version -> version.head().start()));
        List<LoggedTransaction> batch = new ArrayList<>(versions.size());
        int from = 0;
        for (int to = 1; to <= versions.size(); to++) {
            long millis = Lsn.millisOfCommit(versions.get(from).commit());
            if (to == versions.size() || Lsn.millisOfCommit(versions.get(to).commit()) != millis) {
                number(versions.subList(from, to), millis, batch);
                from = to;
            }
        }
        return batch;
    }

    /// Each change gets a position of its own, unless the millisecond has too few.
    private void number(List<Version> versions, long millis, List<LoggedTransaction> batch) {
        long room = Lsn.PER_MILLI - 1 - (long) FRAME * versions.size();
        long wanted = versions.stream().mapToLong(version -> version.head().changes()).sum();
        long share = wanted <= room ? room : room / versions.size();
        Check.that(share > 0, "a millisecond has a position for each of its commits");
        long next = Lsn.of(millis) + 1;
        for (Version version : versions) {
            long commitLsn = next + Math.min(version.head().changes(), share);
            batch.add(
                    new LoggedTransaction(
                            transactions, version.head(), version.commit(), next, commitLsn));
            next = commitLsn + FRAME;
        }
    }
}
