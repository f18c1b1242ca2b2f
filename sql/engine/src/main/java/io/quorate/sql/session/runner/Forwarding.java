package io.quorate.sql.session.runner;

import io.quorate.sql.catalog.Schema;
import org.jspecify.annotations.Nullable;

/// Tries to run one statement on another node.
public interface Forwarding {
    Forwarding NONE = (_, _) -> null;

    /// Null if it is to run here. Nothing but sequence values, which it will use, is left of an attempt then.
    ///
    /// @param standsAlone whether it is its whole transaction
    @Nullable ForwardedResult run(Schema schema, boolean standsAlone);
}
