package io.quorate.sql.session.utility;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.parse.ast.SessionStatement;
import io.quorate.sql.parse.ast.TransactionStatement;
import io.quorate.sql.session.locking.LockTables;
import io.quorate.sql.session.runner.StatementRunner;
import io.quorate.sql.session.state.SessionScope;
import io.quorate.sql.session.transaction.SessionTransaction;
import java.util.Map;
import java.util.function.BooleanSupplier;

/// BEGIN, COMMIT, savepoints and the other statements that control a transaction, and LOCK TABLE.
final class TransactionStatements {
    private final SessionScope session;
    private final SessionTransaction transactions;
    private final StatementRunner runner;
    private final SettingStatements settings;
    private final Snapshots snapshots;

    TransactionStatements(
            SessionScope session,
            StatementRunner runner,
            SettingStatements settings,
            Snapshots snapshots) {
        this.session = session;
        this.runner = runner;
        this.settings = settings;
        this.snapshots = snapshots;
        transactions = session.transactions();
    }

    /// Returns the command tag.
    String run(TransactionStatement statement) {
        return switch (statement) {
            case TransactionStatement.Begin begin -> {
                // First, so that a refused mode does not open a block.
                settings.setModes(begin.modes(), false);
                snapshots.apply(begin.modes());
                if (!transactions.block().begin()) {
                    session.warn("25001", "there is already a transaction in progress");
                }
                transactions.clock().beginStatement();

                yield begin.start() ? "START TRANSACTION" : "BEGIN";
            }
            case TransactionStatement.Commit commit ->
                    end("COMMIT", commit.chain(), runner.commits()::commit);
            case TransactionStatement.Rollback rollback ->
                    end(
                            "ROLLBACK",
                            rollback.chain(),
                            () -> {
                                transactions.completion().rollback();
                                return false;
                            });
            case TransactionStatement.Savepoint savepoint -> {
                requireBlock("SAVEPOINT");
                transactions.savepoints().add(savepoint.name().text());
                yield "SAVEPOINT";
            }
            case TransactionStatement.Release release -> {
                requireBlock("RELEASE SAVEPOINT");
                transactions.savepoints().release(release.name().text());
                yield "RELEASE";
            }
            case TransactionStatement.RollbackTo rollback -> {
                requireBlock("ROLLBACK TO SAVEPOINT");
                transactions.savepoints().rollbackTo(rollback.name().text());
                yield "ROLLBACK";
            }
            case TransactionStatement.SetTransaction set -> {
                settings.setTransaction(set);
                snapshots.apply(set.modes());
                yield "SET";
            }
            case TransactionStatement.SetConstraints set -> {
                session.warnOutsideBlock("SET CONSTRAINTS");
                new ConstraintModes(session, runner).set(set);
                yield "SET CONSTRAINTS";
            }
            case TransactionStatement.SetSnapshot snapshot -> {
                snapshots.adopt(snapshot.snapshot());
                yield "SET";
            }
            case TransactionStatement.TwoPhase twoPhase ->
                    throw DdlErrors.unsupported("PREPARE TRANSACTION", twoPhase.position());
        };
    }

    String lock(SessionStatement.Lock lock) {
        if (!transactions.block().isInBlock()) {
            requireBlock("LOCK TABLE");
        }
        LockTables tables =
                new LockTables(transactions.locks(), session::schema, session::searchPath, lock);
        transactions.visibleSchema().resolve(session.schema(), _ -> tables.find());
        tables.run();
        return "LOCK TABLE";
    }

    /// Ends the transaction; AND CHAIN begins another one of the same kind.
    ///
    /// @param ending whether it committed
    private String end(String command, boolean chain, BooleanSupplier ending) {
        if (chain) {
            requireBlock(command + " AND CHAIN");
        } else if (!transactions.block().isExplicit()) {
            session.warn("25P01", "there is no transaction in progress");
        }
        Map<String, String> modes = chain ? settings.modes() : Map.of();
        boolean committed = ending.getAsBoolean();
        if (chain) {
            transactions.block().begin();
            transactions.clock().beginStatement();
            modes.forEach((name, value) -> settings.change(name, value, true));
        }
        return committed ? "COMMIT" : "ROLLBACK";
    }

    private void requireBlock(String what) {
        if (!transactions.block().isExplicit()) {
            throw new QuorateException(
                    ErrorCode.NO_ACTIVE_SQL_TRANSACTION,
                    what + " can only be used in transaction blocks");
        }
    }
}
