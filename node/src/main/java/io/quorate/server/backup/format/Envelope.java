package io.quorate.server.backup.format;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.env.RandomSource;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.server.backup.encryption.BackupCipher;
import io.quorate.server.backup.encryption.BackupKeys;
import org.jspecify.annotations.Nullable;

/// The content of a manifest or checkpoint file, which is stored with a checksum and perhaps encrypted.
///
/// @param cipher null if the file is not encrypted
public record Envelope(ByteSlice content, @Nullable BackupCipher cipher) {
    /// Begins an encrypted file. Releases without encryption report it as a version that they cannot read.
    private static final ByteSlice ENCRYPTED = ByteSlice.utf8("QBKM").concat(ByteSlice.of(128));

    /// Stands for the file in its nonce. Data files count from 1.
    private static final int NUMBER = 0;

    /// Returns the bytes to store. An encrypted file gets a new salt each time.
    public static ByteSlice seal(BackupFiles backup, ByteSlice content, RandomSource random) {
        BackupCipher cipher = backup.cipher();
        if (cipher == null) {
            return withChecksum(content);
        }
        BackupCipher own = cipher.withNewSalt(random);
        return withChecksum(
                ENCRYPTED
                        .concat(own.header())
                        .concat(own.encrypt(NUMBER, 0, withChecksum(content))));
    }

    /// Throws [CorruptBytes] for damage, and OBJECT_NOT_IN_PREREQUISITE_STATE if the keys do not fit.
    ///
    /// @param path of the backup, for errors
    public static Envelope open(byte[] stored, BackupKeys keys, String path) {
        ByteSlice bytes = checked(ByteSlice.wrap(stored));
        int start = ENCRYPTED.length() + BackupCipher.HEADER_BYTES;
        boolean isEncrypted = bytes.startsWith(ENCRYPTED) && bytes.length() >= start;
        BackupCipher cipher =
                cipherOf(isEncrypted ? bytes.slice(ENCRYPTED.length(), start) : null, keys, path);
        if (cipher == null) {
            return new Envelope(bytes, null);
        }
        ByteSlice plain = cipher.decrypt(NUMBER, 0, bytes.slice(start));
        if (plain == null) {
            throw new CorruptBytes("fails authentication");
        }
        return new Envelope(checked(plain), cipher);
    }

    /// With keys, an unencrypted backup is refused: anyone who can write to the storage could have made it.
    static @Nullable BackupCipher cipherOf(
            @Nullable ByteSlice header, BackupKeys keys, String path) {
        if (header == null) {
            if (!keys.isEmpty()) {
                throw wrongKeys(path, "is not encrypted, but --backup-key-file is given");
            }
            return null;
        }
        BackupCipher cipher = keys.cipherOf(header);
        if (cipher == null) {
            throw wrongKeys(
                    path,
                    keys.isEmpty()
                            ? "is encrypted; give its key with --backup-key-file"
                            : "is encrypted with a key that is not in --backup-key-file");
        }
        return cipher;
    }

    private static ByteSlice withChecksum(ByteSlice bytes) {
        ByteWriter out = new ByteWriter(bytes.length() + Integer.BYTES);
        out.putRaw(bytes);
        out.putInt(DataFile.checksum(bytes));
        return out.intoSlice();
    }

    private static ByteSlice checked(ByteSlice bytes) {
        int end = bytes.length() - Integer.BYTES;
        if (end <= 0
                || new ByteReader(bytes.slice(end)).getInt()
                        != DataFile.checksum(bytes.slice(0, end))) {
            throw new CorruptBytes("fails its checksum");
        }
        return bytes.slice(0, end);
    }

    private static QuorateException wrongKeys(String path, String what) {
        return new QuorateException(
                ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE, "the backup " + path + " " + what);
    }
}
