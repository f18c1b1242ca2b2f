package io.quorate.sql.session.portal;

import io.quorate.sql.api.Prepared;
import io.quorate.sql.exec.spill.Workspace;
import org.jspecify.annotations.Nullable;

/// What a named portal needs from its session.
public interface PortalOwner {
    /// Throws IN_FAILED_SQL_TRANSACTION unless the statement may run or resume now.
    void requireUsable(Prepared statement);

    /// Called before a portal's first execution.
    void starting(Prepared statement);

    /// The portal keeps its read buffers. Throws if there is no memory for them.
    void suspended(String name);

    void closed(String name);

    /// Microseconds since 2000-01-01 UTC.
    long clockMicros();

    RowMoves moves();

    Workspace openWorkspace();

    void closeWorkspace(@Nullable Workspace workspace);
}
