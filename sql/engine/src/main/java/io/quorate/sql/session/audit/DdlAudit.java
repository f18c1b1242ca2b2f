package io.quorate.sql.session.audit;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.parse.ast.Statement;
import io.quorate.sql.parse.ast.UtilityStatement;
import io.quorate.sql.session.prepared.NamedStatements;
import io.quorate.sql.session.prepared.StatementKinds;
import io.quorate.sql.session.state.SessionScope;
import io.quorate.sql.session.transaction.TransactionListener;
import io.quorate.sql.session.transaction.UndoLog;
import java.util.BitSet;
import java.util.Set;
import java.util.function.Supplier;

/// Writes a session's DDL to the audit log. A statement is logged before it runs, so that no crash leaves a change without
/// a line. A second line with the same number gives its outcome, once that is final.
public final class DdlAudit implements TransactionListener {
    private final SessionScope session;
    private final AuditLines lines;

    /// The numbers of the statements that have succeeded in the open transaction.
    private final BitSet pending = new BitSet();

    private int nextNumber = 1;
    private long commits;

    private DdlAudit(SessionScope session, NamedStatements named) {
        this.session = session;
        lines = new AuditLines("ddl", session, named);
    }

    /// Follows the transactions of a session that has not begun one yet.
    public static DdlAudit attach(SessionScope session, NamedStatements named) {
        DdlAudit audit = new DdlAudit(session, named);
        session.transactions().completion().addListener(audit);
        session.transactions()
                .undo()
                .register(
                        Set.of(UndoLog.Scope.SAVEPOINT, UndoLog.Scope.ROW_RETRY),
                        () -> audit.nextNumber,
                        first -> audit.finish(first, "rolled_back"));
        return audit;
    }

    /// Runs a statement without a plan, and logs it if it changes the schema, roles or the cluster.
    public <T> T run(Statement statement, String sql, Supplier<T> work) {
        if (!isAudited(statement) || !isOn()) {
            return work.get();
        }
        int number = nextNumber++;
        lines.start(number, statement, sql);
        return follow(number, changesNodes(statement), work);
    }

    /// Runs and logs a schema change that has no SQL form.
    public <T> T run(String description, Supplier<T> work) {
        if (!isOn()) {
            return work.get();
        }
        int number = nextNumber++;
        lines.start(number, description);
        return follow(number, false, work);
    }

    private boolean isOn() {
        return !session.settings().loggedStatements().equals("none");
    }

    /// A statement with CONCURRENTLY commits its own steps, which no later rollback undoes.
    private <T> T follow(int number, boolean isImmediate, Supplier<T> work) {
        long commitsBefore = commits;
        try {
            T result = work.get();
            pending.set(number);
            if (isImmediate || commits > commitsBefore) {
                finish(number, "committed");
            }
            return result;
        } catch (RuntimeException | Error failure) {
            String sqlState =
                    failure instanceof QuorateException error
                            ? error.sqlState()
                            : ErrorCode.INTERNAL_ERROR.sqlState();
            String outcome = commits > commitsBefore ? "incomplete" : "failed";
            lines.failure(number, outcome, sqlState);
            throw failure;
        }
    }

    /// Logs the outcome of the pending statements from a number on.
    private void finish(int first, String outcome) {
        for (int number = pending.nextSetBit(first);
                number >= 0;
                number = pending.nextSetBit(number)) {
            pending.clear(number);
            lines.outcome(number, outcome);
        }
    }

    @Override
    public void commitUnknown() {
        commits++;
        finish(0, "unknown");
    }

    @Override
    public void endTransaction(boolean committed) {
        commits += committed ? 1 : 0;
        finish(0, committed ? "committed" : "rolled_back");
    }

    @Override
    public void beforeCommit() {}

    @Override
    public void release(int savepointsLeft) {}

    /// The [UndoLog] has reported it already.
    @Override
    public void rollbackTo(int savepointsBefore) {}

    static boolean isAudited(Statement statement) {
        return StatementKinds.changesSchema(statement)
                || changesNodes(statement)
                || statement instanceof UtilityStatement.Rebuild
                || statement instanceof UtilityStatement.UpgradeCatalog;
    }

    private static boolean changesNodes(Statement statement) {
        return statement instanceof UtilityStatement.AlterNode
                || statement instanceof UtilityStatement.DrainNode
                || statement instanceof UtilityStatement.UpgradeCluster;
    }
}
