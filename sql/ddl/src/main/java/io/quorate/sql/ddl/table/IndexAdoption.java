package io.quorate.sql.ddl.table;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.ColumnOrder;
import io.quorate.sql.catalog.part.IndexAttribute.BtreeClass;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.schema.CatalogSession;
import io.quorate.sql.parse.ast.Constraint;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.type.collation.Collation;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decides whether an existing index can serve a new PRIMARY KEY or UNIQUE constraint.
public final class IndexAdoption {
    private IndexAdoption() {}

    /// The index that USING INDEX names; throws if it is unfit.
    public static IndexDescriptor find(
            Constraint.Key key, Name name, TableDescriptor table, CatalogSession session) {
        Schema schema = session.changes().known();
        String quoted = "\"" + name.text() + "\"";
        TableDescriptor owner = schema.findTableOfIndex(table.schema(), name.text(), List.of());
        if (owner == null) {
            throw (schema.isTaken(table.schema(), name.text())
                            ? new QuorateException(
                                    ErrorCode.WRONG_OBJECT_TYPE, quoted + " is not an index")
                            : new QuorateException(
                                    ErrorCode.UNDEFINED_OBJECT,
                                    "index " + quoted + " does not exist"))
                    .withPosition(key.position());
        }
        IndexDescriptor index =
                owner.indexes().stream()
                        .filter(each -> each.name().equals(name.text()))
                        .findFirst()
                        .orElseThrow();
        String state = unfitState(index, owner, table);
        if (state != null) {
            throw new QuorateException(
                            ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                            "index " + quoted + " " + state)
                    .withPosition(key.position());
        }
        String shape = unfitShape(index, table, quoted, schema);
        if (shape != null) {
            throw new QuorateException(ErrorCode.WRONG_OBJECT_TYPE, shape)
                    .withDetail(
                            "Cannot create a primary key or unique constraint using such an index.")
                    .withPosition(key.position());
        }
        if (table.isPartitioned()) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "ALTER TABLE / ADD CONSTRAINT USING INDEX is not supported on partitioned tables");
        }
        if (key.deferral() != Constraint.Deferral.NOT_DEFERRABLE
                && schema.referencesTo(table).stream()
                        .anyMatch(each -> each.key().referencedIndex() == index.oid())) {
            throw DdlErrors.unsupported(
                    "a deferrable constraint on an index that a foreign key uses", key.position());
        }
        return index;
    }

    private static @Nullable String unfitState(
            IndexDescriptor index, TableDescriptor owner, TableDescriptor table) {
        if (index.constraint() != null) {
            return "is already associated with a constraint";
        }
        if (owner.oid() != table.oid()) {
            return "does not belong to table \"" + table.name() + "\"";
        }
        return index.isValid() ? null : "is not valid";
    }

    private static @Nullable String unfitShape(
            IndexDescriptor index, TableDescriptor table, String quoted, Schema schema) {
        if (!index.unique()) {
            return quoted + " is not a unique index";
        }
        if (Arrays.stream(table.positionsOf(index))
                .anyMatch(position -> table.columns().get(position).isHidden())) {
            return "index " + quoted + " contains expressions";
        }
        if (index.isPartial()) {
            return quoted + " is a partial index";
        }
        for (int i = 0; i < index.orders().size(); i++) {
            ColumnOrder own = index.orders().get(i);
            ColumnOrder usual =
                    ColumnOrder.of(table.columnsOf(index).get(i), schema.defaultLocale());
            if (own.options() != usual.options()
                    || Collation.conflict(own.collation(), usual.collation())
                    || !index.btreeClass(i).equals(BtreeClass.DEFAULT)) {
                return "index "
                        + quoted
                        + " column number "
                        + (i + 1)
                        + " does not have default sorting behavior";
            }
        }
        return null;
    }
}
