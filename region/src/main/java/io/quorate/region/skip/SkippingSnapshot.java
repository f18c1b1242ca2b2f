package io.quorate.region.skip;

import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.KeyRange;
import io.quorate.region.layout.VersionSnapshot;
import io.quorate.tso.api.Timestamp;
import org.jspecify.annotations.Nullable;

/// A snapshot of the engine with the [DeadSpans] that hold for it.
public final class SkippingSnapshot {
    private final VersionSnapshot engine;
    private final SpanSet versions;
    private final SpanSet locks;
    private final DeadSpans.@Nullable Reader reader;

    SkippingSnapshot(
            EngineSnapshot engine,
            SpanSet versions,
            SpanSet locks,
            DeadSpans.@Nullable Reader reader) {
        this.engine = VersionSnapshot.of(engine);
        this.versions = versions;
        this.locks = locks;
        this.reader = reader;
    }

    /// One that knows no spans and adds none.
    public static SkippingSnapshot plain(EngineSnapshot engine) {
        return new SkippingSnapshot(engine, SpanSet.EMPTY, SpanSet.EMPTY, null);
    }

    public VersionSnapshot engine() {
        return engine;
    }

    /// The entries of the newest changes. May leave out keys whose newest change is a deletion up to `read`.
    public SkippingCursor versions(KeyRange range, Timestamp read, boolean reverse) {
        return new SkippingCursor(engine, Layout.VERSIONS, range, versions, read, reverse, reader);
    }

    /// Leaves out no lock.
    public SkippingCursor locks(KeyRange range, boolean reverse) {
        return new SkippingCursor(
                engine, Layout.LOCKS, range, locks, Timestamp.ZERO, reverse, reader);
    }
}
