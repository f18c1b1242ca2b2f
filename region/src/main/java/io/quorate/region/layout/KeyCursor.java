package io.quorate.region.layout;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.EngineSnapshot.Cursor;
import io.quorate.region.api.StorageEngine.Family;
import org.jspecify.annotations.Nullable;

/// Reads the first generation, one key at a time. Beyond them it stands on another key, or nowhere.
///
/// One cursor of the engine serves all keys. Collected history leaves long runs of tombstones, and a seek for a key
/// without history would step over them: so that cursor gives up after a few, and one bounded to the key takes over.
final class KeyCursor implements Cursor {
    /// About what a new cursor costs.
    private static final int TOMBSTONES_MAX = 32;

    private final EngineSnapshot snapshot;
    private final Cursor wide;
    private @Nullable Cursor narrow;
    private ByteSlice prefix = ByteSlice.EMPTY;

    /// @param lower the version prefix of a user key, as `upper`
    KeyCursor(EngineSnapshot snapshot, ByteSlice lower, @Nullable ByteSlice upper) {
        this.snapshot = snapshot;
        wide = snapshot.impatientCursor(Family.WRITE, lower, upper, TOMBSTONES_MAX);
    }

    /// Turns to the key with that version prefix. The cursor has to be sought next.
    KeyCursor of(ByteSlice keyPrefix) {
        if (narrow != null && !keyPrefix.equals(prefix)) {
            narrow.close();
            narrow = null;
        }
        prefix = keyPrefix;
        return this;
    }

    private Cursor current() {
        return narrow == null ? wide : narrow;
    }

    private Cursor narrow() {
        if (narrow == null) {
            narrow = snapshot.cursor(Family.WRITE, prefix, prefix.prefixEnd());
        }
        return narrow;
    }

    @Override
    public boolean valid() {
        return current().valid();
    }

    @Override
    public void seek(ByteSlice key) {
        current().seek(key);
        if (current().gaveUp()) {
            narrow().seek(key);
        }
    }

    @Override
    public void next() {
        ByteSlice left = key();
        current().next();
        if (current().gaveUp()) {
            narrow().seek(left.successor());
        }
    }

    @Override
    public void seekToFirst() {
        seek(prefix);
    }

    @Override
    public void seekForPrevious(ByteSlice key) {
        narrow().seekForPrevious(key);
    }

    @Override
    public void seekToLast() {
        narrow().seekToLast();
    }

    @Override
    public void previous() {
        seekForPrevious(key());
        current().previous();
    }

    @Override
    public ByteSlice key() {
        return current().key();
    }

    @Override
    public ByteSlice value() {
        return current().value();
    }

    @Override
    public void close() {
        if (narrow != null) {
            narrow.close();
        }
        wide.close();
    }
}
