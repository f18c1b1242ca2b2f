package io.quorate.sql.function.crypto;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.RandomSource;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.bouncycastle.bcpg.S2K;
import org.bouncycastle.crypto.digests.SHA1Digest;
import org.bouncycastle.util.BigIntegers;
import org.jspecify.annotations.Nullable;

/// An RSA, ElGamal or DSA subkey. Only the first two encrypt session keys.
///
/// @param publicParts `n, e` for RSA, and `p, g, y` for ElGamal
/// @param secretParts `d, p, q, u` for RSA, and `x` for ElGamal; empty in a public key
record PgpSubkey(
        long id, Algorithm algorithm, List<BigInteger> publicParts, List<BigInteger> secretParts) {
    /// An exponentiation cannot be interrupted, and takes less than a second at this size.
    private static final int BITS_MAX = 8_192;

    private static final int PADDING_BYTES_MIN = 8;
    private static final byte BLOCK_TYPE = 2;

    /// The values of a secret key's S2K usage.
    private static final int UNPROTECTED = 0;

    private static final int PROTECTED_WITH_SHA1 = 254;
    private static final int PROTECTED_WITH_CHECKSUM = 255;

    enum Algorithm {
        RSA(1, 2, 4),
        RSA_ENCRYPT_ONLY(2, 2, 4),
        RSA_SIGN_ONLY(3, 2, 4),
        ELGAMAL(16, 3, 1),
        DSA(17, 4, 1);

        private final int tag;
        private final int publicCount;
        private final int secretCount;

        Algorithm(int tag, int publicCount, int secretCount) {
            this.tag = tag;
            this.publicCount = publicCount;
            this.secretCount = secretCount;
        }

        static Algorithm withTag(int tag) {
            return Stream.of(values())
                    .filter(each -> each.tag == tag)
                    .findAny()
                    .orElseThrow(CryptoFailure.UNKNOWN_KEY_ALGORITHM::error);
        }

        int tag() {
            return tag;
        }

        boolean encrypts() {
            return this != RSA_SIGN_ONLY && this != DSA;
        }
    }

    /// Reads the public fields of a key packet.
    static PgpSubkey readPublic(PacketReader packet) {
        if (packet.octet() != 4) {
            throw CryptoFailure.KEY_VERSION.error();
        }
        packet.skip(4); // The time of its creation.
        Algorithm algorithm = Algorithm.withTag(packet.octet());
        List<BigInteger> parts = packet.integers(algorithm.publicCount);
        byte[] fields = packet.consumed();
        byte[] header = {(byte) 0x99, (byte) (fields.length >> 8), (byte) fields.length};
        byte[] fingerprint = Digests.finish(new SHA1Digest(), header, fields);
        long id = ByteBuffer.wrap(fingerprint).getLong(fingerprint.length - Long.BYTES);
        return new PgpSubkey(id, algorithm, parts, List.of());
    }

    /// @param password null if the call has none
    static PgpSubkey readSecret(PacketReader packet, byte @Nullable [] password) {
        PgpSubkey key = readPublic(packet);
        int usage = packet.octet();
        PacketReader secret =
                new PacketReader(
                        switch (usage) {
                            case UNPROTECTED -> packet.rest();
                            case PROTECTED_WITH_SHA1, PROTECTED_WITH_CHECKSUM ->
                                    unlock(packet, password);
                            default -> throw CryptoFailure.CORRUPT_KEY.error();
                        });
        List<BigInteger> parts = secret.integers(key.algorithm.secretCount);
        byte[] check =
                usage == PROTECTED_WITH_SHA1
                        ? Digests.finish(new SHA1Digest(), secret.consumed())
                        : Bytes.checksum(secret.consumed());
        if (!MessageDigest.isEqual(check, secret.take(check.length))) {
            throw CryptoFailure.CORRUPT_KEY.error();
        }
        secret.requireEnd();
        return new PgpSubkey(key.id, key.algorithm, key.publicParts, parts);
    }

    private static ByteSlice unlock(PacketReader packet, byte @Nullable [] password) {
        if (password == null) {
            throw CryptoFailure.NEEDS_PASSWORD.error();
        }
        int cipherTag = packet.octet();
        S2K specifier = StringToKey.read(packet);
        PgpCipher cipher = PgpCipher.withTag(cipherTag, CryptoFailure.UNSUPPORTED_CIPHER);
        byte[] key = StringToKey.derive(specifier, password, cipher);
        byte[] iv = packet.take(cipher.blockBytes());
        return ByteSlice.wrap(cipher.decrypt(key, iv, packet.rest().toByteArray()));
    }

    /// Pads a short message by PKCS #1 v1.5, and returns the integers of its ciphertext.
    List<BigInteger> encrypt(byte[] message, RandomSource random) {
        BigInteger modulus = modulus();
        int modulusBytes = Math.ceilDiv(modulus.bitLength(), Byte.SIZE);
        byte[] padding = padding(modulusBytes - 3 - message.length, random);
        BigInteger padded =
                new BigInteger(
                        1, Bytes.concat(new byte[] {BLOCK_TYPE}, padding, new byte[1], message));
        if (algorithm != Algorithm.ELGAMAL) {
            return List.of(power(padded, publicParts.get(1)));
        }
        // The further bytes make the remainder uniform.
        BigInteger exponent =
                new BigInteger(1, Bytes.random(random, modulusBytes + 16))
                        .mod(modulus.subtract(BigInteger.TWO))
                        .add(BigInteger.ONE);
        return List.of(
                power(publicParts.get(1), exponent),
                power(publicParts.get(2), exponent).multiply(padded).mod(modulus));
    }

    private static byte[] padding(int length, RandomSource random) {
        if (length < PADDING_BYTES_MIN) {
            throw CryptoFailure.UNFIT_KEY.error().withHint("Use a longer key.");
        }
        byte[] padding = Bytes.random(random, length);
        for (int i = 0; i < length; i++) {
            while (padding[i] == 0) {
                padding[i] = Bytes.random(random, 1)[0];
            }
        }
        return padding;
    }

    /// Reads the algorithm and the integers of a ciphertext, and returns the message without its padding.
    byte[] decrypt(PacketReader packet) {
        Algorithm used = Algorithm.withTag(packet.octet());
        if (!used.encrypts()) {
            throw CryptoFailure.UNKNOWN_KEY_ALGORITHM.error();
        }
        boolean isElGamal = algorithm == Algorithm.ELGAMAL;
        if ((used == Algorithm.ELGAMAL) != isElGamal) {
            throw CryptoFailure.WRONG_KEY.error();
        }
        List<BigInteger> parts = packet.integers(isElGamal ? 2 : 1);
        BigInteger exponent = secretParts.getFirst();
        BigInteger padded =
                isElGamal
                        ? power(parts.getFirst(), exponent.negate())
                                .multiply(parts.getLast())
                                .mod(modulus())
                        : power(parts.getFirst(), exponent);
        byte[] block = BigIntegers.asUnsignedByteArray(padded);
        int separator = 1;
        while (separator < block.length && block[separator] != 0) {
            separator++;
        }
        if (separator <= PADDING_BYTES_MIN || separator == block.length || block[0] != BLOCK_TYPE) {
            throw CryptoFailure.WRONG_KEY.error();
        }
        return Arrays.copyOfRange(block, separator + 1, block.length);
    }

    private BigInteger modulus() {
        if (Stream.concat(publicParts.stream(), secretParts.stream())
                .anyMatch(part -> part.bitLength() > BITS_MAX)) {
            throw new QuorateException(
                    ErrorCode.PROGRAM_LIMIT_EXCEEDED,
                    "PGP key is longer than " + BITS_MAX + " bits");
        }
        return publicParts.getFirst();
    }

    private BigInteger power(BigInteger base, BigInteger exponent) {
        Cancellation.check();
        try {
            return base.modPow(exponent, modulus());
        } catch (ArithmeticException zeroOrNotInvertible) {
            throw CryptoFailure.MATH_FAILED.error();
        }
    }

    /// Leaves out the secret.
    @Override
    public String toString() {
        return algorithm + " subkey " + Long.toHexString(id);
    }
}
