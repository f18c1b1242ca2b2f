package io.quorate.sql.ddl.restore;

import io.quorate.region.api.RegionClient;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.part.SequencePosition;
import io.quorate.sql.catalog.store.DestroyedStorage;
import io.quorate.sql.catalog.store.RemovalLog;
import io.quorate.sql.ddl.schema.SchemaManager;
import io.quorate.sql.sequence.CounterStore;
import io.quorate.tso.api.ClusterMeta;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.api.LockMode;
import io.quorate.txn.api.TransactionOptions;
import io.quorate.txn.internal.InternalTransaction;
import io.quorate.txn.internal.NodeTransactions;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The cluster's past, as far as garbage collection has left it.
public record History(
        NodeTransactions transactions,
        RegionClient regions,
        SchemaManager schemas,
        ClusterMeta meta) {
    private static final TransactionOptions READER =
            new TransactionOptions(Isolation.REPEATABLE_READ, LockMode.OPTIMISTIC, true, false, 0);

    /// A database at one timestamp. Its reader holds garbage collection back until it is closed.
    record Snapshot(History history, InternalTransaction reader, Schema schema)
            implements AutoCloseable {
        RestoreSource source() {
            return new RestoreSource(schema, history, reader::get);
        }

        @Override
        public void close() {
            reader.rollback();
        }
    }

    /// @param commit the transaction that dropped it
    /// @param tables those of that transaction that were not brought back and dropped again since
    /// @param untouched those of `tables` whose storage still holds exactly their last rows
    record Drop(long table, RemovalLog.Commit commit, Set<Long> tables, Set<Long> untouched) {}

    Snapshot open(Timestamp at, long database) {
        InternalTransaction reader = transactions.beginAt(READER, at);
        boolean isOpen = false;
        try {
            Snapshot snapshot =
                    new Snapshot(
                            this,
                            reader,
                            schemas.catalogAt(reader, schemas.catalog()).schema(database));
            isOpen = true;
            return snapshot;
        } finally {
            if (!isOpen) {
                reader.rollback();
            }
        }
    }

    /// The last drop of a table of that name that has not come back; null if none is known.
    @Nullable Drop lastDrop(List<String> namespaces, String name, Schema live) {
        Catalog committed = schemas.reload();
        Set<Long> droppedLater = new HashSet<>();
        Set<Long> revived = new HashSet<>();
        return log().find(
                        schemas.newTimestamp(),
                        commit -> {
                            Long found = null;
                            Set<Long> tables = new HashSet<>();
                            Set<Long> untouched = new HashSet<>();
                            for (RemovalLog.Entry entry : commit.entries()) {
                                if (entry.kind() == RemovalLog.Kind.REVIVED) {
                                    revived.add(entry.table());
                                } else if (entry.isDrop()
                                        && entry.database() == live.databaseOid()
                                        && droppedLater.add(entry.table())
                                        && live.relation(entry.table()) == null
                                        && committed.table(entry.table()) == null) {
                                    tables.add(entry.table());
                                    if (entry.kind() == RemovalLog.Kind.DROPPED
                                            && !revived.contains(entry.table())) {
                                        untouched.add(entry.table());
                                    }
                                    if (entry.name().equals(name)
                                            && namespaces.contains(entry.schema())) {
                                        found = entry.table();
                                    }
                                }
                            }
                            return found == null
                                    ? null
                                    : new Drop(found, commit, tables, untouched);
                        });
    }

    /// The last transaction that truncated the table; null if none is known.
    RemovalLog.@Nullable Commit lastTruncate(long table) {
        return log().find(
                        schemas.newTimestamp(),
                        commit -> truncatedBy(commit).contains(table) ? commit : null);
    }

    /// The log's entries after a timestamp, by table.
    Map<Long, List<RemovalLog.Entry>> entriesAfter(Timestamp at) {
        List<RemovalLog.Entry> entries = new ArrayList<>();
        log().find(
                        schemas.newTimestamp(),
                        commit -> {
                            if (!commit.at().isAfter(at)) {
                                return commit;
                            }
                            entries.addAll(commit.entries());
                            return null;
                        });
        return entries.stream().collect(Collectors.groupingBy(RemovalLog.Entry::table));
    }

    static Set<Long> truncatedBy(RemovalLog.Commit commit) {
        return commit.entries().stream()
                .filter(entry -> entry.kind() == RemovalLog.Kind.TRUNCATED)
                .map(RemovalLog.Entry::table)
                .collect(Collectors.toSet());
    }

    /// Whether garbage collection has left alone the storage that lost its name at this timestamp.
    boolean keepsStorageDroppedAt(Timestamp dropped) {
        InternalTransaction reader = schemas.begin(true);
        try {
            return !DestroyedStorage.read(reader).isAfter(dropped);
        } finally {
            reader.rollback();
        }
    }

    /// Where a sequence stands now, with what its owner has logged ahead.
    SequencePosition storedPositionOf(SequenceDescriptor sequence) {
        InternalTransaction reader = schemas.begin(true);
        try {
            return CounterStore.positionIn(reader::get, sequence);
        } finally {
            reader.rollback();
        }
    }

    private RemovalLog log() {
        return new RemovalLog(transactions, regions);
    }
}
