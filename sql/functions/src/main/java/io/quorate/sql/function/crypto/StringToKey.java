package io.quorate.sql.function.crypto;

import io.quorate.common.env.Cancellation;
import io.quorate.common.env.RandomSource;
import java.util.Arrays;
import org.bouncycastle.bcpg.HashAlgorithmTags;
import org.bouncycastle.bcpg.S2K;
import org.bouncycastle.crypto.Digest;
import org.bouncycastle.crypto.digests.MD5Digest;
import org.bouncycastle.crypto.digests.RIPEMD160Digest;
import org.bouncycastle.crypto.digests.SHA1Digest;
import org.bouncycastle.crypto.digests.SHA256Digest;
import org.bouncycastle.crypto.digests.SHA384Digest;
import org.bouncycastle.crypto.digests.SHA512Digest;

/// Derives keys from passwords, by the S2K specifiers of OpenPGP.
final class StringToKey {
    /// The range of the number of bytes that an iterated specifier digests. One byte encodes it.
    static final int COUNT_MIN = 1_024;

    static final int COUNT_MAX = 65_011_712;

    /// The modes without iteration, whose constants Bouncy Castle has deprecated.
    private static final int SIMPLE = 0;

    private static final int SALTED = 1;

    private static final int SALT_BYTES = 8;

    /// The first of the 32 encoded counts from 65,536 to 253,952, among which the default is drawn.
    private static final int DEFAULT_CODE_MIN = 96;

    private StringToKey() {}

    static boolean isMode(int mode) {
        return mode == SIMPLE || mode == SALTED || mode == S2K.SALTED_AND_ITERATED;
    }

    /// Returns the tag of a digest that an option names.
    static int digestNamed(String name) {
        return switch (name) {
            case "md5" -> HashAlgorithmTags.MD5;
            case "sha1", "sha-1" -> HashAlgorithmTags.SHA1;
            case "ripemd160" -> HashAlgorithmTags.RIPEMD160;
            case "sha256" -> HashAlgorithmTags.SHA256;
            case "sha384" -> HashAlgorithmTags.SHA384;
            case "sha512" -> HashAlgorithmTags.SHA512;
            default -> throw CryptoFailure.UNSUPPORTED_DIGEST.error();
        };
    }

    /// Returns a specifier with a new salt.
    static S2K create(PgpOptions options, RandomSource random) {
        if (options.s2kMode == SIMPLE) {
            return S2K.simpleS2K(options.s2kDigest);
        }
        byte[] salt = Bytes.random(random, SALT_BYTES);
        if (options.s2kMode == SALTED) {
            return S2K.saltedS2K(options.s2kDigest, salt);
        }
        int code = options.s2kCount == 0 ? DEFAULT_CODE_MIN + random.nextInt(32) : 0;
        S2K specifier;
        do {
            specifier = S2K.saltedAndIteratedS2K(options.s2kDigest, salt, code++);
        } while (specifier.getIterationCount() < options.s2kCount);
        return specifier;
    }

    static S2K read(PacketReader packet) {
        int mode = packet.octet();
        int digest = packet.octet();
        return switch (mode) {
            case SIMPLE -> S2K.simpleS2K(digest);
            case SALTED -> S2K.saltedS2K(digest, packet.take(SALT_BYTES));
            case S2K.SALTED_AND_ITERATED ->
                    S2K.saltedAndIteratedS2K(digest, packet.take(SALT_BYTES), packet.octet());
            default -> throw CryptoFailure.BAD_S2K_MODE.error();
        };
    }

    static byte[] derive(S2K specifier, byte[] password, PgpCipher cipher) {
        Digest digest = digestWithTag(specifier.getHashAlgorithm());
        byte[] input =
                specifier.getType() == SIMPLE
                        ? password
                        : Bytes.concat(specifier.getIV(), password);
        long count = input.length;
        if (specifier.getType() == S2K.SALTED_AND_ITERATED) {
            count = Math.max(count, specifier.getIterationCount());
            // A digest takes a few long inputs faster than many short ones.
            input = Bytes.repeat(input, input.length * Math.ceilDiv(COUNT_MIN, input.length));
        }
        byte[] key = new byte[0];
        // Each further part of a long key starts with one more zero.
        for (int zeros = 0; key.length < cipher.keyBytes(); zeros++) {
            Digests.update(digest, new byte[zeros]);
            for (long left = count; left > 0; left -= input.length) {
                Cancellation.step();
                Digests.update(
                        digest, left < input.length ? Arrays.copyOf(input, (int) left) : input);
            }
            key = Bytes.concat(key, Digests.finish(digest));
        }
        return Arrays.copyOf(key, cipher.keyBytes());
    }

    private static Digest digestWithTag(int tag) {
        return switch (tag) {
            case HashAlgorithmTags.MD5 -> new MD5Digest();
            case HashAlgorithmTags.SHA1 -> new SHA1Digest();
            case HashAlgorithmTags.RIPEMD160 -> new RIPEMD160Digest();
            case HashAlgorithmTags.SHA256 -> new SHA256Digest();
            case HashAlgorithmTags.SHA384 -> new SHA384Digest();
            case HashAlgorithmTags.SHA512 -> new SHA512Digest();
            default -> throw CryptoFailure.CORRUPT_DATA.error();
        };
    }
}
