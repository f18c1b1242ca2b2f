package io.quorate.sql.optimize.rel;

import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.TableDescriptor;
import java.util.List;
import org.apache.calcite.plan.RelOptAbstractTable;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.util.ImmutableBitSet;

/// A relation of the catalog as Calcite's table: its row count and unique keys.
final class CatalogTable extends RelOptAbstractTable {
    private final Relation relation;
    private final double rows;

    // The table has no schema. Calcite only returns it, from a method that allows null.
    @SuppressWarnings("NullAway")
    CatalogTable(Relation relation, RelDataType rowType, double rows) {
        super(null, relation.name(), rowType);
        this.relation = relation;
        this.rows = rows;
    }

    @Override
    public double getRowCount() {
        return rows;
    }

    /// Rows may share a key if it has a NULL in it.
    @Override
    public List<ImmutableBitSet> getKeys() {
        if (!(relation instanceof TableDescriptor table)) {
            return List.of();
        }
        return table.validIndexes().stream()
                .filter(index ->
                        index.unique() && !index.isPartial() && !index.columnIds().isEmpty())
                .map(index -> ImmutableBitSet.of(table.positionsOf(index)))
                .toList();
    }

    @Override
    public boolean isKey(ImmutableBitSet columns) {
        return getKeys().stream().anyMatch(columns::contains);
    }
}
