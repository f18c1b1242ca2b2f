package io.quorate.sql.ddl.schema;

import org.jspecify.annotations.Nullable;

/// Sends notices and warnings to the client of a schema change.
public interface NoticeSink {
    default void notice(String sqlState, String message) {
        notice(sqlState, message, null);
    }

    void notice(String sqlState, String message, @Nullable String detail);

    /// Sends a WARNING.
    void warn(String sqlState, String message);
}
