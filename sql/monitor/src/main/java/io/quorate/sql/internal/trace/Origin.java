package io.quorate.sql.internal.trace;

import io.quorate.common.codec.Fixed;

/// The session that ran a statement.
///
/// @param role the oid of the role whose privileges applied, and which may read the record
/// @param user the name with which it logged in
public record Origin(
        @Fixed int processId,
        long role,
        String user,
        long databaseOid,
        String database,
        String application) {
    public Origin withRole(long newRole) {
        return new Origin(processId, newRole, user, databaseOid, database, application);
    }
}
