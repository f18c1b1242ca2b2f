package io.quorate.sql.session.runner;

import io.quorate.sql.catalog.Schema;
import org.jspecify.annotations.Nullable;

/// Tries to run one statement on another node.
public interface Forwarding {
    Forwarding NONE = (_, _) -> null;

    /// Notes where the statement's keys are, and sends it there if its [Route] says so. Null if it is to run here. Nothing but
    /// sequence values, which it will use, is left of an attempt then.
    @Nullable ForwardedResult run(Schema schema, RowStatement statement);

    /// The statement runs here and is about to return a row, so it can no longer [move][io.quorate.common.error.Restart#NEEDS_LEADER].
    default void keepHere() {}

    /// Its first fetch has ended, in whatever way.
    default void end() {}

    /// The route on which [#run] would send the statement; null if it would run here.
    default @Nullable Route predict(Schema schema, RowStatement statement) {
        return null;
    }
}
