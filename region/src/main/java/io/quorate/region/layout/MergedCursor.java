package io.quorate.region.layout;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.EngineSnapshot.Cursor;
import io.quorate.region.api.KeyRange;
import io.quorate.region.format.VersionKey;
import org.jspecify.annotations.Nullable;

/// A cursor over the union of both sections, by version keys. It gives up when either section's cursor does.
final class MergedCursor implements Cursor {
    private final EngineSnapshot stored;
    private final Cursor newest;
    private final Cursor history;
    private final KeyRange bounds;
    private boolean isReverse;

    /// The version key under `newest`; null if that has no more records in this direction.
    private @Nullable ByteSlice newestKey;

    private ByteSlice newestRecord = ByteSlice.EMPTY;

    /// Negative if the current record is under `newest`, positive if under `history`, zero if under both.
    private int order;

    private boolean isValid;

    /// @param newest by user keys
    MergedCursor(EngineSnapshot stored, Cursor newest, Cursor history, KeyRange bounds) {
        this.stored = stored;
        this.newest = newest;
        this.history = history;
        this.bounds = bounds;
    }

    @Override
    public boolean valid() {
        return isValid;
    }

    @Override
    public boolean gaveUp() {
        return newest.gaveUp() || history.gaveUp();
    }

    @Override
    public void seek(ByteSlice key) {
        newest.seek(VersionKey.userKeyOfBound(key));
        history.seek(key);
        begin(false, key);
    }

    @Override
    public void seekForPrevious(ByteSlice key) {
        newest.seekForPrevious(VersionKey.userKeyOfBound(key));
        history.seekForPrevious(key);
        begin(true, key);
    }

    @Override
    public void seekToFirst() {
        newest.seekToFirst();
        history.seekToFirst();
        begin(false, null);
    }

    @Override
    public void seekToLast() {
        newest.seekToLast();
        history.seekToLast();
        begin(true, null);
    }

    @Override
    public void next() {
        if (isReverse) {
            seek(key());
        }
        advance();
    }

    @Override
    public void previous() {
        if (!isReverse) {
            seekForPrevious(key());
        }
        advance();
    }

    @Override
    public ByteSlice key() {
        return newestKey != null && order < 0 ? newestKey : history.key();
    }

    @Override
    public ByteSlice value() {
        if (order == 0) {
            return NewestSection.prevailing(
                    history.key(), history.value(), newestRecord, stored::get);
        }
        return order < 0 ? newestRecord : history.value();
    }

    @Override
    public void close() {
        history.close();
        newest.close();
    }

    private void begin(boolean reverse, @Nullable ByteSlice target) {
        isReverse = reverse;
        readNewest();
        if (target != null && newestKey != null && compare(newestKey, target) < 0) {
            step(newest);
            readNewest();
        }
        choose();
    }

    private void advance() {
        if (!isValid) {
            return;
        }
        if (order <= 0) {
            step(newest);
            readNewest();
        }
        if (order >= 0) {
            step(history);
        }
        choose();
    }

    private void readNewest() {
        for (; newest.valid(); step(newest)) {
            ByteSlice entry = newest.value();
            newestKey = VersionKey.encode(newest.key(), NewestSection.commit(entry));
            newestRecord = NewestSection.record(entry);
            if (bounds.contains(newestKey)) {
                return;
            }
        }
        newestKey = null;
    }

    private void choose() {
        isValid = (newestKey != null || history.valid()) && !gaveUp();
        if (newestKey == null) {
            order = 1;
        } else {
            order = history.valid() ? compare(newestKey, history.key()) : -1;
        }
    }

    private int compare(ByteSlice one, ByteSlice other) {
        return isReverse ? other.compareTo(one) : one.compareTo(other);
    }

    private void step(Cursor cursor) {
        if (isReverse) {
            cursor.previous();
        } else {
            cursor.next();
        }
    }
}
