package io.quorate.region.mvcc;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.EngineSnapshot.Cursor;
import io.quorate.region.api.KeyError;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.api.VersionPage;
import io.quorate.region.api.VersionQuery;
import io.quorate.region.format.LockRecord;
import io.quorate.region.format.VersionKey;
import io.quorate.region.format.WriteRecord;
import io.quorate.region.layout.KeyRecords;
import io.quorate.region.layout.VersionSnapshot;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Reads one page of a [VersionQuery]: first the versions, then the locks on the keys that were read.
public final class VersionScan {
    /// Ends a page in a range where little has changed.
    private static final int RECORDS_MAX = 65_536;

    private static final int BYTES_MAX = 4 << 20;
    private static final int STEPS_BEFORE_SEEK = 8;

    /// After so many unchanged keys the scan asks where the changes are. Short ranges never do.
    private static final int UNCHANGED_KEYS_MAX = 8;

    private VersionScan() {}

    /// @param here the part of the query's range that the region holds; it starts where that range does
    /// @param view reads at the query's `until`
    /// @param changed spans of version keys, sorted by their starts, that contain all changes after `since`
    public static RegionReply.Exported scan(
            EngineSnapshot snapshot,
            VersionQuery query,
            KeyRange here,
            ReadView view,
            Supplier<List<KeyRange>> changed) {
        VersionPage.Builder page = new VersionPage.Builder();
        VersionQuery rest = fill(page, VersionSnapshot.of(snapshot), query, here, changed);
        ByteSlice end = rest == null ? here.end() : rest.range().start().successor();
        try (EngineSnapshot.Cursor locks = snapshot.cursor(Family.LOCK, here.start(), end)) {
            for (locks.seekToFirst(); locks.valid(); locks.next()) {
                LockRecord lock = view.lockToJudge(locks.key(), locks.value());
                if (view.isBlockedBy(locks.key(), lock)) {
                    return new RegionReply.Exported(
                            new KeyError.Locked(lock.info(locks.key())),
                            new VersionQuery.Result(VersionPage.EMPTY, query));
                }
                Cancellation.step();
            }
        }
        if (rest == null && end != null && !here.equals(query.range())) {
            rest = query.from(end, query.until());
        }
        return new RegionReply.Exported(null, new VersionQuery.Result(page.take(), rest));
    }

    /// Returns what is left of the query if the page ends before the range does.
    private static @Nullable VersionQuery fill(
            VersionPage.Builder page,
            VersionSnapshot snapshot,
            VersionQuery query,
            KeyRange here,
            Supplier<List<KeyRange>> changed) {
        ByteSlice lower = VersionKey.prefix(here.start());
        ByteSlice end = here.end();
        int bytesMax = Math.clamp(query.bytesMax(), 1, BYTES_MAX);
        try (EngineSnapshot.Cursor writes =
                snapshot.cursor(Family.WRITE, lower, end == null ? null : VersionKey.prefix(end))) {
            writes.seek(VersionKey.withTimestamp(lower, query.firstUntil()));
            int unchangedKeys = 0;
            ArrayDeque<KeyRange> spans = null;
            for (int records = 0; writes.valid(); records++) {
                Cancellation.step();
                ByteSlice versionKey = writes.key();
                ByteSlice prefix = VersionKey.prefixOf(versionKey);
                Timestamp commit = VersionKey.timestamp(versionKey);
                if (records == RECORDS_MAX || page.bytes() >= bytesMax) {
                    return query.from(VersionKey.userKeyOf(prefix), commit);
                }
                if (commit.isAfter(query.until())) {
                    writes.seek(VersionKey.withTimestamp(prefix, query.until()));
                } else if (commit.isAfter(query.since())) {
                    WriteRecord record = WriteRecord.decode(writes.value());
                    if (record.kind() == WriteRecord.Kind.PUT
                            || record.kind() == WriteRecord.Kind.DELETE) {
                        page.add(
                                VersionKey.userKeyOf(prefix),
                                commit,
                                snapshot.value(VersionKey.userKeyOf(prefix), record));
                    }
                    writes.next();
                } else if (query.withBase()) {
                    ByteSlice key = VersionKey.userKeyOf(prefix);
                    ByteSlice base = snapshot.value(key, KeyRecords.firstChange(writes, prefix));
                    if (base != null) {
                        page.add(key, Timestamp.ZERO, base);
                    }
                    leaveKey(writes, prefix);
                } else {
                    leaveKey(writes, prefix);
                    if (++unchangedKeys == UNCHANGED_KEYS_MAX) {
                        spans = new ArrayDeque<>(changed.get());
                    }
                    if (spans != null && !skipToChange(writes, spans)) {
                        break;
                    }
                }
            }
            return null;
        }
    }

    /// Moves the cursor into the first span that it has not passed; false if there is none.
    private static boolean skipToChange(Cursor writes, ArrayDeque<KeyRange> spans) {
        while (writes.valid() && !spans.isEmpty()) {
            KeyRange span = spans.getFirst();
            if (span.contains(writes.key())) {
                return true;
            }
            if (span.start().compareTo(writes.key()) > 0) {
                writes.seek(span.start());
            } else {
                spans.removeFirst();
            }
        }
        return false;
    }

    private static void leaveKey(EngineSnapshot.Cursor writes, ByteSlice prefix) {
        for (int steps = 0; KeyRecords.isOn(writes, prefix); steps++) {
            if (steps < STEPS_BEFORE_SEEK) {
                writes.next();
            } else {
                writes.seek(VersionKey.withTimestamp(prefix, Timestamp.ZERO).successor());
            }
        }
    }
}
