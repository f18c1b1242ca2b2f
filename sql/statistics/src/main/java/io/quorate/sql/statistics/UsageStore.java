package io.quorate.sql.statistics;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.NodeId;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.statistics.UsageCounter;
import io.quorate.sql.catalog.statistics.UsageTally;
import io.quorate.sql.catalog.statistics.UsageTally.Count;
import io.quorate.sql.catalog.statistics.UsageTotals;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.OwnTransactions;
import io.quorate.txn.internal.Transaction;
import io.quorate.txn.internal.TransactionManager;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The saved usage counters: a row under `ic` for each table or database and node, so that nodes do not conflict, and the
/// times of resets under `ir`. A table's *scope* is its database, and a database's is [Catalog#SHARED].
final class UsageStore {
    private static final ByteSlice COUNTS = ByteSlice.utf8("ic");
    private static final ByteSlice RESETS = ByteSlice.utf8("ir");
    private static final int BATCH_ROWS = 512;
    private static final int ATTEMPTS_MAX = 5;
    private static final Codec<Row> CODEC = Codecs.versioned(1, Row.class);

    private final NodeId node;
    private final OwnTransactions transactions;

    /// @param batch the id of the last one that was added
    record Row(Timestamp batch, List<Count> counts) {}

    /// Counts that one transaction adds. It may be repeated until the node's next batch, and counts once.
    static final class Batch {
        private final Map<ByteSlice, List<Count>> rows = new TreeMap<>();

        /// The start of its first attempt.
        private @Nullable Timestamp id;
    }

    UsageStore(NodeId node, TransactionManager transactions) {
        this.node = node;
        this.transactions =
                new OwnTransactions(transactions)
                        .retrying(ATTEMPTS_MAX, OwnTransactions::isConflict);
    }

    List<Batch> batchesOf(List<Count> counts, Catalog catalog) {
        Map<ByteSlice, List<Count>> rows = new TreeMap<>();
        for (Count count : counts) {
            if (NodeUsage.exists(count.counter(), catalog)) {
                long object = count.counter().object();
                ByteSlice key =
                        key(
                                COUNTS,
                                catalog.databaseOfTable(object, Catalog.SHARED),
                                object,
                                node.value());
                rows.computeIfAbsent(key, _ -> new ArrayList<>()).add(count);
            }
        }
        List<Batch> batches = new ArrayList<>();
        rows.forEach((key, own) -> {
            if (batches.isEmpty() || batches.getLast().rows.size() == BATCH_ROWS) {
                batches.add(new Batch());
            }
            batches.getLast().rows.put(key, own);
        });
        return batches;
    }

    void add(Batch batch) {
        transactions.run(transaction -> {
            Timestamp id = batch.id == null ? transaction.start() : batch.id;
            batch.id = id;
            Map<ByteSlice, ByteSlice> stored =
                    transaction.statement().get(List.copyOf(batch.rows.keySet()));
            batch.rows.forEach((key, counts) -> {
                ByteSlice value = stored.get(key);
                Row old =
                        value == null
                                ? new Row(Timestamp.ZERO, List.of())
                                : Codecs.decode(CODEC, value);
                if (!old.batch().equals(id)) {
                    UsageTally sum = new UsageTally();
                    sum.addAll(old.counts());
                    sum.addAll(counts);
                    transaction.statement().put(key, Codecs.encode(CODEC, new Row(id, sum.take())));
                }
            });
        });
    }

    /// @param counts to which the saved ones are added
    UsageTotals read(long scope, UsageTally counts, Map<Long, Long> unanalyzedRows) {
        return transactions.dryRun(transaction -> {
            forEach(
                    transaction,
                    key(COUNTS, scope),
                    row -> counts.addAll(Codecs.decode(CODEC, row.value()).counts()));
            Map<Long, Long> resets = new TreeMap<>();
            forEach(
                    transaction,
                    RESETS,
                    row -> resets.put(databaseOfReset(row), new ByteReader(row.value()).getLong()));
            return new UsageTotals(counts, resets, unanalyzedRows);
        });
    }

    /// Deletes some counters of a database and its tables.
    void reset(long database, Predicate<UsageCounter> which) {
        transactions.run(transaction -> {
            UnaryOperator<List<Count>> rest =
                    counts -> counts.stream().filter(each -> !which.test(each.counter())).toList();
            rewrite(transaction, key(COUNTS, database), rest);
            rewrite(transaction, key(COUNTS, Catalog.SHARED, database), rest);
            transaction
                    .statement()
                    .put(key(RESETS, database), key(ByteSlice.EMPTY, transaction.start().millis()));
        });
    }

    /// @param newest loads the catalog, which must not be older than the rows
    void removeDropped(Supplier<Catalog> newest) {
        transactions.run(transaction -> {
            transaction.statement().readTimestamp();
            Catalog catalog = newest.get();
            rewrite(
                    transaction,
                    COUNTS,
                    counts ->
                            counts.stream()
                                    .filter(each -> NodeUsage.exists(each.counter(), catalog))
                                    .toList());
            List<KeyValue> resets = new ArrayList<>();
            forEach(transaction, RESETS, resets::add);
            resets.stream()
                    .filter(row -> catalog.database(databaseOfReset(row)) == null)
                    .forEach(row -> transaction.statement().delete(row.key()));
        });
    }

    private static void rewrite(
            Transaction transaction, ByteSlice prefix, UnaryOperator<List<Count>> change) {
        Map<ByteSlice, Row> changed = new TreeMap<>();
        forEach(
                transaction,
                prefix,
                stored -> {
                    Row row = Codecs.decode(CODEC, stored.value());
                    List<Count> counts = change.apply(row.counts());
                    if (!counts.equals(row.counts())) {
                        changed.put(stored.key(), new Row(row.batch(), counts));
                    }
                });
        changed.forEach((key, row) -> {
            if (row.counts().isEmpty()) {
                transaction.statement().delete(key);
            } else {
                transaction.statement().put(key, Codecs.encode(CODEC, row));
            }
        });
    }

    private static void forEach(
            Transaction transaction, ByteSlice prefix, Consumer<KeyValue> action) {
        try (Transaction.RowCursor rows =
                transaction.statement().scan(KeyRange.prefix(prefix), false, 0)) {
            for (KeyValue row = rows.next(); row != null; row = rows.next()) {
                Cancellation.step();
                action.accept(row);
            }
        }
    }

    private static long databaseOfReset(KeyValue row) {
        ByteReader key = new ByteReader(row.key());
        key.skip(RESETS.length());
        return key.getLong();
    }

    private static ByteSlice key(ByteSlice prefix, long... numbers) {
        ByteWriter out = new ByteWriter();
        out.putRaw(prefix);
        for (long number : numbers) {
            out.putLong(number);
        }
        return out.intoSlice();
    }
}
