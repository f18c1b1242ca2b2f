package io.quorate.server.migrate.side;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import java.nio.ByteBuffer;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.postgresql.copy.CopyIn;
import org.postgresql.copy.CopyOut;

/// A table or leaf partition. The names of its columns are not quoted.
///
/// @param name quoted as its server does, for messages and options
/// @param sqlName quoted in the same way for every server
/// @param version changes when the table is replaced or rewritten, or a column is
/// @param writtenColumns those that are not generated
/// @param key the columns of the replica identity or the primary key; without those, all written columns
/// @param hasKeyLookup whether an index finds rows by the key with the built-in `=`. An implicit cast of an
///     enum would take part in the choice of the operator
public record SourceTable(
        String oid,
        String name,
        String sqlName,
        String version,
        List<String> columns,
        List<String> writtenColumns,
        List<String> key,
        boolean hasKeyLookup,
        boolean isLogged,
        Streaming streaming) {

    /// The changes that can be published without harm.
    public enum Streaming {
        ALL,
        /// The table has no usable replica identity. PostgreSQL would refuse its updates and deletes if they were published.
        INSERTS,
        /// The table is unlogged, or its inserts alone could violate a unique or exclusion index.
        NONE
    }

    /// Begins a query with `relation`: the rows of `pg_class` that a dump covers, each with its quoted `name`.
    public static final String RELATIONS =
            """
            WITH relation AS (
                SELECT c.*, nspname, format('%I.%I', nspname, relname) AS name
                FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
                WHERE nspname !~ '^pg_' AND nspname NOT IN ('information_schema', 'quorate_internal') AND NOT EXISTS (
                    SELECT FROM pg_depend WHERE classid = 'pg_class'::regclass AND objid = c.oid AND deptype = 'e') AND
            """
                    + Exclusions.IS_MOVED
                    + ")\n";

    /// A row for each column, or one for a table without columns.
    private static final String COLUMNS =
            RELATIONS
                    + """
                    SELECT r.oid, name, nspname, relname, relfilenode, relpersistence, relreplident,
                        (r.oid IN (SELECT indrelid FROM pg_index WHERE indisunique OR indisexclusion))::text,
                        attname, concat_ws(' ', attnum, atttypid), attgenerated, (attnum::text = ANY ((string_to_array(indkey::text, ' '))[1:indnkeyatts]))::text,
                        ((t.typtype = 'e' AND NOT EXISTS (SELECT FROM pg_cast WHERE castsource = t.oid AND castcontext = 'i'))
                            OR (b.typnamespace = 'pg_catalog'::regnamespace AND b.typname !~ '^(reg|_)'))::text
                    FROM relation r
                    LEFT JOIN pg_index ON indrelid = r.oid AND indimmediate AND indisvalid
                        AND CASE relreplident WHEN 'i' THEN indisreplident ELSE indisprimary END
                    LEFT JOIN pg_attribute ON attrelid = r.oid AND attnum > 0 AND NOT attisdropped
                    LEFT JOIN pg_type t ON t.oid = atttypid
                    LEFT JOIN pg_type b ON b.oid = coalesce(nullif(t.typbasetype, 0), t.oid)
                    WHERE relkind = 'r' ORDER BY name, attnum
                    """;

    private record Column(
            String name,
            String numberAndType,
            boolean isGenerated,
            boolean isInKey,
            boolean hasEquality) {
        static Column of(List<String> row) {
            return new Column(
                    row.get(8),
                    row.get(9),
                    !row.get(10).isEmpty(),
                    Boolean.parseBoolean(row.get(11)),
                    Boolean.parseBoolean(row.get(12)));
        }
    }

    public static List<SourceTable> all(SqlClient side) throws SQLException {
        return side.rows(COLUMNS).stream()
                .collect(
                        Collectors.groupingBy(
                                List::getFirst, LinkedHashMap::new, Collectors.toList()))
                .values()
                .stream()
                .map(SourceTable::of)
                .toList();
    }

    public static Map<String, SourceTable> bySqlName(SqlClient side) throws SQLException {
        return all(side).stream().collect(Collectors.toMap(SourceTable::sqlName, table -> table));
    }

    /// The source's tables that the target has too.
    public static List<SourceTable> shared(SqlClient source, SqlClient target) throws SQLException {
        Set<String> present = bySqlName(target).keySet();
        return all(source).stream().filter(table -> present.contains(table.sqlName)).toList();
    }

    private static SourceTable of(List<List<String>> rows) {
        List<String> table = rows.getFirst();
        List<Column> columns =
                rows.stream().map(Column::of).filter(column -> !column.name.isEmpty()).toList();
        List<Column> written = columns.stream().filter(column -> !column.isGenerated).toList();
        List<Column> key = columns.stream().filter(Column::isInKey).toList();
        boolean isLogged = table.get(5).equals("p");
        boolean hasUniqueIndex = Boolean.parseBoolean(table.get(7));
        // Generated columns are not published, so an identity that has one is not usable.
        boolean hasIdentity =
                switch (table.get(6)) {
                    case "f" -> written.equals(columns) && !columns.isEmpty();
                    case "n" -> false;
                    default -> !key.isEmpty() && written.containsAll(key);
                };
        Streaming partial = isLogged && !hasUniqueIndex ? Streaming.INSERTS : Streaming.NONE;
        return new SourceTable(
                table.get(0),
                table.get(1),
                sqlName(table.get(2), table.get(3)),
                table.get(0) + " " + table.get(4) + " " + columns,
                names(columns),
                names(written),
                names(key.isEmpty() ? written : key),
                !key.isEmpty() && key.stream().allMatch(Column::hasEquality),
                isLogged,
                isLogged && hasIdentity ? Streaming.ALL : partial);
    }

    private static List<String> names(List<Column> columns) {
        return columns.stream().map(Column::name).toList();
    }

    public static String sqlName(String schema, String table) {
        return SqlClient.identifier(schema) + "." + SqlClient.identifier(table);
    }

    /// Whether REPLICA IDENTITY FULL would let all changes be streamed that now are not.
    public boolean needsFullIdentity() {
        return streaming != Streaming.ALL
                && isLogged
                && !columns.isEmpty()
                && columns.equals(writtenColumns);
    }

    /// The table as it is once it has the full identity that it needs.
    public SourceTable withFullIdentity() {
        return new SourceTable(
                oid,
                name,
                sqlName,
                version,
                columns,
                writtenColumns,
                key,
                hasKeyLookup,
                isLogged,
                Streaming.ALL);
    }

    /// The table for a comparison that leaves some columns out. A copy still writes them.
    public SourceTable comparing(Predicate<String> isCompared) {
        List<String> comparedKey = key.stream().filter(isCompared).toList();
        return new SourceTable(
                oid,
                name,
                sqlName,
                version,
                columns.stream().filter(isCompared).toList(),
                writtenColumns,
                comparedKey,
                hasKeyLookup && comparedKey.equals(key),
                isLogged,
                streaming);
    }

    /// Streams some columns of the table's own rows, each as a line of COPY without its end.
    ///
    /// @param clause follows FROM
    public void read(
            SqlClient side, List<String> selected, String clause, Consumer<ByteBuffer> lines)
            throws SQLException {
        ByteWriter line = new ByteWriter();
        copyOut(
                side,
                selected,
                clause,
                bytes -> {
                    int start = 0;
                    for (int i = 0; i < bytes.length; i++) {
                        if (bytes[i] == '\n') {
                            // A whole line is not copied, since it may be large.
                            ByteSlice end = ByteSlice.wrap(bytes, start, i - start);
                            lines.accept(
                                    (line.length() == 0 ? end : line.toSlice().concat(end))
                                            .asByteBuffer()
                                            .slice());
                            line.truncate(0);
                            start = i + 1;
                        }
                    }
                    line.putRaw(bytes, start, bytes.length - start);
                });
    }

    /// Adds the source's rows to the target. After a failure, neither connection is usable.
    public void copy(SqlClient source, SqlClient target, String clause) throws SQLException {
        String list =
                writtenColumns.isEmpty() ? "" : "(" + SqlClient.identifiers(writtenColumns) + ")";
        CopyIn sink = target.copies().copyIn("COPY %s %s FROM STDIN".formatted(sqlName, list));
        copyOut(source, writtenColumns, clause, bytes -> sink.writeToCopy(bytes, 0, bytes.length));
        sink.endCopy();
    }

    /// Whether a foreign key refers to the table, so that TRUNCATE refuses it.
    public boolean isReferencedIn(SqlClient side) throws SQLException {
        return side.exists(
                "SELECT 1 FROM pg_constraint WHERE confrelid IN (SELECT ?::regclass UNION SELECT pg_partition_ancestors(?::regclass))",
                sqlName,
                sqlName);
    }

    public boolean hasRowsIn(SqlClient side) throws SQLException {
        return TableReads.exists(side, sqlName, "SELECT 1 FROM ONLY " + sqlName);
    }

    private interface ChunkSink {
        void accept(byte[] chunk) throws SQLException;
    }

    private void copyOut(SqlClient side, List<String> selected, String clause, ChunkSink sink)
            throws SQLException {
        TableReads.run(
                side,
                List.of(sqlName),
                "SELECT %s FROM ONLY %s %s"
                        .formatted(SqlClient.identifiers(selected), sqlName, clause),
                query -> {
                    CopyOut rows = side.copyOut(query);
                    for (byte[] bytes = rows.readFromCopy();
                            bytes != null;
                            bytes = rows.readFromCopy()) {
                        sink.accept(bytes);
                    }
                    return rows.getHandledRowCount();
                });
    }
}
