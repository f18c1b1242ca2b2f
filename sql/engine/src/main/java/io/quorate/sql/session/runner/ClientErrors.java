package io.quorate.sql.session.runner;

import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.ErrorDetails;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.session.transaction.SessionTransaction;
import io.quorate.sql.session.transaction.VisibleSchema;
import io.quorate.txn.internal.Transaction;
import java.util.List;

/// Turns the error of a statement or commit into the one that the client gets.
public final class ClientErrors {
    private final SessionFunctions functions;
    private final SessionTransaction transactions;
    private final VisibleSchema visibleSchema;

    /// The tables that the last statement writes. Its errors may come as late as the commit.
    private List<TableDescriptor> changedTables = List.of();

    ClientErrors(SessionFunctions functions) {
        this.functions = functions;
        transactions = functions.session().transactions();
        visibleSchema = transactions.visibleSchema();
    }

    /// The error as the client is to get it, without the values that the session's role may not read.
    public QuorateException visible(QuorateException error) {
        return ErrorDetails.visibleTo(
                functions.session().principal(),
                unlessLockLost(error),
                visibleSchema.schema(),
                changedTables);
    }

    /// A row lock that was lost with its leader may have let in the transaction that caused a constraint violation. The
    /// client then gets 40001, which it retries. After a savepoint this is left to the commit: the transaction may go on,
    /// and would check all its locks for each violation.
    QuorateException unlessLockLost(QuorateException error) {
        Transaction open = transactions.active().current();
        if (error.sqlState().startsWith("23")
                && transactions.savepoints().count() == 0
                && open != null
                && !open.isOptimistic()) {
            try {
                open.checkLocks();
            } catch (QuorateException lost) {
                return lost;
            }
        }
        return error;
    }

    /// Returns the tables that the last statement wrote. Their privileges decide which values an error may show.
    /// A routine restores them for its caller.
    public List<TableDescriptor> changedTables() {
        return changedTables;
    }

    public void setChangedTables(List<TableDescriptor> tables) {
        changedTables = tables;
    }
}
