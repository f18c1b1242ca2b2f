package io.quorate.sql.session.body;

import io.quorate.sql.api.Portal;
import io.quorate.sql.parse.ast.Statement;
import io.quorate.sql.session.portal.RowPortals;
import io.quorate.sql.session.prepared.StatementHandle;
import org.jspecify.annotations.Nullable;

/// What only a client's session can run for a routine.
public interface ClientStatements {
    /// For a statement without a plan.
    StatementHandle prepareUtility(String text, Statement statement);

    Portal portal(StatementHandle handle, @Nullable Object[] values);

    RowPortals portals();
}
