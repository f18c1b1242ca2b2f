package io.quorate.tests.clients.programs;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.embedded.QuorateCluster;
import io.quorate.tests.clients.Rows;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.postgresql.ds.PGSimpleDataSource;

/// A new database, owned by a role of the same name that logs in with a password and is no superuser.
record AppDatabase(String name, List<Integer> ports) {
    static final String PASSWORD = "pass word 1";

    static AppDatabase create(QuorateCluster cluster, String name) throws SQLException {
        return create(cluster, name, 15);
    }

    static AppDatabase create(QuorateCluster cluster, String name, int postgresVersion)
            throws SQLException {
        try (Connection admin = cluster.dataSource().getConnection()) {
            Rows.execute(
                    admin,
                    "CREATE ROLE %s LOGIN CREATEDB PASSWORD '%s'".formatted(name, PASSWORD),
                    "CREATE DATABASE "
                            + name
                            + " OWNER "
                            + name
                            + " POSTGRES_VERSION "
                            + postgresVersion);
        }
        return new AppDatabase(name, List.of(cluster.port(1), cluster.port(2), cluster.port(3)));
    }

    /// Of one node; the first is 0.
    String url(int node) {
        return "jdbc:postgresql://127.0.0.1:" + ports.get(node) + "/" + name;
    }

    DataSource dataSource(int node) {
        PGSimpleDataSource source = new PGSimpleDataSource();
        source.setUrl(url(node));
        source.setUser(name);
        source.setPassword(PASSWORD);
        return source;
    }

    List<String> query(String sql) throws SQLException {
        try (Connection connection = dataSource(2).getConnection()) {
            return Rows.query(connection, sql);
        }
    }

    /// A program that finds the database in libpq's environment variables, and a second node in `OTHER_PORT`.
    ProcessBuilder program(Path directory, String... command) {
        ProcessBuilder program = new ProcessBuilder(command).directory(directory.toFile());
        program.environment()
                .putAll(
                        Map.of(
                                "PGHOST",
                                "127.0.0.1",
                                "PGPORT",
                                ports.get(0).toString(),
                                "OTHER_PORT",
                                ports.get(1).toString(),
                                "PGDATABASE",
                                name,
                                "PGUSER",
                                name,
                                "PGPASSWORD",
                                PASSWORD,
                                "LC_ALL",
                                "C.UTF-8",
                                "PYTHONDONTWRITEBYTECODE",
                                "1"));
        return program;
    }

    /// Runs a program that must succeed, and returns its output.
    String run(Path directory, String... command) throws IOException, InterruptedException {
        Process process = program(directory, command).redirectErrorStream(true).start();
        try {
            process.getOutputStream().close();
            String output =
                    new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(process.waitFor()).as("%s%n%s", List.of(command), output).isZero();
            return output;
        } finally {
            process.destroyForcibly();
        }
    }
}
