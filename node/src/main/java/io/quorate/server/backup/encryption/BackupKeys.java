package io.quorate.server.backup.encryption;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.RandomSource;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The user's keys. The first encrypts new backups, and any of them decrypts.
public final class BackupKeys {
    /// For backups without encryption.
    public static final BackupKeys NONE = new BackupKeys(List.of());

    private static final int FILE_BYTES_MAX = 64 << 10;

    private final List<byte[]> keys;

    private BackupKeys(List<byte[]> keys) {
        this.keys = keys;
    }

    /// Reads a file with one key of 256 bits on each line, in hexadecimal. Throws IllegalArgumentException, which does
    /// not repeat the line, for anything else but blank lines and comments.
    public static BackupKeys read(Path file) throws IOException {
        String text;
        try (InputStream in = Files.newInputStream(file)) {
            text = new String(in.readNBytes(FILE_BYTES_MAX), StandardCharsets.UTF_8);
        }
        List<byte[]> keys = new ArrayList<>();
        int number = 0;
        for (String line : text.lines().map(String::strip).toList()) {
            number++;
            if (line.matches("[0-9a-fA-F]{64}")) {
                keys.add(HexFormat.of().parseHex(line));
            } else if (!line.isEmpty() && !line.startsWith("#")) {
                throw notAKey(file + ":" + number);
            }
        }
        if (keys.isEmpty()) {
            throw notAKey(file.toString());
        }
        return new BackupKeys(keys);
    }

    private static IllegalArgumentException notAKey(String place) {
        return new IllegalArgumentException(
                place
                        + ": expected a key of 64 hexadecimal digits, as `openssl rand -hex 32` prints it");
    }

    public boolean isEmpty() {
        return keys.isEmpty();
    }

    /// For a new backup; null without keys.
    public @Nullable BackupCipher newCipher(RandomSource random) {
        return keys.isEmpty() ? null : BackupCipher.withRandomSalt(keys.getFirst(), random);
    }

    /// The cipher that has this [header][BackupCipher#header]; null if its key is not among these.
    public @Nullable BackupCipher cipherOf(ByteSlice header) {
        byte[] salt = header.slice(0, BackupCipher.SALT_BYTES).toByteArray();
        for (byte[] key : keys) {
            BackupCipher cipher = new BackupCipher(key, salt);
            if (cipher.header().equals(header)) {
                return cipher;
            }
        }
        return null;
    }
}
