package io.quorate.region.internal;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Network;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;

/// The size limits of stored keys and values. All follow from the size of a message between nodes.
/// `docs/internals/memory.md` lists what carries keys and rows, and the limit of each carrier.
public final class SizeLimits {
    /// The largest Raft entry of a region. A message takes it along with a batch of small entries.
    public static final int LOG_ENTRY_BYTES_MAX = Network.PAYLOAD_BYTES_MAX - (2 << 20);

    /// The most that a new key and its value take together, as a row or as an index entry: 16 MiB.
    /// That is a quarter of a message, which may hold a row twice besides a batch of small ones.
    public static final int ROW_BYTES_MAX =
            Math.ceilDiv(Network.PAYLOAD_BYTES_MAX / 4, 1 << 20) << 20;

    /// The most that the columns of a new key take: 1 MiB. Keys are repeated where values are not:
    /// in every lock of their transaction, in every piece of a long value, and in the indexes and
    /// file lists that the storage engine keeps in memory.
    public static final int KEY_BYTES_MAX = ROW_BYTES_MAX / 16;

    /// The longest key that can be locked and deleted: 29 MiB. Stored keys may be longer than
    /// [#KEY_BYTES_MAX]. A commit logs a key once as it is, for the lock, and once with nine bytes
    /// for every eight, for the version.
    public static final int REMOVABLE_KEY_BYTES_MAX = (LOG_ENTRY_BYTES_MAX / 17 * 8) >> 20 << 20;

    /// The longest new region boundary. Every node keeps and reports the boundaries of its regions,
    /// so their size must not depend on the data.
    public static final int BOUNDARY_BYTES_MAX = 4 << 10;

    private SizeLimits() {}

    /// Throws 54000 if a row of this size, with its key, is beyond [#ROW_BYTES_MAX].
    public static void checkRow(long bytes) {
        if (bytes > ROW_BYTES_MAX) {
            throw rowTooLarge(bytes);
        }
    }

    /// Throws 54000 if a key of this length is beyond [#REMOVABLE_KEY_BYTES_MAX].
    public static void checkKey(long bytes) {
        if (bytes > REMOVABLE_KEY_BYTES_MAX) {
            throw rowTooLarge(bytes);
        }
    }

    /// Returns the last key at or before `key` at which a region may begin. The result is a copy,
    /// which keeps no page or message in memory.
    public static ByteSlice boundaryOf(ByteSlice key) {
        ByteSlice owner = AttachedKeys.ownerOf(key);
        int length = Math.min(owner.length(), BOUNDARY_BYTES_MAX);
        return ByteSlice.wrap(owner.slice(0, length).toByteArray());
    }

    /// Returns `key` if it is short, and otherwise a short key after it.
    public static ByteSlice shortUpperBound(ByteSlice key) {
        return key.length() <= BOUNDARY_BYTES_MAX
                ? key
                : Check.present(
                        key.slice(0, BOUNDARY_BYTES_MAX).prefixEnd(),
                        "no stored key consists of bytes 0xff");
    }

    /// Returns `key` if it is short, and otherwise a short key before it.
    public static ByteSlice shortLowerBound(ByteSlice key) {
        return key.length() <= BOUNDARY_BYTES_MAX
                ? key
                : ByteSlice.wrap(key.slice(0, BOUNDARY_BYTES_MAX).toByteArray());
    }

    private static QuorateException rowTooLarge(long bytes) {
        return new QuorateException(
                        ErrorCode.PROGRAM_LIMIT_EXCEEDED,
                        "a row of " + bytes + " bytes is too large")
                .withDetail("A row has at most " + ROW_BYTES_MAX + " bytes.")
                .withHint("Store it in parts, or outside of the database.");
    }
}
