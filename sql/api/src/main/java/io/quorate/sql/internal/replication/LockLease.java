package io.quorate.sql.internal.replication;

/// Queries after which a server ends the session, and so its locks, if the client stalls for two minutes: in a transaction, or
/// while the server sends it rows.
public final class LockLease {
    private static final String QUERY =
            "SELECT set_config(name, '120000', %b) FROM pg_settings WHERE name IN ('idle_in_transaction_session_timeout', 'tcp_user_timeout')";

    public static final String OF_SESSION = QUERY.formatted(false);

    /// A rollback to an earlier savepoint ends it too.
    public static final String OF_TRANSACTION = QUERY.formatted(true);

    private LockLease() {}
}
