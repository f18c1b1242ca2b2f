package io.quorate.server.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.MachineClock;
import io.quorate.common.env.MachineRandom;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.VersionPage;
import io.quorate.server.backup.encryption.BackupKeys;
import io.quorate.server.backup.format.BackupFiles;
import io.quorate.server.backup.format.BackupFormat;
import io.quorate.server.backup.format.Block;
import io.quorate.server.backup.format.BlockCursor;
import io.quorate.server.backup.format.DataFile;
import io.quorate.server.backup.format.Envelope;
import io.quorate.server.backup.format.IndexWriter;
import io.quorate.server.backup.format.Manifest;
import io.quorate.server.backup.format.MergedRows;
import io.quorate.server.backup.format.PageReader;
import io.quorate.server.backup.format.PageWriter;
import io.quorate.server.backup.format.StoredBackup;
import io.quorate.server.backup.storage.DirectoryStorage;
import io.quorate.server.backup.storage.Folder;
import io.quorate.sql.internal.backup.JobControl.Origin;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import io.quorate.tso.api.Timestamp;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Encryption and retention, on backups that are written without a cluster.
@Scaled
final class StoredBackupsTest {
    private static final String OLD_KEY = "0f".repeat(32);
    private static final String NEW_KEY = "A7".repeat(32);
    private static final long OWN = 5;
    private static final String ROW = "a row that must stay secret";

    @TempDir private Path root;
    private final MachineRandom random = new MachineRandom();
    private long lastId;
    private long cluster = OWN;

    @Test
    void aBackupWithoutAClockHistoryRestoresOnlyToItsOwnTime() throws IOException {
        StoredBackup newest = write(location(), write(location(), null, 1, 1), 3, 1);
        BackupChains directory = BackupChains.read(location());

        assertThat(directory.timestampOf(Instant.ofEpochSecond(180)))
                .isEqualTo(newest.manifest().at());
        assertThatThrownBy(() -> directory.timestampOf(Instant.ofEpochSecond(120)))
                .hasMessageEndingWith("cannot be mapped to a timestamp");
    }

    @Test
    void encryptedPagesAreReadWithAnyListedKeyAndOnlyWithIt() throws IOException {
        StoredBackup backup = write(location(OLD_KEY), null, 1, 9);
        Folder folder = backup.files().folder();

        assertThat(keysOf(location(NEW_KEY, "# old", "", OLD_KEY).open(folder)))
                .hasSize(9)
                .isSorted()
                .allMatch(key -> key.startsWith(ROW));
        assertThat(Files.readString(file(backup, "manifest"), StandardCharsets.ISO_8859_1))
                .doesNotContain(ROW);
        assertThatThrownBy(() -> location(NEW_KEY).open(folder))
                .hasMessageEndingWith("is encrypted with a key that is not in --backup-key-file");
        assertThatThrownBy(() -> location().open(folder))
                .hasMessageContaining("is encrypted; give its key");

        StoredBackup plain = write(location(), null, 2, 9);
        assertThat(Files.readString(file(plain, "manifest"), StandardCharsets.ISO_8859_1))
                .contains(ROW);
        assertThatThrownBy(() -> location(OLD_KEY).open(plain.files().folder()))
                .hasMessageContaining("is not encrypted");
    }

    @Test
    void equalPagesAreStoredDifferentlyAndDecryptOnlyInTheirPlace() throws IOException {
        BackupFiles one =
                new BackupDirectory(location(OLD_KEY), 0).create(Folder.Kind.FULL, 1, 1, random);
        DataFile first = newFile(one, 1);
        DataFile second = newFile(one, 2);
        // The file of a repeated task.
        DataFile other = newFile(one, 1);
        ByteSlice page = ByteSlice.utf8(ROW);
        ByteSlice stored = first.encrypt(5, page);
        assertThat(
                        List.of(
                                stored,
                                second.encrypt(5, page),
                                first.encrypt(6, page),
                                other.encrypt(5, page)))
                .doesNotHaveDuplicates();
        assertThat(first.decrypt(5, stored)).isEqualTo(page);
        assertThat(second.decrypt(5, stored)).isNull();
        assertThat(first.decrypt(6, stored)).isNull();
        assertThat(other.decrypt(5, stored)).isNull();
        assertThat(Envelope.seal(one, page, random)).isNotEqualTo(Envelope.seal(one, page, random));
    }

    @Test
    void anIndexKeepsTheManifestSmallAndFindsAKeyByOnePath() throws IOException {
        StoredBackup backup = write(location(), null, 1, 96);
        assertThat(keysOf(backup)).hasSize(96).isSorted();
        assertThat(backup.manifest().totals().versions()).isEqualTo(96);
        assertThat(backup.manifest().blocks()).hasSize(2);
        KeyRange key = KeyRange.prefix(ByteSlice.utf8(ROW + 150));
        List<Block> read = new ArrayList<>();
        BlockCursor blocks =
                new BlockCursor(
                        backup.files(),
                        Block.meeting(backup.manifest().blocks(), key),
                        block -> block.meets(key),
                        read::add);
        assertThat(blocks.next().first()).isEqualTo(key.start());
        assertThat(blocks.next()).isNull();
        assertThat(read).hasSize(3);
    }

    @Test
    void aChainContinuesAnEncryptedFlatBackup() throws IOException {
        Path folder = Files.createDirectory(root.resolve("000001-full"));
        for (String name : List.of("manifest", "000001.data", "000004.data", "000007.data")) {
            try (InputStream recorded = getClass().getResourceAsStream("/flat-backup/" + name)) {
                Files.copy(recorded, folder.resolve(name));
            }
        }
        StoredBackup full = location(OLD_KEY).open(location().storage().folders().getFirst());
        assertThat(full.manifest().format()).isEqualTo(BackupFormat.FLAT);
        assertThat(keysOf(full)).hasSize(9).isSorted();
        lastId = full.manifest().id();
        write(location(OLD_KEY), full, 2, 2);
        BackupChains.Chain chain = BackupChains.read(location(OLD_KEY)).newest();
        List<PageReader> readers = new ArrayList<>();
        for (StoredBackup backup : chain.backups()) {
            readers.add(new PageReader(backup.files(), backup.manifest().blocks(), _ -> true));
        }
        StringBuilder values = new StringBuilder();
        for (MergedRows rows = new MergedRows(readers, KeyRange.ALL, chain.at()); rows.next(); ) {
            values.append(rows.value().toUtf8());
        }
        assertThat(values).hasToString("221111111");
    }

    private DataFile newFile(BackupFiles files, int number) {
        return new DataFile(files, new PageWriter(files, number, random).add(page(0)).file());
    }

    /// Its value is the id of the last backup.
    private VersionPage page(int number) {
        VersionPage.Builder page = new VersionPage.Builder();
        page.add(
                ByteSlice.utf8(ROW + (100 + number)),
                Timestamp.ZERO,
                ByteSlice.utf8(String.valueOf(lastId)));
        return page.take();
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
            ByteBuffer.wrap(altered)
                    .putInt(end, DataFile.checksum(ByteSlice.wrap(altered, 0, end)));
            Files.write(file, altered);
            assertThatThrownBy(() -> location.open(backup.files().folder()))
                    .hasMessageContaining(backup.path());
        }
    }

    /// Parents are not always the previous backup, as when two ran at once.
    @Test
    void retentionKeepsExactlyWhatRecentRestoresNeed() throws IOException {
        for (int seed : Seeds.of(3, 100)) {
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
            retain(location, period);
            assertThat(location.storage().folders()).as("seed %d", seed).hasSameElementsAs(needed);
            for (StoredBackup backup : all) {
                Timestamp at = backup.manifest().at();
                if (at.millis() >= oldestMillis) {
                    assertThat(
                                    BackupChains.read(location)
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
    void retentionDeletesOnlyWhatIsKnownToBeTheClustersOwn() throws IOException {
        BackupLocation location = location(NEW_KEY);
        write(location(OLD_KEY), null, 1, 0);
        cluster = 0;
        write(location, null, 2, 0);
        StoredBackup forgotten = write(location(), null, 3, 0);
        StoredBackup remembered = write(location, forgotten, 4, 0);
        write(location, remembered, 5, 0);
        cluster = OWN + 1;
        write(location, null, 6, 0);
        cluster = OWN;
        for (int minute = 7; minute <= 9; minute++) {
            write(location, null, minute, 0);
        }
        List<String> output = new ArrayList<>();
        Origin origin = new Origin(OWN, List.of(remembered.manifest().id()));
        Retention.apply(location, _ -> null, Duration.ofMillis(1), new MachineClock(), _ -> {});
        assertThat(location.storage().folders()).hasSize(9);
        Retention.apply(
                location, _ -> origin, Duration.ofMillis(1), new MachineClock(), output::add);
        assertThat(location.storage().folders()).map(Folder::number).containsExactly(1, 2, 6, 8, 9);
        assertThat(output.getLast())
                .endsWith("do not expire: 000001-full, 000002-full, 000006-full");
        assertThatThrownBy(LocationContents.read(location)::requireOneCluster)
                .hasMessageContaining("more than one cluster");
    }

    @Test
    void aBackupWithoutAKeyDoesNotFollowOneThatWasWrittenWithoutItByMistake() throws IOException {
        write(location(OLD_KEY), null, 1, 0);
        long plain = write(location(), null, 2, 0).manifest().id();
        Origin origin = new Origin(OWN, List.of(plain));
        assertThatThrownBy(() -> LocationContents.read(location()).requireWritable(origin, true))
                .hasMessageContaining("is encrypted; give its key");
        assertThat(LocationContents.read(location(OLD_KEY)).requireWritable(origin, false))
                .isEqualTo(plain);
    }

    /// The cluster remembers all backups.
    private void retain(BackupLocation location, Duration period) throws IOException {
        Origin origin = new Origin(OWN, LongStream.rangeClosed(1, lastId).boxed().toList());
        Retention.apply(location, _ -> origin, period, new MachineClock(), _ -> {});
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
        BackupFiles files =
                new BackupDirectory(location, 0)
                        .create(
                                parent == null ? Folder.Kind.FULL : Folder.Kind.INCREMENTAL,
                                location.storage().folders().size() + 1,
                                ++lastId,
                                random);
        Timestamp at = Timestamp.of(60_000L * minute, 0);
        IndexWriter index = new IndexWriter(files, 4, List.of(), random);
        for (int first = 0; first < pages; first += 3) {
            PageWriter writer = new PageWriter(files, first + 1, random);
            for (int number = first; number < Math.min(pages, first + 3); number++) {
                writer.add(page(number));
            }
            for (Block block : writer.finish()) {
                index.add(block);
            }
        }
        return StoredBackup.finish(
                files,
                new Manifest(
                        BackupFormat.INDEXED,
                        lastId,
                        parent == null ? 0 : parent.manifest().id(),
                        parent == null ? at : parent.manifest().at(),
                        at,
                        1,
                        index.roots(),
                        null,
                        cluster),
                random);
    }

    private static List<String> keysOf(StoredBackup backup) throws IOException {
        backup.requireFiles(() -> {});
        List<String> keys = new ArrayList<>();
        PageReader pages = new PageReader(backup.files(), backup.manifest().blocks(), _ -> true);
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
