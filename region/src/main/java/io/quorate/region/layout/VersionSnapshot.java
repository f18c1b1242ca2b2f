package io.quorate.region.layout;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.EngineSnapshot.Cursor;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.format.FamilyRanges;
import io.quorate.region.format.VersionKey;
import io.quorate.region.format.WriteRecord;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A snapshot that shows WRITE as one map by version keys, and gives direct access to its two sections.
public final class VersionSnapshot implements EngineSnapshot {
    private final EngineSnapshot stored;
    private final Frontier frontier;

    VersionSnapshot(EngineSnapshot stored, Frontier frontier) {
        this.stored = stored;
        this.frontier = frontier;
    }

    /// The view of a snapshot of a [VersionEngine], or of the engine below one. Close only one of the two.
    public static VersionSnapshot of(EngineSnapshot snapshot) {
        return snapshot instanceof VersionSnapshot view
                ? view
                : new VersionSnapshot(
                        snapshot, Frontier.decode(snapshot.get(Family.STATE, Frontier.RECORD)));
    }

    /// As [VersionEngine#usesSections].
    public boolean usesSections() {
        return frontier.isStarted();
    }

    /// A cursor from user keys to the [entries][NewestSection] of their newest changes.
    ///
    /// @param tombstonesMax as for [#impatientCursor]; 0 for no limit
    public Cursor newestChanges(KeyRange range, int tombstonesMax) {
        if (frontier.covers(range)) {
            return section(range, tombstonesMax);
        }
        KeyRange bounds = FamilyRanges.of(Family.WRITE, range);
        return new UnconvertedCursor(
                impatientCursor(Family.WRITE, bounds.start(), bounds.end(), tombstonesMax));
    }

    /// A cursor over the history section alone, by version keys.
    public Cursor history(KeyRange range) {
        KeyRange bounds = FamilyRanges.of(Family.WRITE, range);
        return stored.cursor(Family.WRITE, bounds.start(), bounds.end());
    }

    /// What the newest section has for a user key. Before the conversion the history may have a newer change.
    public @Nullable ByteSlice sectionEntry(ByteSlice key) {
        return stored.get(Family.WRITE, NewestSection.key(key));
    }

    /// The value that an entry gives its key; null for a DELETE or no entry.
    public @Nullable ByteSlice value(ByteSlice key, @Nullable ByteSlice entry) {
        if (entry == null) {
            return null;
        }
        ByteSlice inline = NewestSection.inlineValue(entry);
        return inline != null
                ? inline
                : value(key, WriteRecord.decode(NewestSection.record(entry)));
    }

    /// The value that a record gives its key; null unless it is a PUT.
    public @Nullable ByteSlice value(ByteSlice key, WriteRecord record) {
        if (record.kind() != WriteRecord.Kind.PUT) {
            return null;
        }
        if (record.shortValue() != null) {
            return record.shortValue();
        }
        return Check.present(
                stored.get(Family.DEFAULT, VersionKey.encode(key, record.start())),
                "a PUT has its value inline or in DEFAULT");
    }

    @Override
    public @Nullable ByteSlice get(Family family, ByteSlice key) {
        ByteSlice value = stored.get(family, key);
        if (family != Family.WRITE) {
            return value;
        }
        ByteSlice entry = sectionEntry(VersionKey.userKey(key));
        if (entry == null || !NewestSection.commit(entry).equals(VersionKey.timestamp(key))) {
            return value;
        }
        ByteSlice record = NewestSection.record(entry);
        return value == null ? record : NewestSection.prevailing(key, value, record, stored::get);
    }

    @Override
    public List<@Nullable ByteSlice> getAll(Family family, List<ByteSlice> keys) {
        return family == Family.WRITE
                ? EngineSnapshot.super.getAll(family, keys)
                : stored.getAll(family, keys);
    }

    @Override
    public Cursor cursor(Family family, ByteSlice lower, @Nullable ByteSlice upper) {
        return impatientCursor(family, lower, upper, 0);
    }

    @Override
    public Cursor impatientCursor(
            Family family, ByteSlice lower, @Nullable ByteSlice upper, int tombstonesMax) {
        if (family != Family.WRITE) {
            return storedCursor(family, lower, upper, tombstonesMax);
        }
        return new MergedCursor(
                stored,
                section(NewestSection.userKeysBetween(lower, upper), tombstonesMax),
                storedCursor(family, NewestSection.excludedFrom(lower), upper, tombstonesMax),
                new KeyRange(lower, upper));
    }

    @Override
    public void close() {
        stored.close();
    }

    EngineSnapshot stored() {
        return stored;
    }

    boolean isConverted(ByteSlice key) {
        return frontier.covers(key);
    }

    List<@Nullable ByteSlice> sectionEntries(List<ByteSlice> keys) {
        List<ByteSlice> storedKeys = new ArrayList<>(keys.size());
        for (ByteSlice key : keys) {
            storedKeys.add(NewestSection.key(key));
        }
        return stored.getAll(Family.WRITE, storedKeys);
    }

    private Cursor section(KeyRange range, int tombstonesMax) {
        return new SectionCursor(
                storedCursor(
                        Family.WRITE,
                        NewestSection.lower(range),
                        NewestSection.upper(range),
                        tombstonesMax));
    }

    private Cursor storedCursor(
            Family family, ByteSlice lower, @Nullable ByteSlice upper, int tombstonesMax) {
        return tombstonesMax == 0
                ? stored.cursor(family, lower, upper)
                : stored.impatientCursor(family, lower, upper, tombstonesMax);
    }
}
