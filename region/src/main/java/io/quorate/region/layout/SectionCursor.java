package io.quorate.region.layout;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.EngineSnapshot.Cursor;

/// A cursor over the newest section or a generation, which hides the prefix of the stored keys.
sealed class SectionCursor implements Cursor permits GenerationCursor {
    private final Cursor stored;
    private final ByteSlice prefix;

    SectionCursor(Cursor stored, ByteSlice prefix) {
        this.prefix = prefix;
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
        stored.seek(prefix.concat(key));
    }

    @Override
    public void seekForPrevious(ByteSlice key) {
        stored.seekForPrevious(prefix.concat(key));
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
        return stored.key().slice(prefix.length());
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
