package io.quorate.server.backup.encryption;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.RandomSource;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.KDF;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.HKDFParameterSpec;
import org.jspecify.annotations.Nullable;

/// AES-256-GCM under a key of one backup or file alone, derived from the user's key and a random salt with HKDF-SHA256. The
/// nonce is the position of a block, so none repeats under a key, and a block decrypts only where it was written.
/// Thread-safe.
public final class BackupCipher {
    static final int SALT_BYTES = 32;
    private static final int CHECK_BYTES = 16;
    public static final int HEADER_BYTES = SALT_BYTES + CHECK_BYTES;

    private static final int KEY_BYTES = 32;
    private static final int NONCE_BYTES = 12;
    private static final int TAG_BYTES = 16;

    private final byte[] userKey;
    private final SecretKey key;
    private final ByteSlice header;

    BackupCipher(byte[] userKey, byte[] salt) {
        this.userKey = userKey;
        try {
            KDF kdf = KDF.getInstance("HKDF-SHA256");
            key = kdf.deriveKey("AES", derivation(userKey, salt, "quorate backup data", KEY_BYTES));
            byte[] check =
                    kdf.deriveData(derivation(userKey, salt, "quorate backup check", CHECK_BYTES));
            header = ByteSlice.wrap(salt).concat(ByteSlice.wrap(check));
        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException("this JVM cannot derive keys with HKDF", missing);
        }
    }

    /// A salt must never repeat.
    static BackupCipher withRandomSalt(byte[] userKey, RandomSource random) {
        byte[] salt = new byte[SALT_BYTES];
        random.nextSecret(salt);
        return new BackupCipher(userKey, salt);
    }

    /// An unrelated cipher under the same user's key.
    public BackupCipher withNewSalt(RandomSource random) {
        return withRandomSalt(userKey, random);
    }

    /// The cipher under the same user's key whose salt is a file's random name.
    public BackupCipher forFile(String name) {
        return new BackupCipher(userKey, name.getBytes(StandardCharsets.US_ASCII));
    }

    private static HKDFParameterSpec derivation(
            byte[] userKey, byte[] salt, String purpose, int length) {
        return HKDFParameterSpec.ofExtract()
                .addIKM(userKey)
                .addSalt(salt)
                .thenExpand(purpose.getBytes(StandardCharsets.US_ASCII), length);
    }

    /// Stored in the clear: the salt, and a value that tells a wrong key from damage.
    public ByteSlice header() {
        return header;
    }

    /// Call it once for each position.
    public ByteSlice encrypt(int file, long offset, ByteSlice plain) {
        try {
            return ByteSlice.wrap(
                    cipher(Cipher.ENCRYPT_MODE, file, offset).doFinal(plain.asReadOnlyArray()));
        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException("this JVM cannot encrypt with AES-GCM", missing);
        }
    }

    /// Null unless these are the bytes that [#encrypt] returned for this position.
    public @Nullable ByteSlice decrypt(int file, long offset, ByteSlice stored) {
        if (stored.length() < TAG_BYTES) {
            return null;
        }
        try {
            return ByteSlice.wrap(
                    cipher(Cipher.DECRYPT_MODE, file, offset).doFinal(stored.asReadOnlyArray()));
        } catch (AEADBadTagException _) {
            return null;
        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException("this JVM cannot decrypt with AES-GCM", missing);
        }
    }

    private Cipher cipher(int mode, int file, long offset) throws GeneralSecurityException {
        byte[] nonce = ByteBuffer.allocate(NONCE_BYTES).putInt(file).putLong(offset).array();
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, key, new GCMParameterSpec(Byte.SIZE * TAG_BYTES, nonce));
        return cipher;
    }
}
