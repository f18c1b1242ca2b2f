package io.quorate.server.migrate.side;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// The schemas and relations that are left out of a move. Neither the dumps nor [SourceTable#RELATIONS] show them, on either side.
///
/// @param schemas each as a [SqlClient#identifier]
/// @param relations each as a [SourceTable#sqlName]
/// @param names of both kinds, as the report and a standby's outline of its primary write them
public record Exclusions(List<String> schemas, List<String> relations, List<String> names) {
    public static final Exclusions NONE = new Exclusions(List.of(), List.of(), List.of());

    /// A condition on `nspname` and `relname`. The names come from a setting of the session, so they never become part of a query.
    public static final String IS_MOVED =
            """
            nspname !~ '^%s$' AND NOT coalesce(nullif(current_setting('quorate_migrate.excluded', true), ''), '{}')::text[] && ARRAY[
                concat('"', replace(nspname, '"', '""'), '"'),
                concat('"', replace(nspname, '"', '""'), '"."', replace(relname, '"', '""'), '"')]
            """
                    .formatted(StreamProbe.SCHEMA_PATTERN);

    /// A relation with its partitions, its children and their sequences.
    private static final String PARTS =
            """
            WITH RECURSIVE named AS (SELECT c.oid, nspname, relname, format('%I.%I', nspname, relname) AS name
                FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace WHERE relkind IN ('r', 'p', 'f', 'v', 'm', 'S')),
            part (oid) AS (SELECT oid FROM named WHERE name = ? UNION SELECT inhrelid FROM part JOIN pg_inherits ON inhparent = part.oid)
            SELECT nspname, relname, name FROM named WHERE oid IN (SELECT oid FROM part UNION SELECT objid FROM pg_depend
                WHERE classid = 'pg_class'::regclass AND refclassid = classid AND deptype IN ('a', 'i') AND refobjid IN (SELECT oid FROM part))
            ORDER BY name
            """;

    /// Looks up the arguments of `--exclude-schema` and `--exclude-table`, and fails if the source lacks one.
    public static Exclusions find(Source source, Set<String> schemaNames, Set<String> tableNames)
            throws SQLException {
        if (schemaNames.isEmpty() && tableNames.isEmpty()) {
            return NONE;
        }
        List<String> schemas = new ArrayList<>();
        List<String> relations = new ArrayList<>();
        List<String> names = new ArrayList<>();
        try (SqlClient from = source.connect()) {
            for (String name : new TreeSet<>(schemaNames)) {
                List<String> found =
                        from.column(
                                "SELECT nspname FROM pg_namespace WHERE quote_ident(nspname) = ?",
                                name);
                if (found.isEmpty()) {
                    throw unknown("--exclude-schema " + name + " names no schema");
                }
                schemas.add(SqlClient.identifier(found.getFirst()));
                names.add("schema " + name);
            }
            for (String name : new TreeSet<>(tableNames)) {
                List<List<String>> parts = from.rows(PARTS, name);
                if (parts.isEmpty()) {
                    throw unknown("--exclude-table " + name + " names no schema.table");
                }
                for (List<String> part : parts) {
                    relations.add(SourceTable.sqlName(part.get(0), part.get(1)));
                    names.add(part.get(2));
                }
            }
        }
        return new Exclusions(schemas, relations, names);
    }

    private static IllegalArgumentException unknown(String problem) {
        return new IllegalArgumentException(
                problem + " of the source; write it with the quotes that the report has");
    }

    /// Hides the objects from a new connection, and returns it. A failure closes it.
    SqlClient applyTo(SqlClient client) throws SQLException {
        if (names.isEmpty()) {
            return client;
        }
        List<String> all = new ArrayList<>(schemas);
        all.addAll(relations);
        try {
            client.rows(
                    "SELECT set_config('quorate_migrate.excluded', ?, false)",
                    all.stream()
                            .map(name -> '"' + name.replaceAll("[\"\\\\]", "\\\\$0") + '"')
                            .collect(Collectors.joining(",", "{", "}")));
            return client;
        } catch (SQLException failure) {
            client.close();
            throw failure;
        }
    }

    /// The options of `pg_dump`. In its patterns, quoted characters stand for themselves.
    List<String> dumpOptions() {
        List<String> options = new ArrayList<>();
        options.add("--exclude-schema=" + StreamProbe.SCHEMA_PATTERN);
        schemas.forEach(schema -> options.add("--exclude-schema=" + schema));
        relations.forEach(relation -> options.add("--exclude-table=" + relation));
        return options;
    }
}
