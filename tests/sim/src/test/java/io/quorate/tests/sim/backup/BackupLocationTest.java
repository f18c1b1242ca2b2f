package io.quorate.tests.sim.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.common.codec.VersionRange;
import io.quorate.common.version.ClusterFeature;
import io.quorate.server.backup.BackupLocation;
import io.quorate.server.backup.encryption.BackupKeys;
import io.quorate.server.backup.storage.DirectoryStorage;
import io.quorate.tests.sim.Cluster;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

    @ParameterizedTest
    @ValueSource(strings = {"SELECT 1", FILL + "; CREATE TABLE v (x serial PRIMARY KEY)"})
    void aRestoreDoesNotChooseBetweenClustersThatTheirBackupsDoNotName(String otherScript)
            throws IOException {
        List<Timestamp> times = new ArrayList<>();
        with(
                new BackupCluster(1, 0, UNNAMED),
                source -> {
                    source.sql(FILL);
                    times.add(source.backup(directory, false, HOUR));
                });
        with(
                new BackupCluster(2, 1, UNNAMED),
                other -> {
                    other.sql(otherScript);
                    other.backup(elsewhere, false, HOUR);
                    assertRefused(other, FOREIGN);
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

    @Test
    void backupsThatDoNotNameTheirClusterStillExpireAfterAWeek() {
        try (BackupCluster cluster = new BackupCluster(1, 0, UNNAMED)) {
            cluster.client(() -> cluster.backup(directory, false, Duration.ZERO));
            cluster.client(() -> cluster.backup(directory, false, Duration.ZERO));
            Cluster.NODES.forEach(node -> cluster.nodes().restartAs(node, VersionRange.SUPPORTED));
            assertThat(cluster.world.runUntil(cluster.nodes()::isOpen, HOUR)).isTrue();
            for (int week = 0; week < 2; week++) {
                Cluster.NODES.forEach(node ->
                        cluster.world
                                .machine(node)
                                .clock()
                                .jumpMillis(Duration.ofDays(8).toMillis()));
                cluster.client(() -> {
                    cluster.sleep(Duration.ofSeconds(10));
                    return cluster.backup(directory, false, Duration.ZERO);
                });
            }
            cluster.client(() -> {
                assertThatCode(() -> cluster.retain(directory, Duration.ofMillis(1)))
                        .doesNotThrowAnyException();
                return true;
            });
            assertThat(directory.resolve("000001-full")).doesNotExist();
            assertThat(directory.resolve("000002-full")).doesNotExist();
        }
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
