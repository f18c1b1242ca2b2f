package io.quorate.server.migrate;

import java.sql.SQLException;
import java.util.List;
import org.postgresql.copy.CopyIn;
import org.postgresql.copy.CopyOut;

/// A table or leaf partition of the source. Its names are quoted.
///
/// @param columns all, separated by commas
/// @param writtenColumns those that are not generated
record SourceTable(String name, String columns, String writtenColumns, Streaming streaming) {

    /// The changes that can be published without harm.
    enum Streaming {
        ALL,
        /// The table has no usable replica identity. PostgreSQL would refuse its updates and deletes if they were published.
        INSERTS,
        /// The table is unlogged, or its inserts alone could violate a unique or exclusion index.
        NONE
    }

    /// Begins a query with `relation`: the rows of `pg_class` that a dump covers, each with its quoted `name`.
    static final String RELATIONS =
            """
            WITH relation AS (
                SELECT c.*, format('%I.%I', nspname, relname) AS name
                FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
                WHERE nspname !~ '^pg_' AND nspname <> 'information_schema' AND NOT EXISTS (
                    SELECT FROM pg_depend WHERE classid = 'pg_class'::regclass AND objid = c.oid AND deptype = 'e'))
            """;

    /// Generated columns are not published, so an identity that has one is not usable.
    private static final String TABLES =
            RELATIONS
                    + """
                    SELECT name, every, written, CASE
                        WHEN relpersistence <> 'p' THEN 'NONE'
                        WHEN relreplident = 'f' AND every = written THEN 'ALL'
                        WHEN EXISTS (SELECT FROM pg_index WHERE indexrelid = pg_get_replica_identity_index(r.oid)
                                     AND (indkey::int2[] && generated) IS NOT TRUE) THEN 'ALL'
                        WHEN EXISTS (SELECT FROM pg_index WHERE indrelid = r.oid AND (indisunique OR indisexclusion)) THEN 'NONE'
                        ELSE 'INSERTS' END
                    FROM relation r, LATERAL (
                        SELECT string_agg(quote_ident(attname), ', ' ORDER BY attnum) AS every,
                            string_agg(quote_ident(attname), ', ' ORDER BY attnum) FILTER (WHERE attgenerated = '') AS written,
                            array_agg(attnum) FILTER (WHERE attgenerated <> '') AS generated
                        FROM pg_attribute WHERE attrelid = r.oid AND attnum > 0 AND NOT attisdropped) a
                    WHERE relkind = 'r' ORDER BY name
                    """;

    static List<SourceTable> all(SqlClient source) throws SQLException {
        return source.rows(TABLES).stream()
                .map(row ->
                        new SourceTable(
                                row.get(0), row.get(1), row.get(2), Streaming.valueOf(row.get(3))))
                .toList();
    }

    /// Streams the given columns of the table's own rows from one side.
    Checksum.Total checksum(SqlClient side, String selected) throws SQLException {
        Checksum checksum = new Checksum();
        CopyOut rows = read(side, selected, "ALL");
        for (byte[] bytes = rows.readFromCopy(); bytes != null; bytes = rows.readFromCopy()) {
            checksum.add(bytes);
        }
        return checksum.total();
    }

    /// Adds the source's rows to the target, and returns the checksum of their written columns. After a failure, neither
    /// connection is usable.
    ///
    /// @param limit as LIMIT takes it
    Checksum.Total copy(SqlClient source, SqlClient target, String limit) throws SQLException {
        Checksum checksum = new Checksum();
        CopyIn sink =
                target.copies()
                        .copyIn(
                                "COPY %s %s FROM STDIN"
                                        .formatted(
                                                name,
                                                writtenColumns.isEmpty()
                                                        ? ""
                                                        : "(" + writtenColumns + ")"));
        CopyOut rows = read(source, writtenColumns, limit);
        for (byte[] bytes = rows.readFromCopy(); bytes != null; bytes = rows.readFromCopy()) {
            checksum.add(bytes);
            sink.writeToCopy(bytes, 0, bytes.length);
        }
        sink.endCopy();
        return checksum.total();
    }

    private CopyOut read(SqlClient side, String selected, String limit) throws SQLException {
        return side.copies()
                .copyOut(
                        "COPY (SELECT %s FROM ONLY %s LIMIT %s) TO STDOUT"
                                .formatted(selected, name, limit));
    }
}
