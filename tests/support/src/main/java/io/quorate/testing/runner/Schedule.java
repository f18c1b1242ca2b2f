package io.quorate.testing.runner;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/// Decides which suite a free worker runs next, and for how long. All workers call it.
interface Schedule {
    Duration HANG_LIMIT = Duration.ofMinutes(20);

    /// @param previous the worker's last suite, if it has had one
    Optional<Suite> next(Optional<Suite> previous) throws IOException;

    /// The time after which a suite that starts now is stopped.
    Duration timeLimit();

    /// The time after which a suite fails if none of its tests or seeds has ended.
    Duration hangLimit(Suite suite);

    void finish(Result result) throws IOException;
}
