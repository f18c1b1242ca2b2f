package io.quorate.region.layout;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.format.Version;
import io.quorate.region.format.VersionKey;
import io.quorate.region.format.WriteRecord;
import io.quorate.tso.api.Timestamp;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// The keys and values of the newest section. A key is nine zero bytes and the user key, which sorts before every version
/// key. A value, called an *entry*, is a commit timestamp and a write record.
public final class NewestSection {
    static final ByteSlice START = ByteSlice.of(0, 0, 0, 0, 0, 0, 0, 0, 0);

    /// The length of what precedes the user key.
    public static final int PREFIX_BYTES = START.length();

    /// The end of this section, and the start of the history.
    static final ByteSlice END = Generation.KEY_SPACE;

    private static final VarHandle LONGS =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private NewestSection() {}

    /// Returns the key in this section of a version key's user key.
    static ByteSlice keyOfVersion(ByteSlice versionKey) {
        return VersionKey.userKeyAfterZeros(versionKey, PREFIX_BYTES);
    }

    static ByteSlice userKey(ByteSlice key) {
        return key.slice(PREFIX_BYTES);
    }

    public static ByteSlice key(ByteSlice userKey) {
        return START.concat(userKey);
    }

    static ByteSlice lower(KeyRange userKeys) {
        return key(userKeys.start());
    }

    static ByteSlice upper(KeyRange userKeys) {
        ByteSlice end = userKeys.end();
        return end == null ? END : key(end);
    }

    public static ByteSlice entry(Timestamp commit, ByteSlice record) {
        byte[] entry = new byte[Long.BYTES + record.length()];
        LONGS.set(entry, 0, commit.value());
        record.copyTo(entry, Long.BYTES);
        return ByteSlice.wrap(entry);
    }

    /// Encodes an entry in a buffer. The result is valid until the buffer changes.
    public static ByteSlice entry(Timestamp commit, WriteRecord record, ByteWriter buffer) {
        buffer.clear();
        buffer.putLong(commit.value());
        record.writeTo(buffer);
        return ByteSlice.wrap(buffer.backingArray(), 0, buffer.length());
    }

    public static Timestamp commit(ByteSlice entry) {
        return new Timestamp(entry.getLong(0));
    }

    /// Returns whether there is an entry, and it has the timestamp of a version key.
    static boolean isAt(@Nullable ByteSlice entry, ByteSlice versionKey) {
        return entry != null && commit(entry).equals(VersionKey.timestamp(versionKey));
    }

    public static ByteSlice record(ByteSlice entry) {
        return entry.slice(Long.BYTES);
    }

    public static Version version(ByteSlice entry) {
        return new Version(commit(entry), WriteRecord.decode(record(entry)));
    }

    /// The value inside an entry; null for a DELETE, and for a value in DEFAULT.
    public static @Nullable ByteSlice inlineValue(ByteSlice entry) {
        return WriteRecord.inlineValue(entry, Long.BYTES);
    }

    /// The record that counts where both sections have one at a version key. That is the history's, except for a rollback that
    /// a commit has replaced, and for a replayed PUT whose value was moved into the newest section before.
    ///
    /// @param stored looks up a key
    static ByteSlice prevailing(
            ByteSlice versionKey,
            ByteSlice ofHistory,
            ByteSlice ofSection,
            BiFunction<Family, ByteSlice, @Nullable ByteSlice> stored) {
        if (!WriteRecord.refersToValue(ofHistory) || WriteRecord.refersToValue(ofSection)) {
            return WriteRecord.isChange(ofHistory) ? ofHistory : ofSection;
        }
        ByteSlice valueKey =
                VersionKey.withTimestamp(
                        VersionKey.prefixOf(versionKey), WriteRecord.decode(ofHistory).start());
        return stored.apply(Family.DEFAULT, valueKey) == null ? ofSection : ofHistory;
    }

    /// The user keys that may have a version key between two bounds.
    static KeyRange userKeysBetween(ByteSlice lower, @Nullable ByteSlice upper) {
        ByteSlice first = VersionKey.userKeyOfBound(lower);
        if (upper == null) {
            return new KeyRange(first, null);
        }
        ByteSlice last = VersionKey.userKeyOfBound(upper);
        return new KeyRange(
                first, upper.compareTo(VersionKey.prefix(last)) <= 0 ? last : last.successor());
    }
}
