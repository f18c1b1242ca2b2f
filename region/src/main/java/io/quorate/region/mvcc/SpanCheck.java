package io.quorate.region.mvcc;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.region.api.KeyError;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.format.LockRecord;
import io.quorate.region.format.Version;
import io.quorate.region.layout.KeyRecords;
import io.quorate.region.layout.NewestSection;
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
    private final KeyRecords history;
    private final RegionRequest.Validate request;
    private final ReadView view;
    private int keysLeft = KEYS_MAX;

    private SpanCheck(
            SkippingSnapshot snapshot,
            SkippingCursor writes,
            KeyRecords history,
            RegionRequest.Validate request,
            DecidedLocks decided) {
        this.snapshot = snapshot;
        this.writes = writes;
        this.history = history;
        this.request = request;
        this.view = new ReadView(request.commit(), request.resolved()).with(decided);
    }

    /// @param region holds the start of the first span
    public static RegionReply.Validated run(
            SkippingSnapshot snapshot,
            KeyRange region,
            RegionRequest.Validate request,
            DecidedLocks decided) {
        try (SkippingCursor writes = snapshot.versions(region, request.snapshot(), false);
                KeyRecords history = new KeyRecords(snapshot.engine(), region)) {
            return new SpanCheck(snapshot, writes, history, request, decided).checkAll(region);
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
            KeyError locked = checkLocks(new KeyRange(span.start(), end));
            if (locked != null) {
                return new RegionReply.Validated(locked, null);
            }
            if (!Objects.equals(end, span.end())) {
                return new RegionReply.Validated(null, end);
            }
        }
        return new RegionReply.Validated(null, null);
    }

    private RegionReply.Validated checkVersions(KeyRange span) {
        writes.beginAt(span.start());
        while (writes.valid() && span.contains(writes.key())) {
            ByteSlice key = writes.key();
            if (keysLeft-- <= 0) {
                return new RegionReply.Validated(null, key);
            }
            KeyError conflict = checkKey(key, writes.value());
            if (conflict != null) {
                return new RegionReply.Validated(conflict, null);
            }
            writes.pass(key, null);
            Cancellation.step();
        }
        return new RegionReply.Validated(null, null);
    }

    private @Nullable KeyError checkKey(ByteSlice key, ByteSlice newest) {
        ByteSlice entry =
                NewestSection.commit(newest).isAfter(request.commit())
                        ? changeAt(key, request.commit(), newest)
                        : newest;
        while (entry != null && NewestSection.commit(entry).isAfter(request.snapshot())) {
            Version change = NewestSection.version(entry);
            if (!change.record().start().equals(request.start())) {
                return new KeyError.WriteConflict(key, change.record().start(), change.at());
            }
            entry = changeAt(key, new Timestamp(change.at().value() - 1), newest);
        }
        return null;
    }

    /// A deletion since the transaction's snapshot is a conflict too, so the search must find it.
    private @Nullable ByteSlice changeAt(ByteSlice key, Timestamp at, ByteSlice newest) {
        return history.olderChangeAt(key, Timestamp.min(request.snapshot(), at), at, newest);
    }

    private @Nullable KeyError checkLocks(KeyRange span) {
        if (span.start().successor().equals(span.end())) {
            ByteSlice bytes = snapshot.engine().get(Family.LOCK, span.start());
            return bytes == null ? null : checkLock(span.start(), bytes);
        }
        try (SkippingCursor locks = snapshot.locks(span, false)) {
            for (locks.begin(); locks.valid(); locks.passLock()) {
                KeyError error = checkLock(locks.key(), locks.value());
                if (error != null) {
                    return error;
                }
                Cancellation.step();
            }
        }
        return null;
    }

    private @Nullable KeyError checkLock(ByteSlice key, ByteSlice bytes) {
        LockRecord lock = view.lockToJudge(key, bytes);
        if (lock.belongsTo(request.start())) {
            return null;
        }
        Timestamp commit = view.decided().commitOf(key, lock.start());
        if (commit != null && commit.isAfter(request.snapshot()) && view.seesThrough(key, lock)) {
            return new KeyError.WriteConflict(key, lock.start(), commit);
        }
        return view.isBlockedBy(key, lock) ? new KeyError.Locked(lock.info(key)) : null;
    }
}
