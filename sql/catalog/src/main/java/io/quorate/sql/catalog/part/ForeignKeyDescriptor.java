package io.quorate.sql.catalog.part;

import io.quorate.sql.catalog.copy.IdMap;
import io.quorate.sql.catalog.copy.RecordCopy;
import java.util.List;
import java.util.function.UnaryOperator;

/// A FOREIGN KEY, kept by the table that refers.
///
/// @param oid `pg_constraint.oid`
/// @param columnIds the referring columns
/// @param referencedTable the oid of the table referred to, perhaps the same one
/// @param referencedIndex the oid of the unique index over its columns
/// @param referencedColumnIds one for each of `columnIds`
/// @param full MATCH FULL: either all columns are NULL or none; otherwise one NULL refers to nothing
/// @param onDeleteColumnIds those that ON DELETE SET NULL or SET DEFAULT sets; empty for all
public record ForeignKeyDescriptor(
        long oid,
        String name,
        List<Integer> columnIds,
        long referencedTable,
        long referencedIndex,
        List<Integer> referencedColumnIds,
        boolean full,
        Action onUpdate,
        Action onDelete,
        List<Integer> onDeleteColumnIds,
        Deferral deferral,
        Validity validity) {
    public ForeignKeyDescriptor {
        columnIds = List.copyOf(columnIds);
        referencedColumnIds = List.copyOf(referencedColumnIds);
        onDeleteColumnIds = List.copyOf(onDeleteColumnIds);
    }

    /// What happens to the rows that refer to one that goes, or whose key changes.
    public enum Action {
        NO_ACTION("a", "NO ACTION"),
        RESTRICT("r", "RESTRICT"),
        CASCADE("c", "CASCADE"),
        SET_NULL("n", "SET NULL"),
        SET_DEFAULT("d", "SET DEFAULT");

        private final String code;
        private final String sql;

        Action(String code, String sql) {
            this.code = code;
            this.sql = sql;
        }

        /// As `pg_constraint` has it, and the stored form.
        public String code() {
            return code;
        }

        public String sql() {
            return sql;
        }
    }

    public ForeignKeyDescriptor withDeferral(Deferral newDeferral) {
        return RecordCopy.of(this).set(ForeignKeyDescriptor::deferral).to(newDeferral).build();
    }

    public ForeignKeyDescriptor withOid(long newOid) {
        return RecordCopy.of(this).set(ForeignKeyDescriptor::oid).to(newOid).build();
    }

    public ForeignKeyDescriptor withName(String newName) {
        return RecordCopy.of(this).set(ForeignKeyDescriptor::name).to(newName).build();
    }

    /// Whether all rows satisfy the constraint.
    public boolean validated() {
        return validity == Validity.VALID;
    }

    public boolean isEnforced() {
        return validity != Validity.NOT_ENFORCED;
    }

    /// Marks an enforced constraint as valid or NOT VALID.
    public ForeignKeyDescriptor withValidated(boolean isValidated) {
        return withValidity(validity.withValidated(isValidated));
    }

    public ForeignKeyDescriptor withValidity(Validity newValidity) {
        return RecordCopy.of(this).set(ForeignKeyDescriptor::validity).to(newValidity).build();
    }

    /// The same constraint over the corresponding columns of another table.
    public ForeignKeyDescriptor withColumns(UnaryOperator<Integer> mapping) {
        return RecordCopy.of(this)
                .set(ForeignKeyDescriptor::columnIds)
                .to(columnIds.stream().map(mapping).toList())
                .set(ForeignKeyDescriptor::onDeleteColumnIds)
                .to(onDeleteColumnIds.stream().map(mapping).toList())
                .build();
    }

    /// As it applies to a partition of the referenced table.
    public ForeignKeyDescriptor withReferenced(
            long table, long index, UnaryOperator<Integer> mapping) {
        return RecordCopy.of(this)
                .set(ForeignKeyDescriptor::referencedTable)
                .to(table)
                .set(ForeignKeyDescriptor::referencedIndex)
                .to(index)
                .set(ForeignKeyDescriptor::referencedColumnIds)
                .to(referencedColumnIds.stream().map(mapping).toList())
                .build();
    }

    public ForeignKeyDescriptor renumbered(IdMap ids) {
        return RecordCopy.of(this)
                .map(ForeignKeyDescriptor::oid, ids::id)
                .map(ForeignKeyDescriptor::referencedTable, ids::id)
                .map(ForeignKeyDescriptor::referencedIndex, ids::id)
                .build();
    }
}
