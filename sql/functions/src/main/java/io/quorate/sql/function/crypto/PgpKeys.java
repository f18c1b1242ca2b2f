package io.quorate.sql.function.crypto;

import io.quorate.common.bytes.ByteSlice;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.bouncycastle.bcpg.PacketTags;
import org.jspecify.annotations.Nullable;

/// Finds the encryption subkey in an exported key. As in PostgreSQL, the primary key is never used, and
/// signatures are not checked.
final class PgpKeys {
    /// The packets that have no bearing on encryption. GnuPG has used the private tag for comments.
    private static final Set<Integer> SKIPPED =
            Set.of(
                    PacketTags.SIGNATURE,
                    PacketTags.MARKER,
                    PacketTags.TRUST,
                    PacketTags.USER_ID,
                    PacketTags.USER_ATTRIBUTE,
                    PacketTags.EXPERIMENTAL_2);

    private PgpKeys() {}

    static PgpSubkey publicSubkey(ByteSlice key) {
        return subkey(
                key, PacketTags.PUBLIC_SUBKEY, CryptoFailure.NEEDS_PUBLIC_KEY, PgpSubkey::readPublic);
    }

    /// @param password null if the call has none
    static PgpSubkey secretSubkey(ByteSlice key, byte @Nullable [] password) {
        return subkey(
                key,
                PacketTags.SECRET_SUBKEY,
                CryptoFailure.NEEDS_SECRET_KEY,
                packet -> PgpSubkey.readSecret(packet, password));
    }

    /// @param ofOtherKind what to throw for a subkey with the other tag
    private static PgpSubkey subkey(
            ByteSlice key,
            int wantedTag,
            CryptoFailure ofOtherKind,
            Function<PacketReader, PgpSubkey> reader) {
        PacketReader packets = new PacketReader(key);
        PgpSubkey found = null;
        int primaryKeys = 0;
        while (packets.hasMore()) {
            int tag = packets.nextTag();
            if (isPrimaryKey(tag)) {
                requireSingle(++primaryKeys);
            } else if (isSubkey(tag) && tag != wantedTag) {
                throw ofOtherKind.error();
            } else if (!isSubkey(tag) && !SKIPPED.contains(tag)) {
                throw CryptoFailure.UNEXPECTED_PACKET.error();
            }
            PacketReader body = packets.nextBody();
            PgpSubkey subkey = tag == wantedTag ? reader.apply(body) : null;
            if (subkey != null && subkey.algorithm().encrypts()) {
                if (found != null) {
                    throw CryptoFailure.SEVERAL_SUBKEYS.error();
                }
                found = subkey;
            }
        }
        if (found == null) {
            throw CryptoFailure.NO_ENCRYPTION_KEY.error();
        }
        return found;
    }

    /// Computes `pgp_key_id`: the id of a key's encryption subkey, or of the subkey that a message needs.
    static String idIn(ByteSlice keyOrMessage) {
        PacketReader packets = new PacketReader(keyOrMessage);
        List<Long> subkeys = new ArrayList<>();
        List<Long> recipients = new ArrayList<>();
        int primaryKeys = 0;
        boolean hasPassword = false;
        while (packets.hasMore() && !isEncryptedData(packets.nextTag())) {
            int tag = packets.nextTag();
            PacketReader body = packets.nextBody();
            if (isPrimaryKey(tag)) {
                requireSingle(++primaryKeys);
            } else if (isSubkey(tag)) {
                PgpSubkey subkey = PgpSubkey.readPublic(body);
                if (subkey.algorithm().encrypts()) {
                    subkeys.add(subkey.id());
                }
            } else if (tag == PacketTags.PUBLIC_KEY_ENC_SESSION) {
                recipients.add(readRecipient(body));
            } else if (tag == PacketTags.SYMMETRIC_KEY_ENC_SESSION) {
                hasPassword = true;
            } else if (!SKIPPED.contains(tag)) {
                throw CryptoFailure.CORRUPT_DATA.error();
            }
            requireSingle(Math.max(subkeys.size(), recipients.size()));
        }
        if (subkeys.isEmpty() && recipients.isEmpty()) {
            if (!hasPassword) {
                throw CryptoFailure.NO_ENCRYPTION_KEY.error();
            }
            return "SYMKEY";
        }
        if (!subkeys.isEmpty() && !recipients.isEmpty()) {
            throw CryptoFailure.CORRUPT_DATA.error();
        }
        long id = subkeys.isEmpty() ? recipients.getFirst() : subkeys.getFirst();
        return id == 0 ? "ANYKEY" : HexFormat.of().withUpperCase().toHexDigits(id);
    }

    /// Reads the start of an encrypted session key, and returns the id of its subkey, or 0 if that is hidden.
    static long readRecipient(PacketReader packet) {
        if (packet.octet() != 3) {
            throw CryptoFailure.CORRUPT_DATA.error();
        }
        return packet.unsigned(Long.BYTES);
    }

    static boolean isEncryptedData(int tag) {
        return tag == PacketTags.SYMMETRIC_KEY_ENC || tag == PacketTags.SYM_ENC_INTEGRITY_PRO;
    }

    private static boolean isPrimaryKey(int tag) {
        return tag == PacketTags.PUBLIC_KEY || tag == PacketTags.SECRET_KEY;
    }

    private static boolean isSubkey(int tag) {
        return tag == PacketTags.PUBLIC_SUBKEY || tag == PacketTags.SECRET_SUBKEY;
    }

    private static void requireSingle(int keys) {
        if (keys > 1) {
            throw CryptoFailure.SEVERAL_KEYS.error();
        }
    }
}
