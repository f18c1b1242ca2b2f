package io.quorate.sql.system.view;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.sql.access.Principal;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SchemaReads;
import io.quorate.sql.catalog.SystemView.SystemColumn;
import io.quorate.sql.catalog.SystemView.SystemContext;
import io.quorate.sql.catalog.listing.ListedTable;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The rows of one relation while they are computed. Values are given by column name; a column that
/// is not given is null, or the zero of its type where it may not be null.
public final class RowSet {
    private final Map<String, Integer> positions = new LinkedHashMap<>();
    private final String database;
    private final @Nullable Object[] blank;
    private final List<Row> rows = new ArrayList<>();

    /// By the oid of the table.
    private final Map<Long, TableRows> byTable = new HashMap<>();

    /// Those of an earlier state of the relation, until they are taken over.
    private Map<Long, TableRows> earlier = Map.of();

    /// Adds the rows that describe one table. It reads nothing but its arguments and constants.
    @FunctionalInterface
    public interface OfTable {
        void fill(Schema schema, ListedTable table, RowSet rows);
    }

    private record TableRows(Relation table, SchemaReads reads, List<Row> rows) {}

    /// @param database the name of the one that the rows describe
    public RowSet(Shape shape, String database) {
        this.database = database;
        List<SystemColumn> columns = shape.columns();
        blank = new Object[columns.size()];
        for (int i = 0; i < blank.length; i++) {
            positions.put(columns.get(i).name(), i);
            blank[i] = columns.get(i).notNull() ? zero(columns.get(i).type()) : null;
        }
    }

    /// An empty set of the same relation, which takes the rows of unchanged tables from this one.
    public RowSet successor(Shape shape, String newDatabase) {
        RowSet next = new RowSet(shape, newDatabase);
        next.earlier = byTable;
        return next;
    }

    /// Adds the rows of every table and partition; once for a relation, and after any [#addRelation].
    public void addTables(Schema schema, OfTable content) {
        for (ListedTable listed : ListedTable.all(schema)) {
            addRelation(schema, listed.table(), seen -> content.fill(seen, listed, this));
        }
        earlier = Map.of();
    }

    /// Adds the rows that describe a table or view. It reuses the earlier ones unless something that `fill` read has changed.
    @SuppressWarnings("ReferenceEquality") // Versions of a catalog share what has not changed.
    public void addRelation(Schema schema, Relation described, Consumer<Schema> fill) {
        TableRows known = earlier.get(described.oid());
        if (known != null && known.table() == described && known.reads().holdIn(schema)) {
            rows.addAll(known.rows());
        } else {
            int first = rows.size();
            SchemaReads.Recorded<List<Row>> made =
                    SchemaReads.record(
                            schema,
                            seen -> {
                                fill.accept(seen);
                                return List.copyOf(rows.subList(first, rows.size()));
                            });
            known = new TableRows(described, made.reads(), made.result());
        }
        byTable.put(described.oid(), known);
    }

    /// Begins a row.
    public Row row() {
        rows.add(new Row(positions, database, blank.clone()));
        return rows.getLast();
    }

    /// Those that a session may see.
    public List<@Nullable Object[]> rows(SystemContext context) {
        Principal reader = null;
        List<@Nullable Object[]> visible = new ArrayList<>(rows.size());
        for (Row row : rows) {
            if (row.isVisible != null) {
                reader = reader != null ? reader : Principal.of(context);
                if (!row.isVisible.test(reader)) {
                    continue;
                }
            }
            visible.add(row.values);
        }
        return visible;
    }

    private static Object zero(SqlType type) {
        return switch (type.kind()) {
            case BYTEA -> ByteSlice.EMPTY;
            case BOOL -> false;
            case INT2, INT4, INT8, MONEY, OID, DATE, TIME, TIMESTAMP, TIMESTAMPTZ, UNSIGNED8 -> 0L;
            case FLOAT4 -> 0f;
            case FLOAT8 -> 0d;
            case TEXT, VARCHAR, BPCHAR, CITEXT, CHAR, NAME -> "";
            case ARRAY, VECTOR ->
                    SqlArray.empty(Check.present(type.element(), "arrays have elements"));
            case CUSTOM, RANGE, MULTIRANGE ->
                    throw Check.unreachable("no column of that type is NOT NULL: " + type.name());
            case NUMERIC,
                    TIMETZ,
                    BIT,
                    VARBIT,
                    INTERVAL,
                    UUID,
                    ENUM,
                    JSON,
                    JSONB,
                    JSONPATH,
                    UNKNOWN,
                    VOID,
                    RECORD,
                    PSEUDO ->
                    throw Check.unreachable("no column of that type is NOT NULL: " + type.name());
        };
    }

    /// A row being filled. It does not refer to its set, which a successor must not keep alive.
    public static final class Row {
        private final Map<String, Integer> positions;
        private final String database;
        private final @Nullable Object[] values;
        private @Nullable Predicate<Principal> isVisible;

        private Row(Map<String, Integer> positions, String database, @Nullable Object[] values) {
            this.positions = positions;
            this.database = database;
            this.values = values;
        }

        /// Hides the row from other readers.
        public Row visibleTo(Predicate<Principal> readers) {
            isVisible = readers;

            return this;
        }

        public Row set(String column, @Nullable Object value) {
            Integer position = Check.present(positions.get(column), column);
            Check.that(!(value instanceof Integer), "integers are Long: %s", column);
            values[position] = value;
            return this;
        }

        public Row set(String column, long value) {
            return set(column, (Object) value);
        }

        public Row set(String column, boolean value) {
            return set(column, (Object) value);
        }

        /// For the `…_catalog` columns of information_schema.
        public Row setDatabase(String column) {
            return set(column, database);
        }

        /// SQL's way of saying it in information_schema.
        public Row setYesNo(String column, boolean value) {
            return set(column, value ? "YES" : "NO");
        }
    }
}
