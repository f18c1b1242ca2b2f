package io.quorate.region.mvcc;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.EngineSnapshot.Cursor;
import io.quorate.region.api.ExportedPages;
import io.quorate.region.api.KeyError;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.api.VersionPage;
import io.quorate.region.api.VersionQuery;
import io.quorate.region.format.FamilyRanges;
import io.quorate.region.format.LockRecord;
import io.quorate.region.format.VersionKey;
import io.quorate.region.format.WriteRecord;
import io.quorate.region.layout.KeyRecords;
import io.quorate.region.layout.NewestSection;
import io.quorate.region.layout.VersionSnapshot;
import io.quorate.tso.api.Timestamp;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Reads the pages of a [VersionQuery] from one snapshot. For each page it reads the versions, and then
/// the locks on the keys that the page covers.
///
/// It takes each key from the newest section. It opens the history only for a key that may have another
/// version to export, and only the generations that were written after the query's `since`.
public final class VersionScan implements AutoCloseable {
    private static final int PAGE_BYTES_MAX = 4 << 20;

    /// Ends a page in a range where little has changed. A record counts with its key, its bytes and a fixed cost.
    private static final int PAGE_COST_MAX = 16 << 20;

    private static final int STEP_COST = 256;
    private static final int LOOKUP_COST = 8 << 10;

    private final VersionSnapshot snapshot;
    private final VersionQuery query;
    private final KeyRange here;
    private final ReadView view;
    private final ExportCursor keys;
    private final KeyRecords records;
    private final VersionPage.Builder page = new VersionPage.Builder();
    private @Nullable Cursor longValues;

    /// The key that is being exported; null between two keys.
    private ExportCursor.@Nullable Visit visit;

    /// The versions of that key after this timestamp are exported already, or not wanted.
    private Timestamp visitUntil = Timestamp.ZERO;

    // Of the page that is being filled.
    private long cost;
    private long readBytes;

    /// Whether the region has nothing more to add, or a lock stands in the way.
    private boolean hasEnded;

    private @Nullable KeyError blocking;

    private VersionScan(
            EngineSnapshot snapshot,
            VersionQuery query,
            KeyRange here,
            ReadView view,
            @Nullable ChangedKeys known,
            Supplier<ChangedKeys> source) {
        this.snapshot = VersionSnapshot.of(snapshot);
        this.query = query;
        this.here = here;
        this.view = view;
        keys =
                new ExportCursor(
                        this.snapshot,
                        here,
                        query.since(),
                        query.withBase() ? ChangedKeys.ALL : known,
                        source);
        records = new KeyRecords(this.snapshot, here);
    }

    /// Reads one page.
    ///
    /// @param here the part of the query's range that the region holds; it starts where that range does
    /// @param view reads at the query's `until`
    /// @param changed reads the changes in `here` between `since` and `until`, if they are needed
    public static RegionReply.Exported scan(
            EngineSnapshot snapshot,
            VersionQuery query,
            KeyRange here,
            ReadView view,
            Supplier<ChangedKeys> changed) {
        try (VersionScan scan = new VersionScan(snapshot, query, here, view, null, changed)) {
            VersionQuery.Result result = scan.nextPage(query);
            return new RegionReply.Exported(scan.blocking, result);
        }
    }

    /// As [#scan], but reads and compresses pages until they fill the room of a file. A lock ends them,
    /// and is reported only if it blocks the first page.
    ///
    /// @param hasTime is asked after each page
    public static RegionReply.Pages scanPages(
            EngineSnapshot snapshot,
            VersionQuery query,
            KeyRange here,
            ReadView view,
            ChangedKeys changed,
            int roomBytes,
            BooleanSupplier hasTime) {
        try (VersionScan scan =
                new VersionScan(snapshot, query, here, view, changed, () -> changed)) {
            ExportedPages pages =
                    ExportedPages.fill(
                            List.of(query),
                            roomBytes,
                            (rest, _) -> ExportedPages.of(scan.nextPage(rest)),
                            () -> !scan.hasEnded && hasTime.getAsBoolean());
            // The next request gets what a cursor has read ahead only if it stood on the key that
            // is sought.
            if (scan.longValues != null) {
                scan.longValues.next();
            }
            boolean hasAdvanced = !pages.rest().equals(List.of(query));
            return new RegionReply.Pages(hasAdvanced ? null : scan.blocking, pages);
        }
    }

    /// @param unread what the page before has left of the query
    private VersionQuery.Result nextPage(VersionQuery unread) {
        VersionQuery rest = fillPage();
        ByteSlice end = rest == null ? here.end() : rest.range().start().successor();
        blocking = firstBlocking(new KeyRange(unread.range().start(), end));
        hasEnded = rest == null || blocking != null;
        if (blocking != null) {
            return new VersionQuery.Result(VersionPage.EMPTY, unread);
        }
        if (rest == null && end != null && !here.equals(query.range())) {
            rest = query.from(end, query.until());
        }
        return new VersionQuery.Result(page.take(), rest);
    }

    /// Returns what is left of the query if the page ends before the region's part of the range does.
    private @Nullable VersionQuery fillPage() {
        cost = 0;
        readBytes = 0;
        ExportCursor.Visit current = visit == null ? nextKey() : visit;
        while (current != null && !isFull() && addKey(current)) {
            // If it counted earlier, a long key could fill each page before its first version.
            count(0, current.key());
            current = nextKey();
        }
        visit = current;
        Cancellation.chargeBytes(readBytes);
        return current == null ? null : query.from(current.key(), visitUntil);
    }

    private ExportCursor.@Nullable Visit nextKey() {
        ExportCursor.Visit next = keys.next();
        visitUntil =
                next != null && next.key().equals(here.start())
                        ? Timestamp.min(query.firstUntil(), query.until())
                        : query.until();
        return next;
    }

    /// Adds the rest of a key's versions, and its base value. Returns false if the page is full before.
    private boolean addKey(ExportCursor.Visit current) {
        ByteSlice key = current.key();
        ByteSlice entry = current.entry();
        count(current.isLookedUp() ? LOOKUP_COST : STEP_COST, entry);
        if (entry == null) {
            return true;
        }
        Timestamp newest = NewestSection.commit(entry);
        boolean isChanged = newest.isAfter(query.since());
        if (isChanged && !newest.isAfter(visitUntil)) {
            page.add(key, newest, newestValue(key, entry));
            visitUntil = keys.isListedOnce(key) ? query.since() : before(newest);
        }
        if (isChanged && visitUntil.isAfter(query.since()) && !addHistory(key)) {
            return false;
        }
        ByteSlice base = query.withBase() ? baseValue(key, entry) : null;
        if (base != null) {
            page.add(key, Timestamp.ZERO, base);
        }
        return true;
    }

    /// Adds the versions of a key from `visitUntil` down to the query's `since`. Returns false if the
    /// page is full before.
    private boolean addHistory(ByteSlice key) {
        ByteSlice prefix = VersionKey.prefix(key);
        Cursor history = records.historySince(prefix, query.since());
        history.seek(VersionKey.withTimestamp(prefix, visitUntil));
        for (; KeyRecords.isOn(history, prefix); history.next()) {
            Timestamp commit = VersionKey.timestamp(history.key());
            if (!commit.isAfter(query.since())) {
                break;
            }
            if (isFull()) {
                visitUntil = commit;
                return false;
            }
            ByteSlice record = history.value();
            count(STEP_COST + key.length(), record);
            if (WriteRecord.isChange(record)) {
                page.add(key, commit, snapshot.value(key, WriteRecord.decode(record)));
            }
        }
        return true;
    }

    private @Nullable ByteSlice baseValue(ByteSlice key, ByteSlice entry) {
        Timestamp since = query.since();
        return NewestSection.commit(entry).isAfter(since)
                ? snapshot.value(key, records.olderChangeAt(key, since, since, entry))
                : newestValue(key, entry);
    }

    /// Returns the value of an entry. A scan of all rows takes their long values from a cursor, since
    /// lookups that fill no cache would read each block and its index again and again.
    private @Nullable ByteSlice newestValue(ByteSlice key, ByteSlice entry) {
        if (!query.withBase() || !WriteRecord.refersToValue(NewestSection.record(entry))) {
            return snapshot.value(key, entry);
        }
        if (longValues == null) {
            KeyRange stored = FamilyRanges.of(Family.DEFAULT, here);
            longValues = snapshot.cursor(Family.DEFAULT, stored.start(), stored.end());
        }
        ByteSlice valueKey = VersionKey.encode(key, NewestSection.version(entry).record().start());
        longValues.seek(valueKey);
        Check.that(
                longValues.valid() && longValues.key().equals(valueKey),
                "a PUT has its value inline or in DEFAULT");
        ByteSlice value = longValues.value();
        readBytes += value.length();
        return value;
    }

    private void count(int fixedCost, @Nullable ByteSlice record) {
        int bytes = record == null ? 0 : record.length();
        cost += (long) fixedCost + bytes;
        readBytes += bytes;
        Cancellation.step();
    }

    private boolean isFull() {
        return cost >= PAGE_COST_MAX
                || page.bytes() >= Math.clamp(query.bytesMax(), 1, PAGE_BYTES_MAX);
    }

    private @Nullable KeyError firstBlocking(KeyRange covered) {
        try (Cursor locks = snapshot.cursor(Family.LOCK, covered.start(), covered.end())) {
            for (locks.seekToFirst(); locks.valid(); locks.next()) {
                LockRecord lock = view.lockToJudge(locks.key(), locks.value());
                if (view.isBlockedBy(locks.key(), lock)) {
                    return new KeyError.Locked(lock.info(locks.key()));
                }
                Cancellation.step();
            }
        }
        return null;
    }

    private static Timestamp before(Timestamp commit) {
        return new Timestamp(commit.value() - 1);
    }

    @Override
    public void close() {
        if (longValues != null) {
            longValues.close();
        }
        records.close();
        keys.close();
    }
}
