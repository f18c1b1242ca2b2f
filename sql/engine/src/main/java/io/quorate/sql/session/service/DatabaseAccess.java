package io.quorate.sql.session.service;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.activity.ClusterSessions;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.RoleDescriptor;
import io.quorate.sql.ddl.schema.SchemaManager;

/// Decides whether a session may open in a database.
public final class DatabaseAccess {
    private DatabaseAccess() {}

    /// The database for a new session. Asks other nodes only for a name that this node would refuse, so
    /// that a node that is cut off still takes connections.
    public static DatabaseDescriptor find(SchemaManager schemas, String name) {
        DatabaseDescriptor known = schemas.catalog().database(name);
        if (known == null || !known.allowsConnections()) {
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

    /// Throws TOO_MANY_CONNECTIONS if the database has no room for a session of that user. As in
    /// PostgreSQL, sessions that open at the same moment may exceed the limit, and superusers always may.
    public static void requireRoom(
            DatabaseDescriptor database, Catalog catalog, String user, ClusterSessions sessions) {
        if (database.connectionLimit() < 0) {
            return;
        }
        RoleDescriptor role = catalog.schema(database.oid()).role(user);
        boolean isSuperuser =
                role == null || role.attributes().contains(RoleDescriptor.Attribute.SUPERUSER);
        if (!isSuperuser && sessions.in(database.oid()).size() >= database.connectionLimit()) {
            throw new QuorateException(
                    ErrorCode.TOO_MANY_CONNECTIONS,
                    "too many connections for database \"" + database.name() + "\"");
        }
    }
}
