package io.quorate.sql.session.audit;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.internal.LogText;
import io.quorate.sql.access.RoleDirectory;
import io.quorate.sql.parse.ast.ObjectStatement;
import io.quorate.sql.parse.ast.RoleStatement;
import io.quorate.sql.parse.ast.SessionStatement;
import io.quorate.sql.parse.ast.Statement;
import io.quorate.sql.parse.ast.UtilityStatement;
import io.quorate.sql.session.prepared.StatementKinds;
import io.quorate.sql.session.setting.ClusterSettings;
import io.quorate.sql.session.setting.LogSettings;
import io.quorate.sql.session.state.SessionLogin;
import io.quorate.sql.session.state.SessionScope;
import io.quorate.sql.session.transaction.TransactionListener;
import io.quorate.sql.session.transaction.UndoLog;
import java.util.BitSet;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes a session's DDL to the audit log. A statement is logged before it runs, so that no crash leaves a change without
/// a line. A second line with the same number gives its outcome, once that is final.
public final class DdlAudit implements TransactionListener {
    private static final Logger log = LoggerFactory.getLogger("io.quorate.audit");

    private final LogSettings settings;
    private final SessionScope session;

    /// The numbers of the statements that have succeeded in the open transaction.
    private final BitSet pending = new BitSet();

    private int nextNumber = 1;
    private long commits;

    private DdlAudit(LogSettings settings, SessionScope session) {
        this.settings = settings;
        this.session = session;
    }

    /// Follows the transactions of a session that has not begun one yet.
    public static DdlAudit attach(LogSettings settings, SessionScope session) {
        DdlAudit audit = new DdlAudit(settings, session);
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
        if (!isAudited(statement) || !settings.logsDdl()) {
            return work.get();
        }
        int number = nextNumber++;
        int[] parts = {0};
        RedactedSql.render(
                sql,
                setsClusterSetting(statement),
                hasSettings(statement),
                text -> {
                    if (++parts[0] == 1) {
                        logStart(number, text);
                    } else {
                        log.info(
                                "ddl pid={} number={} part={} statement={}",
                                processId(),
                                number,
                                parts[0],
                                new LogText(text));
                    }
                });
        return follow(number, changesNodes(statement), work);
    }

    /// Runs and logs a schema change that has no SQL form.
    public <T> T run(String description, Supplier<T> work) {
        if (!settings.logsDdl()) {
            return work.get();
        }
        int number = nextNumber++;
        logStart(number, description);
        return follow(number, false, work);
    }

    private void logStart(int number, String text) {
        SessionLogin login = session.login();
        log.info(
                "ddl pid={} number={} remote={} user={} role={} database={} in_routine={} statement={}",
                processId(),
                number,
                LoginAudit.address(login.client().address()),
                new LogText(login.userName()),
                new LogText(
                        RoleDirectory.name(
                                session.principal().schema(), session.principal().oid())),
                new LogText(session.schema().database().name()),
                session.transactions().block().isInRoutine(),
                new LogText(text));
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
            log.info(
                    "ddl pid={} number={} outcome={} sqlstate={}",
                    processId(),
                    number,
                    outcome,
                    sqlState);
            throw failure;
        }
    }

    /// Logs the outcome of the pending statements from a number on.
    private void finish(int first, String outcome) {
        for (int number = pending.nextSetBit(first);
                number >= 0;
                number = pending.nextSetBit(number)) {
            pending.clear(number);
            log.info("ddl pid={} number={} outcome={}", processId(), number, outcome);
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

    private int processId() {
        return session.login().processId();
    }

    private static boolean isAudited(Statement statement) {
        return StatementKinds.changesSchema(statement)
                || changesNodes(statement)
                || statement instanceof UtilityStatement.Rebuild
                || statement instanceof UtilityStatement.UpgradeCatalog
                || statement instanceof UtilityStatement.UpgradePartitions;
    }

    private static boolean changesNodes(Statement statement) {
        return statement instanceof UtilityStatement.AlterNode
                || statement instanceof UtilityStatement.DrainNode
                || statement instanceof UtilityStatement.UpgradeCluster;
    }

    private static boolean hasSettings(Statement statement) {
        return statement instanceof RoleStatement.AlterSetting
                || statement instanceof ObjectStatement.OnRoutines
                || statement instanceof UtilityStatement.AlterSystem;
    }

    private static boolean setsClusterSetting(Statement statement) {
        return statement instanceof UtilityStatement.AlterSystem alter
                && alter.change() instanceof SessionStatement.Set set
                && ClusterSettings.contains(set.name());
    }
}
