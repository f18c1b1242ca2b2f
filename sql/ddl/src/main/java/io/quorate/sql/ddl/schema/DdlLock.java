package io.quorate.sql.ddl.schema;

import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.lock.model.TableLockMode;

/// For each kind of schema change, the lock that it takes on a relation, and what it does once it has the lock. The mode decides who
/// waits. A transaction that cannot write waits for none of them.
public enum DdlLock {
    /// Changes the table's name, columns, constraints or indexes.
    ALTER(TableLockMode.ALTER, Then.BLOCK_AND_READ_ROWS),

    /// Drops or truncates the table.
    DISCARD(TableLockMode.ALTER, Then.BLOCK),

    /// Rebuilds indexes, or changes rows or their identity. Writers of other tables may go on reading this one.
    REBUILD(TableLockMode.EXCLUSIVE, Then.BLOCK_AND_READ_ROWS),

    /// Replaces the rows of a materialized view, which writers of other tables may go on reading.
    REFRESH(TableLockMode.EXCLUSIVE, Then.BLOCK),

    /// Adds something that writers must maintain, such as an index, a trigger or a foreign key. Locking clauses and the checks of
    /// foreign keys go on.
    EXTEND(TableLockMode.SHARE_ROW_EXCLUSIVE, Then.BLOCK_AND_READ_ROWS),

    /// Changes the partitions of a table. That has no writers of its own, so only other schema changes wait. The block makes
    /// statements check at their snapshot which partitions it has.
    PARTITIONS(TableLockMode.SHARE_UPDATE_EXCLUSIVE, Then.BLOCK),

    /// The same where PostgreSQL locks the parent exclusively. Writers then wait at the parent, and hold no partition that the
    /// change needs.
    PARTITIONS_EXCLUSIVELY(TableLockMode.ALTER, Then.BLOCK),

    /// Changes which tables inherit from this one.
    INHERITORS(TableLockMode.EXCLUSIVE, Then.BLOCK_AND_READ_ROWS),

    /// Makes a change beside which writers go on. Only other schema changes wait.
    ONLINE(TableLockMode.SHARE_UPDATE_EXCLUSIVE, Then.CHECK_DEPENDENTS),

    /// May alter a table or view, or may leave it as it is.
    MAY_ALTER(TableLockMode.ALTER, Then.CHECK_DEFINITION),

    /// Keeps writers away from a table that may stay as it is.
    KEEP_ROWS(TableLockMode.SHARE_ROW_EXCLUSIVE, Then.CHECK_DEFINITION),

    /// Copies or refers to the definition of a table or view.
    KEEP_DEFINITION(TableLockMode.ACCESS_SHARE, Then.CHECK_DEFINITION);

    enum Then {
        /// Restarts the statement if the relation has changed since it was looked up.
        CHECK_DEFINITION,
        /// Also restarts it if the table has a new dependent.
        CHECK_DEPENDENTS,
        /// First blocks the table's writes on all nodes, and then checks the same.
        BLOCK,
        /// Also requires a transaction that keeps its snapshot to see all rows of the table.
        BLOCK_AND_READ_ROWS
    }

    private final TableLockMode mode;
    private final Then then;

    DdlLock(TableLockMode mode, Then then) {
        this.mode = mode;
        this.then = then;
    }

    /// For a table that gains or loses a child.
    public static DdlLock childrenOf(TableDescriptor parent) {
        return parent.isPartitioned() ? PARTITIONS : INHERITORS;
    }

    public static DdlLock childrenExclusivelyOf(TableDescriptor parent) {
        return parent.isPartitioned() ? PARTITIONS_EXCLUSIVELY : INHERITORS;
    }

    TableLockMode mode() {
        return mode;
    }

    Then then() {
        return then;
    }
}
