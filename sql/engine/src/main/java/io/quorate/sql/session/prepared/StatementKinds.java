package io.quorate.sql.session.prepared;

import io.quorate.sql.parse.ast.DataStatement;
import io.quorate.sql.parse.ast.ObjectStatement;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.RoleStatement;
import io.quorate.sql.parse.ast.SessionStatement;
import io.quorate.sql.parse.ast.Statement;
import io.quorate.sql.parse.ast.TableStatement;
import io.quorate.sql.parse.ast.TransactionStatement;
import io.quorate.sql.parse.ast.UtilityStatement;
import org.jspecify.annotations.Nullable;

/// What the session has to know of a statement before it runs.
public final class StatementKinds {
    private StatementKinds() {}

    /// Whether it reads or changes rows, and so has a plan.
    public static boolean hasPlan(Statement statement) {
        return statement instanceof Query || statement instanceof DataStatement;
    }

    /// The statements that a failed transaction still takes.
    public static boolean endsFailure(Statement statement) {
        return statement instanceof TransactionStatement.Commit
                || statement instanceof TransactionStatement.Rollback
                || statement instanceof TransactionStatement.RollbackTo;
    }

    /// False for statements that also work on a node that is cut off from its cluster.
    public static boolean needsSchema(Statement statement) {
        return !(statement instanceof TransactionStatement || statement instanceof SessionStatement)
                || statement instanceof SessionStatement.Lock
                || (statement instanceof SessionStatement.ShowRegions show && show.table() != null);
    }

    public static boolean changesSchema(Statement statement) {
        return statement instanceof TableStatement
                || statement instanceof ObjectStatement
                || statement instanceof RoleStatement
                || statement instanceof UtilityStatement.Flashback
                || statement instanceof UtilityStatement.AlterSystem;
    }

    /// The statement inside DECLARE or EXPLAIN, which may have parameters; otherwise null.
    public static @Nullable Statement innerStatement(Statement statement) {
        return switch (statement) {
            case UtilityStatement.DeclareCursor declare -> declare.query();
            case UtilityStatement.Explain explain -> explain.statement();
            default -> null;
        };
    }
}
