package io.quorate.sql.session.portal;

import io.quorate.common.env.Cancellation;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.api.Portal;
import io.quorate.sql.api.ResultColumn;
import io.quorate.sql.parse.ast.SessionStatement;
import io.quorate.sql.parse.ast.TransactionStatement;
import io.quorate.sql.parse.ast.UtilityStatement;
import io.quorate.sql.session.prepared.StatementHandle;
import io.quorate.sql.session.runner.StatementRunner;
import io.quorate.sql.session.transaction.SessionTransaction;
import io.quorate.sql.session.transaction.Settlement;
import io.quorate.sql.session.transaction.Settlement.Acceptance;
import java.util.List;
import java.util.function.Supplier;

/// Passes the rows, tag and error of a client's statement through the session's [Settlement].
///
/// A statement that is its own transaction runs again if a pending version is lost. So one that has
/// locked such a version commits here, and not at the Sync that follows it.
public final class SettlingPortal implements QueryPortal {
    /// Each further run needs another loss of a leader.
    private static final int RERUNS_MAX = 8;

    private final SessionTransaction transactions;
    private final Settlement settlement;
    private final StatementRunner runner;
    private final Kind kind;
    private final Supplier<Portal> sources;
    private Portal source;
    private boolean isBegun;

    private enum Kind {
        /// It runs plans or routines, and its output may depend on what they lock.
        COMPUTING,
        /// It settles by itself, and may run deferred triggers.
        COMMIT,
        /// It reads no row, but the client relies on its place among the replies.
        CONSTANT,
        /// Any other statement. It settles first, and accepts no pending version.
        UTILITY
    }

    /// @param sources makes the statement's portal, and another one for each further run
    public SettlingPortal(
            SessionTransaction transactions,
            StatementRunner runner,
            StatementHandle handle,
            Supplier<Portal> sources) {
        this.transactions = transactions;
        this.runner = runner;
        this.sources = sources;
        settlement = transactions.settlement();
        kind = kindOf(handle);
        source = sources.get();
    }

    private static Kind kindOf(StatementHandle handle) {
        if (handle.isEmpty()) {
            return Kind.CONSTANT;
        }
        if (handle.hasPlan()) {
            return Kind.COMPUTING;
        }
        return switch (handle.statement()) {
            case UtilityStatement.Do _, UtilityStatement.Call _, UtilityStatement.Execute _ ->
                    Kind.COMPUTING;
            case TransactionStatement.Commit _ -> Kind.COMMIT;
            case TransactionStatement.Begin _,
                    TransactionStatement.Rollback _,
                    TransactionStatement.Savepoint _,
                    TransactionStatement.Release _,
                    TransactionStatement.RollbackTo _,
                    SessionStatement.Set _,
                    SessionStatement.Notify _ ->
                    Kind.CONSTANT;
            default -> Kind.UTILITY;
        };
    }

    /// The portal of the statement's last run.
    public Portal source() {
        return source;
    }

    @Override
    public Outcome execute(int rowsMax, RowSink sink) {
        boolean isFirst = !isBegun;
        isBegun = true;
        try {
            return switch (kind) {
                case COMPUTING -> isFirst ? compute(rowsMax, sink) : resume(rowsMax, sink);
                case COMMIT -> {
                    settlement.beginStatement(Acceptance.ALL);
                    yield control(sink);
                }
                case CONSTANT -> {
                    settlement.beginStatement(Acceptance.NONE);
                    settlement.settleOutput();
                    yield control(sink);
                }
                case UTILITY -> resume(rowsMax, sink);
            };
        } catch (QuorateException error) {
            throw settlement.settled(error);
        }
    }

    /// Runs a statement that returns no rows, and may end the transaction.
    private Outcome control(RowSink sink) {
        Outcome outcome = source.execute(0, sink);
        settlement.forgetEnded();
        return outcome;
    }

    /// Runs with nothing unsettled, and so needs no check of its output.
    private Outcome resume(int rowsMax, RowSink sink) {
        settlement.beginStatement(Acceptance.NONE);
        settlement.beforeEffect();
        return source.execute(rowsMax, sink);
    }

    private Outcome compute(int rowsMax, RowSink sink) {
        if (!transactions.block().standsAlone()) {
            settlement.beginStatement(Acceptance.BY_TAG);
            Outcome outcome = run(rowsMax, sink);
            settlement.beforeTag(returnsRows());
            return outcome;
        }
        long exposures = settlement.exposures();
        for (int reruns = 0; ; reruns++) {
            try {
                return runAlone(rowsMax, sink);
            } catch (QuorateException error) {
                // Others need not wait for the locks while the error settles.
                if (settlement.hasDependencies()) {
                    transactions.completion().rollback();
                }
                QuorateException settled = settlement.settled(error);
                if (!settlement.hasLostDependency()
                        || settlement.exposures() != exposures
                        || reruns == RERUNS_MAX) {
                    throw settled;
                }
                runner.noteRestart(settled);
            } finally {
                if (reruns > 0) {
                    // The rollback has closed the portals around this one.
                    source.close();
                }
            }
            settlement.discardOutput();
            settlement.forgetEnded();
            Cancellation.check();
            source.close();
            source = sources.get();
            transactions.block().expectSync();
        }
    }

    /// Leaves no dependency behind, so the tag needs no check.
    private Outcome runAlone(int rowsMax, RowSink sink) {
        settlement.beginStatement(Acceptance.ALL);
        Outcome outcome = run(rowsMax, sink);
        if (settlement.hasDependencies()) {
            try {
                runner.commits().commit();
            } catch (QuorateException error) {
                throw runner.errors().visible(error);
            }
        }
        return outcome;
    }

    private Outcome run(int rowsMax, RowSink sink) {
        return source.execute(
                rowsMax,
                row -> {
                    settlement.beforeRow();
                    sink.row(row);
                });
    }

    @Override
    public void declare() {
        isBegun = true;
        try {
            settlement.beginStatement(Acceptance.NONE);
            ((QueryPortal) source).declare();
        } catch (QuorateException error) {
            throw settlement.settled(error);
        }
    }

    @Override
    public boolean isStable() {
        return source instanceof QueryPortal query && query.isStable();
    }

    @Override
    public List<ResultColumn> columns() {
        return source.columns();
    }

    @Override
    public boolean returnsRows() {
        return source.returnsRows();
    }

    @Override
    public boolean readsFromClient() {
        return source.readsFromClient();
    }

    @Override
    public void close() {
        source.close();
    }
}
