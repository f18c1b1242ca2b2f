package io.quorate.sql.ddl.schema;

import io.quorate.common.internal.PersistentTreeMap.Change;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.row.IndexRecords;
import io.quorate.sql.row.Keys;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.ReferenceTable;
import io.quorate.txn.internal.ReferenceTables;
import io.quorate.txn.internal.Transaction;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Tells the transaction layer which keys belong to reference tables.
public final class ReferenceCatalog implements ReferenceTables.Source {
    private final SchemaManager schemas;
    private final TableSelection references = new TableSelection(TableDescriptor::isReference);
    private volatile @Nullable Derived last;

    private record Derived(long version, ReferenceTables tables) {}

    public ReferenceCatalog(SchemaManager schemas) {
        this.schemas = schemas;
    }

    @Override
    public ReferenceTables current() {
        Derived known = last;
        Catalog catalog = schemas.leases().current();
        if (catalog == null) {
            return ReferenceTables.NONE;
        }
        if (known == null || known.version() != catalog.version()) {
            known = derive(catalog);
            last = known;
        }
        return known.tables();
    }

    @Override
    public @Nullable ReferenceTable at(Timestamp snapshot, long id) {
        return definitionOf(schemas.catalogAt(snapshot).table(id));
    }

    /// Tells a schema change's transaction of the existing tables that gain or lose the option, or whose rows move to other keys.
    static void declareChanges(Catalog before, Catalog after, Transaction transaction) {
        for (Change<Long, TableDescriptor> change : after.tablesChangedSince(before)) {
            ReferenceTable old = definitionOf(change.before());
            ReferenceTable now = definitionOf(change.after());
            if (!Objects.equals(old == null ? null : old.rows(), now == null ? null : now.rows())
                    && change.before() != null) {
                transaction.redefineReferenceTable(change.key(), old == null ? now : null);
            }
        }
    }

    private Derived derive(Catalog catalog) {
        return new Derived(
                catalog.version(),
                new ReferenceTables(
                        references.in(catalog).stream().map(ReferenceCatalog::define).toList()));
    }

    private static @Nullable ReferenceTable definitionOf(@Nullable TableDescriptor table) {
        return table != null && table.isReference() ? define(table) : null;
    }

    private static ReferenceTable define(TableDescriptor table) {
        return new ReferenceTable(
                table.oid(),
                table.name(),
                IndexRecords.storedIndexes(table).stream()
                        .map(index ->
                                new ReferenceTable.Index(
                                        Keys.ofIndex(table, index),
                                        index.isValid(),
                                        index.unique()))
                        .toList());
    }
}
