package io.quorate.sql.function.crypto;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import org.bouncycastle.crypto.Digest;
import org.bouncycastle.crypto.digests.MD5Digest;

/// The password hash `$1$`. Unlike the implementation in Commons Codec, this one takes any salt.
final class Md5Crypt {
    static final String PREFIX = "$1$";

    private static final int SALT_BYTES_MAX = 8;
    private static final int ROUNDS = 1_000;

    /// The bytes of the digest that each group of digits holds.
    private static final int[][] GROUPS = {
        {0, 6, 12}, {1, 7, 13}, {2, 8, 14}, {3, 9, 15}, {4, 10, 5}, {11}
    };

    private Md5Crypt() {}

    /// @param setting starts with [#PREFIX]. It has one character for each byte, and so has the result
    static String hash(byte[] password, String setting) {
        String field = setting.substring(PREFIX.length()).split("\\$", 2)[0];
        String written = field.substring(0, Math.min(field.length(), SALT_BYTES_MAX));
        byte[] salt = written.getBytes(ISO_8859_1);
        Digest digest = new MD5Digest();
        byte[] alternate =
                Bytes.repeat(Digests.finish(digest, password, salt, password), password.length);
        Digests.update(
                digest, Bytes.concat(password, PREFIX.getBytes(ISO_8859_1), salt, alternate));
        for (int bits = password.length; bits != 0; bits >>= 1) {
            digest.update(bits % 2 == 1 ? 0 : password[0]);
        }
        byte[] hash = ShaCrypt.mix(digest, Digests.finish(digest), password, salt, ROUNDS);

        StringBuilder text = new StringBuilder(PREFIX + written + "$");
        for (int[] group : GROUPS) {
            int bits = 0;
            for (int index : group) {
                bits = (bits << 8) | Byte.toUnsignedInt(hash[index]);
            }
            text.append(CryptDigits.format(bits, group.length + 1));
        }
        return text.toString();
    }
}
