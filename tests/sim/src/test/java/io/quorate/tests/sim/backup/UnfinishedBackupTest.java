package io.quorate.tests.sim.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.server.backup.BackupLocation;
import io.quorate.server.backup.Taken;
import io.quorate.server.backup.encryption.BackupKeys;
import io.quorate.server.backup.storage.BackupStorage;
import io.quorate.server.backup.storage.Folder;
import io.quorate.sql.internal.PartialRestore;
import io.quorate.tso.api.Timestamp;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// In a bucket, neither an unfinished backup nor one that has lost its manifest has a manifest. A
/// restore without a time passes over only the first kind.
final class UnfinishedBackupTest {
    private static final Duration HOUR = Duration.ofHours(1);

    @TempDir private Path directory = Path.of("");

    @Test
    void aRestoreTakesTheNewestFinishedBackupAndNamesTheLaterOne() {
        BackupSimTest.with(
                0,
                cluster -> {
                    Timestamp finished = takeTwoBackups(cluster);
                    cluster.sql("UPDATE t SET v = 3");
                    interruptBackup(cluster);
                    String warning =
                            "warning: using the newest finished backup, of %s, since %s is unfinished"
                                    .formatted(Instant.ofEpochMilli(finished.millis()), path(2));

                    cluster.coverage(directory, null);
                    assertThat(cluster.output).anyMatch(line -> line.startsWith(warning));
                    cluster.output.clear();
                    cluster.restorePart(
                            directory,
                            null,
                            new PartialRestore.Selection("quorate", "t", "u", null));
                    assertThat(cluster.output).anyMatch(line -> line.startsWith(warning));
                    assertThat(cluster.sql("TABLE u")).containsExactly("2");

                    // As a copy of the bucket in a directory.
                    cluster.bucket = null;
                    cluster.output.clear();
                    cluster.coverage(directory, null);
                    assertThat(cluster.output).anyMatch(line -> line.startsWith(warning));
                });
    }

    @Test
    void aLostOrDamagedManifestIsNotPassedOver() {
        BackupSimTest.with(
                0,
                cluster -> {
                    takeTwoBackups(cluster);
                    Path manifest = path(1).resolve("manifest");
                    byte[] whole = Files.readAllBytes(manifest);
                    for (boolean hasLaterBackup : List.of(false, true)) {
                        if (hasLaterBackup) {
                            interruptBackup(cluster);
                        }
                        Files.write(manifest, new byte[whole.length]);
                        assertThatThrownBy(() -> cluster.coverage(directory, null))
                                .hasMessageContaining("unusable backup: " + manifest);
                        Files.delete(manifest);
                        assertThatThrownBy(() -> cluster.coverage(directory, null))
                                .hasMessageContaining(manifest + " is missing");
                        Files.write(manifest, whole);
                    }
                });
    }

    @Test
    void aBackupThatFinishesAfterTheListingHasNotLostItsManifest() {
        BackupSimTest.with(
                0,
                cluster -> {
                    takeTwoBackups(cluster);
                    Path manifest = path(1).resolve("manifest");
                    Path aside = Files.move(manifest, directory.resolve("aside"));
                    use(
                            cluster,
                            new UnlockedStorage(directory, (_, _) -> {}) {
                                @Override
                                public List<Folder> folders(int from, Predicate<Folder> isWanted)
                                        throws IOException {
                                    List<Folder> listed = super.folders(from, isWanted);
                                    if (Files.exists(aside)) {
                                        Files.move(aside, manifest);
                                    }
                                    return listed;
                                }
                            });
                    cluster.coverage(directory, null);
                    assertThat(cluster.output).anyMatch(line -> line.contains("is unfinished"));
                });
    }

    /// The full backup is later than the whole sequence.
    @Test
    void aConcurrentFullBackupWithoutAUsableManifestIsNamed() {
        BackupSimTest.with(
                0,
                cluster -> {
                    Timestamp newest = takeTwoBackups(cluster);
                    cluster.takeConcurrentFull(
                            directory, new Taken(1, newest, "000002-incremental"));
                    Path manifest = path(1).resolve("manifest");
                    assertThat(manifest.toString()).contains("concurrent-full");
                    String warning = "warning: passing over an unusable backup: " + manifest;

                    Files.write(manifest, new byte[100]);
                    cluster.coverage(directory, null);
                    assertThat(cluster.output).anyMatch(line -> line.startsWith(warning));
                    Files.delete(manifest);
                    cluster.coverage(directory, null);
                    assertThat(cluster.output).contains(warning + " is missing");
                });
    }

    @Test
    void aLaterConcurrentFullBackupWithAnotherKeyIsNotPassedOver(@TempDir Path elsewhere) {
        BackupSimTest.with(
                0,
                cluster -> {
                    Timestamp newest = takeTwoBackups(cluster);
                    BackupKeys keys =
                            BackupKeys.read(
                                    Files.writeString(elsewhere.resolve("key"), "ab".repeat(32)));
                    cluster.bucket = _ -> new BackupLocation(bucket(), keys);
                    cluster.takeConcurrentFull(
                            directory, new Taken(2, newest, "000002-incremental"));
                    String full = path(1).toString();
                    assertThat(full).contains("concurrent-full");

                    use(cluster, bucket());
                    assertThatThrownBy(() -> cluster.coverage(directory, null))
                            .hasMessageContainingAll(full, "encrypted");
                    cluster.coverage(directory, newest);
                });
    }

    @Test
    void anUnfinishedConcurrentFullBackupIsNamedWhileItIsTheLatest() {
        BackupSimTest.with(
                0,
                cluster -> {
                    Timestamp newest = takeTwoBackups(cluster);
                    interrupt(
                            cluster,
                            () ->
                                    cluster.takeConcurrentFull(
                                            directory, new Taken(2, newest, "000002-incremental")));
                    String warning = path(1) + " is unfinished";
                    assertThat(warning).contains("concurrent-full");

                    cluster.coverage(directory, null);
                    assertThat(cluster.output).anyMatch(line -> line.contains(warning));

                    cluster.backup(directory, true, HOUR);
                    cluster.output.clear();
                    cluster.coverage(directory, null);
                    assertThat(cluster.output).noneMatch(line -> line.contains("warning"));
                });
    }

    /// Returns the timestamp of the second backup.
    private Timestamp takeTwoBackups(BackupCluster cluster) {
        use(cluster, bucket());
        cluster.sql("CREATE TABLE t AS SELECT 1 AS v");
        cluster.backup(directory, false, HOUR);
        cluster.sql("UPDATE t SET v = 2");
        return cluster.backup(directory, true, HOUR);
    }

    private void interruptBackup(BackupCluster cluster) {
        interrupt(cluster, () -> cluster.backup(directory, true, HOUR));
    }

    /// Leaves all files of a backup but its manifest.
    private void interrupt(BackupCluster cluster, Runnable backup) {
        use(
                cluster,
                new UnlockedStorage(directory, (_, _) -> {}) {
                    @Override
                    public Folder finish(Folder folder, ByteSlice manifest) throws IOException {
                        throw new IOException("interrupted");
                    }
                });
        assertThatThrownBy(backup::run).hasMessageEndingWith("interrupted");
        use(cluster, bucket());
    }

    private Path path(int position) throws IOException {
        return directory.resolve(bucket().folders().get(position).name());
    }

    private BackupStorage bucket() {
        return new UnlockedStorage(directory, (_, _) -> {});
    }

    private static void use(BackupCluster cluster, BackupStorage storage) {
        cluster.bucket = _ -> new BackupLocation(storage, BackupKeys.NONE);
    }
}
