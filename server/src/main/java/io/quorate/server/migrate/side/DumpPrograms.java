package io.quorate.server.migrate.side;

import io.quorate.server.subscription.RootCertificates;
import io.quorate.sql.internal.replication.ConnectionString;
import io.quorate.sql.internal.replication.MigrationNames;
import io.quorate.tools.CommandSessions;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs `pg_dump`, `pg_dumpall` and `psql` against either side.
///
/// @param directory null to search the `PATH`
public record DumpPrograms(@Nullable Path directory) {
    /// The control character "unit separator".
    private static final String FIELD_SEPARATOR = "\u001f";

    Dump schema(ConnectionString server, Exclusions exclusions)
            throws IOException, InterruptedException {
        List<String> arguments =
                new ArrayList<>(
                        List.of(
                                "--schema-only",
                                "--create",
                                "--lock-wait-timeout=" + Source.LOCK_WAIT_MILLIS,
                                "--no-publications",
                                "--no-subscriptions",
                                "--no-tablespaces",
                                "--exclude-schema=" + MigrationNames.FENCE));
        arguments.addAll(exclusions.dumpOptions());
        // A trigger belongs to its table's schema.
        return new Dump(
                run("pg_dump", server, arguments).statements().stream()
                        .filter(each ->
                                !each.endsWith(
                                        " EXECUTE FUNCTION " + MigrationNames.FENCE + ".refuse()"))
                        .filter(each -> !each.matches(SchemaGuard.IN_DUMP))
                        .toList());
    }

    /// Runs a query with `psql`, which overrides no setting.
    List<List<String>> rows(ConnectionString server, String query)
            throws IOException, InterruptedException {
        String output =
                output(
                        "psql",
                        server,
                        List.of(
                                "--no-psqlrc",
                                "--no-align",
                                "--tuples-only",
                                "--field-separator=" + FIELD_SEPARATOR,
                                "--record-separator-zero",
                                "--command=" + query),
                        UnaryOperator.identity());
        return Stream.of(output.split("\0", 0))
                .map(row -> List.of(row.split(FIELD_SEPARATOR, -1)))
                .toList();
    }

    Dump run(String program, ConnectionString server, List<String> arguments)
            throws IOException, InterruptedException {
        List<String> all = new ArrayList<>(arguments);
        all.addFirst("--encoding=UTF8");
        return Dump.parse(
                output(
                        program,
                        server,
                        all,
                        settings -> CommandSessions.startupOptions(settings) + " -c TimeZone=UTC"));
    }

    /// @param startup completes the `options` of the connection string
    private String output(
            String program,
            ConnectionString server,
            List<String> arguments,
            UnaryOperator<String> startup)
            throws IOException, InterruptedException {
        Map<String, String> options =
                new TreeMap<>(RootCertificates.resolve(server, System.getenv()).options());
        String settings = options.getOrDefault("options", "");
        options.remove("options");
        options.put("application_name", SqlClient.APPLICATION);
        ProcessBuilder builder =
                new ProcessBuilder(
                        directory == null ? program : directory.resolve(program).toString(),
                        "--no-password",
                        "--dbname=" + new ConnectionString(options));
        builder.command().addAll(arguments);
        // The caller's variables may describe the other side.
        Map<String, String> environment = builder.environment();
        environment.keySet().removeIf(name -> name.startsWith("PG"));
        environment.put("PGPASSWORD", options.getOrDefault("password", ""));
        environment.put("PGOPTIONS", startup.apply(settings));
        environment.put("PGCLIENTENCODING", "UTF8");
        Path errors = Files.createTempFile("quorate-migrate", ".log");
        Path service = Files.createTempFile("quorate-migrate", ".conf");
        // With a pipe, a frozen command would stall the program while that holds its locks.
        Path output = Files.createTempFile("quorate-migrate", ".sql");
        try (InputStream script = Files.newInputStream(output)) {
            if (options.containsKey("sslpassword")) {
                // libpq has no variable for it, and other users can read a command line.
                Files.writeString(
                        service, "[key]\nsslpassword=" + options.get("sslpassword") + "\n");
                environment.put("PGSERVICEFILE", service.toString());
                environment.put("PGSERVICE", "key");
            }
            Process process =
                    builder.redirectError(errors.toFile()).redirectOutput(output.toFile()).start();
            // It may have passwords, so it must not outlast a kill.
            Files.delete(output);
            if (process.waitFor() != 0) {
                throw new IOException(
                        new String(Files.readAllBytes(errors), StandardCharsets.UTF_8).strip());
            }
            return new String(script.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException failure) {
            String message = String.valueOf(failure.getMessage());
            String advice =
                    message.contains("unsupported startup parameter")
                            ? "The address leads to a connection pooler. "
                                    + CommandSessions.POOLER_ADVICE
                            : program
                                    + " must be at least as new as the source; --pg-bin names its directory.";
            throw new IOException(message + "\n" + advice, failure);
        } finally {
            Files.delete(service);
            Files.delete(errors);
            Files.deleteIfExists(output);
        }
    }
}
