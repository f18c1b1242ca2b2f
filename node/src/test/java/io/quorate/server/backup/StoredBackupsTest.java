package io.quorate.server.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.VersionPage;
import io.quorate.server.backup.encryption.BackupKeys;
import io.quorate.server.backup.storage.DirectoryStorage;
import io.quorate.server.backup.storage.Folder;
import io.quorate.tso.api.Timestamp;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Encryption and retention, on backups that are written without a cluster.
final class StoredBackupsTest {
    private static final String OLD_KEY = "0f".repeat(32);
    private static final String NEW_KEY = "A7".repeat(32);
    private static final String ROW = "a row that must stay secret";

    @TempDir private Path root;
    private long lastId;

    @Test
    void encryptedPagesAreReadWithAnyListedKeyAndOnlyWithIt() throws IOException {
        StoredBackup backup = write(location(OLD_KEY), null, 1, 9);
        Folder folder = backup.files().folder();
        assertThat(backup.manifest().files()).hasSizeBetween(2, 8);
        assertThat(keysOf(StoredBackup.open(location(NEW_KEY, "# old", "", OLD_KEY), folder)))
                .hasSize(9)
                .isSorted()
                .allMatch(key -> key.startsWith(ROW));
        assertThat(Files.readString(file(backup, "manifest"), StandardCharsets.ISO_8859_1))
                .doesNotContain(ROW);
        assertThatThrownBy(() -> StoredBackup.open(location(NEW_KEY), folder))
                .hasMessageEndingWith("is encrypted with a key that is not in --backup-key-file");
        assertThatThrownBy(() -> StoredBackup.open(location(), folder))
                .hasMessageContaining("is encrypted; give its key");

        StoredBackup plain = write(location(), null, 2, 9);
        assertThat(Files.readString(file(plain, "manifest"), StandardCharsets.ISO_8859_1))
                .contains(ROW);
        assertThatThrownBy(() -> StoredBackup.open(location(OLD_KEY), plain.files().folder()))
                .hasMessageContaining("is not encrypted");
    }

    @Test
    void equalPagesAreStoredDifferentlyAndDecryptOnlyInTheirPlace() throws IOException {
        BackupDirectory directory = new BackupDirectory(location(OLD_KEY));
        BackupFiles one = directory.create(true, 1);
        BackupFiles other = directory.create(true, 1);
        ByteSlice page = ByteSlice.utf8(ROW);
        ByteSlice stored = one.encrypt(1, 5, page);
        assertThat(
                        List.of(
                                stored,
                                one.encrypt(2, 5, page),
                                one.encrypt(1, 6, page),
                                other.encrypt(1, 5, page)))
                .doesNotHaveDuplicates();
        assertThat(one.decrypt(1, 5, stored)).isEqualTo(page);
        assertThat(one.decrypt(2, 5, stored)).isNull();
        assertThat(one.decrypt(1, 6, stored)).isNull();
        assertThat(other.decrypt(1, 5, stored)).isNull();
    }

    @Test
    void noAlteredByteOfAnEncryptedManifestPassesEvenWithARightChecksum() throws IOException {
        BackupLocation location = location(OLD_KEY);
        StoredBackup backup = write(location, null, 1, 1);
        Path file = file(backup, "manifest");
        byte[] whole = Files.readAllBytes(file);
        int end = whole.length - Integer.BYTES;
        for (int position = 0; position < end; position++) {
            byte[] altered = whole.clone();
            altered[position] ^= 0x10;
            ByteBuffer.wrap(altered).putInt(end, DataFile.checksum(altered, end));
            Files.write(file, altered);
            assertThatThrownBy(() -> StoredBackup.open(location, backup.files().folder()))
                    .hasMessageContaining(backup.path());
        }
    }

    /// Parents are not always the previous backup, as when two ran at once.
    @Test
    void retentionKeepsExactlyWhatRecentRestoresNeed() throws IOException {
        for (int seed = 0; seed < (Boolean.getBoolean("quorate.full") ? 100 : 3); seed++) {
            Random random = new Random(seed);
            BackupLocation location =
                    BackupLocation.of(Files.createDirectory(root.resolve("seed-" + seed)));
            List<StoredBackup> all = new ArrayList<>();
            Map<StoredBackup, StoredBackup> parents = new HashMap<>();
            int minute = 0;
            for (int count = 0; count < 10; count++) {
                minute += 1 + random.nextInt(5);
                StoredBackup parent =
                        count == 0 || random.nextInt(3) == 0
                                ? null
                                : all.get(Math.max(0, count - 1 - random.nextInt(4) / 3));
                all.add(write(location, parent, minute, 0));
                parents.put(all.getLast(), parent);
            }
            Duration period = Duration.ofMinutes(1 + random.nextInt(15));
            long oldestMillis = all.getLast().manifest().at().millis() - period.toMillis();
            List<Folder> needed = new ArrayList<>();
            for (StoredBackup backup : all) {
                if (backup.manifest().at().millis() >= oldestMillis
                        || all.indexOf(backup) >= all.size() - 2) {
                    for (StoredBackup each = backup; each != null; each = parents.get(each)) {
                        needed.add(each.files().folder());
                    }
                }
            }
            Retention.apply(location, period, _ -> {});
            assertThat(location.storage().folders()).as("seed %d", seed).hasSameElementsAs(needed);
            for (StoredBackup backup : all) {
                Timestamp at = backup.manifest().at();
                if (at.millis() >= oldestMillis) {
                    assertThat(
                                    new BackupDirectory(location)
                                            .covering(at)
                                            .backups()
                                            .getFirst()
                                            .manifest()
                                            .isFull())
                            .isTrue();
                }
            }
        }
    }

    @Test
    void anUnreadableBackupGoesOnlyAfterALaterOneHasExpired() throws IOException {
        BackupLocation location = location(NEW_KEY);
        write(location(OLD_KEY), null, 1, 0);
        write(location, null, 2, 0);
        write(location, null, 3, 0);
        write(location, null, 4, 0);
        Retention.apply(location, Duration.ofMinutes(2), _ -> {});
        assertThat(location.storage().folders()).map(Folder::number).containsExactly(1, 2, 3, 4);
        Retention.apply(location, Duration.ofMinutes(1), _ -> {});
        assertThat(location.storage().folders()).map(Folder::number).containsExactly(3, 4);
    }

    private BackupLocation location(String... keys) throws IOException {
        return new BackupLocation(
                new DirectoryStorage(root),
                keys.length == 0
                        ? BackupKeys.NONE
                        : BackupKeys.read(Files.write(root.resolve("keys"), List.of(keys))));
    }

    private StoredBackup write(BackupLocation location, StoredBackup parent, int minute, int pages)
            throws IOException {
        BackupFiles files = new BackupDirectory(location).create(parent == null, ++lastId);
        Timestamp at = Timestamp.of(60_000L * minute, 0);
        try (PageWriter writer = new PageWriter(files, new AtomicInteger()::incrementAndGet, 150)) {
            for (int number = 0; number < pages; number++) {
                VersionPage.Builder page = new VersionPage.Builder();
                page.add(ByteSlice.utf8(ROW + number), Timestamp.ZERO, ByteSlice.utf8("value"));
                writer.add(page.take());
            }
            return StoredBackup.finish(
                    files,
                    new Manifest(
                            lastId,
                            parent == null ? 0 : parent.manifest().id(),
                            parent == null ? at : parent.manifest().at(),
                            at,
                            1,
                            writer.finish(),
                            null));
        }
    }

    private static List<String> keysOf(StoredBackup backup) throws IOException {
        backup.requireFiles();
        List<String> keys = new ArrayList<>();
        PageReader pages = new PageReader(backup, backup.manifest().blocks());
        for (VersionPage page = pages.next(); page != null; page = pages.next()) {
            for (VersionPage.Cursor cursor = page.cursor(); cursor.next(); ) {
                keys.add(cursor.key().toUtf8());
            }
        }
        return keys;
    }

    private static Path file(StoredBackup backup, String name) {
        return Path.of(backup.path(), name);
    }
}
