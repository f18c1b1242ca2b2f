package io.quorate.region.internal;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The conversion of a store's data to the current layout, which the store runs by itself. For any thread.
public interface StoreConversion {
    /// Estimates.
    record Progress(long doneBytes, long totalBytes) {}

    /// Null unless it is under way.
    @Nullable Progress progress();

    /// Stops it for so long, or until the node restarts.
    void pause(Duration duration);
}
