package io.quorate.sql.monitor;

import io.quorate.common.codec.Fixed;
import org.jspecify.annotations.Nullable;

/// What executions are counted by.
///
/// @param user the oid of the role that ran it
/// @param database its oid
public record StatementKey(long user, long database, @Fixed long queryId) {
    /// Written out, because the derived method is slow until the optimizing compiler inlines it.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof StatementKey that
                && queryId == that.queryId
                && user == that.user
                && database == that.database;
    }

    @Override
    public int hashCode() {
        return 31 * (31 * Long.hashCode(user) + Long.hashCode(database)) + Long.hashCode(queryId);
    }
}
