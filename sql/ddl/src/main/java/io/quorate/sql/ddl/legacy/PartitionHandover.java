package io.quorate.sql.ddl.legacy;

import io.quorate.sql.access.Acls;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.listing.ListedTable;
import io.quorate.sql.catalog.part.CommentTarget;
import io.quorate.sql.catalog.part.RightsDescriptor;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.ddl.table.ColumnChanges;
import io.quorate.sql.ddl.table.IndexChanges;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/// Carries owners, privileges, indexes and comments over to a table or partition that is made anew, and to the
/// partitions below it. ATTACH and DETACH give a relation another oid and other column numbers.
final class PartitionHandover {
    private final PartitionIndexes indexes;
    private final DdlSession session;
    private final Schema before;
    private final List<ListedTable> tables;

    /// Notes what there is now.
    ///
    /// @param root the oid of `stored` or of one of its partitions
    PartitionHandover(TableDescriptor stored, long root, IndexChanges indexes, DdlSession session) {
        this.indexes = new PartitionIndexes(indexes, session);
        this.session = session;
        before = session.changes().known();
        tables = ListedTable.subtree(before, stored, root);
    }

    /// The relation as it was.
    TableDescriptor original() {
        return tables.getFirst().table();
    }

    /// @param root the oid of its successor; the partitions below it have kept theirs
    void to(TableDescriptor stored, long root) {
        SchemaTransaction changes = session.changes();
        for (ListedTable old : tables) {
            long from = old.table().oid();
            long to = from == original().oid() ? root : from;
            if (!Schema.isTemporary(stored.schema())) {
                changes.put(
                        new RightsDescriptor(
                                to, Acls.owner(before, from), Acls.explicit(before, from)));
            }
            if (to != stored.oid()) {
                indexes.keep(old, stored, to);
            }
            List<CommentTarget> commented =
                    before.comments().keySet().stream()
                            .filter(target ->
                                    target.objectOid() == from
                                            || partsOf(old.table()).containsKey(target.objectOid()))
                            .toList();
            commented.forEach(
                    target -> keepComment(target, old.table(), indexes.listed(stored, to)));
        }
    }

    private void keepComment(CommentTarget target, TableDescriptor old, ListedTable now) {
        SchemaTransaction changes = session.changes();
        String text = before.comments().get(target);
        if (target.objectOid() == old.oid()) {
            int position = old.positionOf(target.subId());
            if (target.subId() == 0 || position >= 0) {
                int column =
                        position < 0
                                ? 0
                                : ColumnChanges.columnOf(
                                                now.table(), old.columns().get(position).name())
                                        .id();
                changes.comment(
                        new CommentTarget(target.classOid(), now.table().oid(), column), text);
            }
            return;
        }
        String name = partsOf(old).get(target.objectOid());
        long successor =
                partsOf(now.table()).entrySet().stream()
                        .filter(each -> each.getValue().equals(name))
                        .mapToLong(Map.Entry::getKey)
                        .findFirst()
                        .orElse(0);
        CommentTarget moved = new CommentTarget(target.classOid(), now.storedOid(successor), 0);
        if (successor != 0 && !now.origins().containsKey(successor)) {
            changes.comment(moved, text);
        } else if (!Objects.equals(text, changes.known().comments().get(moved))) {
            session.warn(
                    "01000",
                    "the comment on \"%s\" is dropped: what a partition inherits has no comment of its own"
                            .formatted(name));
        }
    }

    /// The names of a table's indexes and constraints, by oid.
    private static Map<Long, String> partsOf(TableDescriptor table) {
        Map<Long, String> names = new TreeMap<>();
        table.indexes().forEach(index -> names.put(index.oid(), index.name()));
        table.checks().forEach(check -> names.put(check.oid(), check.name()));
        table.foreignKeys().forEach(key -> names.put(key.oid(), key.name()));
        return names;
    }
}
