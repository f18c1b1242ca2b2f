package io.quorate.sql.function.crypto;

import java.util.Arrays;
import org.bouncycastle.crypto.BlockCipher;
import org.bouncycastle.crypto.engines.AESEngine;
import org.bouncycastle.crypto.engines.BlowfishEngine;
import org.bouncycastle.crypto.engines.CAST5Engine;
import org.bouncycastle.crypto.engines.DESEngine;
import org.bouncycastle.crypto.engines.DESedeEngine;
import org.bouncycastle.crypto.modes.CBCBlockCipher;
import org.bouncycastle.crypto.modes.CFBBlockCipher;
import org.bouncycastle.crypto.params.KeyParameter;
import org.bouncycastle.crypto.params.ParametersWithIV;

/// The block ciphers. Each takes a key of any length, which it cuts or extends as pgcrypto does.
enum BlockAlgorithm {
    AES(16),
    BLOWFISH(8),
    CAST5(8),
    DES(8),
    TRIPLE_DES(8);

    enum Mode {
        ECB,
        CBC,
        CFB
    }

    private final int blockBytes;

    BlockAlgorithm(int blockBytes) {
        this.blockBytes = blockBytes;
    }

    int blockBytes() {
        return blockBytes;
    }

    /// Encrypts or decrypts without padding. Only in CFB mode may the last block be partial.
    ///
    /// @param iv is cut to a block, or extended with zeros
    byte[] apply(Mode mode, boolean encrypts, byte[] key, byte[] iv, byte[] data) {
        BlockCipher cipher =
                switch (mode) {
                    case ECB -> engine();
                    case CBC -> CBCBlockCipher.newInstance(engine());
                    case CFB -> CFBBlockCipher.newInstance(engine(), blockBytes * Byte.SIZE);
                };
        KeyParameter fitted = new KeyParameter(fit(key));
        cipher.init(
                encrypts,
                mode == Mode.ECB
                        ? fitted
                        : new ParametersWithIV(fitted, Arrays.copyOf(iv, blockBytes)));
        byte[] result = new byte[data.length];
        int whole = data.length - data.length % blockBytes;
        Chunks.forEach(
                whole,
                (offset, length) -> {
                    for (int at = offset; at < offset + length; at += blockBytes) {
                        cipher.processBlock(data, at, result, at);
                    }
                });
        if (whole < data.length) {
            byte[] last = new byte[blockBytes];
            cipher.processBlock(Arrays.copyOfRange(data, whole, whole + blockBytes), 0, last, 0);
            System.arraycopy(last, 0, result, whole, data.length - whole);
        }
        return result;
    }

    private BlockCipher engine() {
        return switch (this) {
            case AES -> AESEngine.newInstance();
            case BLOWFISH -> new BlowfishEngine();
            case CAST5 -> new CAST5Engine();
            case DES -> new DESEngine();
            case TRIPLE_DES -> new DESedeEngine();
        };
    }

    private byte[] fit(byte[] key) {
        return switch (this) {
            case AES -> Arrays.copyOf(key, key.length <= 16 ? 16 : key.length <= 24 ? 24 : 32);
            case BLOWFISH -> fitForBlowfish(key);
            // CAST5 has fewer rounds with a key of up to 80 bits.
            case CAST5 -> Arrays.copyOf(key, key.length <= 10 ? 10 : 16);
            case DES -> Arrays.copyOf(key, 8);
            case TRIPLE_DES -> Arrays.copyOf(key, 24);
        };
    }

    /// Blowfish cycles through its key, so a key that is too short for the engine can be repeated.
    private static byte[] fitForBlowfish(byte[] key) {
        byte[] cut = Arrays.copyOf(key, Math.clamp(key.length, 1, 56));
        return cut.length < 4 ? Bytes.repeat(cut, 4 * cut.length) : cut;
    }
}
