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
import io.quorate.sql.parse.ast.kind.ObjectKind;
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

    /// Whether it [changes the schema][#changesSchema], or rebuilds or upgrades what the schema has.
    public static boolean writesCatalog(Statement statement) {
        return changesSchema(statement)
                || statement instanceof UtilityStatement.Rebuild
                || statement instanceof UtilityStatement.UpgradePartitions
                || statement instanceof UtilityStatement.UpgradeCatalog;
    }

    /// Whether it is a schema change only in form, and replaces the rows of existing tables.
    public static boolean replacesRows(Statement statement) {
        return statement instanceof ObjectStatement.Truncate
                || (statement instanceof UtilityStatement.Flashback flashback
                        && flashback.newName() == null
                        && flashback.point() != UtilityStatement.Flashback.Point.BEFORE_DROP);
    }

    /// Whether it creates, changes, empties or drops a table or an index that may be temporary.
    ///
    /// @param hasTemporary whether the session has a temporary schema already
    public static boolean mayApplyToTemporaryTable(Statement statement, boolean hasTemporary) {
        if (!hasTemporary) {
            return statement instanceof TableStatement.CreateTable
                    || statement instanceof TableStatement.CreateTableAs
                    || (statement instanceof ObjectStatement.Drop drop
                            && drop.kind() == ObjectKind.TABLE
                            && drop.ifExists());
        }
        return statement instanceof TableStatement
                || statement instanceof ObjectStatement.Truncate
                || (statement instanceof ObjectStatement.Drop drop
                        && (drop.kind() == ObjectKind.TABLE || drop.kind() == ObjectKind.INDEX));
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
