package io.quorate.sql.session.transaction;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.api.Session.TransactionStatus;
import io.quorate.sql.lock.SessionLocks;

/// The session's transaction block: none, an implicit one that ends with the next Sync, or an explicit one from BEGIN to
/// COMMIT. The statements of a routine count as inside a block.
public final class TransactionBlock {
    private final ActiveTransaction active;
    private final SessionLocks locks;
    private final SessionClock clock;

    private Block block = Block.NONE;

    /// Whether a query with AS OF SYSTEM TIME is being fetched, and so occupies the transaction.
    private boolean refusesStatements;

    /// Whether the client's message has several statements, which form an implicit transaction block.
    private boolean isInScript;

    private boolean isSyncExpected;

    private Level level = Level.CLIENT;

    /// Who runs the statements.
    public enum Level {
        CLIENT,
        /// A procedure, a DO block or a VOLATILE function.
        ROUTINE,
        /// Another function, whose statements keep the view of the calling one.
        READING_ROUTINE
    }

    private enum Block {
        NONE,
        IMPLICIT,
        EXPLICIT,
        FAILED
    }

    TransactionBlock(ActiveTransaction active, SessionLocks locks, SessionClock clock) {
        this.active = active;
        this.locks = locks;
        this.clock = clock;
    }

    public TransactionStatus status() {
        return switch (block) {
            case NONE, IMPLICIT -> TransactionStatus.IDLE;
            case EXPLICIT -> TransactionStatus.IN_TRANSACTION;
            case FAILED -> TransactionStatus.FAILED;
        };
    }

    public boolean isExplicit() {
        return block == Block.EXPLICIT || block == Block.FAILED;
    }

    /// Whether the running statement is in a transaction block, explicit or implicit, or in a routine.
    public boolean isInBlock() {
        return isInScript || isExplicit() || isInRoutine();
    }

    /// Whether nothing has run in the transaction yet.
    public boolean isFresh() {
        return block == Block.NONE && !active.hasSnapshot();
    }

    /// Whether the transaction is one of [TransactionStarter#beginAlone], which commits nothing but its statement's rows.
    public boolean isAlone() {
        return block == Block.NONE && active.hasSnapshot();
    }

    public void setInScript(boolean hasSeveralStatements) {
        isInScript = hasSeveralStatements;
    }

    /// The next statement is the last before a Sync.
    public void expectSync() {
        isSyncExpected = true;
    }

    /// Whether the running statement is its whole transaction.
    public boolean standsAlone() {
        return isSyncExpected && isFresh() && !isInRoutine();
    }

    /// As [#standsAlone], and false for the statements inside this one.
    public boolean takeStandsAlone() {
        boolean standsAlone = standsAlone();
        isSyncExpected = false;
        return standsAlone;
    }

    /// At a Sync or an error.
    public void endMessages() {
        isInScript = false;
        isSyncExpected = false;
    }

    /// Whether a statement may run now; 25P02 after an error. Also throws if the session has lost a lock.
    public void requireUsable() {
        if (block == Block.FAILED) {
            throw new QuorateException(
                    ErrorCode.IN_FAILED_SQL_TRANSACTION,
                    "current transaction is aborted, commands ignored until end of transaction block");
        }
        if (refusesStatements) {
            throw new QuorateException(
                    ErrorCode.ACTIVE_SQL_TRANSACTION,
                    "a query with AS OF SYSTEM TIME must end before another statement begins");
        }
        locks.requireHeld();
    }

    /// Until the transaction ends.
    public void refuseStatements() {
        refusesStatements = true;
    }

    /// BEGIN; false if there is a block already. A running implicit transaction becomes explicit.
    public boolean begin() {
        if (isExplicit()) {
            return false;
        }
        block = Block.EXPLICIT;
        return true;
    }

    void startImplicit() {
        if (block == Block.NONE) {
            block = Block.IMPLICIT;
        }
    }

    public Level level() {
        return level;
    }

    public void setLevel(Level newLevel) {
        level = newLevel;
        clock.setInRoutine(isInRoutine());
    }

    public boolean isInRoutine() {
        return level != Level.CLIENT;
    }

    /// An explicit block fails with an error, and recovers with ROLLBACK TO.
    void setFailed(boolean isFailed) {
        block = isFailed ? Block.FAILED : Block.EXPLICIT;
    }

    void end() {
        block = Block.NONE;
        refusesStatements = false;
        clock.endTransaction();
    }
}
