package io.quorate.sql.ddl.publication;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Replication.Identity;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.ddl.schema.CatalogSession;
import io.quorate.sql.ddl.schema.DdlLock;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.parse.ast.AlterAction;
import io.quorate.sql.parse.ast.Name;
import java.util.List;

/// ALTER TABLE … REPLICA IDENTITY.
public final class ReplicaIdentities {
    private ReplicaIdentities() {}

    public static void set(
            AlterAction.SetReplicaIdentity action, TableDescriptor table, CatalogSession session) {
        SchemaTransaction changes = session.changes();
        Name index = action.index();
        Identity identity =
                new Identity(
                        table.oid(),
                        switch (action.kind()) {
                            case "full" -> Identity.FULL;
                            case "nothing" -> Identity.NOTHING;
                            case "index" -> Identity.INDEX;
                            default -> Identity.DEFAULT;
                        },
                        index == null ? 0 : usable(index.text(), table, changes.known()).oid());
        if (changes.temporary().has(table)) {
            session.notice("01000", "REPLICA IDENTITY has no effect on a temporary table");
        } else {
            put(identity, table, changes);
        }
    }

    /// Waits for the table's writers, since it decides what they log of old rows.
    static void put(Identity identity, TableDescriptor table, SchemaTransaction changes) {
        if (!identity.equals(changes.known().replication().identityOf(table.oid()))) {
            changes.lock(DdlLock.REBUILD, Hierarchy.withPartitions(table, changes.known()));
            changes.put(changes.known().replication().with(identity));
        }
    }

    private static IndexDescriptor usable(String name, TableDescriptor table, Schema schema) {
        IndexDescriptor index =
                table.indexes().stream()
                        .filter(each -> !each.columnIds().isEmpty() && each.name().equals(name))
                        .findAny()
                        .orElse(null);
        if (index == null) {
            throw schema.isTaken(table.schema(), name)
                    ? new QuorateException(
                            ErrorCode.WRONG_OBJECT_TYPE,
                            "\"%s\" is not an index for table \"%s\"".formatted(name, table.name()))
                    : new QuorateException(
                            ErrorCode.UNDEFINED_OBJECT,
                            "index \"%s\" for table \"%s\" does not exist"
                                    .formatted(name, table.name()));
        }
        List<ColumnDescriptor> columns = index.columnIds().stream().map(table::columnById).toList();
        if (!index.isDistinct()) {
            throw unusable(ErrorCode.WRONG_OBJECT_TYPE, "non-unique", name);
        } else if (index.deferral().isDeferrable()) {
            throw unusable(ErrorCode.FEATURE_NOT_SUPPORTED, "non-immediate", name);
        } else if (columns.stream().anyMatch(ColumnDescriptor::isHidden)) {
            throw unusable(ErrorCode.FEATURE_NOT_SUPPORTED, "expression", name);
        } else if (index.isPartial()) {
            throw unusable(ErrorCode.FEATURE_NOT_SUPPORTED, "partial", name);
        } else if (!index.isValid()) {
            throw unusable(ErrorCode.FEATURE_NOT_SUPPORTED, "invalid", name);
        }
        for (ColumnDescriptor column : columns) {
            if (!column.notNull()) {
                throw new QuorateException(
                        ErrorCode.WRONG_OBJECT_TYPE,
                        "index \"%s\" cannot be used as replica identity because column \"%s\" is nullable"
                                .formatted(name, column.name()));
            }
        }
        return index;
    }

    private static QuorateException unusable(ErrorCode code, String kind, String name) {
        return new QuorateException(
                code, "cannot use %s index \"%s\" as replica identity".formatted(kind, name));
    }
}
