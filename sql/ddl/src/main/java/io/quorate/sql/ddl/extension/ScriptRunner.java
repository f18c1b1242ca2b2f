package io.quorate.sql.ddl.extension;

import io.quorate.sql.ddl.schema.RunningScript;
import java.util.function.Supplier;

/// Runs the parts of CREATE EXTENSION and ALTER EXTENSION UPDATE, all in the session's transaction.
public interface ScriptRunner {
    /// Runs a change of the catalog as one DDL statement, which may restart.
    <T> T step(Supplier<T> change);

    /// Runs a statement with the session's role and settings.
    void execute(String sql);

    /// Runs the statements of a script with its role, and with a `search_path`.
    void execute(RunningScript script, String sql, String searchPath);
}
