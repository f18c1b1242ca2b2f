package io.quorate.sql.compare;

import io.quorate.testing.Prerequisite;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.UnixDomainSocketAddress;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/// A PostgreSQL server of its own, over an empty database in a folder that goes with it. It listens on a
/// socket in that folder, so no port is taken.
public final class PostgresServer implements AutoCloseable {
    /// The major version that Quorate follows.
    public static final int REFERENCE = 15;

    /// Some generated queries would take it minutes.
    private static final String TIMEOUT = "10s";

    private final Path folder;
    private final Path programs;

    /// 0 until [#listen].
    private int port;

    private String furtherOptions = "";

    /// Variables for the server's programs, as `NAME=value`.
    private List<String> environment = List.of();

    private PostgresServer(Path folder, Path programs) {
        this.programs = programs;
        this.folder = folder;
    }

    public static PostgresServer start() throws IOException, InterruptedException {
        return start(REFERENCE);
    }

    public static PostgresServer start(int major) throws IOException, InterruptedException {
        return start(major, "quorate");
    }

    /// [#connect] needs a role named `quorate`.
    public static PostgresServer start(int major, String superuser)
            throws IOException, InterruptedException {
        PostgresServer server = create(major, superuser);
        server.control("start");
        return server;
    }

    /// Starts a server that has loaded libraries, and so has their settings.
    static PostgresServer startPreloading(String libraries)
            throws IOException, InterruptedException {
        PostgresServer server = create(REFERENCE, "quorate");
        server.furtherOptions = " -c shared_preload_libraries=" + libraries;
        server.control("start");
        return server;
    }

    /// Starts a server whose pgcrypto has Blowfish, CAST5 and DES, which OpenSSL keeps in its legacy provider.
    public static PostgresServer startWithLegacyCiphers(int major)
            throws IOException, InterruptedException {
        PostgresServer server = create(major, "quorate");
        Path configuration =
                Files.writeString(
                        server.folder.resolve("openssl.cnf"),
                        """
                        openssl_conf = start
                        [start]
                        providers = providers
                        [providers]
                        default = active
                        legacy = active
                        [active]
                        activate = 1
                        """);
        server.environment = List.of("OPENSSL_CONF=" + configuration);
        server.control("start");
        return server;
    }

    /// Starts a server that can install pg_cron in the database `postgres`. It needs Debian's
    /// PostgreSQL, which can take an extension from outside of its own folders.
    public static PostgresServer startWithCron() throws IOException, InterruptedException {
        Path library = Prerequisite.PG_CRON.require();
        PostgresServer server = create(REFERENCE, "quorate");
        Path libraries = server.folder.resolve("usr/lib/postgresql/15/lib");
        Path preloaded =
                Files.copy(library, Files.createDirectories(libraries).resolve("pg_cron.so"));
        String scripts = "../../../../share/postgresql/15/extension";
        Path copies = Files.createDirectories(libraries.resolve(scripts).normalize());
        try (DirectoryStream<Path> files =
                Files.newDirectoryStream(library.resolveSibling(scripts), "pg_cron*")) {
            for (Path file : files) {
                Files.copy(file, copies.resolve(file.getFileName()));
            }
        }
        server.furtherOptions =
                " -c extension_destdir=%1$s -c shared_preload_libraries=%2$s -c cron.host=%1$s"
                        .formatted(server.folder, preloaded);
        server.control("start");
        return server;
    }

    /// Starts a copy of Debian's installed PostgreSQL, whose [#extensionFolder] can take more files.
    /// The views of available extensions would not list those of `extension_destdir`.
    static PostgresServer startWithOwnExtensions() throws IOException, InterruptedException {
        PostgresServer original = create(REFERENCE, "quorate");
        Path folder = original.folder;
        String programs = "/usr/lib/postgresql/15";
        runAsOwner(
                "cp", "-RL", "--parents", programs, "/usr/share/postgresql/15", folder.toString());
        PostgresServer server = new PostgresServer(folder, Path.of(folder + programs, "bin"));
        server.control("start");
        return server;
    }

    Path extensionFolder() {
        return folder.resolve("usr/share/postgresql/15/extension");
    }

    private static PostgresServer create(int major, String superuser)
            throws IOException, InterruptedException {
        Path programs = Prerequisite.postgres(major).require();
        PostgresServer server = inFolder(Files.createTempDirectory("quorate-postgres"), programs);
        runAsOwner("cp", "-Rp", template(programs, major, superuser).data(), server.data());
        return server;
    }

    /// Returns a server that never starts, and whose files new servers copy. That takes a tenth of the
    /// CPU time of `initdb`.
    private static synchronized PostgresServer template(Path programs, int major, String superuser)
            throws IOException, InterruptedException {
        String name =
                "quorate-postgres-%d-%s-%d-%d"
                        .formatted(
                                major,
                                superuser,
                                ProcessHandle.current().pid(),
                                ManagementFactory.getRuntimeMXBean().getStartTime());
        Path folder = Path.of(System.getProperty("java.io.tmpdir"), name);
        PostgresServer template = inFolder(Files.createDirectories(folder), programs);
        if (!Files.exists(Path.of(template.data()))) {
            Runtime.getRuntime().addShutdownHook(new Thread(template::deleteFolder));
            template.run(
                    "initdb",
                    "-D",
                    template.data(),
                    "-U",
                    superuser,
                    "-A",
                    "trust",
                    "-E",
                    "UTF8",
                    "--lc-collate=C",
                    "--lc-ctype=C.UTF-8",
                    "-N");
        }
        return template;
    }

    private static PostgresServer inFolder(Path folder, Path programs) throws IOException {
        if (isRoot()) {
            Files.setOwner(
                    folder,
                    folder.getFileSystem()
                            .getUserPrincipalLookupService()
                            .lookupPrincipalByName("nobody"));
        }
        return new PostgresServer(folder, programs);
    }

    /// Restarts the server as after a crash, and returns the port on which it then also takes TCP connections on loopback.
    public int listen() throws IOException, InterruptedException {
        if (port == 0) {
            try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
                port = free.getLocalPort();
            }
        }
        control("restart");
        return port;
    }

    private void control(String action) throws IOException, InterruptedException {
        String options =
                (port == 0 ? "-c listen_addresses=''" : "-c listen_addresses=127.0.0.1 -p " + port)
                        + " -c fsync=off -c timezone=UTC -c jit=off -c wal_level=logical -c statement_timeout="
                        + TIMEOUT
                        + " -c unix_socket_directories="
                        + folder
                        + furtherOptions;
        run(
                "pg_ctl",
                "-D",
                data(),
                "-w",
                "-m",
                "immediate",
                "-l",
                folder.resolve("log").toString(),
                "-o",
                options,
                action);
    }

    /// The path of one of PostgreSQL's programs, such as `pg_dump`.
    public static Path program(String name) {
        return program(REFERENCE, name);
    }

    public static Path program(int major, String name) {
        return Prerequisite.postgres(major).require().resolve(name);
    }

    /// What `--host` takes; the port is the default one.
    public String host() {
        return folder.toString();
    }

    public PostgresConnection connect() throws IOException {
        return new PostgresConnection(folder.resolve(socketName()));
    }

    public PostgresConnection connect(String database) throws IOException {
        return new PostgresConnection(
                UnixDomainSocketAddress.of(folder.resolve(socketName())), database);
    }

    private String socketName() {
        return ".s.PGSQL." + (port == 0 ? 5432 : port);
    }

    private String data() {
        return folder.resolve("data").toString();
    }

    private static boolean isRoot() {
        return System.getProperty("user.name").equals("root");
    }

    private void run(String program, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(environment);
        command.add(programs.resolve(program).toString());
        command.addAll(List.of(arguments));
        runAsOwner("env", command.toArray(String[]::new));
    }

    /// Runs a program as the owner of the servers' folders. PostgreSQL refuses to run as root.
    private static void runAsOwner(String program, String... arguments)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>();
        if (isRoot()) {
            command.addAll(List.of("runuser", "-u", "nobody", "--"));
        }
        command.add(program);
        command.addAll(List.of(arguments));
        Process process =
                new ProcessBuilder(command)
                        .directory(Path.of("/").toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start();
        if (process.waitFor() != 0) {
            throw new IllegalStateException(String.join(" ", command) + " failed");
        }
    }

    @Override
    public void close() {
        try {
            run("pg_ctl", "-D", data(), "-w", "-m", "immediate", "stop");
            deleteFolder();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void deleteFolder() {
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
