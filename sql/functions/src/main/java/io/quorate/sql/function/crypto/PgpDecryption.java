package io.quorate.sql.function.crypto;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.sql.type.ValueSize;
import java.io.ByteArrayOutputStream;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.bouncycastle.bcpg.PacketTags;
import org.bouncycastle.bcpg.S2K;
import org.bouncycastle.bcpg.SymmetricEncIntegrityPacket;
import org.bouncycastle.crypto.Digest;
import org.bouncycastle.crypto.digests.SHA1Digest;
import org.jspecify.annotations.Nullable;

/// Reads an OpenPGP message.
///
/// The prefix and the modification detection code are checked before any decrypted packet is parsed. So a
/// message that was changed fails in one way only, and is never decompressed.
final class PgpDecryption {
    private static final int MDC_BYTES = 20;
    private static final int KEY_BYTES_MAX = 32;

    /// The ciphers that OpenSSL refuses without its legacy provider, and in FIPS mode. Some releases of
    /// PostgreSQL then wrote messages that name the cipher, but are not encrypted.
    private static final List<Set<PgpCipher>> REFUSED_BY_OPENSSL =
            List.of(
                    Set.of(PgpCipher.BLOWFISH, PgpCipher.CAST5),
                    Set.of(PgpCipher.BLOWFISH, PgpCipher.CAST5, PgpCipher.TRIPLE_DES));

    private final byte[] password;
    private final @Nullable PgpSubkey secretKey;

    /// The ciphers that are taken to have left their input as it was.
    private final Set<PgpCipher> skipped;

    private static final class SessionKey {
        private final PgpCipher cipher;
        private final byte[] key;

        SessionKey(PgpCipher cipher, byte[] key) {
            this.cipher = cipher;
            this.key = key;
        }
    }

    private PgpDecryption(byte[] password, @Nullable PgpSubkey secretKey, Set<PgpCipher> skipped) {
        this.password = password;
        this.secretKey = secretKey;
        this.skipped = skipped;
    }

    static PgpDecryption withPassword(byte[] password) {
        return new PgpDecryption(password, null, Set.of());
    }

    static PgpDecryption withSecretKey(PgpSubkey secretKey) {
        return new PgpDecryption(new byte[0], secretKey, Set.of());
    }

    /// Returns the literal data of a message.
    ///
    /// @param needsText whether the message must be marked as text
    ByteSlice decrypt(ByteSlice message, boolean needsText, PgpOptions options) {
        ValueSize.check(message.length());
        ByteSlice contents = contents(message);
        if (options.ignoresCipherFailure) {
            for (Set<PgpCipher> refused : REFUSED_BY_OPENSSL) {
                if (contents == null) {
                    contents = new PgpDecryption(password, secretKey, refused).contents(message);
                }
            }
        }
        if (contents == null) {
            throw CryptoFailure.CORRUPT_DATA.error();
        }
        return literalData(contents, needsText);
    }

    /// Returns the packets inside the encrypted data, or null if they do not decrypt with the key.
    private @Nullable ByteSlice contents(ByteSlice message) {
        PacketReader packets = new PacketReader(message);
        SessionKey session = null;
        ByteSlice contents = null;
        while (packets.hasMore()) {
            int tag = packets.nextTag();
            PacketReader body = packets.nextBody();
            if (tag == PacketTags.PUBLIC_KEY_ENC_SESSION) {
                session = keyForSecretKey(body);
            } else if (tag == PacketTags.SYMMETRIC_KEY_ENC_SESSION && session == null) {
                session = keyForPassword(body);
                if (session == null) {
                    return null;
                }
            } else if (PgpKeys.isEncryptedData(tag) && session != null && contents == null) {
                contents = decryptData(session, body, tag == PacketTags.SYM_ENC_INTEGRITY_PRO);
                if (contents == null) {
                    return null;
                }
            } else if (tag != PacketTags.MARKER) {
                throw CryptoFailure.CORRUPT_DATA.error();
            }
        }
        return contents;
    }

    private SessionKey keyForSecretKey(PacketReader packet) {
        if (secretKey == null) {
            throw CryptoFailure.UNFIT_KEY
                    .error()
                    .withHint("The message was encrypted with a public key. Use pgp_pub_decrypt.");
        }
        long recipient = PgpKeys.readRecipient(packet);
        if (recipient != 0 && recipient != secretKey.id()) {
            throw CryptoFailure.WRONG_KEY.error();
        }
        // The cipher's tag, the key and its checksum.
        byte[] fields = secretKey.decrypt(packet);
        int keyEnd = fields.length - 2;
        if (keyEnd < 1) {
            throw CryptoFailure.WRONG_KEY.error();
        }
        byte[] key = Arrays.copyOfRange(fields, 1, keyEnd);
        if (!Arrays.equals(Bytes.checksum(key), 0, 2, fields, keyEnd, fields.length)) {
            throw CryptoFailure.WRONG_KEY.error();
        }
        if (key.length > KEY_BYTES_MAX) {
            throw CryptoFailure.SESSION_KEY_TOO_BIG.error();
        }
        packet.requireEnd();
        return new SessionKey(PgpCipher.withTag(fields[0], CryptoFailure.CORRUPT_DATA), key);
    }

    /// Returns null if the packet has an encrypted session key that the password does not decrypt.
    private @Nullable SessionKey keyForPassword(PacketReader packet) {
        int version = packet.octet();
        int cipherTag = packet.octet();
        if (version != 4) {
            throw CryptoFailure.CORRUPT_DATA.error();
        }
        S2K specifier = StringToKey.read(packet);
        PgpCipher cipher = PgpCipher.withTag(cipherTag, CryptoFailure.UNSUPPORTED_CIPHER);
        SessionKey derived =
                new SessionKey(cipher, StringToKey.derive(specifier, password, cipher));
        if (!packet.hasMore()) {
            return derived;
        }
        byte[] fields = decryptBytes(derived, packet.rest().toByteArray(), false);
        for (PgpCipher each : PgpCipher.values()) {
            if (each.tag() == fields[0] && each.keyBytes() == fields.length - 1) {
                return new SessionKey(each, Arrays.copyOfRange(fields, 1, fields.length));
            }
        }
        return null;
    }

    /// Returns null if the prefix or the modification detection code is wrong.
    private @Nullable ByteSlice decryptData(SessionKey session, PacketReader packet, boolean hasMdc) {
        if (hasMdc && packet.octet() != SymmetricEncIntegrityPacket.VERSION_1) {
            throw CryptoFailure.CORRUPT_DATA.error();
        }
        byte[] encrypted = packet.rest().asReadOnlyArray();
        int start = session.cipher.prefixBytes();
        int end = encrypted.length - (hasMdc ? PgpEncryption.mdcHeader().length + MDC_BYTES : 0);
        if (end < start) {
            throw CryptoFailure.CORRUPT_DATA.error();
        }
        byte[] plain = decryptBytes(session, encrypted, !hasMdc);
        // The code is computed even after a wrong prefix, so that both failures take the same time.
        boolean hasValidMdc = !hasMdc || endsWithMdc(plain, end);
        return hasValidMdc && Arrays.equals(plain, start - 4, start - 2, plain, start - 2, start)
                ? ByteSlice.wrap(plain, start, end - start)
                : null;
    }

    private byte[] decryptBytes(SessionKey session, byte[] encrypted, boolean resynchronizes) {
        if (skipped.contains(session.cipher)) {
            return encrypted;
        }
        return resynchronizes
                ? session.cipher.applyResynchronized(false, session.key, encrypted)
                : session.cipher.decrypt(session.key, new byte[0], encrypted);
    }

    private static boolean endsWithMdc(byte[] plain, int end) {
        Digest digest = new SHA1Digest();
        Chunks.forEach(end, (offset, length) -> digest.update(plain, offset, length));
        byte[] header = PgpEncryption.mdcHeader();
        return MessageDigest.isEqual(
                Bytes.concat(header, Digests.finish(digest, header)),
                Arrays.copyOfRange(plain, end, plain.length));
    }

    /// Joins the data of the literal packets. The first packet may be a compressed one that holds more.
    private static ByteSlice literalData(ByteSlice contents, boolean needsText) {
        PacketReader packets = new PacketReader(contents);
        if (packets.hasMore() && packets.nextTag() == PacketTags.COMPRESSED_DATA) {
            ByteSlice decompressed = PgpCompression.decompress(packets.nextBody());
            packets = new PacketReader(packets.hasMore() ? decompressed.concat(packets.rest()) : decompressed);
        }
        if (!packets.hasMore()) {
            throw CryptoFailure.CORRUPT_DATA.error();
        }
        ByteArrayOutputStream data = new ByteArrayOutputStream();
        boolean isText = true;
        while (packets.hasMore()) {
            if (packets.nextTag() != PacketTags.LITERAL_DATA) {
                throw CryptoFailure.CORRUPT_DATA.error();
            }
            PacketReader literal = packets.nextBody();
            int format = literal.octet();
            isText &= format == 't' || format == 'u';
            literal.skip(literal.octet() + 4); // The file's name and time.
            data.writeBytes(literal.rest().asReadOnlyArray());
        }
        if (needsText && !isText) {
            throw CryptoFailure.NOT_TEXT.error();
        }
        return ByteSlice.wrap(data.toByteArray());
    }
}
