package io.quorate.sql.catalog;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.sql.type.SqlType;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A column of a table.
///
/// @param id its number in the table (`pg_attribute.attnum`), from 1, never reused; rows store values
///     under it
/// @param defaultSql the DEFAULT expression as bound SQL, null where there is none
/// @param domain the domain that its values are of, whose base type is `type`; 0 for none
/// @param generation whether `defaultSql` computes the values instead
/// @param missing the encoded value of rows written before the column was added, null for NULL
/// @param dimensions of an array as declared, which bind nothing; 0 where it is none
public record ColumnDescriptor(
        int id,
        String name,
        SqlType type,
        boolean notNull,
        @Nullable String defaultSql,
        Identity identity,
        @Nullable ByteSlice missing,
        long domain,
        Generation generation,
        int dimensions)
        implements RelationColumn {

    /// How a column gets its values.
    public enum Generation {
        /// From whoever writes, or its default.
        NONE,
        /// Computed from the row by `defaultSql`, and stored: GENERATED ALWAYS AS … STORED.
        STORED,
        /// Computed from the row by `defaultSql` for the sake of indexes, neither stored nor seen by users:
        /// an expression that an index holds, or the condition of a partial index.
        HIDDEN
    }

    public ColumnDescriptor(
            int id,
            String name,
            SqlType type,
            boolean notNull,
            @Nullable String defaultSql,
            Identity identity,
            @Nullable ByteSlice missing) {
        this(
                id,
                name,
                type,
                notNull,
                defaultSql,
                identity,
                missing,
                0,
                Generation.NONE,
                type.isArray() ? 1 : 0);
    }

    /// GENERATED … AS IDENTITY, whose default is the next value of a sequence the column owns.
    public enum Identity {
        NONE,
        ALWAYS,
        BY_DEFAULT
    }

    public ColumnDescriptor withId(int newId) {
        return changed(draft -> draft.id = newId);
    }

    public ColumnDescriptor withType(SqlType newType) {
        return changed(draft -> {
            draft.type = newType;
            draft.dimensions = newType.isArray() ? Math.max(1, dimensions) : 0;
        });
    }

    public ColumnDescriptor withNotNull(boolean newNotNull) {
        return changed(draft -> draft.notNull = newNotNull);
    }

    public ColumnDescriptor withName(String newName) {
        return changed(draft -> draft.name = newName);
    }

    /// @param newDefaultSql null for none
    public ColumnDescriptor withDefault(@Nullable String newDefaultSql) {
        return changed(draft -> draft.defaultSql = newDefaultSql);
    }

    public ColumnDescriptor withIdentity(Identity newIdentity) {
        return changed(draft -> draft.identity = newIdentity);
    }

    public ColumnDescriptor withDomain(long newDomain) {
        return changed(draft -> draft.domain = newDomain);
    }

    public ColumnDescriptor withDimensions(int newDimensions) {
        return changed(draft -> draft.dimensions = newDimensions);
    }

    public ColumnDescriptor withMissing(@Nullable ByteSlice newMissing) {
        return changed(draft -> draft.missing = newMissing);
    }

    /// Computed by an expression; or no longer, with none.
    public ColumnDescriptor generated(Generation newGeneration, @Nullable String expressionSql) {
        return changed(draft -> {
            draft.generation = newGeneration;
            draft.defaultSql = expressionSql;
        });
    }

    private ColumnDescriptor changed(Consumer<Draft> change) {
        Draft draft = new Draft(this);
        change.accept(draft);
        return draft.build();
    }

    private static final class Draft {
        private int id;
        private String name;
        private SqlType type;
        private boolean notNull;
        private @Nullable String defaultSql;
        private Identity identity;
        private @Nullable ByteSlice missing;
        private long domain;
        private Generation generation;
        private int dimensions;

        Draft(ColumnDescriptor column) {
            id = column.id;
            name = column.name;
            type = column.type;
            notNull = column.notNull;
            defaultSql = column.defaultSql;
            identity = column.identity;
            missing = column.missing;
            domain = column.domain;
            generation = column.generation;
            dimensions = column.dimensions;
        }

        ColumnDescriptor build() {
            return new ColumnDescriptor(
                    id,
                    name,
                    type,
                    notNull,
                    defaultSql,
                    identity,
                    missing,
                    domain,
                    generation,
                    dimensions);
        }
    }

    public boolean isGenerated() {
        return generation != Generation.NONE;
    }

    public boolean isHidden() {
        return generation == Generation.HIDDEN;
    }
}
