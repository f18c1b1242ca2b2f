package io.quorate.sql.catalog;

import io.quorate.sql.activity.SessionActivity;
import io.quorate.sql.catalog.part.RelationColumn;
import io.quorate.sql.catalog.part.SequencePosition;
import io.quorate.sql.catalog.statistics.ClusterActivity;
import io.quorate.sql.catalog.statistics.UsageTotals;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypedDatum;
import io.quorate.txn.internal.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A relation of pg_catalog or information_schema: its rows are computed from a [Schema] snapshot and
/// the session.
///
/// @param rows the rows, one value per column
/// @param storedRows further rows, which the statement reads through its transaction
/// @param keys the columns that a scan can search by, the preferred one first
/// @param traits what its definition says beside the columns
public record SystemView(
        long oid,
        String schema,
        String name,
        List<SystemColumn> columns,
        Rows rows,
        @Nullable StoredRows storedRows,
        List<Key> keys,
        Traits traits)
        implements Relation {
    /// The relations of PostgreSQL's own catalogs have lower oids. The functions of extensions follow.
    private static final long STANDARD_OIDS_END = 13_600;

    /// The oid of `pg_stat_statements`, the highest of a relation that takes grants.
    public static final long STATEMENTS_OID = 13_910;

    /// The rows of a relation whose kind of object or statistic Quorate does not have.
    public static final Rows NO_ROWS = (_, _) -> {};

    /// The kind, age and initial privileges of a system relation.
    ///
    /// @param isTable whether PostgreSQL stores the relation, and does not compute it as a view
    /// @param since the cluster version of the release that added it; 0 up to release 0.5.0
    public record Traits(boolean isTable, int since, Readership readers) {
        public static final Traits PUBLIC_VIEW = new Traits(false, 0, Readership.PUBLIC);

        /// Whether users may have given its name to their own relations, which then come first.
        public boolean postdatesUserObjects() {
            return since > 0;
        }
    }

    /// Who may read a system relation until GRANT or REVOKE changes that.
    public enum Readership {
        PUBLIC,
        PG_READ_ALL_STATS,
        SUPERUSERS
    }

    /// A column by whose value the view finds rows without computing all others.
    ///
    /// @param schemaColumn the column with the schema of a name, whose value narrows the search; -1 if there is none
    /// @param isSelective whether a value usually stands for one object
    public record Key(int column, int schemaColumn, boolean isSelective) {}

    /// The values of a [Key] that a scan wants. The view may give it other rows too.
    ///
    /// @param values each a `Long`, a `String` or a [io.quorate.sql.pattern.NamePattern]
    /// @param schema the value of the key's schema column; null if it may be any
    public record Search(Key key, Set<Object> values, @Nullable String schema) {}

    /// Computes the rows of a view for one scan.
    @FunctionalInterface
    public interface Rows {
        void produce(SystemContext context, Scan scan);

        /// All rows, in a list that is not counted. For small views only.
        default List<@Nullable Object[]> apply(SystemContext context) {
            List<@Nullable Object[]> all = new ArrayList<>();
            produce(context, all::add);
            return all;
        }
    }

    /// Takes the rows of a view, either one by one or as one shared copy. It drops those that its conditions exclude, and counts the
    /// memory of the others.
    @FunctionalInterface
    public interface Scan {
        void add(@Nullable Object[] row);

        /// Takes rows whose memory a cache counts until `release` is called.
        default void share(Iterable<@Nullable Object[]> rows, Runnable release) {
            try {
                rows.forEach(this::add);
            } finally {
                release.run();
            }
        }

        /// Null unless the scan wants only some values of a key.
        default @Nullable Search search() {
            return null;
        }

        /// Whether [#admits] can be false.
        default boolean hasConditions() {
            return false;
        }

        /// False if no row with this value is wanted, so that it need not be computed.
        default boolean admits(int column, @Nullable Object value) {
            return true;
        }
    }

    /// Rows that are keyed by the oid in their first column.
    public interface StoredRows {
        /// @param oid null for all rows
        Stream<@Nullable Object[]> read(Transaction transaction, Schema schema, @Nullable Long oid);
    }

    public SystemView(long oid, String schema, String name, List<SystemColumn> columns, Rows rows) {
        this(oid, schema, name, columns, rows, null, List.of(), Traits.PUBLIC_VIEW);
    }

    /// For a view whose size does not grow with the catalog.
    public SystemView(
            long oid,
            String schema,
            String name,
            List<SystemColumn> columns,
            Function<SystemContext, Iterable<@Nullable Object[]>> rows) {
        this(oid, schema, name, columns, (context, scan) -> rows.apply(context).forEach(scan::add));
    }

    public SystemView {
        columns = List.copyOf(columns);
    }

    @Override
    public String kind() {
        return "view";
    }

    /// Whether PostgreSQL has such a schema, and so privileges on the relation can be granted.
    public boolean takesGrants() {
        return schema.equals(Schema.PG_CATALOG) || schema.equals(InformationDomains.SCHEMA);
    }

    /// Whether an oid is reserved for the system relations that take grants, or for another object that always exists.
    public static boolean isReserved(long oid) {
        return oid < STANDARD_OIDS_END || oid == STATEMENTS_OID;
    }

    /// Its rows as record values, for a function that returns them.
    public List<List<TypedDatum>> records(SystemContext context) {
        List<List<TypedDatum>> records = new ArrayList<>();
        for (@Nullable Object[] row : rows.apply(context)) {
            List<TypedDatum> fields = new ArrayList<>();
            for (SystemColumn column : columns) {
                fields.add(new TypedDatum(column.name(), column.type(), row[fields.size()]));
            }
            records.add(fields);
        }
        return records;
    }

    public record SystemColumn(String name, SqlType type, boolean notNull, long domain)
            implements RelationColumn {
        public SystemColumn(String name, SqlType type, boolean notNull) {
            this(name, type, notNull, 0);
        }
    }

    /// What a view may look at.
    ///
    /// @param role the oid of the reader's
    /// @param privileges the database with the newest privileges, which may be newer than `schema`
    /// @param settings the session's, in the order of their names
    /// @param prepared the session's, as `settings`
    /// @param sessions those of the cluster
    /// @param activity the sessions and locks of the nodes that answer
    /// @param activityWithAllLocks as `activity`, but it waits for silent nodes that may hold locks
    /// @param usage the counters of a database's tables, or for [Catalog#SHARED] those of all databases
    /// @param transactionUsage the counts of the session's running transaction
    /// @param query the statement that the client sent
    /// @param nowMicros when the transaction began; microseconds since 2000-01-01 UTC
    public record SystemContext(
            Schema schema,
            long role,
            Schema privileges,
            Supplier<List<Setting>> settings,
            Supplier<List<PreparedStatement>> prepared,
            Supplier<List<OpenCursor>> cursors,
            Supplier<List<SessionActivity>> sessions,
            Supplier<ClusterActivity> activity,
            Supplier<ClusterActivity> activityWithAllLocks,
            Function<List<SequenceDescriptor>, List<SequencePosition>> positions,
            LongFunction<UsageTotals> usage,
            Supplier<UsageTotals> transactionUsage,
            Supplier<String> query,
            long nowMicros,
            Supplier<List<String>> searchPath,
            Supplier<SessionFormat> format,
            int processId,
            String application,
            Consumer<String> warnings) {}

    /// A statement of the session, for `pg_prepared_statements`.
    ///
    /// @param text what was sent
    /// @param micros when; microseconds since 2000-01-01 UTC
    /// @param resultOids the types of its columns; null if it returns no rows
    /// @param fromSql whether PREPARE made it, and not a message of the protocol
    /// @param genericPlans how many runs had the plan for all values
    /// @param customPlans how many had one for theirs
    public record PreparedStatement(
            String name,
            String text,
            long micros,
            List<Long> parameterOids,
            @Nullable List<Long> resultOids,
            boolean fromSql,
            long genericPlans,
            long customPlans) {}

    /// A cursor or named portal of the session, for `pg_cursors`.
    ///
    /// @param micros when it was opened; microseconds since 2000-01-01 UTC
    public record OpenCursor(
            String name,
            String text,
            boolean holdable,
            boolean binary,
            boolean scrollable,
            long micros) {}

    /// A setting of the session, for `pg_settings`.
    ///
    /// @param shown the value as SHOW prints it; the other values are in the type's unit
    /// @param startValue what RESET goes back to
    /// @param context who may change it and when, in the words of `pg_settings`
    /// @param source where the value comes from, likewise
    public record Setting(
            String name,
            SettingType type,
            String shown,
            String value,
            String defaultValue,
            String startValue,
            String description,
            String context,
            String source) {}

    /// The values that a setting can have.
    ///
    /// @param name `bool`, `enum`, `integer`, `real` or `string`
    /// @param words the values of an `enum`
    public record SettingType(
            String name,
            @Nullable String unit,
            @Nullable String min,
            @Nullable String max,
            @Nullable List<String> words) {
        public static final SettingType STRING = new SettingType("string", null, null, null, null);
        public static final SettingType BOOL = new SettingType("bool", null, null, null, null);
    }
}
