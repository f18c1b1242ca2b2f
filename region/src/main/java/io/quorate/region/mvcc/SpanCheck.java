package io.quorate.region.mvcc;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.region.api.KeyError;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.LockInfo;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.skip.SkippingCursor;
import io.quorate.region.skip.SkippingSnapshot;
import io.quorate.tso.api.Timestamp;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Validates the reads of a SERIALIZABLE transaction: looks in spans of keys for another transaction's change between
/// its snapshot and its commit timestamp, and for a lock that may become one.
public final class SpanCheck {
    /// Keys that one request looks at: some tens of milliseconds.
    private static final int KEYS_MAX = 65_536;

    private final SkippingSnapshot snapshot;
    private final SkippingCursor writes;
    private final RegionRequest.Validate request;
    private final ReadView view;
    private int keysLeft = KEYS_MAX;

    private SpanCheck(
            SkippingSnapshot snapshot, SkippingCursor writes, RegionRequest.Validate request) {
        this.snapshot = snapshot;
        this.writes = writes;
        this.request = request;
        this.view = new ReadView(request.commit(), request.resolved());
    }

    /// @param region holds the start of the first span
    public static RegionReply.Validated run(
            SkippingSnapshot snapshot, KeyRange region, RegionRequest.Validate request) {
        ByteSlice end = region.end();
        try (SkippingCursor writes =
                snapshot.versions(
                        VersionKey.prefix(region.start()),
                        end == null ? null : VersionKey.prefix(end),
                        request.snapshot(),
                        false)) {
            return new SpanCheck(snapshot, writes, request).checkAll(region);
        }
    }

    private RegionReply.Validated checkAll(KeyRange region) {
        for (KeyRange span : request.spans()) {
            if (keysLeft <= 0 || !region.contains(span.start())) {
                return new RegionReply.Validated(null, span.start());
            }
            KeyRange here = span.intersect(region);
            RegionReply.Validated versions = checkVersions(here);
            if (versions.error() != null) {
                return versions;
            }
            ByteSlice end = versions.resumeAt() == null ? here.end() : versions.resumeAt();
            LockInfo lock = firstLock(new KeyRange(span.start(), end));
            if (lock != null) {
                return new RegionReply.Validated(new KeyError.Locked(lock), null);
            }
            if (!Objects.equals(end, span.end())) {
                return new RegionReply.Validated(null, end);
            }
        }
        return new RegionReply.Validated(null, null);
    }

    private RegionReply.Validated checkVersions(KeyRange span) {
        ByteSlice end = span.end();
        ByteSlice behind = end == null ? null : VersionKey.prefix(end);
        writes.beginAt(VersionKey.prefix(span.start()));
        while (writes.valid() && (behind == null || writes.key().compareTo(behind) < 0)) {
            ByteSlice prefix = VersionKey.prefixOf(writes.key());
            if (keysLeft-- <= 0) {
                return new RegionReply.Validated(null, VersionKey.userKeyOf(prefix));
            }
            KeyError conflict = checkKey(prefix);
            if (conflict != null) {
                return new RegionReply.Validated(conflict, null);
            }
            writes.passed(prefix, null);
            Cancellation.step();
        }
        return new RegionReply.Validated(null, null);
    }

    /// From the newest record of a key on; leaves the cursor behind the key if there is no conflict.
    private @Nullable KeyError checkKey(ByteSlice prefix) {
        while (MvccReader.standsOn(writes, prefix)) {
            Timestamp at = VersionKey.timestamp(writes.key());
            if (!at.isAfter(request.snapshot())) {
                writes.next();
                if (MvccReader.standsOn(writes, prefix)) {
                    writes.seek(VersionKey.withTimestamp(prefix, Timestamp.ZERO).successor());
                }
                return null;
            }
            if (!at.isAfter(request.commit())) {
                WriteRecord record = WriteRecord.decode(writes.value());
                if (record.changesValue() && !record.start().equals(request.start())) {
                    return new KeyError.WriteConflict(
                            VersionKey.userKeyOf(prefix), record.start(), at);
                }
            }
            writes.next();
        }
        return null;
    }

    private @Nullable LockInfo firstLock(KeyRange span) {
        if (span.start().successor().equals(span.end())) {
            ByteSlice bytes = snapshot.engine().get(Family.LOCK, span.start());
            return bytes == null ? null : blocking(span.start(), bytes);
        }
        try (SkippingCursor locks = snapshot.locks(span, false)) {
            for (locks.begin(); locks.valid(); locks.passLock()) {
                LockInfo lock = blocking(locks.key(), locks.value());
                if (lock != null) {
                    return lock;
                }
                Cancellation.step();
            }
        }
        return null;
    }

    private @Nullable LockInfo blocking(ByteSlice key, ByteSlice bytes) {
        LockRecord lock = LockRecord.decode(bytes);
        return !lock.belongsTo(request.start()) && view.isBlockedBy(lock) ? lock.info(key) : null;
    }
}
