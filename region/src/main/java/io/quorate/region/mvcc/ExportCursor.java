package io.quorate.region.mvcc;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.EngineSnapshot.Cursor;
import io.quorate.region.api.KeyRange;
import io.quorate.region.layout.NewestSection;
import io.quorate.region.layout.VersionSnapshot;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Visits the entries of the newest section that an export needs, in key order, and some others. For
/// one thread; close it before the snapshot.
///
/// It scans while more than a tenth of the keys have changed. Then it looks up the [ChangedKeys], and
/// scans only their spans. A lookup consults the Bloom filters, so it reads one block where a seek would
/// read one in each level.
final class ExportCursor implements AutoCloseable {
    private static final int LOOKUP_KEYS = 128;

    /// A changed key pays for scanning this many unchanged ones.
    private static final int CREDIT_PER_CHANGE = 9;

    private static final int CREDIT_MAX = 128;

    /// The first credit if the changed keys are not read yet. A short range never reads them.
    private static final int CREDIT_WITHOUT_KEYS = 8;

    /// Fewer changed keys are looked up without trying a scan first.
    private static final int SCANNED_KEYS_MIN = 2_048;

    private final VersionSnapshot snapshot;
    private final KeyRange range;
    private final Timestamp since;
    private final Supplier<ChangedKeys> source;
    private final Deque<Visit> ahead = new ArrayDeque<>();
    private @Nullable ChangedKeys changed;
    private @Nullable Cursor section;
    private boolean isScanning;

    /// Where the next lookups begin; null at the end.
    private @Nullable ByteSlice from;

    /// The number of unchanged keys that the scan may still pass.
    private int credit;

    /// @param entry the key's newest change; null if it has none
    record Visit(ByteSlice key, @Nullable ByteSlice entry, boolean isLookedUp) {}

    /// @param known the changed keys if they are read already, or else null
    /// @param source reads the changed keys when they are first needed
    ExportCursor(
            VersionSnapshot snapshot,
            KeyRange range,
            Timestamp since,
            @Nullable ChangedKeys known,
            Supplier<ChangedKeys> source) {
        this.snapshot = snapshot;
        this.range = range;
        this.since = since;
        this.source = source;
        changed = known;
        from = range.start();
        if (known == null) {
            credit = CREDIT_WITHOUT_KEYS;
        } else if (known.countIn(range) >= SCANNED_KEYS_MIN) {
            credit = CREDIT_MAX / 2;
        }
    }

    /// Returns null at the end.
    @Nullable Visit next() {
        while (ahead.isEmpty() && from != null) {
            if (isScanning) {
                scanOne(section());
            } else if (credit > 0) {
                beginScan(from);
            } else {
                lookUp(new KeyRange(from, range.end()));
            }
        }
        return ahead.poll();
    }

    /// Returns whether the changed keys are read, and allow a key only one version.
    boolean isListedOnce(ByteSlice key) {
        return changed != null && changed.isListedOnce(key);
    }

    private void beginScan(ByteSlice first) {
        isScanning = true;
        section().seek(first);
    }

    private void scanOne(Cursor cursor) {
        if (!cursor.valid()) {
            from = null;
            return;
        }
        ByteSlice key = cursor.key();
        ByteSlice entry = cursor.value();
        int earned = NewestSection.commit(entry).isAfter(since) ? CREDIT_PER_CHANGE : -1;
        credit = Math.clamp((long) credit + earned, 0, CREDIT_MAX);
        ahead.add(new Visit(key, entry, false));
        if (credit > 0 || changed().isSpanned(key)) {
            cursor.next();
        } else {
            isScanning = false;
            from = key.successor();
        }
    }

    /// Looks up the next listed keys, or begins to scan the span that precedes them.
    private void lookUp(KeyRange rest) {
        ByteSlice spanned = changed().firstSpannedIn(rest);
        List<ByteSlice> keys =
                changed()
                        .keysIn(
                                spanned == null ? rest : new KeyRange(rest.start(), spanned),
                                LOOKUP_KEYS);
        if (!keys.isEmpty()) {
            List<@Nullable ByteSlice> entries = snapshot.sectionEntries(keys);
            for (int i = 0; i < keys.size(); i++) {
                ahead.add(new Visit(keys.get(i), entries.get(i), true));
            }
            from = keys.getLast().successor();
        } else if (spanned != null) {
            beginScan(spanned);
        } else {
            from = null;
        }
    }

    private ChangedKeys changed() {
        if (changed == null) {
            changed = source.get();
        }
        return changed;
    }

    private Cursor section() {
        if (section == null) {
            section = snapshot.newestChanges(range, 0);
        }
        return section;
    }

    @Override
    public void close() {
        if (section != null) {
            section.close();
        }
    }
}
