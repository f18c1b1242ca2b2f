package io.quorate.sql.ddl.lease;

import io.quorate.txn.api.Transaction;
import org.jspecify.annotations.Nullable;

/// The session for which an internal transaction waits for the schema lock or for old leases.
///
/// @param transaction the session's open transaction, whose row locks may be part of a deadlock
/// @param lockTimeoutMillis 0 for no limit
public record SchemaWaiter(@Nullable Transaction transaction, long lockTimeoutMillis) {
    static final SchemaWaiter NONE = new SchemaWaiter(null, 0);
}
