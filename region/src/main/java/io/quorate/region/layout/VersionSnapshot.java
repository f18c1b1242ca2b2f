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
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A snapshot that shows WRITE as one map by version keys, and gives direct access to its two sections.
public final class VersionSnapshot implements EngineSnapshot {
    private final EngineSnapshot stored;

    private final Generations generations;
    private final Timestamp newestWritten;

    /// @param newestWritten about the timestamp of the store's newest record; zero if unknown
    VersionSnapshot(EngineSnapshot stored, Generations generations, Timestamp newestWritten) {
        this.newestWritten = newestWritten;
        this.generations = generations;
        this.stored = stored;
    }

    /// The view of a snapshot of a [VersionEngine], or of the engine below one. Close only one of the two.
    public static VersionSnapshot of(EngineSnapshot snapshot) {
        return snapshot instanceof VersionSnapshot view
                ? view
                : new VersionSnapshot(
                        snapshot,
                        Generations.decode(snapshot.get(Family.STATE, Generations.RECORD)),
                        Timestamp.ZERO);
    }

    /// A cursor from user keys to the [entries][NewestSection] of their newest changes.
    ///
    /// @param tombstonesMax as for [#impatientCursor]; 0 for no limit
    public Cursor newestChanges(KeyRange range, int tombstonesMax) {
        return new SectionCursor(
                storedCursor(
                        Family.WRITE,
                        NewestSection.lower(range),
                        NewestSection.upper(range),
                        tombstonesMax),
                NewestSection.START);
    }

    /// A cursor over the history section alone, by version keys.
    public Cursor history(KeyRange range) {
        return allGenerations(FamilyRanges.of(Family.WRITE, range), 0);
    }

    /// What the newest section has for a user key.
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
        if (family != Family.WRITE) {
            return stored.get(family, key);
        }
        ByteSlice value = generations.get(key, stored::get);
        ByteSlice entry = sectionEntry(VersionKey.userKey(key));
        if (entry == null || !NewestSection.isAt(entry, key)) {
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
    public boolean readsSlowly() {
        return stored.readsSlowly();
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
        KeyRange bounds = new KeyRange(lower, upper);
        return new UnionCursor(
                allGenerations(bounds, tombstonesMax),
                new NewestVersionsCursor(
                        newestChanges(NewestSection.userKeysBetween(lower, upper), tombstonesMax),
                        bounds),
                (key, ofHistory, ofSection) ->
                        NewestSection.prevailing(key, ofHistory, ofSection, stored::get));
    }

    @Override
    public void close() {
        stored.close();
    }

    EngineSnapshot stored() {
        return stored;
    }

    Generations generations() {
        return generations;
    }

    /// Returns this snapshot as it would be without its oldest generation. Do not close the result.
    VersionSnapshot withoutOldestGeneration() {
        return new VersionSnapshot(stored, generations.withoutOldest(), newestWritten);
    }

    Timestamp newestWritten() {
        return newestWritten;
    }

    private Cursor allGenerations(KeyRange versionKeys, int tombstonesMax) {
        List<Generation> all = generations.all();
        Cursor union = cursorOf(all.getFirst(), versionKeys, tombstonesMax);
        for (int i = 1; i < all.size(); i++) {
            union =
                    UnionCursor.preferringNewer(
                            union, cursorOf(all.get(i), versionKeys, tombstonesMax));
        }
        return union;
    }

    /// Opens a cursor over one generation, by version keys.
    Cursor cursorOf(Generation generation, KeyRange versionKeys, int tombstonesMax) {
        KeyRange keys = generation.storedRange(versionKeys.start(), versionKeys.end());
        if (generation.isFirst()) {
            return storedCursor(Family.WRITE, keys.start(), keys.end(), tombstonesMax);
        }
        // Later generations are not swept, and so have no runs of tombstones.
        return new GenerationCursor(
                stored.cursor(Family.WRITE, keys.start(), keys.end()), generation);
    }

    /// As [#sectionEntry] for several keys.
    public List<@Nullable ByteSlice> sectionEntries(List<ByteSlice> keys) {
        List<ByteSlice> storedKeys = new ArrayList<>(keys.size());
        for (ByteSlice key : keys) {
            storedKeys.add(NewestSection.key(key));
        }
        return stored.getAll(Family.WRITE, storedKeys);
    }

    private Cursor storedCursor(
            Family family, ByteSlice lower, @Nullable ByteSlice upper, int tombstonesMax) {
        return tombstonesMax == 0
                ? stored.cursor(family, lower, upper)
                : stored.impatientCursor(family, lower, upper, tombstonesMax);
    }
}
