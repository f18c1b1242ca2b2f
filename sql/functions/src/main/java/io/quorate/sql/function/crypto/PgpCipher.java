package io.quorate.sql.function.crypto;

import java.util.Arrays;
import java.util.stream.Stream;
import org.bouncycastle.bcpg.SymmetricKeyAlgorithmTags;

/// The symmetric algorithms of OpenPGP that pgcrypto has.
enum PgpCipher {
    TRIPLE_DES(SymmetricKeyAlgorithmTags.TRIPLE_DES, BlockAlgorithm.TRIPLE_DES, 24),
    CAST5(SymmetricKeyAlgorithmTags.CAST5, BlockAlgorithm.CAST5, 16),
    BLOWFISH(SymmetricKeyAlgorithmTags.BLOWFISH, BlockAlgorithm.BLOWFISH, 16),
    AES_128(SymmetricKeyAlgorithmTags.AES_128, BlockAlgorithm.AES, 16),
    AES_192(SymmetricKeyAlgorithmTags.AES_192, BlockAlgorithm.AES, 24),
    AES_256(SymmetricKeyAlgorithmTags.AES_256, BlockAlgorithm.AES, 32);

    private final int tag;
    private final BlockAlgorithm algorithm;
    private final int keyBytes;

    PgpCipher(int tag, BlockAlgorithm algorithm, int keyBytes) {
        this.tag = tag;
        this.algorithm = algorithm;
        this.keyBytes = keyBytes;
    }

    /// @param name as an option writes it
    static PgpCipher named(String name) {
        return switch (name) {
            case "3des" -> TRIPLE_DES;
            case "cast5" -> CAST5;
            case "bf", "blowfish" -> BLOWFISH;
            case "aes", "aes128" -> AES_128;
            case "aes192" -> AES_192;
            case "aes256" -> AES_256;
            default -> throw CryptoFailure.UNSUPPORTED_CIPHER.error();
        };
    }

    /// @param ifUnknown what to throw for any other tag
    static PgpCipher withTag(int tag, CryptoFailure ifUnknown) {
        return Stream.of(values())
                .filter(each -> each.tag == tag)
                .findAny()
                .orElseThrow(ifUnknown::error);
    }

    int tag() {
        return tag;
    }

    int keyBytes() {
        return keyBytes;
    }

    int blockBytes() {
        return algorithm.blockBytes();
    }

    /// The length of the random prefix of a message: a block, whose last two bytes are repeated.
    int prefixBytes() {
        return blockBytes() + 2;
    }

    /// Encrypts in CFB mode with an IV of zeros.
    byte[] encrypt(byte[] key, byte[] plain) {
        return algorithm.apply(BlockAlgorithm.Mode.CFB, true, key, new byte[0], plain);
    }

    /// Decrypts in CFB mode. An empty IV means zeros.
    byte[] decrypt(byte[] key, byte[] iv, byte[] encrypted) {
        return algorithm.apply(BlockAlgorithm.Mode.CFB, false, key, iv, encrypted);
    }

    /// Encrypts or decrypts a message without a modification detection code. There CFB starts again
    /// after the prefix, with the last block of ciphertext as its IV.
    byte[] applyResynchronized(boolean encrypts, byte[] key, byte[] data) {
        byte[] prefix =
                algorithm.apply(
                        BlockAlgorithm.Mode.CFB,
                        encrypts,
                        key,
                        new byte[0],
                        Arrays.copyOf(data, prefixBytes()));
        byte[] iv = Arrays.copyOfRange(encrypts ? prefix : data, 2, prefixBytes());
        byte[] rest = Arrays.copyOfRange(data, prefixBytes(), data.length);
        return Bytes.concat(
                prefix, algorithm.apply(BlockAlgorithm.Mode.CFB, encrypts, key, iv, rest));
    }
}
