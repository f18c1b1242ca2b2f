package io.quorate.region.layout;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.EngineSnapshot.Cursor;

/// A cursor over the keys of two cursors. It gives up when either of them does.
final class UnionCursor implements Cursor {
    private final Cursor older;
    private final Cursor newer;
    private final Choice choice;
    private boolean isReverse;

    /// Negative if the current record is under `newer`, positive if under `older`, zero if under
    /// both.
    private int order;

    private boolean isValid;

    /// Chooses the value of a key that both cursors have.
    interface Choice {
        ByteSlice of(ByteSlice key, ByteSlice older, ByteSlice newer);
    }

    UnionCursor(Cursor older, Cursor newer, Choice choice) {
        this.older = older;
        this.newer = newer;
        this.choice = choice;
    }

    static UnionCursor preferringNewer(Cursor older, Cursor newer) {
        return new UnionCursor(older, newer, (_, _, value) -> value);
    }

    @Override
    public boolean valid() {
        return isValid;
    }

    @Override
    public boolean gaveUp() {
        return newer.gaveUp() || older.gaveUp();
    }

    @Override
    public void seek(ByteSlice key) {
        newer.seek(key);
        older.seek(key);
        choose(false);
    }

    @Override
    public void seekForPrevious(ByteSlice key) {
        newer.seekForPrevious(key);
        older.seekForPrevious(key);
        choose(true);
    }

    @Override
    public void seekToFirst() {
        newer.seekToFirst();
        older.seekToFirst();
        choose(false);
    }

    @Override
    public void seekToLast() {
        newer.seekToLast();
        older.seekToLast();
        choose(true);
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
        return order < 0 ? newer.key() : older.key();
    }

    @Override
    public ByteSlice value() {
        if (order == 0) {
            return choice.of(older.key(), older.value(), newer.value());
        }
        return order < 0 ? newer.value() : older.value();
    }

    @Override
    public void close() {
        older.close();
        newer.close();
    }

    private void advance() {
        if (!isValid) {
            return;
        }
        if (order <= 0) {
            step(newer);
        }
        if (order >= 0) {
            step(older);
        }
        choose(isReverse);
    }

    private void choose(boolean reverse) {
        isReverse = reverse;
        isValid = (newer.valid() || older.valid()) && !gaveUp();
        if (!newer.valid()) {
            order = 1;
        } else if (!older.valid()) {
            order = -1;
        } else {
            order =
                    reverse
                            ? older.key().compareTo(newer.key())
                            : newer.key().compareTo(older.key());
        }
    }

    private void step(Cursor cursor) {
        if (isReverse) {
            cursor.previous();
        } else {
            cursor.next();
        }
    }
}
