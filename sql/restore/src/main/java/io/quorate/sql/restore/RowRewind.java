package io.quorate.sql.restore;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.Principal;
import io.quorate.sql.access.Securable;
import io.quorate.sql.catalog.DeclaredDomains;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.dependency.Computation;
import io.quorate.sql.catalog.dependency.DefinitionFingerprint;
import io.quorate.sql.catalog.dependency.DependencyClosure;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.store.CatalogStore;
import io.quorate.sql.catalog.store.RemovalLog;
import io.quorate.sql.ddl.backfill.TableRewrites;
import io.quorate.sql.ddl.recompute.Staleness;
import io.quorate.sql.ddl.schema.DdlLock;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.ddl.table.ForeignKeys;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.type.SqlType;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongPredicate;

/// Replaces the rows of live tables by those that they had. The tables keep their present definitions, so the old rows are
/// converted, indexed and checked as by an ALTER TABLE that rewrites them. No trigger fires.
final class RowRewind {
    /// The first cluster version that logs the columns which a USING clause converts.
    private static final int USING_RECORDED_SINCE = 4;

    private final History history;
    private final DdlSession session;
    private final SchemaTransaction changes;
    private final List<Request> requests = new ArrayList<>();

    /// The names of the sequences that may repeat restored values, by oid.
    private final Map<Long, String> behind = new TreeMap<>();

    private final Set<Long> advanced = new HashSet<>();

    /// @param isWanted which of the tables below it are rewound too. A newer partition is always emptied
    private record Request(TableDescriptor root, Timestamp at, LongPredicate isWanted) {}

    RowRewind(History history, DdlSession session) {
        this.history = history;
        this.session = session;
        this.changes = session.changes();
    }

    void add(TableDescriptor root, Timestamp at, LongPredicate isWanted) {
        if (root.query() != null) {
            throw new QuorateException(
                            ErrorCode.WRONG_OBJECT_TYPE, "\"" + root.name() + "\" is not a table")
                    .withHint("Use REFRESH MATERIALIZED VIEW, or add RENAME TO for a copy.");
        }
        requests.add(new Request(root, at, isWanted));
    }

    void run() {
        Schema live = changes.known();
        Map<Long, TableDescriptor> tables = new TreeMap<>();
        for (Request request : requests) {
            Hierarchy.tree(request.root(), live).forEach(table -> tables.put(table.oid(), table));
        }
        for (TableDescriptor table : tables.values()) {
            session.principal().requireOwner(Securable.of(table));
            session.refusePending(table, "FLASHBACK TABLE");
            if (live.replication().isCapturing()
                    && !live.replication().routesOf(table, live).isEmpty()) {
                throw new QuorateException(
                                ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                                "cannot replace the rows of table \""
                                        + table.name()
                                        + "\" while a replication slot follows it")
                        .withHint(
                                "Add RENAME TO for a copy, and take the rows from there with INSERT.");
            }
        }
        List<Schema.Reference> references = ForeignKeys.around(tables.values(), live);
        // In one step, since a writer of one of these tables may need a lock on another.
        List<TableDescriptor> blocked = new ArrayList<>(tables.values());
        blocked.addAll(ForeignKeys.tablesOf(references, live));
        changes.lock(DdlLock.REBUILD, blocked);
        changes.lock(DdlLock.DISCARD, tables.values());

        Set<Long> done = new HashSet<>();
        for (Request request : requests) {
            try (History.Snapshot past = history.open(request.at(), live.databaseOid())) {
                rewind(request, past, done);
            }
        }
        references.forEach(this::validate);
        behind.keySet().removeAll(advanced);
        behind.values().forEach(name -> RestoredSequences.warn(name, session));
    }

    private void rewind(Request request, History.Snapshot past, Set<Long> done) {
        List<TableDescriptor> tree = Hierarchy.tree(current(request.root().oid()), changes.known());
        requireSameTree(tree, past.schema());
        Map<Long, List<RemovalLog.Entry>> logged = history.entriesAfter(request.at());
        for (TableDescriptor table : tree) {
            TableDescriptor old = past.schema().table(table.oid());
            boolean isWanted =
                    request.isWanted().test(table.oid())
                            || (old == null && table.inheritance().isPartition());
            if (!isWanted || !done.add(table.oid())) {
                continue;
            }
            if (old != null
                    && !session.principal().isSuperuser()
                    && !Principal.of(past.schema(), session.principal().oid())
                            .owns(Securable.of(old))) {
                throw Principal.refusal(
                        "must have been owner of table " + table.name() + " at that time");
            }
            if (old == null || table.isPartitioned()) {
                changes.empty(table, changes.newId());
            } else {
                requireUntransformed(table, old, logged.getOrDefault(table.oid(), List.of()), past);
                refill(table, old, past);
            }
            advanceSequences(table, past.source());
            if (old != null) {
                behind.putAll(RestoredSequences.behind(old, Set.of(), past.source(), session));
            }
        }
    }

    /// Otherwise the root would show rows that it did not have, or lack some.
    private static void requireSameTree(List<TableDescriptor> tree, Schema past) {
        TableDescriptor root = tree.getFirst();
        TableDescriptor old = past.table(root.oid());
        if (old == null) {
            throw new QuorateException(
                            ErrorCode.UNDEFINED_TABLE,
                            "table \"" + root.name() + "\" did not exist at that time")
                    .withHint("If another table had this name, add RENAME TO to get that back.");
        }
        Set<Long> then = new HashSet<>();
        Hierarchy.tree(old, past).forEach(table -> then.add(table.oid()));
        Set<Long> now = new HashSet<>();
        tree.stream()
                .map(TableDescriptor::oid)
                .filter(oid -> past.table(oid) != null)
                .forEach(now::add);
        if (!now.equals(then) || old.isPartitioned() != root.isPartitioned()) {
            throw changedSince(
                    "the partitions or inheritors of table \"" + root.name() + "\" have");
        }
    }

    /// Throws if a USING clause has given a column's values another meaning, such as cents for euros.
    ///
    /// @param logged the table's entries since the snapshot
    private void requireUntransformed(
            TableDescriptor table,
            TableDescriptor old,
            List<RemovalLog.Entry> logged,
            History.Snapshot past) {
        Set<Integer> transformed =
                new HashSet<>(changes.storageChanges().transformedColumns(table));
        logged.forEach(entry -> transformed.addAll(entry.columns()));
        for (ColumnDescriptor column : table.visibleColumns()) {
            if (transformed.contains(column.id()) && old.positionOf(column.id()) >= 0) {
                throw changedSince("the type of column \"" + column.name() + "\" has")
                        .withDetail("A USING clause has converted its values.");
            }
        }
        if (table.primary().storage() != old.primary().storage()
                && CatalogStore.clusterVersion(past.reader()) < USING_RECORDED_SINCE) {
            throw changedSince("the storage of table \"" + table.name() + "\" has")
                    .withDetail(
                            "The release of that time did not record whether a USING clause converted its values.");
        }
    }

    private void refill(TableDescriptor table, TableDescriptor old, History.Snapshot past) {
        Map<Integer, Expression> using = new HashMap<>();
        for (ColumnDescriptor was : old.visibleColumns()) {
            int position = table.positionOf(was.id());
            if (position < 0) {
                session.warn(
                        "01000",
                        "column \"%s\" of table \"%s\" has been dropped since, and is not restored"
                                .formatted(was.name(), table.name()));
                continue;
            }
            ColumnDescriptor column = table.columns().get(position);
            if (!isAssignable(was.type(), column.type())) {
                throw changedSince("the type of column \"" + column.name() + "\" has");
            }
            // An explicit value is checked against the present constraints of its domains.
            if (!DeclaredDomains.ofParts(column.type(), column.domain(), changes.known())
                    .isEmpty()) {
                using.put(column.id(), new Expression.ColumnReference(List.of(was.name()), 0));
            }
        }
        // The same goes for a value that had no domain.
        List<ColumnDescriptor> plain =
                old.columns().stream().map(column -> column.withDomain(0)).toList();
        Set<String> outdated = new HashSet<>();
        for (Computation each : Computation.definedBy(old)) {
            if (each.kind() == Computation.Kind.GENERATED_COLUMN
                    && Staleness.needsNewValues(
                            DefinitionFingerprint.liveChanges(each, past.schema(), changes.known()),
                            DependencyClosure.of(each, past.schema()))) {
                outdated.add(each.name());
            }
        }
        TableDescriptor source =
                TableRewrites.withoutGeneration(
                        old.withColumns(plain, old.nextColumnId()),
                        column -> outdated.contains(column.name()));
        boolean fitsStatistics = old.columns().equals(table.columns());
        TableRewrites.refill(
                past.reader(),
                fitsStatistics ? source : source.withStatistics(null),
                table,
                using,
                session);
    }

    /// Whether the conversion is the same in every session, and through any types in between.
    private static boolean isAssignable(SqlType from, SqlType to) {
        return (from.sameTypeAs(to) && fieldsOf(from).equals(fieldsOf(to)))
                || (from.kind().isInteger() && to.kind().isInteger());
    }

    private static List<SqlType.Field> fieldsOf(SqlType type) {
        return Objects.requireNonNullElse(type.element(), type).fields();
    }

    /// A restart or `setval` may have put a sequence back.
    private void advanceSequences(TableDescriptor table, RestoreSource past) {
        for (SequenceDescriptor sequence : changes.known().sequencesOf(table.oid())) {
            SequenceDescriptor old = past.schema().sequence(sequence.oid());
            if (old != null && RestoredSequences.isBehind(sequence, old, past, session)) {
                RestoredSequences.put(sequence, past.positionOf(old), session);
                advanced.add(sequence.oid());
            }
        }
    }

    private void validate(Schema.Reference reference) {
        if (!reference.key().validated()) {
            session.warn(
                    "01000",
                    "foreign key \"%s\" of table \"%s\" is NOT VALID, and is not checked"
                            .formatted(reference.key().name(), reference.table().name()));
            return;
        }
        try {
            ForeignKeys.validate(
                    reference.key(),
                    current(reference.table().oid()),
                    current(reference.key().referencedTable()),
                    session);
        } catch (QuorateException error) {
            throw error.code() == ErrorCode.FOREIGN_KEY_VIOLATION
                    ? error.withHint(
                            "Name both tables in one FLASHBACK TABLE, or add RENAME TO for a copy.")
                    : error;
        }
    }

    private TableDescriptor current(long oid) {
        return Check.present(changes.known().table(oid), "the statement has found it");
    }

    private static QuorateException changedSince(String subject) {
        return new QuorateException(
                        ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                        subject + " changed since that time")
                .withHint("Add RENAME TO to get a copy with the old definition.");
    }
}
