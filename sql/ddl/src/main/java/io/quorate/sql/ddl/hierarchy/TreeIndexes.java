package io.quorate.sql.ddl.hierarchy;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.ddl.online.ConcurrentIndexes.Target;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.resolve.Relations;
import io.quorate.sql.ddl.resolve.Relations.NamedIndex;
import io.quorate.sql.ddl.schema.DdlLock;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.ddl.table.IndexChanges;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.TableStatement;
import io.quorate.sql.parse.ast.kind.ObjectKind;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The indexes of partitioned tables. Such an index has no entries: each partition has a copy, which is linked to it.
public final class TreeIndexes {
    private final DdlSession session;
    private final SchemaTransaction changes;
    private final InheritedParts parts;

    public TreeIndexes(DdlSession session) {
        this.session = session;
        this.changes = session.changes();
        this.parts = new InheritedParts(session);
    }

    /// As [io.quorate.sql.ddl.IndexStatements#create]. A concurrent build goes on with [#copyTo].
    public @Nullable Target create(
            TableStatement.CreateIndex statement, TableDescriptor table, boolean isOnline) {
        boolean isSkipped =
                statement.name() != null
                        && changes.known().isTaken(table.schema(), statement.name().text());
        if (statement.only() || isSkipped || (isOnline && !changes.temporary().has(table))) {
            return IndexChanges.create(statement, table, isOnline, session);
        }
        changes.lock(DdlLock.EXTEND, Hierarchy.tree(table, changes.known()));
        TableDescriptor before = changes.current(table);
        IndexChanges.create(statement, before, false, session);
        parts.handDown(before);
        return null;
    }

    /// The first step of a concurrent build on one partition; null if it needs none.
    public @Nullable Target copyTo(long partitionOid, Target above) {
        TableDescriptor parent = changes.known().table(above.table());
        TableDescriptor partition = changes.known().table(partitionOid);
        IndexDescriptor index = parent == null ? null : parent.index(above.index().oid());
        if (parent == null
                || index == null
                || partition == null
                || !partition.inheritance().parents().contains(parent.oid())) {
            return null;
        }
        changes.lock(DdlLock.ONLINE, partition);
        return parts.adoptIndex(index, parent, partition, true)
                ? null
                : new Target(partitionOid, parts.copyIndex(index, parent, partition, true));
    }

    /// ALTER INDEX … ATTACH PARTITION.
    public void attach(QualifiedName parentName, QualifiedName childName) {
        NamedIndex parent = find(parentName);
        NamedIndex child = find(childName);
        if (!parent.table().isPartitioned()) {
            throw ParentRules.wrongType(
                    "\"%s\" is not a partitioned index".formatted(parent.index().name()));
        }
        long origin = child.table().inheritance().originOf(child.index().oid());
        if (origin == parent.index().oid()) {
            return;
        }
        String partition = child.table().name();
        if (Hierarchy.copyOf(parent.index().oid(), child.table()) != null) {
            throw refused(
                    ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                    parent,
                    child,
                    "Another index is already attached for partition \"%s\".".formatted(partition));
        }
        if (origin != 0) {
            throw refused(
                    ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                    parent,
                    child,
                    "Index \"%s\" is already attached to another index."
                            .formatted(child.index().name()));
        }
        if (!child.table().inheritance().parents().contains(parent.table().oid())) {
            throw refused(
                    ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                    parent,
                    child,
                    "Index \"%s\" is not an index for any partition of table \"%s\"."
                            .formatted(child.index().name(), parent.table().name()));
        }
        if (!parts.haveSameEntries(child.index(), child.table(), parent.index(), parent.table())) {
            throw refused(
                    ErrorCode.INVALID_OBJECT_DEFINITION,
                    parent,
                    child,
                    "The index definitions do not match.");
        }
        if (!parts.serves(child.index(), child.table(), parent.index(), parent.table())) {
            throw refused(
                    ErrorCode.INVALID_OBJECT_DEFINITION,
                    parent,
                    child,
                    "The index \"%s\" belongs to a constraint in table \"%s\" but no constraint exists for index \"%s\"."
                            .formatted(
                                    parent.index().name(),
                                    parent.table().name(),
                                    child.index().name()));
        }
        changes.lock(DdlLock.ONLINE, parent.table());
        changes.lock(DdlLock.ONLINE, child.table());
        parts.link(child.table(), child.index().oid(), parent.index().oid());
    }

    private static QuorateException refused(
            ErrorCode code, NamedIndex parent, NamedIndex child, String detail) {
        return new QuorateException(
                        code,
                        "cannot attach index \"%s\" as a partition of index \"%s\""
                                .formatted(child.index().name(), parent.index().name()))
                .withDetail(detail);
    }

    private NamedIndex find(QualifiedName name) {
        NamedIndex found = Relations.findIndex(name, session);
        if (found == null) {
            throw DdlErrors.notA(ObjectKind.INDEX, Relations.require(name, session).name());
        }
        return found;
    }

    /// An index and its copies at all levels, from the top.
    public static List<Target> withCopies(
            TableDescriptor table, IndexDescriptor index, Schema schema) {
        List<Target> all = new ArrayList<>(List.of(new Target(table.oid(), index)));
        for (TableDescriptor partition :
                table.isPartitioned() ? schema.childrenOf(table) : List.<TableDescriptor>of()) {
            IndexDescriptor copy = Hierarchy.copyOf(index.oid(), partition);
            if (copy != null) {
                all.addAll(withCopies(partition, copy, schema));
            }
        }
        return all;
    }
}
