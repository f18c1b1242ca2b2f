package io.quorate.sql.subscription;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Parallel;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.ddl.lease.SchemaPin;
import io.quorate.sql.ddl.subscription.PublisherCommands;
import io.quorate.sql.ddl.subscription.SubscriptionRows;
import io.quorate.sql.exec.replica.RemoteTable;
import io.quorate.sql.internal.job.Job;
import io.quorate.sql.internal.replication.Publisher;
import io.quorate.sql.session.SubscribedTable;
import io.quorate.sql.session.SubscriberSession;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Copies the tables that a subscription has yet to copy, several at once, from the snapshot of a temporary slot. Each commits with
/// that slot's position, so a failure repeats only unfinished tables, and the stream knows which transactions a copy has.
record InitialCopy(Attempt attempt, Job job) {
    private static final int CONNECTIONS = 4;

    private record Item(PublisherCommands.Table remote, long oid) {}

    void run(Schema schema) {
        List<Item> items = dueIn(schema);
        AtomicInteger done = new AtomicInteger();
        job.report("copying", 0, items.size());
        if (!items.isEmpty()) {
            copyAll(items, () -> job.report("copying", done.incrementAndGet(), items.size()));
        }
    }

    private List<Item> dueIn(Schema schema) {
        Map<List<String>, Long> due = new LinkedHashMap<>();
        attempt.call(SubscriptionRows::tables)
                .forEach((oid, position) -> {
                    TableDescriptor table = schema.table(oid);
                    if (table != null && position == SubscriptionRows.UNCOPIED) {
                        due.put(List.of(table.schema(), table.name()), oid);
                    }
                });
        List<Item> items = new ArrayList<>();
        if (due.isEmpty()) {
            return items;
        }
        try (Publisher publisher = attempt.connect(false)) {
            for (PublisherCommands.Table remote :
                    new PublisherCommands(publisher)
                            .tables(attempt.subscription().publications())) {
                Long oid = due.remove(List.of(remote.schema(), remote.name()));
                if (oid != null) {
                    items.add(new Item(remote, oid));
                }
            }
        }
        if (!due.isEmpty()) {
            throw new QuorateException(
                            ErrorCode.UNDEFINED_TABLE,
                            "table \""
                                    + String.join(".", due.keySet().iterator().next())
                                    + "\" is not published")
                    .withDetail(
                            "ALTER SUBSCRIPTION ... REFRESH PUBLICATION removes it from the subscription.");
        }
        return items;
    }

    private void copyAll(List<Item> items, Runnable onCopied) {
        List<Publisher> readers = new ArrayList<>();
        try {
            PublisherCommands.Export export;
            try (Publisher exporter = attempt.connect(true)) {
                export =
                        new PublisherCommands(exporter)
                                .exportSnapshot(
                                        "quorate_copy_"
                                                + Long.toHexString(
                                                        attempt.env().random().nextLong()));
                while (readers.size() < Math.min(CONNECTIONS, items.size())) {
                    readers.add(attempt.connect(false));
                    new PublisherCommands(readers.getLast()).importSnapshot(export);
                }
            }
            Queue<Item> queue = new ConcurrentLinkedQueue<>(items);
            Parallel.map(
                    attempt.env(),
                    "subscription-copy",
                    readers,
                    reader -> {
                        try (SubscriberSession session = attempt.openSession()) {
                            for (Item item = queue.poll(); item != null; item = queue.poll()) {
                                copy(item, export.position(), reader, session);
                                onCopied.run();
                            }
                            return true;
                        } finally {
                            // After a failure the others only finish their tables.
                            queue.clear();
                        }
                    });
        } finally {
            readers.forEach(Publisher::close);
        }
    }

    private void copy(Item item, long position, Publisher reader, SubscriberSession session) {
        PublisherCommands source = new PublisherCommands(reader);
        source.lock(item.remote());
        session.begin(true);
        Schema schema = session.schema();
        TableDescriptor table = schema.table(item.oid());
        if (table == null) {
            throw SchemaPin.schemaChanged();
        }
        try {
            List<ColumnDescriptor> columns = RemoteTable.assigned(item.remote().columns(), table);
            String copy = item.remote().copy(columns.stream().map(ColumnDescriptor::name).toList());
            session.copy(
                    SubscribedTable.of(table, schema),
                    columns,
                    unlockingAtEnd(reader.copy(copy), source));
            session.commit(
                    attempt.subscription().oid(),
                    rows -> {
                        attempt.update(rows, stored -> stored.withFailure(null));
                        rows.markCopied(item.oid(), position);
                    });
        } catch (QuorateException error) {
            throw error.context() != null ? error : error.withContext("COPY " + table.name());
        }
    }

    /// Releases the publisher's table after its last row, since the local load may go on for long.
    private static Supplier<@Nullable ByteSlice> unlockingAtEnd(
            Supplier<@Nullable ByteSlice> rows, PublisherCommands source) {
        return () -> {
            ByteSlice batch = rows.get();
            if (batch == null) {
                source.unlock();
            }
            return batch;
        };
    }
}
