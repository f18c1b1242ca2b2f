package io.quorate.sql.session.body;

import io.quorate.sql.api.Portal;
import io.quorate.sql.parse.ast.Statement;
import io.quorate.sql.session.prepared.StatementHandle;
import io.quorate.sql.session.runner.RowStatement;
import org.jspecify.annotations.Nullable;

/// Makes the portals for a routine's utility statements, loops and cursors.
public interface ClientStatements {
    /// For a statement without a plan.
    StatementHandle prepareUtility(String text, Statement statement);

    Portal portal(StatementHandle handle, @Nullable Object[] values);

    Portal portal(StatementHandle description, RowStatement statement);
}
