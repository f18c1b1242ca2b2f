package io.quorate.sql.system.view;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.sql.access.Principal;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SystemView.Scan;
import io.quorate.sql.catalog.SystemView.SystemColumn;
import io.quorate.sql.catalog.SystemView.SystemContext;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The rows of one relation while they are computed. Values are given by column name; a column that
/// is not given is null, or the zero of its type where it may not be null. A row is complete when the next one begins. It then goes to a scan or
/// to a cached copy, so this class holds only one row.
public final class RowSet {
    private final Shape shape;
    private final Subjects subjects;
    private final String database;
    private final @Nullable Object[] blank;
    private final Sink sink;
    private @Nullable Row current;

    /// Takes complete rows.
    interface Sink {
        void add(Row row);

        /// See [Scan#admits].
        boolean admits(int column, @Nullable Object value);

        /// See [RowSet#addRelation].
        default void addRelation(Schema schema, Relation described, Consumer<Schema> fill) {
            fill.accept(schema);
        }
    }

    /// Adds the rows that describe one table. It reads nothing but its arguments and constants.
    @FunctionalInterface
    public interface OfTable {
        void fill(Schema schema, TableDescriptor table, RowSet rows);
    }

    /// Passes the rows that the reader may see to a scan.
    public static void stream(
            Shape shape, SystemContext context, Scan scan, Consumer<RowSet> content) {
        stream(shape, context, Subjects.all(context.schema()), scan, content);
    }

    static void stream(
            Shape shape,
            SystemContext context,
            Subjects subjects,
            Scan scan,
            Consumer<RowSet> content) {
        Principal reader = Principal.of(context);
        fill(
                shape,
                context,
                subjects,
                content,
                new Sink() {
                    @Override
                    public void add(Row row) {
                        if (row.isVisibleTo(reader)) {
                            scan.add(row.values);
                        }
                    }

                    @Override
                    public boolean admits(int column, @Nullable Object value) {
                        return scan.admits(column, value);
                    }
                });
    }

    static void fill(
            Shape shape,
            SystemContext context,
            Subjects subjects,
            Consumer<RowSet> content,
            Sink sink) {
        RowSet rows = new RowSet(shape, context.schema().database().name(), subjects, sink);
        content.accept(rows);
        rows.completeRow();
    }

    /// @param database the name of the one that the rows describe
    private RowSet(Shape shape, String database, Subjects subjects, Sink sink) {
        this.shape = shape;
        this.subjects = subjects;
        this.sink = sink;
        this.database = database;
        List<SystemColumn> columns = shape.columns();
        blank = new Object[columns.size()];
        for (int i = 0; i < blank.length; i++) {
            blank[i] = columns.get(i).notNull() ? zero(columns.get(i).type()) : null;
        }
    }

    /// The objects whose rows are wanted.
    public Subjects subjects() {
        return subjects;
    }

    /// False if no row with this value is wanted. Asking only saves the work of computing such rows.
    public boolean admits(String column, @Nullable Object value) {
        return sink.admits(shape.positionOf(column), value);
    }

    /// Adds the rows of the tables among the subjects.
    public void addTables(Schema schema, OfTable content) {
        for (TableDescriptor table : subjects.tables()) {
            addRelation(schema, table, seen -> content.fill(seen, table, this));
        }
    }

    /// Adds the rows that describe a table or view. It reuses the earlier ones unless something that `fill` read has changed.
    public void addRelation(Schema schema, Relation described, Consumer<Schema> fill) {
        completeRow();
        sink.addRelation(
                schema,
                described,
                seen -> {
                    fill.accept(seen);
                    completeRow();
                });
    }

    /// Begins a row, and completes the previous one.
    public Row row() {
        completeRow();
        Cancellation.step();
        current = new Row(shape, database, blank.clone());
        return current;
    }

    private void completeRow() {
        if (current != null) {
            current.isComplete = true;
            sink.add(current);
            current = null;
        }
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

    /// A row being filled. It does not refer to its set, which a cached copy must not keep alive.
    public static final class Row {
        private final Shape shape;
        private final String database;
        private final @Nullable Object[] values;
        private @Nullable Predicate<Principal> isVisible;
        private boolean isComplete;

        private Row(Shape shape, String database, @Nullable Object[] values) {
            this.shape = shape;
            this.database = database;
            this.values = values;
        }

        @Nullable Object[] values() {
            return values;
        }

        boolean isVisibleTo(Principal reader) {
            return isVisible == null || isVisible.test(reader);
        }

        /// Hides the row from other readers.
        public Row visibleTo(Predicate<Principal> readers) {
            Check.that(!isComplete, "a row is filled before the next one begins");
            isVisible = readers;

            return this;
        }

        /// Does nothing for a column that only another version of PostgreSQL has.
        public Row set(String column, @Nullable Object value) {
            int position = shape.positionOf(column);
            Check.that(!(value instanceof Integer), "integers are Long: %s", column);
            Check.that(!isComplete, "a row is filled before the next one begins");
            if (position != Shape.ABSENT) {
                values[position] = value;
            }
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
