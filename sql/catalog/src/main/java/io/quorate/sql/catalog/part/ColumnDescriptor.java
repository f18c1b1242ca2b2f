package io.quorate.sql.catalog.part;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.sql.catalog.copy.IdMap;
import io.quorate.sql.catalog.copy.RecordCopy;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.collation.Collation;
import org.jspecify.annotations.Nullable;

/// A column of a table.
///
/// @param id its number in the table (`pg_attribute.attnum`), from 1, never reused; rows store values
///     under it
/// @param expressionSql the default, generation or index expression as bound SQL; null for none
/// @param domain its [declared oid][DeclaredDomains]; `type` has the base type of the domain
/// @param generation whether `expressionSql` computes the values instead
/// @param missing the encoded value of rows written before the column was added, null for NULL
/// @param dimensions of an array as declared, which bind nothing; 0 where it is none
/// @param collation its own or its domain's; null for the default
public record ColumnDescriptor(
        int id,
        String name,
        SqlType type,
        boolean notNull,
        @Nullable String expressionSql,
        Identity identity,
        @Nullable ByteSlice missing,
        long domain,
        Generation generation,
        int dimensions,
        @Nullable Collation collation)
        implements RelationColumn {

    /// How a column gets its values.
    public enum Generation {
        /// From whoever writes, or its default.
        NONE,
        /// Computed from the row by `expressionSql`, and stored: GENERATED ALWAYS AS … STORED.
        STORED,
        /// Computed from the row by `expressionSql` for the sake of indexes, neither stored nor seen by users:
        /// an expression that an index holds, or the condition of a partial index.
        HIDDEN
    }

    public ColumnDescriptor(
            int id,
            String name,
            SqlType type,
            boolean notNull,
            @Nullable String expressionSql,
            Identity identity,
            @Nullable ByteSlice missing) {
        this(
                id,
                name,
                type,
                notNull,
                expressionSql,
                identity,
                missing,
                0,
                Generation.NONE,
                type.isArray() ? 1 : 0,
                null);
    }

    /// GENERATED … AS IDENTITY, whose default is the next value of a sequence the column owns.
    public enum Identity {
        NONE,
        ALWAYS,
        BY_DEFAULT
    }

    public ColumnDescriptor withId(int newId) {
        return RecordCopy.of(this).set(ColumnDescriptor::id).to(newId).build();
    }

    public ColumnDescriptor withType(SqlType newType) {
        return RecordCopy.of(this)
                .set(ColumnDescriptor::type)
                .to(newType)
                .set(ColumnDescriptor::dimensions)
                .to(newType.isArray() ? Math.max(1, dimensions) : 0)
                .build();
    }

    public ColumnDescriptor withNotNull(boolean newNotNull) {
        return RecordCopy.of(this).set(ColumnDescriptor::notNull).to(newNotNull).build();
    }

    public ColumnDescriptor withName(String newName) {
        return RecordCopy.of(this).set(ColumnDescriptor::name).to(newName).build();
    }

    /// @param newDefaultSql null for none
    public ColumnDescriptor withDefault(@Nullable String newDefaultSql) {
        return RecordCopy.of(this).set(ColumnDescriptor::expressionSql).to(newDefaultSql).build();
    }

    public ColumnDescriptor withIdentity(Identity newIdentity) {
        return RecordCopy.of(this).set(ColumnDescriptor::identity).to(newIdentity).build();
    }

    public ColumnDescriptor withDomain(long newDomain) {
        return RecordCopy.of(this).set(ColumnDescriptor::domain).to(newDomain).build();
    }

    public ColumnDescriptor withCollation(@Nullable Collation newCollation) {
        return RecordCopy.of(this).set(ColumnDescriptor::collation).to(newCollation).build();
    }

    public ColumnDescriptor withDimensions(int newDimensions) {
        return RecordCopy.of(this).set(ColumnDescriptor::dimensions).to(newDimensions).build();
    }

    public ColumnDescriptor withMissing(@Nullable ByteSlice newMissing) {
        return RecordCopy.of(this).set(ColumnDescriptor::missing).to(newMissing).build();
    }

    /// Computed by an expression; or no longer, with none.
    public ColumnDescriptor generated(Generation newGeneration, @Nullable String expressionSql) {
        return RecordCopy.of(this)
                .set(ColumnDescriptor::generation)
                .to(newGeneration)
                .set(ColumnDescriptor::expressionSql)
                .to(expressionSql)
                .build();
    }

    /// Whether both have the same type, modifier and domain.
    public boolean hasTypeOf(ColumnDescriptor other) {
        return type.sameTypeAs(other.type)
                && type.typmod() == other.type.typmod()
                && domain == other.domain;
    }

    public boolean isGenerated() {
        return generation != Generation.NONE;
    }

    /// Whether it is a [VersionColumn].
    public boolean isSystem() {
        return id < 0;
    }

    /// Returns a column without a default or a constraint.
    public static ColumnDescriptor of(int id, String name, SqlType type) {
        return new ColumnDescriptor(id, name, type, false, null, Identity.NONE, null);
    }

    public boolean isHidden() {
        return generation == Generation.HIDDEN;
    }

    public ColumnDescriptor renumbered(IdMap ids) {
        return RecordCopy.of(this)
                .map(ColumnDescriptor::type, ids::type)
                .map(ColumnDescriptor::expressionSql, ids::expression)
                .map(ColumnDescriptor::domain, ids::id)
                .map(ColumnDescriptor::collation, ids::collation)
                .build();
    }
}
