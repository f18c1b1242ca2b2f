package io.quorate.region.engine;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.region.api.EngineSnapshot;

/// A cursor over no keys.
final class EmptyCursor implements EngineSnapshot.Cursor {
    @Override
    public boolean valid() {
        return false;
    }

    @Override
    public void seek(ByteSlice key) {}

    @Override
    public void seekForPrevious(ByteSlice key) {}

    @Override
    public void seekToFirst() {}

    @Override
    public void seekToLast() {}

    @Override
    public void next() {}

    @Override
    public void previous() {}

    @Override
    public void close() {}

    @Override
    public ByteSlice key() {
        throw Check.unreachable("only a valid cursor has a key");
    }

    @Override
    public ByteSlice value() {
        throw Check.unreachable("only a valid cursor has a value");
    }
}
