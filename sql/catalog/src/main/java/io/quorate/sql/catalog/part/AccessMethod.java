package io.quorate.sql.catalog.part;

import io.quorate.sql.type.collation.Collation;
import io.quorate.sql.type.collation.IcuLocale;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// How an index arranges its entries, and what that lets it do. Callers ask for a capability or an operation, never for
/// the method. The entries themselves are made in `row`.
public enum AccessMethod {
    /// One entry for a row, sorted by the values of the columns.
    BTREE(Capability.RANGE_SCAN, Capability.RETURN_COLUMNS) {
        @Override
        public List<ColumnDescriptor> sortColumns(
                List<ColumnDescriptor> columns, IndexDescriptor index) {
            return columns.subList(0, index.columnIds().size());
        }

        @Override
        public @Nullable Collation defaultCollation(
                ColumnDescriptor column, @Nullable IcuLocale ofDatabase) {
            return ColumnOrder.of(column, ofDatabase).collation();
        }
    },

    /// An entry for each term of each column.
    INVERTED(Capability.TERM_SEARCH),

    /// One entry for a row, with its vector, and partitions that follow the entries through a queue.
    VECTOR(Capability.NEAREST_SEARCH);

    public enum Capability {
        /// Finds the rows in a range of column values, in the order of the columns.
        RANGE_SCAN,
        /// An entry stands for one row and holds its column values, so that the row need not be read.
        RETURN_COLUMNS,
        /// Finds the rows that have the terms of an operator class.
        TERM_SEARCH,
        /// Finds the rows whose vectors are probably nearest to a given one.
        NEAREST_SEARCH
    }

    @SuppressWarnings("ImmutableEnumChecker")
    private final Set<Capability> capabilities;

    AccessMethod(Capability... capabilities) {
        this.capabilities = Set.of(capabilities);
    }

    boolean offers(Capability capability) {
        return capabilities.contains(capability);
    }

    /// The columns whose values are encoded at the start of an entry's key.
    ///
    /// @param columns all columns of the index
    public List<ColumnDescriptor> sortColumns(
            List<ColumnDescriptor> columns, IndexDescriptor index) {
        return List.of();
    }

    /// The [ColumnOrder#collation] of a column that has no COLLATE clause in the index.
    public @Nullable Collation defaultCollation(
            ColumnDescriptor column, @Nullable IcuLocale ofDatabase) {
        return null;
    }
}
