package io.quorate.region.layout;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.format.VersionKey;
import io.quorate.tso.api.Timestamp;
import org.jspecify.annotations.Nullable;

/// The part of a store's history that was written during one period. Its records lie under a
/// common prefix and their version keys. Each is stored behind the timestamp of the commit that
/// replaced it, or zero, except in the first generation.
///
/// @param prefix empty for the first generation, which is the history of cluster version 5
/// @param newest an upper bound on the timestamps of its records, and of the commits that replaced
///     them. It is [Timestamp#MAX] for the generation that is being written
public record Generation(ByteSlice prefix, Timestamp newest) {
    /// The start of the keys of all generations but the first. It sorts after the newest section
    /// and before every version key.
    static final ByteSlice KEY_SPACE = ByteSlice.of(0, 0, 0, 0, 0, 0, 0, 0, 1);

    /// The length of a prefix that is not empty.
    public static final int PREFIX_BYTES = KEY_SPACE.length() + Integer.BYTES;

    static final Generation FIRST = new Generation(ByteSlice.EMPTY, Timestamp.MAX);

    /// Returns whether a stored key of WRITE belongs to a generation other than the first.
    public static boolean isInKeySpace(ByteSlice storedKey) {
        // The last byte of the prefix tells most keys apart.
        int last = KEY_SPACE.length() - 1;
        return storedKey.length() > last
                && storedKey.get(last) == KEY_SPACE.get(last)
                && storedKey.startsWith(KEY_SPACE);
    }

    static Generation numbered(int number, Timestamp newest) {
        if (number == 0) {
            return new Generation(ByteSlice.EMPTY, newest);
        }
        ByteWriter prefix = new ByteWriter(PREFIX_BYTES);
        prefix.putRaw(KEY_SPACE);
        prefix.putInt(number);
        return new Generation(prefix.intoSlice(), newest);
    }

    boolean isFirst() {
        return prefix.isEmpty();
    }

    int number() {
        return isFirst() ? 0 : (int) prefix.getLong(PREFIX_BYTES - Long.BYTES);
    }

    ByteSlice storedKey(ByteSlice versionKey) {
        return isFirst() ? versionKey : prefix.concat(versionKey);
    }

    /// @param replacedAt the key's next change; zero if that is unknown
    ByteSlice storedValue(ByteSlice record, Timestamp replacedAt) {
        return isFirst() ? record : NewestSection.entry(replacedAt, record);
    }

    /// Returns the write that adds a record to this generation.
    EngineBatch.Write put(ByteSlice versionKey, ByteSlice record, Timestamp replacedAt) {
        return new EngineBatch.Write(
                Family.WRITE, storedKey(versionKey), storedValue(record, replacedAt));
    }

    /// Returns the record in a stored value, if there is one.
    @Nullable ByteSlice recordIn(@Nullable ByteSlice value) {
        return value == null || isFirst() ? value : NewestSection.record(value);
    }

    /// Returns the stored keys of the records between two version keys.
    KeyRange storedRange(ByteSlice lower, @Nullable ByteSlice upper) {
        if (isFirst()) {
            // The other sections precede the least version key.
            return new KeyRange(
                    lower.isEmpty() ? VersionKey.prefix(ByteSlice.EMPTY) : lower, upper);
        }
        return new KeyRange(
                prefix.concat(lower), upper == null ? prefix.prefixEnd() : prefix.concat(upper));
    }
}
