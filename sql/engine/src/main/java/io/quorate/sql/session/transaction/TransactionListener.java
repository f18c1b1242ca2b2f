package io.quorate.sql.session.transaction;

/// For what lives as long as a transaction or a savepoint, as cursors do.
public interface TransactionListener {
    /// The transaction can still read.
    void beforeCommit();

    /// The commit may have succeeded, although [#endTransaction] follows as for a rollback.
    default void commitUnknown() {}

    void endTransaction(boolean committed);

    /// RELEASE has left this many savepoints.
    void release(int savepointsLeft);

    /// ROLLBACK TO the savepoint that has this many before it.
    void rollbackTo(int savepointsBefore);
}
