package io.quorate.tests.cluster.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.MachineRandom;
import io.quorate.server.backup.BackupJob;
import io.quorate.server.backup.BackupLocation;
import io.quorate.server.backup.JdbcGateways;
import io.quorate.server.backup.JobContext;
import io.quorate.server.backup.RestoreJob;
import io.quorate.server.backup.Retention;
import io.quorate.server.backup.Taken;
import io.quorate.server.backup.encryption.BackupKeys;
import io.quorate.server.backup.format.BackupFiles;
import io.quorate.server.backup.format.Manifest;
import io.quorate.server.backup.format.StoredBackup;
import io.quorate.server.backup.storage.Folder;
import io.quorate.server.backup.storage.S3Address;
import io.quorate.server.backup.storage.S3Credentials;
import io.quorate.server.backup.storage.S3Storage;
import io.quorate.server.cli.QuorateCommand;
import io.quorate.server.node.LocalCluster;
import io.quorate.server.node.NodeFaults;
import io.quorate.testing.LongTier;
import io.quorate.testing.Scaled;
import io.quorate.testing.Tier;
import io.quorate.tests.cluster.Await;
import io.quorate.tests.cluster.GrowingCluster;
import io.quorate.tests.cluster.Sql;
import io.quorate.tools.bank.cluster.FreePorts;
import io.quorate.tools.bank.cluster.NodeProcesses;
import io.quorate.tso.api.Timestamp;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The long tier uses SeaweedFS. The default tier uses S3Proxy, which every machine can install.
@Scaled
final class S3BackupTest {
    private static final String KEY = "5c".repeat(32);
    private static final String FILL =
            """
            CREATE TABLE t (k INT PRIMARY KEY, v TEXT);
            INSERT INTO t SELECT n, md5(n::text) || md5(n || 'a') FROM generate_series(1, 20000) n\
            """;
    private static final String DIGEST = "SELECT sum(hashtext(k || v)) FROM t";
    private static final Map<String, String> CREDENTIALS =
            Map.of(
                    "AWS_ACCESS_KEY_ID", S3Server.KEY_ID,
                    "AWS_SECRET_ACCESS_KEY", S3Server.SECRET);

    private static S3Server server;

    @TempDir private Path directory;
    private FaultyProxy proxy;
    private String prefix;

    @BeforeAll
    static void startServer(@TempDir Path data) throws IOException {
        System.setProperty("aws.disableEc2Metadata", "true");
        server = Tier.isLong() ? S3Server.seaweedFs(data) : S3Server.s3Proxy(data);
    }

    @AfterAll
    static void stopServer() {
        if (server != null) {
            server.close();
        }
    }

    @BeforeEach
    void startProxy() throws IOException {
        proxy = new FaultyProxy(server.port());
        prefix = "tests/" + directory.getFileName();
        Files.writeString(directory.resolve("key"), KEY + "\n");
        Files.write(
                directory.resolve("credentials"),
                CREDENTIALS.entrySet().stream().map(Object::toString).toList());
        for (String secret : List.of("key", "credentials")) {
            Files.setPosixFilePermissions(
                    directory.resolve(secret), PosixFilePermissions.fromString("rw-------"));
        }
    }

    @AfterEach
    void stopProxy() throws IOException {
        proxy.close();
    }

    @Test
    @LongTier
    void brokenTransfersAreRepeatedAndAKilledBackupIsCleanedUp() throws Exception {
        List<Long> digest;
        try (LocalCluster source = start("source")) {
            String url = listen(source);
            Sql.execute(url, FILL);
            proxy.uploadsToCut.set(3);
            assertThat(command("backup", "--url", url))
                    .contains("s3://backups/" + prefix + "/000001-full-");
            assertThat(proxy.uploadsToCut).hasValue(0);

            Sql.execute(url, "UPDATE t SET v = 'changed' WHERE k % 7 = 0");
            proxy.holdsManifests.set(true);
            Process killed = launch(arguments("backup", location(), "--incremental", "--url", url));
            try {
                Await.until("the manifest is sent", () -> proxy.manifestsHeld.get() > 0);
            } finally {
                killed.destroyForcibly().waitFor();
            }
            proxy.holdsManifests.set(false);
            assertThat(server.keys(prefix + "/000002-")).isNotEmpty();
            assertThat(command("restore", "--check"))
                    .containsPattern("000002-incremental-\\w+ is unfinished")
                    .contains("The backups cover");

            Sql.execute(url, "DELETE FROM t WHERE k % 11 = 0");
            proxy.downloadedBytes.set(0);
            assertThat(command("backup", "--incremental", "--retain", "1d", "--url", url))
                    .contains("000003-incremental-");
            assertThat(proxy.downloadedBytes).hasValueLessThan(100_000);
            assertThat(server.keys(prefix + "/000002-")).isEmpty();
            digest = Sql.longs(url, DIGEST);
        }
        try (LocalCluster target = start("target")) {
            String url = listen(target);
            proxy.downloadsToCut.set(3);
            command("restore", "--url", url);
            assertThat(proxy.downloadsToCut).hasValue(0);
            assertThat(Sql.longs(url, DIGEST)).isEqualTo(digest);
        }
        assertACopyInADirectoryIsIntact();
    }

    private void assertACopyInADirectoryIsIntact() throws IOException {
        Path copy = directory.resolve("copy");
        for (String key : server.keys(prefix + "/")) {
            Path file = copy.resolve(key.substring(prefix.length() + 1));
            Files.createDirectories(file.getParent());
            server.client().getObject(request -> request.bucket(S3Server.BUCKET).key(key), file);
        }
        assertThat(
                        GrowingCluster.command(
                                "restore",
                                copy.toString(),
                                "--check",
                                "--backup-key-file",
                                file("key")))
                .containsPattern("000003-incremental-\\w+ is intact");
    }

    @Test
    @LongTier
    void listingsAndDeletionsGoOnOverManyPages() throws IOException {
        try (S3Storage storage = storage(2, CREDENTIALS)) {
            List<Folder> expected = new ArrayList<>();
            for (int count = 0; count < 7; count++) {
                Folder folder =
                        storage.create(
                                count % 3 == 0 ? Folder.Kind.FULL : Folder.Kind.INCREMENTAL,
                                count + 1,
                                count);
                for (int file = 0; file < 5; file++) {
                    storage.write(folder, file + ".data", ByteSlice.utf8("x".repeat(file + 1)));
                }
                expected.add(count == 4 ? folder : storage.finish(folder, ByteSlice.utf8("done")));
            }
            assertThat(storage.folders())
                    .isEqualTo(expected)
                    .map(Folder::number)
                    .containsExactly(1, 2, 3, 4, 5, 6, 7);
            assertThat(storage.folders(4, _ -> true)).isEqualTo(expected.subList(3, 7));
            Folder last = expected.removeLast();
            assertThat(storage.sizes(last)).hasSize(6).containsEntry("4.data", 5L);
            assertThat(storage.read(last, "manifest", 1, 2)).asString().isEqualTo("on");
            assertThatThrownBy(() -> storage.read(last, "none"))
                    .isInstanceOf(NoSuchFileException.class);
            storage.delete(last);
            assertThat(server.keys(prefix + "/")).hasSize(6 * 6 - 1);
            assertThat(storage.folders()).isEqualTo(expected);
        }
        try (S3Storage storage = storage(1_000, CREDENTIALS)) {
            Folder large = storage.create(Folder.Kind.FULL, 7, 1);
            for (int file = 0; file < 1_010; file++) {
                storage.write(large, file + ".data", ByteSlice.utf8("x"));
            }
            assertThat(storage.sizes(large)).hasSize(1_010);
            storage.delete(large);
            assertThat(server.keys(prefix + "/" + large.name())).isEmpty();
        }
    }

    @Test
    @LongTier
    void anOvertakenBackupFailsAndExpiredOnesAreDeleted() throws Exception {
        try (LocalCluster source = start("source");
                BackupLocation location =
                        new BackupLocation(storage(2, CREDENTIALS), BackupKeys.NONE)) {
            String url = listen(source);
            Sql.execute(url, "CREATE TABLE t AS SELECT 1");
            Runnable other = () -> backUp(url, location, 3, _ -> {});
            assertThatThrownBy(() -> backUp(url, location, 5, _ -> other.run()))
                    .hasMessageContaining("finished while this one ran");
            assertThat(server.keys(prefix + "/"))
                    .isNotEmpty()
                    .allMatch(key -> key.contains("/000001-full-0000000000000003/"));

            backUp(url, location, 7, _ -> {});
            backUp(url, location, 9, _ -> {});
            Retention.apply(context(url, _ -> {}), location, Duration.ofMillis(1));
            assertThat(server.keys(prefix + "/000001-")).isEmpty();
            RestoreJob restore = new RestoreJob(context(url, _ -> {}), location, false);
            restore.check(null);

            String lost = server.keys(prefix + "/000003-").getFirst();
            server.client().deleteObject(request -> request.bucket(S3Server.BUCKET).key(lost));
            assertThatThrownBy(() -> restore.check(null))
                    .hasMessageEndingWith(lost + " is missing");
            assertThatThrownBy(() ->
                            new BackupJob(context(url, _ -> {}), location, 11)
                                    .run(true, Duration.ZERO))
                    .hasMessageEndingWith(lost + " is missing");
        }
    }

    @Test
    void aTurnAfterAThousandBackupsMakesAtMostTenRequestsBesidesItsFiles() throws Exception {
        try (LocalCluster source = start("source")) {
            String url = listen(source);
            Sql.execute(url, "CREATE TABLE t AS SELECT 1 AS n");
            Taken first = turn(url, Taken.NONE, 3);
            Taken newest;
            try (S3Storage storage = storage(1_000, CREDENTIALS)) {
                StoredBackup full =
                        StoredBackup.open(storage, BackupKeys.NONE, storage.folders().getFirst());
                Taken second = turn(url, first, 5);
                newest = moveBehindEmptyBackups(storage, full.manifest(), second);
            }
            Sql.execute(url, "INSERT INTO t VALUES (2)");
            proxy.requests.clear();
            assertThat(turn(url, newest, 7).folder()).startsWith("001001-incremental");
            assertThat(proxy.requests).anyMatch(request -> request.endsWith(".data"));
            assertThat(proxy.requests)
                    .filteredOn(request -> !request.endsWith(".data"))
                    .hasSizeLessThanOrEqualTo(10);
        }
    }

    /// Makes a backup without files the thousandth of its chain.
    private static Taken moveBehindEmptyBackups(S3Storage storage, Manifest full, Taken last)
            throws IOException {
        storage.delete(Folder.named(last.folder()));
        long parent = full.id();
        Folder folder = null;
        for (int number = 2; number <= 1_000; number++) {
            long id = number == 1_000 ? last.id() : 1_000 + number;
            Timestamp at = number == 1_000 ? last.at() : full.at();
            folder = storage.create(Folder.Kind.INCREMENTAL, number, id);
            StoredBackup.finish(
                    new BackupFiles(storage, folder, full.format(), null),
                    new Manifest(
                            full.format(),
                            id,
                            parent,
                            full.at(),
                            at,
                            full.nextId(),
                            List.of(),
                            null,
                            full.cluster()),
                    new MachineRandom());
            parent = id;
        }
        return new Taken(last.id(), last.at(), folder.name());
    }

    /// With a new client, as a schedule opens one.
    private Taken turn(String url, Taken previous, long id) throws IOException {
        List<Taken> taken = new ArrayList<>();
        try (BackupLocation location =
                new BackupLocation(storage(1_000, CREDENTIALS), BackupKeys.NONE)) {
            new BackupJob(context(url, _ -> {}), location, id)
                    .turn(previous, Duration.ofHours(1), Duration.ofDays(1), taken::add, _ -> {});
        }
        return taken.getLast();
    }

    @Test
    @LongTier
    void refusedCredentialsAreNotRepeated() {
        Map<String, String> wrong =
                Map.of("AWS_ACCESS_KEY_ID", S3Server.KEY_ID, "AWS_SECRET_ACCESS_KEY", "hunter2");
        try (S3Storage storage = storage(2, wrong)) {
            assertThatThrownBy(storage::folders)
                    .hasMessageContainingAll("cannot list s3://backups/" + prefix, "HTTP 403")
                    .hasMessageNotContainingAny("hunter2", S3Server.KEY_ID)
                    .hasNoCause();
        }
    }

    @Test
    @LongTier
    void aNodeBacksUpOnItsScheduleAndLogsNoSecret() throws Exception {
        int port = FreePorts.take(1).getFirst();
        String url = "jdbc:postgresql://127.0.0.1:" + port + "/quorate?user=quorate";
        List<String> arguments =
                arguments(
                        "start",
                        "--nodes=1",
                        "--no-http",
                        "--pg-port=" + port,
                        "--data",
                        file("data"),
                        "--backup-to",
                        location());
        // The credentials come from the environment here.
        arguments.removeIf(word -> word.startsWith("--s3-credentials-file"));
        Process node = launch(arguments);
        try {
            Await.until(
                    "a backup is taken", () -> metric(url, "backups_total").equals(List.of(1L)));
            assertThat(metric(url, "backup_failures_total")).containsExactly(0L);
            assertThat(metric(url, "backup_age_seconds")).hasSize(1);
            Await.until(
                    "the status has the recovery point",
                    () ->
                            GrowingCluster.command("status", "--json", "--url", url)
                                    .matches("(?s).*backup_age_seconds\" : \\d.*"));
            node.destroy();
            Await.until("the node stops", () -> !node.isAlive());
        } finally {
            node.destroyForcibly().waitFor();
        }
        assertThat(command("restore", "--check")).containsPattern("000001-full-\\w+ is intact");
        assertThat(Files.readString(directory.resolve("log")))
                .contains("is complete", "node stopped")
                .containsPattern("the nodes ran (\\d+) of \\1 tasks")
                .doesNotContain(KEY, S3Server.KEY_ID, S3Server.SECRET, "ERROR");
    }

    @Test
    void nodesThatHaveTheLocationWriteAndReadForTheCommands() throws Exception {
        int port = FreePorts.take(1).getFirst();
        String url = "jdbc:postgresql://127.0.0.1:" + port + "/quorate?user=quorate";
        Process node =
                launch(
                        arguments(
                                "start",
                                "--nodes=1",
                                "--no-http",
                                "--pg-port=" + port,
                                "--data",
                                file("data"),
                                "--backup-storage",
                                location()));
        try {
            Await.until("the node is up", () -> !Sql.longs(url, "SELECT 1").isEmpty());
            Sql.execute(url, FILL);
            List<Long> digest = Sql.longs(url, DIGEST);
            String distributed = "the nodes ran (\\d+) of \\1 tasks";
            assertThat(command("backup", "--url", url)).containsPattern(distributed);
            Sql.execute(url, "DROP TABLE t");
            assertThat(command("restore", "--database=quorate", "--table=t", "--url", url))
                    .containsPattern(distributed);
            assertThat(Sql.longs(url, DIGEST)).isEqualTo(digest);
        } finally {
            node.destroyForcibly().waitFor();
        }
    }

    private static List<Long> metric(String url, String name) throws SQLException {
        return Sql.longs(
                url,
                "SELECT value FROM quorate_internal.metrics WHERE name = 'quorate_server_"
                        + name
                        + "'");
    }

    /// @param whenBegun runs once the backup has its folder and timestamp
    private static void backUp(
            String url, BackupLocation location, long id, Consumer<String> whenBegun) {
        Consumer<String> output =
                line -> {
                    if (line.startsWith("full backup at")) {
                        whenBegun.accept(line);
                    }
                };
        try {
            new BackupJob(context(url, output), location, id).run(false, Duration.ofHours(1));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private static JobContext context(String url, Consumer<String> output) {
        return JobContext.standard(new JdbcGateways(List.of(url)), 2, output);
    }

    private S3Storage storage(int pageKeys, Map<String, String> credentials) {
        return new S3Storage(
                S3Address.parse(location(), proxy.endpoint(), S3Server.REGION, true),
                S3Credentials.of(credentials),
                pageKeys);
    }

    private String location() {
        return "s3://" + S3Server.BUCKET + "/" + prefix;
    }

    private String file(String name) {
        return directory.resolve(name).toString();
    }

    private List<String> arguments(String... words) {
        List<String> arguments = new ArrayList<>(List.of(words));
        arguments.add("--s3-endpoint=" + proxy.endpoint());
        arguments.add("--s3-region=" + S3Server.REGION);
        arguments.add("--s3-credentials-file=" + file("credentials"));
        arguments.add("--backup-key-file=" + file("key"));
        return arguments;
    }

    private String command(String... words) {
        List<String> arguments = arguments(words);
        arguments.add(location());
        return GrowingCluster.command(arguments.toArray(String[]::new));
    }

    private Process launch(List<String> arguments) throws IOException {
        ProcessBuilder builder =
                new ProcessBuilder(
                        NodeProcesses.commandLine(QuorateCommand.class.getName(), arguments));
        builder.environment().keySet().removeIf(name -> name.matches("(AWS|QUORATE)_.*"));
        builder.environment().putAll(CREDENTIALS);
        builder.environment().put("AWS_EC2_METADATA_DISABLED", "true");
        builder.environment().put("QUORATE_LOG", "debug");
        return builder.redirectErrorStream(true)
                .redirectOutput(directory.resolve("log").toFile())
                .start();
    }

    private LocalCluster start(String name) {
        return LocalCluster.start(
                1,
                directory.resolve(name),
                1,
                NodeFaults.NONE,
                (node, reason, cause) -> {
                    throw new AssertionError(node + " halted: " + reason, cause);
                });
    }

    private static String listen(LocalCluster cluster) {
        return "jdbc:postgresql://127.0.0.1:"
                + cluster.listen("127.0.0.1", 0, false).getFirst()
                + "/quorate?user=quorate";
    }
}
