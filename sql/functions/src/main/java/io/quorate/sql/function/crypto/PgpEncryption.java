package io.quorate.sql.function.crypto;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.RandomSource;
import io.quorate.sql.type.ValueSize;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Objects;
import org.bouncycastle.bcpg.BCPGOutputStream;
import org.bouncycastle.bcpg.CompressionAlgorithmTags;
import org.bouncycastle.bcpg.ContainedPacket;
import org.bouncycastle.bcpg.MPInteger;
import org.bouncycastle.bcpg.PacketFormat;
import org.bouncycastle.bcpg.PacketTags;
import org.bouncycastle.bcpg.PublicKeyEncSessionPacket;
import org.bouncycastle.bcpg.S2K;
import org.bouncycastle.bcpg.SymmetricEncIntegrityPacket;
import org.bouncycastle.bcpg.SymmetricKeyEncSessionPacket;
import org.bouncycastle.crypto.digests.SHA1Digest;

/// Writes an OpenPGP message: a packet that gives its session key, and a packet of encrypted data.
final class PgpEncryption {
    private final PgpOptions options;
    private final RandomSource random;

    PgpEncryption(PgpOptions options, RandomSource random) {
        this.options = options;
        this.random = random;
    }

    /// Returns the header of the packet that holds a modification detection code, which covers it too.
    static byte[] mdcHeader() {
        return new byte[] {(byte) 0xd3, 0x14};
    }

    ByteSlice withPassword(byte[] data, boolean isText, byte[] password) {
        PgpCipher s2kCipher = Objects.requireNonNullElse(options.s2kCipher, options.cipher);
        S2K specifier = StringToKey.create(options, random);
        byte[] derived = StringToKey.derive(specifier, password, s2kCipher);
        PgpCipher cipher = s2kCipher;
        byte[] key = derived;
        byte[] encryptedKey = new byte[0];
        if (options.hasSessionKey) {
            cipher = options.cipher;
            key = Bytes.random(random, cipher.keyBytes());
            encryptedKey = s2kCipher.encrypt(derived, tagged(cipher.tag(), key));
        }
        return message(
                SymmetricKeyEncSessionPacket.createV4Packet(
                        s2kCipher.tag(), specifier, encryptedKey),
                encryptedData(cipher, key, contents(data, isText)));
    }

    ByteSlice withPublicKey(byte[] data, boolean isText, PgpSubkey recipient) {
        PgpCipher cipher = options.cipher;
        byte[] key = Bytes.random(random, cipher.keyBytes());
        byte[][] encryptedKey =
                recipient
                        .encrypt(Bytes.concat(tagged(cipher.tag(), key), Bytes.checksum(key)), random)
                        .stream()
                        .map(part -> written(out -> out.writeObject(new MPInteger(part))))
                        .toArray(byte[][]::new);
        return message(
                PublicKeyEncSessionPacket.createV3PKESKPacket(
                        recipient.id(), recipient.algorithm().tag(), encryptedKey),
                encryptedData(cipher, key, contents(data, isText)));
    }

    private static ByteSlice message(ContainedPacket sessionKey, byte[] encryptedData) {
        byte[] start = written(out -> out.writePacket(sessionKey));
        ValueSize.check((long) start.length + encryptedData.length);
        return ByteSlice.wrap(Bytes.concat(start, encryptedData));
    }

    /// Returns the literal data packet, inside a compressed one if the options ask for that.
    private byte[] contents(byte[] data, boolean isText) {
        ValueSize.check(data.length);
        char format = !isText ? 'b' : options.isUnicode ? 'u' : 't';
        // The file name is empty, and the time is unspecified.
        byte[] header = tagged(format, new byte[5]);
        byte[] literal = packet(PacketTags.LITERAL_DATA, header, data);
        // Decryption has this limit too, however well the packet compresses.
        ValueSize.check(literal.length);
        if (options.compression == CompressionAlgorithmTags.UNCOMPRESSED
                || options.compressionLevel == 0) {
            return literal;
        }
        return packet(
                PacketTags.COMPRESSED_DATA,
                PgpCompression.compress(literal, options.compression, options.compressionLevel));
    }

    private byte[] encryptedData(PgpCipher cipher, byte[] key, byte[] contents) {
        byte[] block = Bytes.random(random, cipher.blockBytes());
        byte[] prefix = Bytes.concat(block, Arrays.copyOfRange(block, block.length - 2, block.length));
        if (!options.hasMdc) {
            return packet(
                    PacketTags.SYMMETRIC_KEY_ENC,
                    cipher.applyResynchronized(true, key, Bytes.concat(prefix, contents)));
        }
        byte[] mdc = Digests.finish(new SHA1Digest(), prefix, contents, mdcHeader());
        return packet(
                PacketTags.SYM_ENC_INTEGRITY_PRO,
                new byte[] {SymmetricEncIntegrityPacket.VERSION_1},
                cipher.encrypt(key, Bytes.concat(prefix, contents, mdcHeader(), mdc)));
    }

    private static byte[] tagged(int tag, byte[] bytes) {
        return Bytes.concat(new byte[] {(byte) tag}, bytes);
    }

    /// Writes a packet with partial lengths, since PostgreSQL reads no part of more than 16 MiB.
    private static byte[] packet(int tag, byte[]... body) {
        return written(out -> {
            BCPGOutputStream packet = new BCPGOutputStream(out, tag, new byte[Chunks.BYTES]);
            for (byte[] part : body) {
                packet.write(part);
            }
            packet.finish();
        });
    }

    private interface Writing {
        void to(BCPGOutputStream out) throws IOException;
    }

    private static byte[] written(Writing writing) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            writing.to(new BCPGOutputStream(bytes, PacketFormat.CURRENT));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        return bytes.toByteArray();
    }
}
