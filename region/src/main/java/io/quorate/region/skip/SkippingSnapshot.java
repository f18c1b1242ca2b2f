package io.quorate.region.skip;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.KeyRange;
import io.quorate.tso.api.Timestamp;
import org.jspecify.annotations.Nullable;

/// A snapshot of the engine with the [DeadSpans] that hold for it.
public final class SkippingSnapshot {
    private final EngineSnapshot engine;
    private final SpanSet versions;
    private final SpanSet locks;
    private final DeadSpans.@Nullable Reader reader;

    SkippingSnapshot(
            EngineSnapshot engine,
            SpanSet versions,
            SpanSet locks,
            DeadSpans.@Nullable Reader reader) {
        this.engine = engine;
        this.versions = versions;
        this.locks = locks;
        this.reader = reader;
    }

    /// One that knows no spans and adds none.
    public static SkippingSnapshot plain(EngineSnapshot engine) {
        return new SkippingSnapshot(engine, SpanSet.EMPTY, SpanSet.EMPTY, null);
    }

    public EngineSnapshot engine() {
        return engine;
    }

    /// Leaves out keys that have no row at `read` and no record after it.
    ///
    /// @param lower the version prefix of a user key, as `upper`
    public SkippingCursor versions(
            ByteSlice lower, @Nullable ByteSlice upper, Timestamp read, boolean reverse) {
        return new SkippingCursor(
                engine,
                Layout.VERSIONS,
                new KeyRange(lower, upper),
                versions,
                read,
                reverse,
                reader);
    }

    /// Leaves out no lock.
    public SkippingCursor locks(KeyRange range, boolean reverse) {
        return new SkippingCursor(
                engine, Layout.LOCKS, range, locks, Timestamp.ZERO, reverse, reader);
    }
}
