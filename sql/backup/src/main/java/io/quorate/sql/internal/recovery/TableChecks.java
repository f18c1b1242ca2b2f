package io.quorate.sql.internal.recovery;

import io.quorate.common.check.Check;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.RoleDirectory;
import io.quorate.sql.access.SystemSql;
import io.quorate.sql.api.Portal;
import io.quorate.sql.api.Session;
import io.quorate.sql.api.SqlEngine;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.internal.login.InternalClient;
import io.quorate.sql.parse.print.Identifiers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs ADMIN CHECK TABLE on every table and materialized view of every database, as the first superuser.
public final class TableChecks {
    /// Whatever the defaults of the role and the database.
    private static final Map<String, String> SETTINGS =
            Map.of(
                    "search_path", SystemSql.SEARCH_PATH,
                    "statement_timeout", "0",
                    "lock_timeout", "0");

    /// No table can be created in `template0`.
    private static final String DATABASES =
            "SELECT datname::text FROM pg_database WHERE datname <> 'template0'";

    /// The check of a partitioned table covers its partitions.
    private static final String TABLES =
            "SELECT quote_ident(n.nspname) || '.' || quote_ident(c.relname)"
                    + " FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace"
                    + " WHERE c.relkind IN ('r', 'p', 'm') AND NOT c.relispartition AND c.oid >= 16384"
                    + " ORDER BY 1";

    private TableChecks() {}

    /// @param name of a table, or of a database whose tables could not be listed
    /// @param failure null if it passed
    public record Result(String name, @Nullable QuorateException failure) {}

    public static void run(SqlEngine sql, Consumer<Result> listener) {
        for (String database : databases(sql)) {
            String prefix = Identifiers.quote(database);
            try (Session session = open(sql, database)) {
                List<String> tables = execute(session, TABLES);
                // The functions of indexes and checks may need `public`. They run as their tables'
                // owners.
                execute(session, "SET search_path = pg_catalog, public");
                for (String table : tables) {
                    listener.accept(new Result(prefix + "." + table, check(session, table)));
                }
            } catch (QuorateException failure) {
                listener.accept(new Result(prefix, failure));
            }
        }
    }

    private static Session open(SqlEngine sql, String database) {
        return sql.open(
                RoleDirectory.SUPERUSER_NAME, database, SETTINGS, InternalClient.BACKGROUND);
    }

    private static List<String> databases(SqlEngine sql) {
        QuorateException refusal = null;
        for (String database : List.of(DatabaseDescriptor.FIRST_NAME, "postgres", "template1")) {
            try (Session session = open(sql, database)) {
                return execute(session, DATABASES);
            } catch (QuorateException e) {
                refusal = e;
            }
        }
        throw Check.present(refusal, "a database was tried");
    }

    private static @Nullable QuorateException check(Session session, String table) {
        try {
            execute(session, "ADMIN CHECK TABLE " + table);
            return null;
        } catch (QuorateException failure) {
            session.fail();
            session.sync();
            return failure;
        }
    }

    /// The first column of the rows.
    private static List<String> execute(Session session, String sql) {
        return session.attend(() -> {
            List<String> values = new ArrayList<>();
            try (Portal portal =
                    session.bind(session.prepare(sql, new int[0]), List.of(), new boolean[0])) {
                session.expectSync();
                portal.execute(0, row -> values.add(String.valueOf(row[0])));
            }
            session.sync();
            return values;
        });
    }
}
