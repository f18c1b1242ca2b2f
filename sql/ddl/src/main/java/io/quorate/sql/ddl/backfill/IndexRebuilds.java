package io.quorate.sql.ddl.backfill;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.ddl.collation.IndexCollations;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.schema.DdlLock;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.parse.ast.QualifiedName;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// REINDEX. An index is built again from the rows under a new storage number, with writes to the table
/// blocked; readers use the old entries until the change commits.
public final class IndexRebuilds {
    private IndexRebuilds() {}

    /// Rebuilds all secondary indexes. The rows stay in their regions, unless another version of ICU made their keys.
    public static void rebuildTables(List<TableDescriptor> tables, DdlSession session) {
        for (TableDescriptor table : tables) {
            if (table.primary().isOutdated()) {
                rebuildIndex(table, table.primary().name(), session);
            }
        }
        List<TableDescriptor> indexed =
                tables.stream()
                        .filter(table ->
                                !table.primary().isOutdated() && !table.secondary().isEmpty())
                        .toList();
        if (indexed.isEmpty()) {
            return;
        }
        session.changes().lock(DdlLock.REBUILD, indexed);
        for (TableDescriptor table : indexed) {
            rebuildSecondary(current(table, session), _ -> true, session);
        }
    }

    /// The primary index holds the rows, so rebuilding it rewrites the table with all its indexes.
    public static void rebuildIndex(TableDescriptor found, String name, DdlSession session) {
        session.changes().lock(DdlLock.ALTER, found);
        TableDescriptor table = current(found, session);
        if (table.primary().name().equals(name)) {
            TableRewrites.rekey(table, DeferrableKeys.converted(table, session), session);
        } else if (table.secondary().stream().anyMatch(index -> index.name().equals(name))) {
            rebuildSecondary(table, index -> index.name().equals(name), session);
        } else {
            throw DdlErrors.noRelation(new QualifiedName(List.of(name), 0));
        }
    }

    /// Rebuilds an index with expressions or a predicate, whose table the caller has locked. No foreign key refers to such an
    /// index, so only the pending checks of its own constraint are in the way (55006).
    public static void recompute(long tableOid, IndexDescriptor index, DdlSession session) {
        TableDescriptor table =
                Check.present(session.changes().known().table(tableOid), "it is locked");
        if (index.deferral().isDeferrable()) {
            session.refusePending(table, "REINDEX");
        }
        rebuildSecondary(table, each -> each.oid() == index.oid(), session);
    }

    /// Rebuilds an index with another number of buckets.
    ///
    /// @param indexOid 0 for the index of the hidden row ids
    /// @param buckets 0 for none
    public static void reshard(
            TableDescriptor found, long indexOid, int buckets, DdlSession session) {
        session.changes().lock(DdlLock.ALTER, found);
        TableDescriptor table = current(found, session);
        IndexDescriptor index =
                table.primary().oid() == indexOid ? table.primary() : table.index(indexOid);
        if (index == null) {
            throw new QuorateException(
                    ErrorCode.UNDEFINED_OBJECT,
                    "the index of table \"" + table.name() + "\" was dropped concurrently");
        }
        if (index.hashBuckets() == buckets) {
            return;
        }
        // REINDEX CONCURRENTLY gives an index the entries of its copy, which has the old buckets.
        if (!table.secondary().stream().allMatch(IndexDescriptor::isValid)) {
            throw new QuorateException(
                            ErrorCode.OBJECT_IN_USE,
                            "an index of table \"" + table.name() + "\" is being built or dropped")
                    .withHint("Try again when that has finished.");
        }
        IndexDescriptor changed = index.withHashBuckets(buckets);
        if (index.primary()) {
            TableRewrites.rekey(table, table.withPrimary(changed), session);
        } else {
            rebuildSecondary(table.withIndex(changed), changed::equals, session);
        }
    }

    private static void rebuildSecondary(
            TableDescriptor table, Predicate<IndexDescriptor> chosen, DdlSession session) {
        List<IndexDescriptor> indexes = new ArrayList<>();
        for (IndexDescriptor index : table.secondary()) {
            if (chosen.test(index)) {
                IndexDescriptor rebuilt =
                        Backfill.recorded(index.withStorage(session.newId(), 1), table);
                // The copy that REINDEX CONCURRENTLY builds must have the classes of its original.
                if (table.secondary().stream()
                        .allMatch(each -> each.state() == IndexDescriptor.State.VALID)) {
                    rebuilt = IndexCollations.withCurrentClasses(rebuilt, table, session);
                }
                // The expressions of other indexes may fail.
                TableDescriptor alone =
                        table.withSecondary(List.of(rebuilt)).withoutUnusedColumns();
                new Backfill(session).index(alone, rebuilt);
                if (rebuilt.isExclusion()) {
                    Backfill.checkExclusion(alone, rebuilt, session);
                }
                indexes.add(rebuilt);
            } else {
                indexes.add(index);
            }
        }
        session.changes().put(table.withSecondary(indexes));
    }

    private static TableDescriptor current(TableDescriptor found, DdlSession session) {
        TableDescriptor table = session.changes().current(found);
        refusePending(table, "REINDEX", session);
        return table;
    }

    /// Throws 55006 if deferred checks, also those of referencing tables, would look into the table's old storage.
    public static void refusePending(TableDescriptor table, String command, DdlSession session) {
        session.refusePending(table, command);
        for (Schema.Reference reference : session.changes().known().referencesTo(table)) {
            session.refusePending(reference.table(), command + " a table referenced by");
        }
    }
}
