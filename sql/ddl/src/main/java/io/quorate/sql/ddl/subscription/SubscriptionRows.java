package io.quorate.sql.ddl.subscription;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.Fixed;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.region.api.RowLock;
import io.quorate.sql.catalog.Subscription;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.api.LockMode;
import io.quorate.txn.api.WaitPolicy;
import io.quorate.txn.internal.OwnTransactions;
import io.quorate.txn.internal.Transaction;
import io.quorate.txn.internal.TransactionManager;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The rows of one subscription in a transaction: its progress, and for each table the position of its copy. No backup or template
/// copy has them, and a subscription without them is [detached][Subscription#detached].
public record SubscriptionRows(Transaction transaction, long oid) {
    public static final String PREFIX = "s";

    /// The position of a table that is yet to be copied. One that needs no copy has 0.
    public static final long UNCOPIED = -1;

    private static final Codec<SubscriptionProgress> PROGRESS =
            Codecs.versioned(1, SubscriptionProgress.class);
    private static final Codec<Copy> COPY = Codecs.versioned(1, Copy.class);

    private static final Codec<Unfollowed> UNFOLLOWED = Codecs.versioned(1, Unfollowed.class);

    record Copy(@Fixed long position) {}

    record Unfollowed(List<String> descriptions) {}

    /// Runs work in a transaction of its own, once.
    public static <T> T call(
            TransactionManager transactions, long oid, Function<SubscriptionRows, T> work) {
        return new OwnTransactions(transactions, Isolation.READ_COMMITTED, LockMode.PESSIMISTIC)
                .call(transaction -> work.apply(new SubscriptionRows(transaction, oid)));
    }

    public Optional<SubscriptionProgress> progress() {
        return decoded(transaction.statement().get(key()));
    }

    /// The subscription as it is shown and run.
    public Subscription effective(Subscription stored) {
        return progress().isPresent() ? stored : stored.detached();
    }

    /// Makes a new worker the only one. The write also decides any commit of a former worker whose outcome is unknown.
    public SubscriptionProgress claim(int processId) {
        return put(locked().claimedBy(transaction.start().value(), processId));
    }

    /// Changes the progress. Throws 40001 if the worker has been replaced.
    public SubscriptionProgress update(long worker, UnaryOperator<SubscriptionProgress> change) {
        SubscriptionProgress stored = locked();
        if (stored.worker() != worker) {
            throw replaced();
        }
        return put(change.apply(stored));
    }

    /// By the oid of each table, the position before which its copy has all transactions. Dropped tables stay until a refresh.
    public SortedMap<Long, Long> tables() {
        SortedMap<Long, Long> tables = new TreeMap<>();
        try (Transaction.RowCursor rows =
                transaction
                        .statement()
                        .scan(new KeyRange(keyOf(0), keyOf(Long.MAX_VALUE)), false, 0)) {
            for (KeyValue row = rows.next(); row != null; row = rows.next()) {
                tables.put(
                        row.key().getLong(row.key().length() - Long.BYTES),
                        Codecs.decode(COPY, row.value()).position());
            }
        }
        return tables;
    }

    /// Records the copy of a table. Throws 40001 unless that is still due.
    public void markCopied(long table, long position) {
        ByteSlice stored = transaction.statement().lockNewest(keyOf(table), RowLock.UPDATE);
        if (stored == null || Codecs.decode(COPY, stored).position() != UNCOPIED) {
            throw replaced();
        }
        putTable(table, position);
    }

    /// Raises the position of a table's copy to one that the stream has applied. That skips nothing, but it changes `srsublsn`, by
    /// which a comparison of both sides learns that its last result no longer holds.
    public void markDiverged(long table, long position) {
        ByteSlice stored = transaction.statement().lockNewest(keyOf(table), RowLock.UPDATE);
        long copied = stored == null ? UNCOPIED : Codecs.decode(COPY, stored).position();
        if (copied != UNCOPIED && copied < position) {
            putTable(table, position);
        }
    }

    /// Describes the publisher's tables and schema changes that the subscription does not follow.
    public List<String> unfollowed() {
        ByteSlice stored = transaction.statement().get(unfollowedKey());
        return stored == null ? List.of() : Codecs.decode(UNFOLLOWED, stored).descriptions();
    }

    public void setUnfollowed(List<String> descriptions) {
        ByteSlice stored = transaction.statement().lockNewest(unfollowedKey(), RowLock.UPDATE);
        if (!descriptions.isEmpty()) {
            transaction
                    .statement()
                    .put(unfollowedKey(), Codecs.encode(UNFOLLOWED, new Unfollowed(descriptions)));
        } else if (stored != null) {
            transaction.statement().delete(unfollowedKey());
        }
    }

    void create(long position, long nowMicros) {
        put(new SubscriptionProgress(0, 0, position, position, nowMicros, nowMicros, null));
    }

    /// Adds and removes tables, and keeps the positions of the others.
    void setTables(Set<Long> wanted, boolean copies) {
        Set<Long> old = tables().keySet();
        List<ByteSlice> removed =
                old.stream().filter(table -> !wanted.contains(table)).map(this::keyOf).toList();
        transaction.statement().lock(removed, RowLock.UPDATE, WaitPolicy.WAIT);
        removed.forEach(transaction.statement()::delete);
        wanted.stream()
                .filter(table -> !old.contains(table))
                .forEach(table -> putTable(table, copies ? UNCOPIED : 0));
    }

    void delete() {
        transaction.statement().lockNewest(key(), RowLock.UPDATE);
        transaction.statement().delete(key());
        setTables(Set.of(), false);
        setUnfollowed(List.of());
    }

    private SubscriptionProgress locked() {
        return decoded(transaction.statement().lockNewest(key(), RowLock.UPDATE))
                .orElseThrow(SubscriptionRows::replaced);
    }

    private SubscriptionProgress put(SubscriptionProgress progress) {
        transaction.statement().put(key(), Codecs.encode(PROGRESS, progress));
        return progress;
    }

    private void putTable(long table, long position) {
        transaction.statement().put(keyOf(table), Codecs.encode(COPY, new Copy(position)));
    }

    private static Optional<SubscriptionProgress> decoded(@Nullable ByteSlice value) {
        return Optional.ofNullable(value).map(bytes -> Codecs.decode(PROGRESS, bytes));
    }

    private ByteSlice key() {
        return append(ByteSlice.utf8(PREFIX), oid);
    }

    /// Sorts after the keys of all tables.
    private ByteSlice unfollowedKey() {
        return append(key(), -1);
    }

    private ByteSlice keyOf(long table) {
        return append(key(), table);
    }

    private static ByteSlice append(ByteSlice prefix, long id) {
        ByteWriter out = new ByteWriter();
        out.putRaw(prefix);
        out.putLong(id);
        return out.toSlice();
    }

    private static QuorateException replaced() {
        return new QuorateException(
                ErrorCode.SERIALIZATION_FAILURE,
                "the subscription has changed, or has another worker");
    }
}
