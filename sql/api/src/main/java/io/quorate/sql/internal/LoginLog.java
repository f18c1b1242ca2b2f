package io.quorate.sql.internal;

import io.quorate.common.error.ErrorCode;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/// Records logins while `log_connections` is on.
public interface LoginLog {
    /// What a client claims to be. None of its texts is verified.
    ///
    /// @param via `sql`, `console`, or `node_key` for SQL with a node's certificate
    record Attempt(String via, String user, String database, @Nullable InetSocketAddress remote) {}

    void accepted(Attempt attempt, int processId);

    void refused(Attempt attempt, ErrorCode reason);
}
