package io.quorate.server.cli;

import io.quorate.common.env.Disk;
import io.quorate.common.env.MachineDisk;
import io.quorate.common.env.PrivateFiles;
import io.quorate.server.cli.admin.ClusterOptions;
import io.quorate.server.cli.admin.ConnectionUrl;
import io.quorate.server.cli.shell.Script;
import io.quorate.server.cli.shell.Shell;
import io.quorate.server.node.ClusterPostgresVersion;
import io.quorate.server.node.LocalCluster;
import io.quorate.server.node.QuorateNode;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.commons.io.file.PathUtils;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// What `quorate start` does to a new cluster before any client can connect.
///
/// The cluster is built in the subdirectory `preparing`, on private ports. When all scripts have
/// succeeded and its nodes have stopped, one rename to `prepared` commits it, and the nodes'
/// directories move up into the data directory. The next start deletes a `preparing` that a crash
/// has left, and finishes the move out of a `prepared`.
final class Preparation {
    private static final String PREPARING = "preparing";
    private static final String PREPARED = "prepared";
    private static final String LOCK = "preparation.lock";
    private static final int NAME_BYTES_MAX = 63;

    @Option(
            names = "--postgres-version",
            paramLabel = "N",
            description =
                    "the version of PostgreSQL, 15 or 18, that all databases of a new cluster have (default: 15)")
    private @Nullable Integer postgresVersion;

    @Option(
            names = "--database",
            paramLabel = "NAME",
            description = "create this database in a new cluster")
    private String database = ConnectionUrl.DEFAULT_NAME;

    @Option(
            names = "--init-scripts",
            paramLabel = "PATH",
            split = ",",
            description =
                    "run these SQL files, or the .sql files of these directories, in that database of a new cluster")
    private List<Path> scriptPaths = new ArrayList<>();

    /// Checks the options before anything is changed.
    void check() {
        if (postgresVersion != null) {
            ClusterPostgresVersion.check(postgresVersion);
        }
        if (database.isEmpty()
                || database.getBytes(StandardCharsets.UTF_8).length > NAME_BYTES_MAX) {
            throw new IllegalStateException(
                    "--database is a name of 1 to " + NAME_BYTES_MAX + " bytes");
        }
    }

    /// Cleans up after an interrupted preparation, and then prepares a cluster if `data` has none.
    ///
    /// @param opener starts the nodes in a directory
    void run(Path data, Function<Path, LocalCluster> opener, Lifetime lifetime, PrintWriter err)
            throws IOException, SQLException {
        Disk disk = new MachineDisk(data);
        boolean hasContent = !isInitial(database) || !scriptPaths.isEmpty();
        boolean isUnfinished = isLeftOver(data, PREPARING) || isLeftOver(data, PREPARED);
        if (!hasContent && postgresVersion == null && !isUnfinished) {
            return;
        }
        boolean isNew = !holdsNodes(disk) && !isLeftOver(data, PREPARED);
        if (!isNew && hasContent) {
            err.println(
                    "quorate: "
                            + data
                            + " holds a cluster already, so no database is created and no script runs");
            err.flush();
        }
        List<Script> scripts = isNew ? scripts() : List.of();
        boolean isWanted =
                isNew && (postgresVersion != null || !scripts.isEmpty() || !isInitial(database));
        if (!isWanted && !isUnfinished) {
            return;
        }
        for (String name : List.of(PREPARING, PREPARED)) {
            if (disk.exists(name) && !isLeftOver(data, name)) {
                throw new IllegalStateException(
                        data
                                + " holds other files named "
                                + name
                                + "; move them, or choose another --data");
            }
        }
        PrivateFiles.createDirectory(data);
        try (Closeable _ = disk.lock(LOCK)) {
            discard(data.resolve(PREPARING));
            // Another process may have prepared the cluster before this one got the lock.
            isWanted &= !holdsNodes(disk) && !disk.exists(PREPARED);
            if (isWanted) {
                try {
                    build(
                            lifetime.startNew(() -> opener.apply(data.resolve(PREPARING))),
                            scripts,
                            err);
                    disk.rename(PREPARING, PREPARED);
                    disk.syncDirectory("");
                } finally {
                    // After a signal, a temporary directory is being deleted as a whole.
                    if (!lifetime.isClosed()) {
                        discard(data.resolve(PREPARING));
                    }
                }
            }
            if (disk.exists(PREPARED)) {
                for (String node : disk.list(PREPARED)) {
                    disk.rename(PREPARED + "/" + node, node);
                }
                disk.syncDirectory(PREPARED);
                Files.delete(data.resolve(PREPARED));
            }
        }
    }

    /// Throws if the running cluster has another version than the options name.
    void checkVersion(QuorateNode node) {
        if (postgresVersion != null) {
            node.postgresVersion().require(postgresVersion);
        }
    }

    /// The name of the database as a URL has it.
    String encodedDatabase() {
        return encoded(database);
    }

    /// Fills a new cluster, and stops it.
    private void build(LocalCluster cluster, List<Script> scripts, PrintWriter err)
            throws SQLException {
        try (cluster) {
            if (!SecurityOptions.password().isEmpty()) {
                cluster.nodes()
                        .forEach(
                                node -> node.setInitialPassword(SecurityOptions.password(), false));
            }
            String server =
                    "postgresql://127.0.0.1:"
                            + cluster.listen("127.0.0.1", 0, false).getFirst()
                            + "/";
            cluster.nodes().forEach(Running::awaitReady);
            if (postgresVersion != null) {
                cluster.nodes().getFirst().postgresVersion().initialize(postgresVersion);
            }
            if (!isInitial(database)) {
                String create = "CREATE DATABASE \"" + database.replace("\"", "\"\"") + "\"";
                runScript(
                        server + ConnectionUrl.DEFAULT_NAME,
                        new Script("--database", create, null),
                        err);
            }
            for (Script script : scripts) {
                err.println("quorate: running " + script.name());
                err.flush();
                runScript(server + encodedDatabase(), script, err);
            }
        }
    }

    /// Each script has its own session, since a dump changes the settings of its session.
    private static void runScript(String database, Script script, PrintWriter err)
            throws SQLException {
        // These override the variables that the environment may have for other servers.
        String url =
                database
                        + "?sslmode=disable&channel_binding=disable&password="
                        + encoded(SecurityOptions.password());
        PrintStream results =
                new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
        try (Shell shell = new Shell(() -> ClusterOptions.connectForUser(url, ""), results, err)) {
            if (!shell.runAll(List.of(script))) {
                throw new IllegalStateException(
                        script.name() + " failed, so no cluster was created");
            }
        }
    }

    private List<Script> scripts() throws IOException {
        List<Script> scripts = new ArrayList<>();
        for (Path path : scriptPaths) {
            for (Path file : Files.isDirectory(path) ? scriptsIn(path) : List.of(path)) {
                scripts.add(Script.read(file));
            }
        }
        return scripts;
    }

    /// Refuses the other files that PostgreSQL's image would run, and ignores the rest.
    private static List<Path> scriptsIn(Path directory) throws IOException {
        List<Path> scripts = new ArrayList<>();
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.sorted().toList()) {
                String name = String.valueOf(file.getFileName());
                if (name.matches("(?i)[^.].*\\.sql")) {
                    scripts.add(file);
                } else if (name.matches("(?i)[^.].*\\.(sh|sql\\.(gz|xz|zst))")) {
                    throw new IllegalStateException(
                            file + " cannot be run; --init-scripts takes only plain .sql files");
                }
            }
        }
        return scripts;
    }

    private static boolean isInitial(String database) {
        return List.of(ConnectionUrl.DEFAULT_NAME, "postgres", "template1").contains(database);
    }

    /// Whether a preparation has left this subdirectory, which then holds nothing but nodes.
    private static boolean isLeftOver(Path data, String name) throws IOException {
        Path directory = data.resolve(name);
        if (!Files.exists(data.resolve(LOCK))
                || !Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
            return false;
        }
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.allMatch(entry -> String.valueOf(entry.getFileName()).matches("n\\d+"));
        }
    }

    private static boolean holdsNodes(Disk disk) throws IOException {
        return disk.exists("raft")
                || disk.list("").stream()
                        .anyMatch(name -> name.matches("n\\d+") && disk.exists(name + "/raft"));
    }

    private static void discard(Path directory) throws IOException {
        if (Files.exists(directory)) {
            PathUtils.deleteDirectory(directory);
        }
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }
}
