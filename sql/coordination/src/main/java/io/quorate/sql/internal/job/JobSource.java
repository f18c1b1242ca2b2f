package io.quorate.sql.internal.job;

import java.time.Duration;
import java.util.List;

/// Tells the scheduler which work is due that no client holds. Several nodes may name the same piece.
public interface JobSource {
    /// Whether the calling thread runs due work that it must leave to another node, without undoing anything.
    static boolean isAbandoned() {
        return DueRun.isCurrentAbandoned();
    }

    /// The pieces that are due by durable state, most urgent first, including those that are running. Called on one thread
    /// of the source's own, also while pieces run. It may wait, and may throw a QuorateException.
    List<Due> due();

    /// The time between two calls of [#due].
    default Duration interval() {
        return Duration.ofSeconds(1);
    }

    /// How many pieces run on one node at once.
    default int parallelism() {
        return 1;
    }

    /// How long no node runs a piece after CANCEL JOB.
    default Duration pauseAfterCancel() {
        return Duration.ofHours(1);
    }

    /// @param key names the piece among those of all sources, and shows in `pg_locks`
    /// @param work runs while this node holds the key's lock. It checks that the piece is still due, and then calls
    ///     [Jobs#run] on the same thread. If it throws, this node tries again after a growing delay
    record Due(String key, Runnable work) {}
}
