package io.quorate.region.layout;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.EngineSnapshot.Cursor;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.StorageEngine;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.format.FamilyRanges;
import io.quorate.region.format.VersionKey;
import io.quorate.tso.api.Timestamp;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Moves the newest change of each key into the newest section, in a store that was written before
/// cluster version 4. It runs before the store serves, so nothing else reads or writes meanwhile.
///
/// The *frontier* is the first user key that is not converted. Each step stores it together with its
/// keys, so a crash loses no data. Releases 0.4.0 to 0.6.0 converted while they served, so a key from
/// the frontier on may have an entry in the section already, and a newer change in the history.
final class LayoutConversion {
    private static final Logger log = LoggerFactory.getLogger(LayoutConversion.class);

    /// The key of the frontier in STATE.
    private static final ByteSlice RECORD = ByteSlice.of('f');

    private static final int VERSION = 1;
    private static final int STEP_KEYS_MAX = 4_096;
    private static final int STEP_BYTES_MAX = 2 << 20;

    /// The old copy of this many bytes is compacted away before the next ones are converted.
    private static final long PORTION_BYTES = 40 << 20;

    private final StorageEngine stored;

    /// Null once all keys are converted.
    private @Nullable ByteSlice frontier;

    LayoutConversion(StorageEngine stored) {
        this.stored = stored;
        frontier = decode(stored.get(Family.STATE, RECORD));
    }

    /// Converts all remaining keys, and returns the bytes that it has rewritten.
    long finish() {
        long bytes = 0;
        long remainingBytes = remainingBytes();
        while (!isDone()) {
            bytes += convertPortion(PORTION_BYTES);
            if (bytes > 0) {
                stored.flush();
                stored.reclaimSpace();
                log.info(
                        "converting rows of an earlier release remaining_bytes={} total_bytes={}",
                        remainingBytes(),
                        remainingBytes);
            }
        }
        return bytes;
    }

    boolean isDone() {
        return frontier == null;
    }

    /// Converts about this many bytes, marks their old copy as garbage, and returns their number.
    long convertPortion(long bytesMax) {
        ByteSlice from = frontier;
        long bytes = 0;
        while (!isDone() && bytes < bytesMax) {
            bytes += step(STEP_KEYS_MAX);
        }
        if (from != null && bytes > 0) {
            ByteSlice end = frontier == null ? lastKey().successor() : frontier;
            for (Family family : List.of(Family.DEFAULT, Family.WRITE)) {
                stored.markGarbage(family, VersionKey.prefix(from), VersionKey.prefix(end));
            }
        }
        return bytes;
    }

    /// Converts the next keys in one batch, and returns the bytes that it has rewritten.
    long step(int keysMax) {
        if (frontier == null) {
            return 0;
        }
        KeyRange rest = new KeyRange(frontier, null);
        try (VersionSnapshot now = VersionSnapshot.of(stored.snapshot());
                Cursor records = now.history(rest);
                KeyHistory history = new KeyHistory(now, FamilyRanges.of(Family.WRITE, rest))) {
            SectionWriter writer = new SectionWriter(stored, now.generations());
            long bytes = 0;
            records.seekToFirst();
            for (int keys = 0;
                    keys < keysMax
                            && bytes + writer.fetchedBytes() < STEP_BYTES_MAX
                            && records.valid();
                    keys++) {
                ByteSlice prefix = VersionKey.prefixOf(records.key());
                ByteSlice key = VersionKey.userKeyOf(prefix);
                ByteSlice change =
                        history.changeAt(prefix, Timestamp.ZERO, Timestamp.MAX, Timestamp.MAX);
                if (change != null) {
                    writer.promote(key, change);
                    bytes += (long) key.length() + change.length();
                }
                records.seek(VersionKey.prefix(key.successor()));
            }
            ByteSlice next = records.valid() ? VersionKey.userKey(records.key()) : null;
            writer.finish(List.of(new EngineBatch.Write(Family.STATE, RECORD, encode(next))));
            frontier = next;
            return bytes + writer.fetchedBytes();
        }
    }

    /// Returns the greatest user key in the newest section, which must not be empty.
    private ByteSlice lastKey() {
        try (VersionSnapshot now = VersionSnapshot.of(stored.snapshot());
                Cursor entries = now.newestChanges(KeyRange.ALL, 0)) {
            entries.seekToLast();
            return entries.key();
        }
    }

    private long remainingBytes() {
        if (frontier == null) {
            return 0;
        }
        ByteSlice lower = VersionKey.prefix(frontier);
        return stored.estimateBytes(Family.WRITE, lower, null)
                + stored.estimateBytes(Family.DEFAULT, lower, null);
    }

    private static @Nullable ByteSlice decode(@Nullable ByteSlice record) {
        if (record == null) {
            return ByteSlice.EMPTY;
        }
        ByteReader in = new ByteReader(record);
        int version = in.getByte();
        if (version != VERSION) {
            throw new CorruptBytes("conversion frontier of version " + version);
        }
        ByteSlice key = in.getBoolean() ? in.getBytes() : null;
        in.expectEnd();
        return key;
    }

    private static ByteSlice encode(@Nullable ByteSlice key) {
        ByteWriter out = new ByteWriter();
        out.putByte(VERSION);
        out.putBoolean(key != null);
        if (key != null) {
            out.putBytes(key);
        }
        return out.toSlice();
    }
}
