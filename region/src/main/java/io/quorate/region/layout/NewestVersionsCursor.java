package io.quorate.region.layout;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.region.api.EngineSnapshot.Cursor;
import io.quorate.region.api.KeyRange;
import io.quorate.region.format.VersionKey;
import org.jspecify.annotations.Nullable;

/// A cursor that shows the newest section as write records under version keys.
final class NewestVersionsCursor implements Cursor {
    private final Cursor section;
    private final KeyRange bounds;

    /// Null if the cursor stands nowhere.
    private @Nullable ByteSlice versionKey;

    private ByteSlice record = ByteSlice.EMPTY;

    /// @param section by user keys
    /// @param bounds of version keys
    NewestVersionsCursor(Cursor section, KeyRange bounds) {
        this.section = section;
        this.bounds = bounds;
    }

    @Override
    public boolean valid() {
        return versionKey != null;
    }

    @Override
    public boolean gaveUp() {
        return section.gaveUp();
    }

    @Override
    public void seek(ByteSlice target) {
        section.seek(VersionKey.userKeyOfBound(target));
        read(false);
        if (versionKey != null && versionKey.compareTo(target) < 0) {
            next();
        }
    }

    @Override
    public void seekForPrevious(ByteSlice target) {
        section.seekForPrevious(VersionKey.userKeyOfBound(target));
        read(true);
        if (versionKey != null && versionKey.compareTo(target) > 0) {
            previous();
        }
    }

    @Override
    public void seekToFirst() {
        section.seekToFirst();
        read(false);
    }

    @Override
    public void seekToLast() {
        section.seekToLast();
        read(true);
    }

    @Override
    public void next() {
        section.next();
        read(false);
    }

    @Override
    public void previous() {
        section.previous();
        read(true);
    }

    @Override
    public ByteSlice key() {
        return Check.present(versionKey, "the cursor stands on a record");
    }

    @Override
    public ByteSlice value() {
        return record;
    }

    @Override
    public void close() {
        section.close();
    }

    /// Reads the first entry in a direction whose version key is within the bounds.
    private void read(boolean isReverse) {
        while (section.valid()) {
            ByteSlice entry = section.value();
            versionKey = VersionKey.encode(section.key(), NewestSection.commit(entry));
            record = NewestSection.record(entry);
            if (bounds.contains(versionKey)) {
                return;
            }
            if (isReverse) {
                section.previous();
            } else {
                section.next();
            }
        }
        versionKey = null;
    }
}
