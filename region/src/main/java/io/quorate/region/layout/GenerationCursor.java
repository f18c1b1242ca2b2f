package io.quorate.region.layout;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.EngineSnapshot.Cursor;
import io.quorate.tso.api.Timestamp;

/// A cursor from version keys to write records, over a generation other than the first.
final class GenerationCursor extends SectionCursor {
    private ByteSlice lastValue = ByteSlice.EMPTY;

    GenerationCursor(Cursor stored, Generation generation) {
        super(stored, generation.prefix());
    }

    @Override
    public ByteSlice value() {
        lastValue = super.value();
        return NewestSection.record(lastValue);
    }

    /// Returns the commit that replaced the record that [#value] returned last; zero if unknown.
    Timestamp replacedAt() {
        return NewestSection.commit(lastValue);
    }
}
