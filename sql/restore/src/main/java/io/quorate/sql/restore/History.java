package io.quorate.sql.restore;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.RegionClient;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.part.SequencePosition;
import io.quorate.sql.catalog.store.DestroyedStorage;
import io.quorate.sql.catalog.store.RemovalLog;
import io.quorate.sql.ddl.schema.SchemaManager;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.kind.ObjectKind;
import io.quorate.sql.sequence.CounterStore;
import io.quorate.tso.api.ClusterMeta;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.api.LockMode;
import io.quorate.txn.api.TransactionOptions;
import io.quorate.txn.internal.Transaction;
import io.quorate.txn.internal.TransactionManager;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The cluster's past, as far as garbage collection has left it.
public record History(
        TransactionManager transactions,
        RegionClient regions,
        SchemaManager schemas,
        ClusterMeta meta) {
    private static final TransactionOptions READER =
            new TransactionOptions(Isolation.REPEATABLE_READ, LockMode.OPTIMISTIC, true, false, 0);

    /// A database at one timestamp. Its reader holds garbage collection back until it is closed.
    record Snapshot(History history, Timestamp at, Transaction reader, Schema schema)
            implements AutoCloseable {
        RestoreSource source() {
            return sourceOf(schema.databaseOid());
        }

        /// Any database at the same timestamp.
        RestoreSource sourceOf(long database) {
            return new RestoreSource(
                    schema.catalog().schema(database),
                    new RestoreSource.OwnPast(history, at),
                    reader.statement()::get);
        }

        @Override
        public void close() {
            reader.rollback();
        }
    }

    /// @param commit the transaction that dropped it
    /// @param tables those of that transaction that were not brought back and dropped again since
    /// @param untouched those of `tables` whose storage still holds exactly their last rows
    record Drop(long object, RemovalLog.Commit commit, Set<Long> tables, Set<Long> untouched) {}

    Snapshot open(Timestamp at, long database) {
        Transaction reader = transactions.beginAt(READER, at);
        boolean isOpen = false;
        try {
            Snapshot snapshot =
                    new Snapshot(
                            this,
                            at,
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

    /// The last matching drop of an object that has not come back; null if none is known. Tables and schemas are those of
    /// the database of `live`.
    @Nullable Drop lastDrop(Predicate<RemovalLog.Entry> matches, Schema live) {
        Schema committed = schemas.reload().schema(live.databaseOid());
        Set<Long> droppedLater = new HashSet<>();
        Set<Long> revived = new HashSet<>();
        return log().find(
                        schemas.newTimestamp(),
                        commit -> {
                            Long found = null;
                            Set<Long> tables = new HashSet<>();
                            Set<Long> untouched = new HashSet<>();
                            for (RemovalLog.Entry entry : commit.entries()) {
                                long oid = entry.object();
                                if (entry.kind() == RemovalLog.Kind.REVIVED) {
                                    revived.add(oid);
                                } else if (isGone(entry, live)
                                        && isGone(entry, committed)
                                        && droppedLater.add(oid)) {
                                    if (entry.isDrop()) {
                                        tables.add(oid);
                                    }
                                    if (entry.kind() == RemovalLog.Kind.DROPPED
                                            && !revived.contains(oid)) {
                                        untouched.add(oid);
                                    }
                                    if (matches.test(entry)) {
                                        found = oid;
                                    }
                                }
                            }
                            return found == null
                                    ? null
                                    : new Drop(found, commit, tables, untouched);
                        });
    }

    /// Whether the entry is the drop of an object that the schema still lacks.
    private static boolean isGone(RemovalLog.Entry entry, Schema schema) {
        return switch (entry.kind()) {
            case DROPPED, DROPPED_AFTER_WRITES, SCHEMA_DROPPED ->
                    entry.database() == schema.databaseOid()
                            && schema.holderOf(entry.object()) == null;
            case DATABASE_DROPPED -> schema.catalog().database(entry.object()) == null;
            case TRUNCATED, REVIVED, TRANSFORMED -> false;
        };
    }

    /// The last transaction that truncated the table; null if none is known.
    RemovalLog.@Nullable Commit lastTruncate(long table) {
        return log().find(
                        schemas.newTimestamp(),
                        commit -> truncatedBy(commit).contains(table) ? commit : null);
    }

    /// The log's entries after a timestamp, by table.
    Map<Long, List<RemovalLog.Entry>> entriesAfter(Timestamp at) {
        return commitsAfter(at).stream()
                .flatMap(commit -> commit.entries().stream())
                .collect(Collectors.groupingBy(RemovalLog.Entry::object));
    }

    /// The logged commits after a timestamp, newest first.
    List<RemovalLog.Commit> commitsAfter(Timestamp at) {
        List<RemovalLog.Commit> commits = new ArrayList<>();
        log().find(
                        schemas.newTimestamp(),
                        commit -> {
                            if (!commit.at().isAfter(at)) {
                                return commit;
                            }
                            commits.add(commit);
                            return null;
                        });
        return commits;
    }

    static Set<Long> truncatedBy(RemovalLog.Commit commit) {
        return commit.entries().stream()
                .filter(entry -> entry.kind() == RemovalLog.Kind.TRUNCATED)
                .map(RemovalLog.Entry::object)
                .collect(Collectors.toSet());
    }

    /// Whether garbage collection has left alone the storage that lost its name at this timestamp.
    boolean keepsStorageDroppedAt(Timestamp dropped) {
        Transaction reader = schemas.begin(true);
        try {
            return !DestroyedStorage.read(reader).isAfter(dropped);
        } finally {
            reader.rollback();
        }
    }

    /// Where a sequence stands now, with what its owner has logged ahead.
    SequencePosition storedPositionOf(SequenceDescriptor sequence) {
        Transaction reader = schemas.begin(true);
        try {
            return CounterStore.positionIn(reader.statement()::get, sequence);
        } finally {
            reader.rollback();
        }
    }

    static QuorateException nothingToUndo(
            ErrorCode code, String command, ObjectKind kind, QualifiedName name) {
        String noun = kind.sql().toLowerCase(Locale.ROOT);
        return new QuorateException(
                        code,
                        "the history has no %s of %s \"%s\" to undo"
                                .formatted(command, noun, String.join(".", name.parts())))
                .withHint(
                        "It reaches back for history_retention. For an earlier state, use quorate restore --%s."
                                .formatted(noun))
                .withPosition(name.position());
    }

    private RemovalLog log() {
        return new RemovalLog(transactions, regions);
    }
}
