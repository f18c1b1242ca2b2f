package io.quorate.server.migrate.side;

import io.quorate.server.subscription.RootCertificates;
import io.quorate.sql.internal.replication.ConnectionString;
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
import org.jspecify.annotations.Nullable;

/// Runs `pg_dump` and `pg_dumpall` against either side.
///
/// @param directory null to search the `PATH`
public record DumpPrograms(@Nullable Path directory) {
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
                                "--no-tablespaces"));
        arguments.addAll(exclusions.dumpOptions());
        return run("pg_dump", server, arguments);
    }

    Dump run(String program, ConnectionString server, List<String> arguments)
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
                        "--encoding=UTF8",
                        "--dbname=" + new ConnectionString(options));
        builder.command().addAll(arguments);
        // The caller's variables may describe the other side.
        Map<String, String> environment = builder.environment();
        environment.keySet().removeIf(name -> name.startsWith("PG"));
        environment.put("PGPASSWORD", options.getOrDefault("password", ""));
        environment.put("PGOPTIONS", CommandSessions.startupOptions(settings) + " -c TimeZone=UTC");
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
            return Dump.parse(new String(script.readAllBytes(), StandardCharsets.UTF_8));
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
