package io.quorate.server.migrate;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.postgresql.ds.PGSimpleDataSource;

/// The PostgreSQL database to move, as the JDBC driver, `pg_dump` and a subscription address it.
public final class Source {
    private static final Set<String> OPTIONS = Set.of("user", "password", "sslmode", "sslrootcert");

    private final PGSimpleDataSource driver = new PGSimpleDataSource();

    /// By libpq's keywords.
    private final Map<String, String> parameters = new TreeMap<>();

    private final String database;
    private final @Nullable Path programs;

    /// @param programs the directory of `pg_dump` and `pg_dumpall`; null to search the `PATH`
    public Source(
            String host,
            int port,
            String database,
            Map<String, String> options,
            @Nullable Path programs)
            throws SQLException {
        if (!OPTIONS.containsAll(options.keySet())) {
            throw new IllegalArgumentException(
                    "--source takes only the parameters " + new TreeSet<>(OPTIONS));
        }
        this.database = database;
        this.programs = programs;
        driver.setServerNames(new String[] {host});
        driver.setPortNumbers(new int[] {port});
        driver.setDatabaseName(database);
        for (Map.Entry<String, String> option : options.entrySet()) {
            driver.setProperty(option.getKey(), option.getValue());
        }
        parameters.putAll(options);
        parameters.putAll(
                Map.of(
                        "host",
                        host.replaceAll("[\\[\\]]", ""),
                        "port",
                        Integer.toString(port),
                        "dbname",
                        database));
    }

    public String database() {
        return database;
    }

    SqlClient connect() throws SQLException {
        return SqlClient.open(driver);
    }

    String connectionString(boolean withPassword) {
        return parameters.entrySet().stream()
                .filter(each -> withPassword || !each.getKey().equals("password"))
                .map(each ->
                        each.getKey()
                                + "='"
                                + each.getValue().replace("\\", "\\\\").replace("'", "\\'")
                                + "'")
                .collect(Collectors.joining(" "));
    }

    Dump schema() throws IOException, InterruptedException {
        return run(
                "pg_dump",
                List.of(
                        "--schema-only",
                        "--create",
                        "--lock-wait-timeout=" + SourceLock.WAIT_MILLIS,
                        "--no-publications",
                        "--no-subscriptions",
                        "--no-tablespaces"));
    }

    Dump roles(boolean withPasswords) throws IOException, InterruptedException {
        List<String> arguments = new ArrayList<>(List.of("--roles-only"));
        if (!withPasswords) {
            arguments.add("--no-role-passwords");
        }
        // libpq would expand a name that looks like a connection string. Any database has the
        // roles.
        if (!database.contains("=") && !database.contains("://")) {
            arguments.add("--database=" + database);
        }
        return run("pg_dumpall", arguments);
    }

    private Dump run(String program, List<String> arguments)
            throws IOException, InterruptedException {
        ProcessBuilder builder =
                new ProcessBuilder(
                        programs == null ? program : programs.resolve(program).toString(),
                        "--no-password",
                        "--encoding=UTF8",
                        "--dbname=" + connectionString(false));
        builder.command().addAll(arguments);
        // The caller's variables describe the target.
        Map<String, String> environment = builder.environment();
        environment.keySet().removeIf(name -> name.startsWith("PG"));
        environment.put("PGPASSWORD", parameters.getOrDefault("password", ""));
        environment.put("PGOPTIONS", "-c standard_conforming_strings=on -c TimeZone=UTC");
        Path errors = Files.createTempFile("quorate-migrate", ".log");
        try {
            Process process = builder.redirectError(errors.toFile()).start();
            String script =
                    new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (process.waitFor() != 0) {
                throw new IOException(
                        new String(Files.readAllBytes(errors), StandardCharsets.UTF_8).strip());
            }
            return Dump.parse(script);
        } catch (IOException failure) {
            throw new IOException(
                    "%s\n%s must be at least as new as the source; --pg-bin names its directory."
                            .formatted(failure.getMessage(), program),
                    failure);
        } finally {
            Files.delete(errors);
        }
    }
}
