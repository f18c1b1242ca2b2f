package io.quorate.server.cli.shell;

import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.postgresql.core.TransactionState;
import org.slf4j.LoggerFactory;

/// The describing commands, the help on statements, and the names that Tab completes.
///
/// The queries run in the user's session, whose path may begin with another role's schema. So they
/// name `pg_catalog` for each relation, function and type, and [#query] adds it to each operator.
final class Descriptions {
    private static final String OWN_SCHEMA =
            "n.nspname !~ '^(pg_catalog|pg_toast|information_schema|quorate_internal)$'";
    private static final String CLASSES =
            " pg_catalog.pg_class c JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace ";
    private static final String RELATIONS =
            """
            SELECT n.nspname AS schema, c.relname AS name,
              CASE WHEN c.relkind = 'v' THEN 'view' WHEN c.relkind = 'm' THEN 'materialized view'
                WHEN c.relkind = 'S' THEN 'sequence' WHEN c.relkind = ANY ('{i,I}') THEN 'index' ELSE 'table' END AS type,
              pg_catalog.pg_get_userbyid(c.relowner) AS owner
            FROM %s WHERE c.relkind = ANY ('{%%s}') AND %s ORDER BY 1, 2\
            """
                    .formatted(CLASSES, OWN_SCHEMA);

    /// The query of each command.
    static final Map<String, String> LISTS =
            Map.of(
                    "\\d",
                    RELATIONS.formatted("r,p,v,m,S"),
                    "\\dt",
                    RELATIONS.formatted("r,p"),
                    "\\di",
                    RELATIONS.formatted("i,I"),
                    "\\df",
                    """
                    SELECT n.nspname AS schema, p.proname AS name, pg_catalog.pg_get_function_arguments(p.oid) AS arguments,
                      pg_catalog.pg_get_function_result(p.oid) AS result
                    FROM pg_catalog.pg_proc p JOIN pg_catalog.pg_namespace n ON n.oid = p.pronamespace
                    WHERE %s ORDER BY 1, 2, 3\
                    """
                            .formatted(OWN_SCHEMA),
                    "\\dn",
                    "SELECT n.nspname AS name, pg_catalog.pg_get_userbyid(n.nspowner) AS owner FROM pg_catalog.pg_namespace n WHERE "
                            + OWN_SCHEMA
                            + " ORDER BY 1",
                    "\\du",
                    "SELECT rolname AS name, rolcanlogin AS login, rolsuper AS superuser FROM pg_catalog.pg_roles WHERE rolname !~ '^pg_' ORDER BY 1",
                    "\\l",
                    "SELECT datname AS name, pg_catalog.pg_get_userbyid(datdba) AS owner, datcollate AS collation FROM pg_catalog.pg_database ORDER BY 1");

    private static final String COLUMNS =
            """
            SELECT a.attname AS column, pg_catalog.format_type(a.atttypid, a.atttypmod) AS type,
              CASE WHEN a.attnotnull THEN 'not null' END AS nullable,
              CASE WHEN a.attidentity = ANY ('{a,d}') THEN 'identity'
                WHEN a.attgenerated = ANY ('{s,v}') THEN pg_catalog.concat('generated as ', pg_catalog.pg_get_expr(d.adbin, d.adrelid))
                ELSE pg_catalog.pg_get_expr(d.adbin, d.adrelid) END AS default
            FROM pg_catalog.pg_attribute a LEFT JOIN pg_catalog.pg_attrdef d ON d.adrelid = a.attrelid AND d.adnum = a.attnum
            WHERE a.attrelid = $1 AND a.attnum > 0 AND NOT a.attisdropped ORDER BY a.attnum\
            """;
    private static final String DEFINITIONS =
            """
            SELECT conname AS name, pg_catalog.pg_get_constraintdef(oid, true) AS definition
            FROM pg_catalog.pg_constraint WHERE conrelid = $1
            UNION ALL SELECT c.relname, pg_catalog.pg_get_indexdef(c.oid)
            FROM pg_catalog.pg_index i JOIN pg_catalog.pg_class c ON c.oid = i.indexrelid
            WHERE i.indrelid = $1 AND NOT EXISTS (SELECT FROM pg_catalog.pg_constraint WHERE conindid = c.oid AND conrelid = $1)
            UNION ALL SELECT tgname, pg_catalog.pg_get_triggerdef(oid) FROM pg_catalog.pg_trigger WHERE tgrelid = $1 AND NOT tgisinternal
            ORDER BY 1\
            """;
    private static final String NAMES =
            """
            WITH r AS (SELECT c.oid, pg_catalog.quote_ident(n.nspname) AS schema, pg_catalog.quote_ident(c.relname) AS name
              FROM %s WHERE c.relkind = ANY ('{r,p,v,m,S}') AND %s)
            SELECT name FROM r UNION SELECT pg_catalog.concat(schema, '.', name) FROM r
            UNION SELECT pg_catalog.quote_ident(a.attname) FROM r JOIN pg_catalog.pg_attribute a ON a.attrelid = r.oid
            WHERE a.attnum > 0 AND NOT a.attisdropped\
            """
                    .formatted(CLASSES, OWN_SCHEMA);

    private final ShellSession session;
    private List<String> names = List.of();

    Descriptions(ShellSession session) {
        this.session = session;
    }

    /// Runs one of the [#LISTS], or `\d` with the name of a relation.
    List<ResultTable> of(String command, String argument) throws SQLException {
        if (argument.isEmpty()) {
            return List.of(query(Objects.requireNonNull(LISTS.get(command))));
        }
        if (!command.equals("\\d")) {
            throw new IllegalArgumentException(
                    command + " takes no argument; \\d NAME describes one relation");
        }
        String lookup =
                "SELECT pg_catalog.to_regclass(" + session.literal(argument) + ")::pg_catalog.oid";
        String oid = rowsOf(lookup).rows().getFirst().getFirst();
        if (oid.isEmpty()) {
            throw new IllegalArgumentException(
                    "there is no relation " + argument + "; \\d lists them");
        }
        ResultTable columns = query(COLUMNS.replace("$1", "'" + oid + "'"));
        ResultTable definitions = query(DEFINITIONS.replace("$1", "'" + oid + "'"));
        return definitions.rows().isEmpty() ? List.of(columns) : List.of(columns, definitions);
    }

    /// Returns the names of relations and columns. Inside a transaction it returns those that were
    /// read last, because a query would fix the transaction's snapshot or make it fail.
    List<String> names() {
        if (!session.isLost() && session.transaction() == TransactionState.IDLE) {
            try {
                names =
                        query(NAMES).rows().stream()
                                .map(List::getFirst)
                                .filter(name -> name.chars().noneMatch(Character::isISOControl))
                                .toList();
            } catch (SQLException failure) {
                // The next statement reports a lost connection.
                LoggerFactory.getLogger(Descriptions.class)
                        .debug("names cannot be completed", failure);
            }
        }
        return names;
    }

    /// Returns the paragraphs of the help that contain a text.
    static List<String> help(String text) throws IOException {
        List<String> found =
                Stream.of(Script.builtIn("help.sql").text().split("\n\n"))
                        .filter(entry ->
                                entry.toLowerCase(Locale.ROOT)
                                        .contains(text.toLowerCase(Locale.ROOT)))
                        .map(entry -> entry.strip() + "\n")
                        .toList();
        return found.isEmpty()
                ? List.of(
                        "None of Quorate's own statements matches. PostgreSQL's manual describes all others.")
                : found;
    }

    private ResultTable query(String sql) throws SQLException {
        return rowsOf(sql.replaceAll(" (=|>|!~) ", " OPERATOR(pg_catalog.$1) "));
    }

    private ResultTable rowsOf(String sql) throws SQLException {
        return Objects.requireNonNull(session.execute(sql).table());
    }
}
