package io.quorate.region.layout;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.EngineSnapshot.Cursor;
import io.quorate.region.api.StorageEngine.Family;
import org.jspecify.annotations.Nullable;

/// Looks up many keys in the newest section. While they ascend and lie close together, it steps a cursor,
/// which costs a fraction of a point lookup. For one thread; close it before the snapshot.
final class SectionLookup implements AutoCloseable {
    /// Fewer keys do not pay for a cursor.
    static final int KEYS_MIN = 128;

    private static final int STEPS_MAX = 4;

    /// A step that passes more tombstones and overwritten entries costs more than a point lookup.
    /// RocksDB seeks after eight entries of one key, so a higher limit would not notice those.
    private static final int HIDDEN_MAX = 6;

    /// The cursor is used as long as each seek but the first is followed by so many lookups, on average.
    private static final int LOOKUPS_PER_SEEK = 32;

    /// The same three limits for keys that exist. A point lookup then reads a data block and not only a
    /// filter, so it costs about as much as a seek, or a dozen steps.
    private static final int STEPS_TO_PRESENT_MAX = 12;

    private static final int HIDDEN_BEFORE_PRESENT_MAX = 16;
    private static final int PRESENT_LOOKUPS_PER_SEEK = 2;

    private final EngineSnapshot stored;
    private final int stepsMax;
    private final int hiddenMax;
    private final int lookupsPerSeek;
    private @Nullable Cursor cursor;
    private int credit = LOOKUPS_PER_SEEK;

    /// No entry lies between this key and the cursor; null if the cursor has to seek.
    private @Nullable ByteSlice emptyFrom;

    /// Makes a lookup for the keys of a command, of which many may be new.
    SectionLookup(EngineSnapshot stored) {
        this(stored, STEPS_MAX, HIDDEN_MAX, LOOKUPS_PER_SEEK);
    }

    private SectionLookup(EngineSnapshot stored, int stepsMax, int hiddenMax, int lookupsPerSeek) {
        this.stored = stored;
        this.stepsMax = stepsMax;
        this.hiddenMax = hiddenMax;
        this.lookupsPerSeek = lookupsPerSeek;
    }

    /// Makes a lookup for keys that nearly all have an entry.
    static SectionLookup ofPresentKeys(EngineSnapshot stored) {
        return new SectionLookup(
                stored, STEPS_TO_PRESENT_MAX, HIDDEN_BEFORE_PRESENT_MAX, PRESENT_LOOKUPS_PER_SEEK);
    }

    @Nullable ByteSlice entry(ByteSlice sectionKey) {
        if (credit >= 0) {
            if (cursor == null) {
                cursor =
                        stored.impatientCursor(
                                Family.WRITE, ByteSlice.EMPTY, NewestSection.END, hiddenMax);
            }
            if (stepTo(cursor, sectionKey)) {
                credit++;
            } else {
                credit -= lookupsPerSeek;
                cursor.seek(sectionKey);
            }
            emptyFrom = cursor.gaveUp() ? null : sectionKey;
            if (emptyFrom != null) {
                return cursor.valid() && cursor.key().equals(sectionKey) ? cursor.value() : null;
            }
        }
        return stored.get(Family.WRITE, sectionKey);
    }

    /// False if a few steps do not reach the key.
    private boolean stepTo(Cursor open, ByteSlice key) {
        if (emptyFrom == null || key.compareTo(emptyFrom) < 0) {
            return false;
        }
        for (int steps = 0; open.valid() && open.key().compareTo(key) < 0; steps++) {
            if (steps == stepsMax) {
                return false;
            }
            open.next();
        }
        return true;
    }

    @Override
    public void close() {
        if (cursor != null) {
            cursor.close();
        }
    }
}
