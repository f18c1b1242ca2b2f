package io.quorate.sql.system.view;

import io.quorate.common.check.Check;
import io.quorate.sql.access.Principal;
import io.quorate.sql.catalog.SystemView.SystemColumn;
import io.quorate.sql.catalog.SystemView.SystemContext;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The rows of one relation while they are computed. Values are given by column name; a column that
/// is not given is null, or the zero of its type where it may not be null.
public final class RowSet {
    private final Map<String, Integer> positions = new LinkedHashMap<>();
    private final String database;
    private final @Nullable Object[] blank;
    private final List<Row> rows = new ArrayList<>();
    private boolean isRestricted;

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

    /// Begins a row.
    public Row row() {
        rows.add(new Row(blank.clone()));
        return rows.getLast();
    }

    /// Those that a session may see.
    public List<@Nullable Object[]> rows(SystemContext context) {
        Principal reader = isRestricted ? Principal.of(context) : null;
        List<@Nullable Object[]> visible = new ArrayList<>(rows.size());
        for (Row row : rows) {
            if (reader == null || row.isVisible == null || row.isVisible.test(reader)) {
                visible.add(row.values);
            }
        }
        return visible;
    }

    private static Object zero(SqlType type) {
        return switch (type.kind()) {
            case BOOL -> false;
            case INT2, INT4, INT8, MONEY, OID, DATE, TIME, TIMESTAMP, TIMESTAMPTZ -> 0L;
            case FLOAT4 -> 0f;
            case FLOAT8 -> 0d;
            case TEXT, VARCHAR, BPCHAR, CHAR, NAME -> "";
            case ARRAY, VECTOR ->
                    SqlArray.empty(Check.present(type.element(), "arrays have elements"));
            case CUSTOM, RANGE, MULTIRANGE ->
                    throw Check.unreachable("no column of that type is NOT NULL: " + type.name());
            case BYTEA,
                    NUMERIC,
                    TIMETZ,
                    UNSIGNED8,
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

    /// A row being filled.
    public final class Row {
        private final @Nullable Object[] values;
        private @Nullable Predicate<Principal> isVisible;

        private Row(@Nullable Object[] values) {
            this.values = values;
        }

        /// Hides the row from other readers.
        public Row visibleTo(Predicate<Principal> readers) {
            isVisible = readers;
            isRestricted = true;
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
