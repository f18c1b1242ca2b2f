package io.quorate.region.mvcc;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.KeyError;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.api.VersionPage;
import io.quorate.region.api.VersionQuery;
import io.quorate.tso.api.Timestamp;
import org.jspecify.annotations.Nullable;

/// Reads one page of a [VersionQuery]: first the versions, then the locks on the keys that were read.
public final class VersionScan {
    /// Ends a page in a range where little has changed.
    private static final int RECORDS_MAX = 65_536;

    private static final int BYTES_MAX = 4 << 20;
    private static final int STEPS_BEFORE_SEEK = 8;

    private VersionScan() {}

    /// @param here the part of the query's range that the region holds; it starts where that range does
    /// @param view reads at the query's `until`
    public static RegionReply.Exported scan(
            EngineSnapshot snapshot, VersionQuery query, KeyRange here, ReadView view) {
        VersionPage.Builder page = new VersionPage.Builder();
        VersionQuery rest = fill(page, snapshot, query, here);
        ByteSlice end = rest == null ? here.end() : rest.range().start().successor();
        try (EngineSnapshot.Cursor locks = snapshot.cursor(Family.LOCK, here.start(), end)) {
            for (locks.seekToFirst(); locks.valid(); locks.next()) {
                LockRecord lock = LockRecord.decode(locks.value());
                if (view.isBlockedBy(lock)) {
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
            VersionPage.Builder page, EngineSnapshot snapshot, VersionQuery query, KeyRange here) {
        ByteSlice lower = VersionKey.prefix(here.start());
        ByteSlice end = here.end();
        int bytesMax = Math.clamp(query.bytesMax(), 1, BYTES_MAX);
        try (EngineSnapshot.Cursor writes =
                snapshot.cursor(Family.WRITE, lower, end == null ? null : VersionKey.prefix(end))) {
            writes.seek(VersionKey.withTimestamp(lower, query.firstUntil()));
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
                                MvccReader.value(snapshot, prefix, record));
                    }
                    writes.next();
                } else {
                    WriteRecord base =
                            query.withBase() ? MvccReader.firstChange(writes, prefix) : null;
                    if (base != null && base.kind() == WriteRecord.Kind.PUT) {
                        page.add(
                                VersionKey.userKeyOf(prefix),
                                Timestamp.ZERO,
                                MvccReader.value(snapshot, prefix, base));
                    }
                    leaveKey(writes, prefix);
                }
            }
            return null;
        }
    }

    private static void leaveKey(EngineSnapshot.Cursor writes, ByteSlice prefix) {
        for (int steps = 0; MvccReader.standsOn(writes, prefix); steps++) {
            if (steps < STEPS_BEFORE_SEEK) {
                writes.next();
            } else {
                writes.seek(VersionKey.withTimestamp(prefix, Timestamp.ZERO).successor());
            }
        }
    }
}
