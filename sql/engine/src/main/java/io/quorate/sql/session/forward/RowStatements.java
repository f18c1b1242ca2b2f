package io.quorate.sql.session.forward;

import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.ast.Statement;
import io.quorate.sql.parse.ast.UtilityStatement;
import io.quorate.sql.parse.source.ParsedStatement;
import io.quorate.sql.session.prepared.CachedPlans;
import io.quorate.sql.session.prepared.SelectInto;
import io.quorate.sql.session.prepared.StatementHandle;
import io.quorate.sql.session.prepared.StatementKinds;
import io.quorate.sql.session.prepared.StatementPlanner;
import io.quorate.sql.session.state.SessionScope;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Prepares statements that read or change rows from their text alone.
public record RowStatements(SessionScope session, CachedPlans cache, StatementPlanner planner) {
    /// Null for any other text.
    ///
    /// @param declared the type OIDs of the parameters, 0 where the statement decides
    /// @param mayBePrepare whether the text may be a PREPARE, which stands for its statement
    public @Nullable StatementHandle prepare(String sql, int[] declared, boolean mayBePrepare) {
        StatementHandle cached = cache.find(sql, declared);
        if (cached != null) {
            return cached;
        }
        List<ParsedStatement> script = Parser.parseScript(sql);
        if (script.size() != 1) {
            return null;
        }
        Statement statement = SelectInto.asCreateTable(script.getFirst().statement());
        if (mayBePrepare
                && statement instanceof UtilityStatement.Prepare prepare
                && StatementKinds.hasPlan(prepare.statement())) {
            return planner.prepare(sql, prepare.statement(), session.typesOf(declared))
                    .withSource(sql);
        }
        return StatementKinds.hasPlan(statement)
                ? planner.prepareAndCache(sql, statement, declared)
                : null;
    }
}
