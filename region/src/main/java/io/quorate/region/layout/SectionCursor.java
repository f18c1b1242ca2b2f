package io.quorate.region.layout;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.EngineSnapshot.Cursor;

/// A cursor over the newest section, by user keys.
final class SectionCursor implements Cursor {
    private final Cursor stored;

    SectionCursor(Cursor stored) {
        this.stored = stored;
    }

    @Override
    public boolean valid() {
        return stored.valid();
    }

    @Override
    public boolean gaveUp() {
        return stored.gaveUp();
    }

    @Override
    public void seek(ByteSlice key) {
        stored.seek(NewestSection.key(key));
    }

    @Override
    public void seekForPrevious(ByteSlice key) {
        stored.seekForPrevious(NewestSection.key(key));
    }

    @Override
    public void seekToFirst() {
        stored.seekToFirst();
    }

    @Override
    public void seekToLast() {
        stored.seekToLast();
    }

    @Override
    public void next() {
        stored.next();
    }

    @Override
    public void previous() {
        stored.previous();
    }

    @Override
    public ByteSlice key() {
        return NewestSection.userKey(stored.key());
    }

    @Override
    public ByteSlice value() {
        return stored.value();
    }

    @Override
    public void close() {
        stored.close();
    }
}
