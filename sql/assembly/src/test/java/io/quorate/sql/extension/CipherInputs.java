package io.quorate.sql.extension;

import io.quorate.sql.compare.Chance;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/// Generates the arguments of pgcrypto's functions, as SQL.
///
/// @param lengthMax of a value, in bytes or characters
record CipherInputs(Chance chance, int lengthMax) {
    private static final List<String> PGP_CIPHERS =
            List.of("aes", "aes128", "aes192", "aes256", "bf", "3des", "cast5");

    /// The lengths around which a packet's length changes its form, here or in PostgreSQL.
    private static final List<Integer> BOUNDARIES = List.of(192, 8_192, 8_384, 16_384, 65_536);

    static String literal(byte[] bytes) {
        return "'\\x" + HexFormat.of().formatHex(bytes) + "'::bytea";
    }

    int length() {
        int length =
                switch (chance.below(10)) {
                    case 0 -> 0;
                    case 1, 2 -> 16 * chance.below(5);
                    case 3, 4 -> chance.oneOf(BOUNDARIES) - chance.below(56);
                    case 5 -> chance.below(lengthMax);
                    default -> chance.below(100);
                };
        return Math.min(length, lengthMax);
    }

    String bytes(int length) {
        byte[] bytes = new byte[length];
        int variety = chance.oneOf(List.of(2, 256, 256));
        for (int i = 0; i < length; i++) {
            bytes[i] = (byte) chance.below(variety);
        }
        return literal(bytes);
    }

    String text(int length) {
        List<String> characters =
                chance.in100(50)
                        ? List.of("a", "b", " ")
                        : List.of("a", "Z", "\n", "\r", "\r\n", "é", "日", "😀");
        StringBuilder text = new StringBuilder("'");
        for (int i = 0; i < length; i++) {
            text.append(chance.oneOf(characters));
        }
        return text + "'::text";
    }

    String password() {
        return text(1 + chance.below(chance.in100(10) ? 1_500 : 20));
    }

    /// @param hasAesCfb whether the other side has that mode, which PostgreSQL 18 added
    String rawCipher(boolean hasAesCfb) {
        String name =
                chance.oneOf(
                        "aes", "AES-CBC", "aes-ecb", "rijndael", hasAesCfb ? "aes-cfb" : "rijndael-ecb",
                        "bf", "bf-ecb", "bf-cfb", "blowfish-cbc", "des", "des-ecb", "3des", "3des-ecb",
                        "des3-cbc", "cast5", "cast5-ecb");
        return "'" + name + chance.oneOf("", "/pad:pkcs", "/pad:none") + "'";
    }

    /// Returns options for encryption, other than `convert-crlf`.
    String pgpOptions() {
        List<String> options = new ArrayList<>();
        if (chance.in100(80)) {
            options.add("cipher-algo=" + chance.oneOf(PGP_CIPHERS));
        }
        if (chance.in100(40)) {
            options.add("sess-key=1");
            // Without a session key, PostgreSQL cannot decrypt what it writes with two ciphers.
            if (chance.in100(60)) {
                options.add("S2K-Cipher-Algo = " + chance.oneOf(PGP_CIPHERS));
            }
        }
        if (chance.in100(90)) {
            options.add(chance.oneOf("s2k-mode=0", "s2k-mode=1", "s2k-count=" + (1_024 + chance.below(9_000))));
        }
        if (chance.in100(50)) {
            options.add("s2k-digest-algo=" + chance.oneOf("md5", "sha1", "ripemd160", "sha256", "sha384", "sha512"));
        }
        if (chance.in100(50)) {
            options.add("compress-algo=" + chance.below(3));
            options.add("compress-level=" + chance.below(10));
        }
        if (chance.in100(25)) {
            options.add("disable-mdc=1");
        }
        options.add("unicode-mode=" + chance.below(2));
        return String.join(chance.oneOf(",", ", "), options);
    }

    /// @param hasSha whether the other side has the SHA-2 hashes, which PostgreSQL 18 added
    String salt(boolean hasSha) {
        return switch (chance.below(hasSha ? 6 : 4)) {
            case 0 -> "gen_salt('bf', 4)";
            case 1 -> "gen_salt('md5')";
            case 2 -> "gen_salt('des')";
            case 3 -> "gen_salt('xdes', " + (1 + 2 * chance.below(100)) + ")";
            case 4 -> "gen_salt('sha256crypt', 1000)";
            default -> "gen_salt('sha512crypt', " + (1_000 + chance.below(50)) + ")";
        };
    }

    String digest() {
        return chance.oneOf(
                "'md5'", "'SHA-1'", "'sha224'", "'sha2-256'", "'sha384'", "'sha512'", "'sha512-224'",
                "'sha-512/256'", "'sha3-224'", "'sha3-256'", "'sha3-384'", "'sha3-512'", "'ripemd160'",
                "'blake2b512'", "'blake2s256'", "'sm3'");
    }
}
