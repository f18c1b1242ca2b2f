package io.quorate.testing.runner;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/// Decides which suite a free worker runs next, and for how long. All workers call it.
interface Schedule {
    /// @param previous the worker's last suite, if it has had one
    Optional<Suite> next(Optional<Suite> previous) throws IOException;

    /// The time after which a suite that starts now is stopped.
    Duration timeLimit();

    /// Takes note of a result, and returns it as it is to be reported.
    Result finish(Result result) throws IOException;
}
