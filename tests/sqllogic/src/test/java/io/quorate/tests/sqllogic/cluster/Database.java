package io.quorate.tests.sqllogic.cluster;

import io.quorate.sql.QuorateSql;
import io.quorate.sql.compare.Answer;
import io.quorate.sql.compare.PostgresConnection;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;

/// A Quorate that listens on the loopback address.
public interface Database extends AutoCloseable {
    int port();

    default PostgresConnection connect() throws IOException {
        return connect(QuorateSql.DATABASE);
    }

    default PostgresConnection connect(String database) throws IOException {
        return new PostgresConnection(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), port()), database);
    }

    /// Runs ADMIN CHECK TABLE on every table, in a new session with default settings; returns the errors.
    default List<String> inconsistencies() throws IOException {
        try (PostgresConnection connection = connect()) {
            // The functions of a table's constraints may raise notices.
            connection.ask("SET client_min_messages = warning");
            Answer.Rows tables =
                    (Answer.Rows)
                            connection.ask(
                                    """
                                    SELECT format('%I.%I', nspname, relname)
                                    FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
                                    WHERE c.oid >= 16384 AND relkind IN ('r', 'p', 'm') AND NOT relispartition
                                    """);
            return tables.rows().stream()
                    .flatMap(table -> connection.transcribe("ADMIN CHECK TABLE " + table).stream())
                    .filter(line -> !line.equals("ADMIN CHECK TABLE"))
                    .toList();
        }
    }

    @Override
    void close();
}
