package io.quorate.sql.bind.scope;

import io.quorate.common.error.ErrorCode;
import io.quorate.sql.algebra.DeclaredType;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.stored.RangeEntry;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The names that an expression may use: those of one query block's FROM, and through the closure
/// those of the blocks around it. Immutable.
///
/// @param tables what can stand before a dot
/// @param columns what can stand alone, in the order of `*`
/// @param commonTables what WITH defines, the innermost first
/// @param rowVersions OLD and NEW in RETURNING, whose columns always need the qualifier
public record Scope(
        Closure closure,
        List<Table> tables,
        List<Column> columns,
        List<CommonTableName> commonTables,
        List<Table> rowVersions) {
    /// The hidden column that `merge_action()` reads. No identifier is empty.
    public static final String MERGE_ACTION = "";

    public Scope(
            Closure closure,
            List<Table> tables,
            List<Column> columns,
            List<CommonTableName> commonTables) {
        this(closure, tables, columns, commonTables, List.of());
    }

    public enum WholeRow {
        RECORD,
        /// Null where an outer join found no row.
        OPTIONAL_RECORD,
        /// The row of a join with an alias. It is a row of NULLs where an outer join found none.
        JOINED_RECORD,
        /// The only column itself: a function of FROM that answers plain values.
        VALUE
    }

    /// A name of FROM.
    ///
    /// @param columns all of it, whether or not a join hides them from `*`
    /// @param table the table it is; null for a subquery and the like
    /// @param keySlot where the row's key stands, -1 if it does not
    /// @param hidden what can be named but is not part of `*`
    /// @param row the relation's current columns; in a stored query `columns` are those it was defined with
    /// @param whole what the table's name means as a value
    /// @param rowType a composite type with the columns of `row` as its fields, or `record`
    /// @param marker NULL exactly where an outer join found no row; null unless [MatchMarkers] has added one
    /// @param entry records the reads of this item; null where nothing tracks them
    public record Table(
            String alias,
            @Nullable String schema,
            List<Column> columns,
            @Nullable TableDescriptor table,
            int keySlot,
            List<Column> hidden,
            List<Column> row,
            WholeRow whole,
            SqlType rowType,
            @Nullable Expr marker,
            @Nullable RangeEntry entry) {
        public Table(
                String alias,
                @Nullable String schema,
                List<Column> columns,
                @Nullable TableDescriptor table,
                int keySlot) {
            this(
                    alias,
                    schema,
                    columns,
                    table,
                    keySlot,
                    List.of(),
                    columns,
                    WholeRow.RECORD,
                    SqlType.RECORD,
                    null,
                    null);
        }

        public Table withHidden(List<Column> newHidden) {
            return new Table(
                    alias, schema, columns, table, keySlot, newHidden, row, whole, rowType, marker,
                    entry);
        }

        public Table withWhole(WholeRow newWhole) {
            return new Table(
                    alias, schema, columns, table, keySlot, hidden, row, newWhole, rowType, marker,
                    entry);
        }

        public Table withRowType(SqlType type) {
            return new Table(
                    alias, schema, columns, table, keySlot, hidden, row, whole, type, marker,
                    entry);
        }

        public Table withMarker(Expr newMarker) {
            return new Table(
                    alias, schema, columns, table, keySlot, hidden, row, whole, rowType, newMarker,
                    entry);
        }

        public Table withEntry(RangeEntry newEntry) {
            return new Table(
                    alias, schema, columns, table, keySlot, hidden, row, whole, rowType, marker,
                    newEntry);
        }

        /// Whether the statement so far reads a column or the whole row. False without an entry.
        public boolean isRead() {
            return entry != null && entry.isRead();
        }

        /// On the side of an outer join that may stay empty.
        public Table optional() {
            return (whole == WholeRow.RECORD ? withWhole(WholeRow.OPTIONAL_RECORD) : this)
                    .withHidden(hidden.stream().filter(SystemColumns::tellsAbsence).toList());
        }

        public Table withNames(
                String newAlias,
                @Nullable String newSchema,
                List<Column> newColumns,
                List<Column> newRow) {
            return new Table(
                    newAlias,
                    newSchema,
                    newColumns,
                    table,
                    keySlot,
                    hidden,
                    newRow,
                    whole,
                    rowType,
                    marker,
                    entry);
        }

        public Table mapped(UnaryOperator<Expr> mapping, int shift) {
            List<Column> mapped = mapped(columns, mapping);
            return new Table(
                    alias,
                    schema,
                    mapped,
                    table,
                    keySlot < 0 ? -1 : keySlot + shift,
                    mapped(hidden, mapping),
                    row == columns ? mapped : mapped(row, mapping),
                    whole,
                    rowType,
                    marker == null ? null : mapping.apply(marker),
                    entry);
        }

        private static List<Column> mapped(List<Column> columns, UnaryOperator<Expr> mapping) {
            return columns.stream().map(column -> column.mapped(mapping)).toList();
        }
    }

    /// @param expr its value over the block's row
    /// @param tableOid and `number`: the table column it is, or 0
    /// @param origin null unless the binding records a resolution
    public record Column(
            String name,
            Expr expr,
            long tableOid,
            int number,
            @Nullable String table,
            RangeEntry.@Nullable Origin origin,
            DeclaredType declared) {
        public Column(String name, Expr expr, long tableOid, int number, @Nullable String table) {
            this(name, expr, tableOid, number, table, null, DeclaredType.PLAIN);
        }

        public Column withDeclared(DeclaredType newDeclared) {
            return new Column(name, expr, tableOid, number, table, origin, newDeclared);
        }

        public Column withOrigin(RangeEntry.@Nullable Origin newOrigin) {
            return new Column(name, expr, tableOid, number, table, newOrigin, declared);
        }

        public RangeEntry.Column resolved() {
            return new RangeEntry.Column(name, origin);
        }

        /// Records that the definition being stored depends on it.
        public void use() {
            if (origin != null) {
                origin.use();
            }
        }

        public Column mapped(UnaryOperator<Expr> mapping) {
            return new Column(name, mapping.apply(expr), tableOid, number, table, origin, declared);
        }

        public Column renamed(String newName, @Nullable String newTable) {
            return new Column(newName, expr, tableOid, number, newTable, origin, declared);
        }

        public String display() {
            return table == null ? name : table + "." + name;
        }
    }

    /// Without any names of FROM.
    public static Scope empty(Closure closure, List<CommonTableName> commonTables) {
        return new Scope(closure, List.of(), List.of(), commonTables);
    }

    public Scope withCommonTables(List<CommonTableName> newCommonTables) {
        return new Scope(closure, tables, columns, newCommonTables, rowVersions);
    }

    public Scope withRowVersion(Table version) {
        return new Scope(
                closure,
                tables,
                columns,
                commonTables,
                Stream.concat(rowVersions.stream(), Stream.of(version)).toList());
    }

    /// The column of that name alone, here or further out; null if there is none.
    public @Nullable Column find(String name, int position) {
        Column found = only(columns, name, position);
        if (found == null) {
            List<Column> hidden = new ArrayList<>();
            tables.forEach(table -> hidden.addAll(table.hidden()));
            found = only(hidden, name, position);
        }
        Scope outer = closure.outer();
        if (found != null || outer == null) {
            return found;
        }
        return captured(outer.find(name, position));
    }

    /// The column of a table; null if the table is not visible or lacks it.
    public @Nullable Column find(@Nullable String schema, String alias, String name, int position) {
        Table table = findHere(schema, alias, position);
        if (table != null) {
            return columnOf(table, name, position);
        }
        Scope outer = closure.outer();
        return outer == null ? null : captured(outer.find(schema, alias, name, position));
    }

    /// All columns of a table, here or further out; null if it is not visible.
    public @Nullable List<Column> findAll(@Nullable String schema, String alias, int position) {
        Table table = findTable(schema, alias, position);
        return table == null ? null : table.columns();
    }

    /// A table here or further out, without what is hidden of it; null if it is not visible.
    public @Nullable Table findTable(@Nullable String schema, String alias, int position) {
        Table table = findHere(schema, alias, position);
        if (table != null) {
            return table;
        }
        Scope outer = closure.outer();
        Table found = outer == null ? null : outer.findTable(schema, alias, position);
        return found == null ? null : found.withHidden(List.of()).mapped(closure::capture, 0);
    }

    private @Nullable Column captured(@Nullable Column outside) {
        return outside == null ? null : outside.mapped(closure::capture);
    }

    /// The table of that name in this block.
    public @Nullable Table findHere(@Nullable String schema, String alias, int position) {
        for (Table version : rowVersions) {
            if (schema == null && version.alias().equals(alias)) {
                return version;
            }
        }
        Table found = null;
        for (Table table : tables) {
            if (table.alias().equals(alias) && (schema == null || schema.equals(table.schema()))) {
                if (found != null) {
                    throw Errors.error(
                            ErrorCode.AMBIGUOUS_ALIAS,
                            "table reference \"" + alias + "\" is ambiguous",
                            position);
                }
                found = table;
            }
        }
        return found;
    }

    private static @Nullable Column columnOf(Table table, String name, int position) {
        Column found = only(table.columns(), name, position);
        return found != null ? found : only(table.hidden(), name, position);
    }

    private static @Nullable Column only(List<Column> columns, String name, int position) {
        Column found = null;
        for (Column column : columns) {
            if (column.name().equals(name)) {
                if (found != null) {
                    throw ambiguous(name, position);
                }
                found = column;
            }
        }
        return found;
    }

    private static RuntimeException ambiguous(String name, int position) {
        return Errors.error(
                ErrorCode.AMBIGUOUS_COLUMN,
                "column reference \"" + name + "\" is ambiguous",
                position);
    }
}
