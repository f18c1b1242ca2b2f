package io.quorate.server.backup.format;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.RandomSource;
import io.quorate.server.backup.encryption.BackupCipher;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// A file of a backup that holds a header and then [Block]s, each perhaps encrypted.
public final class DataFile {
    private static final ByteSlice MAGIC = ByteSlice.utf8("QBKD");
    private static final Pattern NAME = Pattern.compile("(\\d{6,9})(-[0-9a-f]{32})?\\.data");
    private static final int RANDOM_BYTES = 16;

    private final BackupFiles backup;
    private final String name;
    private final int number;
    private final @Nullable BackupCipher cipher;

    public DataFile(BackupFiles backup, String name) {
        Matcher parts = NAME.matcher(name);
        if (!parts.matches()) {
            throw StoredBackup.damaged(backup.path(), "lists an invalid file name");
        }
        this.backup = backup;
        this.name = name;
        number = Integer.parseInt(parts.group(1));
        BackupCipher shared = backup.cipher();
        cipher =
                shared == null || backup.format() == BackupFormat.FLAT
                        ? shared
                        : shared.forFile(name);
    }

    /// A file that nobody else writes. Its key depends on its name, which therefore must never repeat.
    static DataFile create(BackupFiles backup, int number, RandomSource source) {
        byte[] random = new byte[RANDOM_BYTES];
        source.nextSecret(random);
        return new DataFile(
                backup,
                String.format(
                        Locale.ROOT, "%07d-%s.data", number, HexFormat.of().formatHex(random)));
    }

    static String flatName(int number) {
        return String.format(Locale.ROOT, "%06d.data", number);
    }

    public static int checksum(ByteSlice bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.asByteBuffer());
        return (int) crc.getValue();
    }

    String name() {
        return name;
    }

    ByteSlice header() {
        return MAGIC.concat(ByteSlice.of(backup.format() == BackupFormat.FLAT ? 1 : 2));
    }

    /// What is stored for these bytes at an offset.
    public ByteSlice encrypt(long offset, ByteSlice plain) {
        return cipher == null ? plain : cipher.encrypt(number, offset, plain);
    }

    /// Null if the bytes were altered or moved.
    public @Nullable ByteSlice decrypt(long offset, ByteSlice stored) {
        return cipher == null ? stored : cipher.decrypt(number, offset, stored);
    }

    /// Reads and decrypts adjacent blocks with one request. Throws DATA_CORRUPTED unless they are as they were written.
    List<ByteSlice> read(List<Block> run) throws IOException {
        long first = run.getFirst().offset();
        long start = first == header().length() ? 0 : first;
        ByteSlice bytes =
                read(
                        start,
                        Math.toIntExact(run.getLast().end() - start),
                        run.getLast().level() > 0);
        if (start == 0 && !bytes.startsWith(header())) {
            throw backup.damaged(name, "has a wrong header");
        }
        List<ByteSlice> contents = new ArrayList<>();
        for (Block block : run) {
            ByteSlice stored =
                    bytes.slice((int) (block.offset() - start), (int) (block.end() - start));
            if (checksum(stored) != block.checksum()) {
                throw backup.damaged(name, "fails its checksum at byte " + block.offset());
            }
            ByteSlice content = decrypt(block.offset(), stored);
            if (content == null) {
                throw backup.damaged(name, "fails authentication at byte " + block.offset());
            }
            contents.add(content);
        }
        return contents;
    }

    private ByteSlice read(long offset, int length, boolean endsFile) throws IOException {
        byte[] bytes;
        try {
            bytes =
                    backup.storage()
                            .read(backup.folder(), name, offset, endsFile ? length + 1 : length);
        } catch (NoSuchFileException missing) {
            throw backup.damaged(name, "is missing");
        }
        if (bytes.length != length) {
            throw backup.damaged(name, bytes.length < length ? "ends early" : "is too long");
        }
        return ByteSlice.wrap(bytes);
    }
}
