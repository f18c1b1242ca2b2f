package io.quorate.sql.catalog.part;

import io.quorate.common.codec.CorruptBytes;
import io.quorate.sql.catalog.copy.IdMap;
import io.quorate.sql.catalog.copy.RecordCopy;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.collation.Collation;
import io.quorate.sql.type.collation.IcuLocale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// How an index sorts one of its columns.
///
/// @param collation null for the order of the column's type, which is by code point for strings. So sort all columns
///     that have neither a locale nor a COLLATE clause in the index. The default collation has the database's locale here
public record ColumnOrder(boolean descending, boolean nullsFirst, @Nullable Collation collation) {
    public static final ColumnOrder ASCENDING = new ColumnOrder(false, false);

    private static final int DESCENDING = 1;
    private static final int NULLS_FIRST = 2;

    public ColumnOrder(boolean descending, boolean nullsFirst) {
        this(descending, nullsFirst, null);
    }

    /// That of a column in a secondary index that asks for no other.
    ///
    /// @param ofDatabase the default locale; null for none
    public static ColumnOrder of(ColumnDescriptor column, @Nullable IcuLocale ofDatabase) {
        Collation collation = Collation.effective(column.type(), column.collation(), ofDatabase);
        return Collation.localeOf(collation) != null && column.type().kind().isString()
                ? ASCENDING.withCollation(collation)
                : ASCENDING;
    }

    /// That of a column in a primary key. In a database without a locale it ignores deterministic collations, so that
    /// new tables match those of older releases as partitions and in co-location groups.
    public static ColumnOrder inPrimaryKey(
            ColumnDescriptor column, @Nullable IcuLocale ofDatabase) {
        return ofDatabase == null && Collation.equalityOf(column.collation()) == null
                ? ASCENDING
                : of(column, ofDatabase);
    }

    public ColumnOrder withCollation(@Nullable Collation newCollation) {
        return new ColumnOrder(descending, nullsFirst, newCollation);
    }

    /// Null unless the index gives the column another collation than it has.
    public @Nullable Collation ownCollation(ColumnDescriptor column) {
        boolean isDefaultOfBoth =
                collation != null
                        && collation.isDefault()
                        && column.collation() == null
                        && Collation.followsDefault(column.type());
        return isDefaultOfBoth || Objects.equals(collation, column.collation()) ? null : collation;
    }

    /// The locale by which the keys of such values sort. Arrays are stored in the order of their type.
    public @Nullable IcuLocale localeFor(SqlType type) {
        return collation != null && type.kind().isString() ? collation.locale() : null;
    }

    public static ColumnOrder ofOptions(int options) {
        if ((options & ~(DESCENDING | NULLS_FIRST)) != 0) {
            throw new CorruptBytes("index column options " + options);
        }
        return new ColumnOrder((options & DESCENDING) != 0, (options & NULLS_FIRST) != 0);
    }

    /// The bits of `pg_index.indoption`, which are also the stored form.
    public int options() {
        return (descending ? DESCENDING : 0) | (nullsFirst ? NULLS_FIRST : 0);
    }

    /// What follows the column in CREATE INDEX, without the defaults.
    public String sql() {
        String nulls = nullsFirst ? " NULLS FIRST" : " NULLS LAST";
        return (descending ? " DESC" : "") + (nullsFirst == descending ? "" : nulls);
    }

    public ColumnOrder renumbered(IdMap ids) {
        return RecordCopy.of(this).map(ColumnOrder::collation, ids::collation).build();
    }
}
