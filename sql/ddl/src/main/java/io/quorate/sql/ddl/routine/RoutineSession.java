package io.quorate.sql.ddl.routine;

import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.RunningScript;
import io.quorate.sql.parse.ast.SessionStatement;
import java.util.Map;

/// What the statements on routines need of a session, beyond what other changes do.
public interface RoutineSession extends DdlSession {
    /// The defaults of a database or role after the SET or RESET of a statement.
    Map<String, String> changedDefaults(
            Map<String, String> defaults, SessionStatement change, boolean ofDatabase);

    /// The same for the SET clauses of a routine.
    Map<String, String> changedClauses(Map<String, String> clauses, SessionStatement change);

    /// Whether the statement is part of a built-in extension's script, which may define native functions.
    default boolean isInBuiltInScript() {
        RunningScript script = script();
        return script != null && script.isBuiltIn();
    }

    /// Has a routine's language check its body. The routine is in the schema already, so it may call itself.
    void validate(RoutineDescriptor routine);
}
