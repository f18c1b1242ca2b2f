package io.quorate.region.api;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.codec.BlockCompression;

/// A [VersionPage] in the form that a backup file stores, with what the file's index says about it.
///
/// @param pageBytes the length before compression
/// @param firstKey at most its first 8 KiB, which is more than the index keeps of a key
/// @param lastKey likewise
public record CompressedPage(
        ByteSlice bytes, int pageBytes, int versions, ByteSlice firstKey, ByteSlice lastKey) {
    /// What a version takes in a region besides its key and value.
    public static final int VERSION_BYTES = 40;

    /// A file restores to at most this many times its size limit, however well it compresses.
    private static final int RESTORED_FACTOR_MAX = 4;

    private static final int KEY_BYTES_MAX = 8 << 10;

    /// Compresses a page that is not empty.
    public static CompressedPage of(VersionPage page) {
        VersionPage.Cursor cursor = page.cursor();
        Check.that(cursor.next(), "a stored page has a version");
        ByteSlice firstKey = headOf(cursor.key());
        int versions = 1;
        while (cursor.next()) {
            versions++;
        }
        return new CompressedPage(
                BlockCompression.compress(page.bytes()),
                page.bytes().length(),
                versions,
                firstKey,
                headOf(cursor.key()));
    }

    /// Returns the start of a long key as a copy, which does not keep the rest in memory.
    private static ByteSlice headOf(ByteSlice key) {
        return key.length() <= KEY_BYTES_MAX
                ? key
                : ByteSlice.wrap(key.slice(0, KEY_BYTES_MAX).toByteArray());
    }

    /// Returns how much of a file's size limit the page uses.
    long weightBytes() {
        long restoredBytes = pageBytes + (long) VERSION_BYTES * versions;
        return Math.max(bytes.length(), restoredBytes / RESTORED_FACTOR_MAX);
    }
}
