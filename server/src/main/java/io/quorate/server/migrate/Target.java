package io.quorate.server.migrate;

import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.postgresql.ds.PGSimpleDataSource;

/// The cluster that takes the database. A connection goes to the first node that answers.
public final class Target {
    private final List<String> urls;
    private final String database;

    /// @param urls a JDBC URL of an existing database for each node
    /// @param database the name of the new database
    public Target(List<String> urls, String database) {
        if (database.isEmpty() || database.getBytes(StandardCharsets.UTF_8).length > 63) {
            throw new IllegalArgumentException("a database name has 1 to 63 bytes");
        }
        this.urls = List.copyOf(urls);
        this.database = database;
    }

    String database() {
        return database;
    }

    /// Connects to the database of the URL.
    SqlClient connect() throws SQLException {
        return connect(null);
    }

    SqlClient connect(@Nullable String name) throws SQLException {
        for (int node = 0; ; node++) {
            PGSimpleDataSource driver = new PGSimpleDataSource();
            driver.setUrl(urls.get(node));
            if (name != null) {
                driver.setDatabaseName(name);
            }
            try {
                return SqlClient.open(driver);
            } catch (SQLException failure) {
                if (node == urls.size() - 1 || !SqlClient.isTransient(failure.getSQLState())) {
                    throw failure;
                }
            }
        }
    }
}
