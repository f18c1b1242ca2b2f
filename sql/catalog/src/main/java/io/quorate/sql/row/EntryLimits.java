package io.quorate.sql.row;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.ErrorObject;
import io.quorate.common.error.QuorateException;
import io.quorate.region.internal.SizeLimits;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.row.TableRows.IndexEntry;

/// Checks the size of index entries, and makes the errors for all limits of an index.
public final class EntryLimits {
    private EntryLimits() {}

    /// The stored entries of a table that is being rewritten. Their copies may exceed the limits.
    public interface Originals {
        Originals NONE = (_, _) -> false;

        /// Whether the index has the entry's key already, with a value that is no shorter.
        boolean has(IndexDescriptor index, IndexEntry entry);
    }

    /// Whether an error says that a row is beyond a limit of this index.
    public static boolean isExceeded(QuorateException error, IndexDescriptor index) {
        return error.code() == ErrorCode.PROGRAM_LIMIT_EXCEEDED
                && objectOf(index).equals(error.object());
    }

    /// Throws 54000 unless an entry is small enough to be written.
    ///
    /// @param referenceBytes the length of the row's key, which ends a key that is not unique
    static void checkNew(
            IndexDescriptor index, IndexEntry entry, int referenceBytes, Originals originals) {
        // The key of a record is that of its row, which is checked with the row.
        int keyBytes =
                IndexRecords.areRecords(index)
                        ? 0
                        : entry.key().length() - (entry.mustBeUnique() ? 0 : referenceBytes);
        long bytes = (long) entry.key().length() + entry.value().length();
        if ((keyBytes > SizeLimits.KEY_BYTES_MAX || bytes > SizeLimits.ROW_BYTES_MAX)
                && !originals.has(index, entry)) {
            checkNewKey(index, keyBytes);
            throw tooLarge(index, "row", bytes, SizeLimits.ROW_BYTES_MAX);
        }
    }

    /// Throws 54000 unless a key of this length may be added to an index.
    static void checkNewKey(IndexDescriptor index, int keyBytes) {
        if (keyBytes > SizeLimits.KEY_BYTES_MAX) {
            throw tooLarge(index, "key", keyBytes, SizeLimits.KEY_BYTES_MAX);
        }
    }

    /// Throws 54000 if no transaction could even delete a key of this length.
    static void checkKey(IndexDescriptor index, int keyBytes) {
        if (keyBytes > SizeLimits.REMOVABLE_KEY_BYTES_MAX) {
            throw tooLarge(index, "key", keyBytes, SizeLimits.KEY_BYTES_MAX);
        }
    }

    /// Returns an error that [#isExceeded] recognizes.
    static QuorateException exceeded(IndexDescriptor index, String message) {
        return new QuorateException(ErrorCode.PROGRAM_LIMIT_EXCEEDED, message)
                .withObject(objectOf(index));
    }

    private static QuorateException tooLarge(
            IndexDescriptor index, String part, long bytes, int bytesMax) {
        return exceeded(
                        index,
                        "index %s size %d exceeds maximum %d for index \"%s\""
                                .formatted(part, bytes, bytesMax, index.name()))
                .withHint(
                        "Replace the index by one on a hash or a prefix of the value, or by a"
                                + " partial index that leaves such rows out.");
    }

    private static ErrorObject objectOf(IndexDescriptor index) {
        return new ErrorObject(null, null, null, null, index.name());
    }
}
