package io.quorate.tests.sim.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.common.codec.VersionRange;
import io.quorate.common.version.ClusterFeature;
import io.quorate.server.backup.BackupLocation;
import io.quorate.server.backup.encryption.BackupKeys;
import io.quorate.server.backup.storage.DirectoryStorage;
import io.quorate.tso.api.Timestamp;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A location holds the backups of one cluster, under keys that its writer has.
final class BackupLocationTest {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final String FILL =
            "CREATE TABLE t AS SELECT 1 AS x; CREATE TABLE u AS SELECT 2";
    private static final String FOREIGN = "is not from this cluster";

    /// A cluster whose backups do not name it.
    private static final VersionRange UNNAMED =
            new VersionRange(
                    VersionRange.SUPPORTED.oldest(), ClusterFeature.BACKUP_ORIGIN.since() - 1);

    @TempDir private Path directory = Path.of("");
    @TempDir private Path elsewhere = Path.of("");

    @Test
    void anotherClusterIsRefusedAlsoAfterItsRestore() {
        with(
                new BackupCluster(1, 0),
                source -> {
                    source.sql(FILL);
                    source.backup(directory, false, HOUR);
                });
        with(
                new BackupCluster(2, 1),
                target -> {
                    assertRefused(target, FOREIGN);
                    target.restore(directory, null);
                    assertRefused(target, FOREIGN);
                    target.backup(elsewhere, false, HOUR);
                    target.backup(elsewhere, false, HOUR);
                });
    }

    @Test
    void aMissingOrWrongKeyIsRefused() throws IOException {
        BackupKeys first = keys("0f");
        BackupKeys second = keys("a7");
        BackupKeys both = keys("a7", "0f");
        with(
                new BackupCluster(1, 0),
                cluster -> {
                    cluster.backup(directory, false, HOUR);
                    use(cluster, first).backup(directory, false, HOUR);
                    assertRefused(use(cluster, BackupKeys.NONE), "give its key");
                    assertRefused(use(cluster, second), "a key that is not in");
                    use(cluster, both).backup(directory, false, HOUR);
                    use(cluster, second).backup(directory, false, HOUR);
                });
    }

    @Test
    void aRestoreDoesNotChooseBetweenClustersThatTheirBackupsDoNotName() throws IOException {
        List<Timestamp> times = new ArrayList<>();
        with(
                new BackupCluster(1, 0, UNNAMED),
                source -> {
                    source.sql(FILL);
                    times.add(source.backup(directory, false, HOUR));
                });
        with(
                new BackupCluster(2, 1, UNNAMED),
                empty -> {
                    empty.backup(elsewhere, false, HOUR);
                    assertRefused(empty, FOREIGN);
                });
        Files.move(elsewhere.resolve("000001-full"), directory.resolve("000002-full"));
        with(
                new BackupCluster(3, 2),
                target -> {
                    assertThatThrownBy(() -> target.restore(directory, null))
                            .hasMessageContaining("more than one cluster");
                    target.restore(directory, times.getFirst());
                    assertThat(target.sql("TABLE t")).containsExactly("1");
                });
    }

    /// Both kinds of backup fail, and leave the location as it is.
    private void assertRefused(BackupCluster cluster, String message) {
        List<Path> before = files();
        for (boolean isIncremental : List.of(false, true)) {
            assertThatThrownBy(() -> cluster.backup(directory, isIncremental, HOUR))
                    .hasMessageContaining(message);
        }
        assertThat(files()).isEqualTo(before);
    }

    private BackupCluster use(BackupCluster cluster, BackupKeys keys) {
        cluster.bucket = _ -> new BackupLocation(new DirectoryStorage(directory), keys);
        return cluster;
    }

    private BackupKeys keys(String... bytes) throws IOException {
        return BackupKeys.read(
                Files.write(
                        elsewhere.resolve("keys"),
                        Stream.of(bytes).map(each -> each.repeat(32)).toList()));
    }

    private List<Path> files() {
        try (Stream<Path> all = Files.walk(directory)) {
            return all.sorted().toList();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private static void with(BackupCluster cluster, Consumer<BackupCluster> script) {
        try (cluster) {
            cluster.client(() -> {
                script.accept(cluster);
                return true;
            });
        }
    }
}
