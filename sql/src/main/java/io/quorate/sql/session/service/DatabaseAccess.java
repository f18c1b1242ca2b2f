package io.quorate.sql.session.service;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.ddl.schema.SchemaManager;

/// Decides whether a session may open in a database.
public final class DatabaseAccess {
    private DatabaseAccess() {}

    /// The database for a new session. Asks other nodes only for a name that this node does not know, so
    /// that a node that is cut off still takes connections.
    public static DatabaseDescriptor find(SchemaManager schemas, String name) {
        if (schemas.catalog().database(name) == null) {
            schemas.refresh();
        }
        DatabaseDescriptor database = schemas.catalog().requireDatabase(name);
        if (!database.allowsConnections()) {
            throw new QuorateException(
                    ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                    "database \"" + name + "\" is not currently accepting connections");
        }
        return database;
    }
}
