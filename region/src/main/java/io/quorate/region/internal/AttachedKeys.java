package io.quorate.region.internal;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.codec.ByteWriter;

/// Builds and recognizes *attached keys*, which hold parts of another key's value.
///
/// An attached key sorts directly behind its *owner*. Transactions, Raft, history, backups and
/// garbage collection treat it as any other key. It differs in three ways:
///
/// - Scans and pushdown skip it, so only a read by key or an export returns its value.
/// - No automatic split separates it from its owner.
/// - Its name determines its content. A reader may therefore take any version that it ever had.
///
/// ```
/// key := owner, ff, name (18 bytes), fd (20 times)
/// ```
///
/// No key of a table or of the catalog ends in that many bytes `fd`: the longest run that a value can
/// put at the end of a key has 17 bytes.
public final class AttachedKeys {
    public static final int NAME_BYTES = 18;

    private static final int SEPARATOR = 0xff;
    private static final byte MARKER = (byte) 0xfd;
    private static final int MARKER_BYTES = 20;
    private static final int SUFFIX_BYTES = 1 + NAME_BYTES + MARKER_BYTES;

    private AttachedKeys() {}

    public static ByteSlice of(ByteSlice owner, ByteSlice name) {
        Check.that(name.length() == NAME_BYTES, "the name of an attached key has a fixed length");
        ByteWriter out = new ByteWriter(owner.length() + SUFFIX_BYTES);
        out.putRaw(owner);
        out.putByte(SEPARATOR);
        out.putRaw(name);
        for (int i = 0; i < MARKER_BYTES; i++) {
            out.putByte(MARKER);
        }
        return out.intoSlice();
    }

    public static boolean isAttached(ByteSlice key) {
        int length = key.length();
        if (length <= SUFFIX_BYTES) {
            return false;
        }
        for (int i = 1; i <= MARKER_BYTES; i++) {
            if (key.get(length - i) != MARKER) {
                return false;
            }
        }
        return key.get(length - SUFFIX_BYTES) == (byte) SEPARATOR;
    }

    /// Returns the owner of an attached key, and any other key itself.
    public static ByteSlice ownerOf(ByteSlice key) {
        return isAttached(key) ? key.slice(0, key.length() - SUFFIX_BYTES) : key;
    }

    /// Returns a lower bound of an owner's attached keys.
    public static ByteSlice startOf(ByteSlice owner) {
        return owner.concat(ByteSlice.of(SEPARATOR));
    }
}
