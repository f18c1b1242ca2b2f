package io.quorate.tests.cluster.migrate;

import io.quorate.server.cli.QuorateCommand;
import io.quorate.server.cli.admin.ConnectionUrl;
import io.quorate.server.migrate.side.Source;
import io.quorate.testing.Prerequisite;
import io.quorate.tests.cluster.Subprocess;
import io.quorate.tools.bank.cluster.NodeProcesses;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// A PostgreSQL on a free loopback port, whose superuser `postgres` needs a password.
public final class SourceServer implements AutoCloseable {

    public static final String PASSWORD = "hush-hush '\\&";

    private static final boolean IS_ROOT = System.getProperty("user.name").equals("root");

    private final Path programs;
    private final Path directory;
    private final int port;
    private Path dumpPrograms;

    SourceServer(Path directory) throws IOException {
        this(directory, 18);
    }

    /// @param directory empty, and reachable by the user `nobody`
    public SourceServer(Path directory, int major) throws IOException {
        programs = Prerequisite.postgres(major).require();
        dumpPrograms = programs;
        this.directory = directory;
        Files.writeString(directory.resolve("password"), PASSWORD);
        if (IS_ROOT) {
            Subprocess.run("chown", "-R", "nobody", directory.toString());
        }
        control(
                "initdb",
                "-U",
                "postgres",
                "-A",
                "scram-sha-256",
                "--pwfile=password",
                "--locale=C.UTF-8",
                "-N");
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        Files.writeString(
                directory.resolve("data/postgresql.conf"),
                """
                port = %d
                listen_addresses = '127.0.0.1'
                unix_socket_directories = ''
                wal_level = logical
                fsync = off
                timezone = 'Asia/Tokyo'
                """
                        .formatted(port));
        control("pg_ctl", "-l", "log", "start");
    }

    public int port() {
        return port;
    }

    public String url(String database) {
        return "jdbc:postgresql://127.0.0.1:%d/%s?user=postgres&password=%s"
                .formatted(port, encoded(database), encoded(PASSWORD));
    }

    Source database(String name) {
        return database(name, Map.of());
    }

    Source database(String name, Map<String, String> further) {
        Map<String, String> options =
                new TreeMap<>(
                        Map.of(
                                "host",
                                "127.0.0.1",
                                "port",
                                Integer.toString(port),
                                "dbname",
                                name,
                                "user",
                                "postgres",
                                "password",
                                PASSWORD));
        options.putAll(further);
        return Source.of(options, programs);
    }

    static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    /// Makes [#migrate] use the programs of another version.
    void dumpWith(int major) {
        dumpPrograms = Prerequisite.postgres(major).require();
    }

    /// A step of `quorate migrate` from this server, as a process.
    ProcessBuilder migrate(String user, String database, NodeProcesses nodes, String... arguments) {
        String hosts =
                nodes.urls().stream()
                        .map(url -> ConnectionUrl.parse(url).hosts().getFirst())
                        .collect(Collectors.joining(","));
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addFirst("migrate");
        all.addAll(
                List.of(
                        "--source=postgresql://%s@127.0.0.1:%d/%s"
                                .formatted(user, port, encoded(database)),
                        "--url=postgresql://" + hosts,
                        "--pg-bin=" + dumpPrograms));
        ProcessBuilder builder =
                new ProcessBuilder(NodeProcesses.commandLine(QuorateCommand.class.getName(), all));
        builder.environment().put("QUORATE_SOURCE_PASSWORD", PASSWORD);
        return builder;
    }

    ProcessBuilder client(String program, String... arguments) {
        ProcessBuilder builder =
                new ProcessBuilder(
                        programs.resolve(program).toString(),
                        "-h",
                        "127.0.0.1",
                        "-p",
                        Integer.toString(port),
                        "-U",
                        "postgres");
        builder.command().addAll(List.of(arguments));
        builder.environment().put("PGPASSWORD", PASSWORD);
        return builder;
    }

    void crashAndRestart() throws IOException {
        control("pg_ctl", "-l", "log", "-m", "immediate", "restart");
    }

    void restart() throws IOException {
        control("pg_ctl", "-l", "log", "-m", "fast", "restart");
    }

    /// PostgreSQL refuses to run as root.
    private void control(String program, String... arguments) throws IOException {
        List<String> command =
                new ArrayList<>(IS_ROOT ? List.of("runuser", "-u", "nobody", "--") : List.of());
        command.addAll(List.of(programs.resolve(program).toString(), "-D", "data"));
        command.addAll(List.of(arguments));
        Subprocess.run(0, new ProcessBuilder(command).directory(directory.toFile()));
    }

    @Override
    public void close() throws IOException {
        control("pg_ctl", "-m", "immediate", "stop");
    }
}
