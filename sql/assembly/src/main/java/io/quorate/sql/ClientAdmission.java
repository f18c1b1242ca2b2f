package io.quorate.sql;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.Principal;
import io.quorate.sql.access.RoleDirectory;
import io.quorate.sql.activity.ClusterSessions;
import io.quorate.sql.api.BackupWire;
import io.quorate.sql.api.Client;
import io.quorate.sql.api.Session;
import io.quorate.sql.backup.BackupSession;
import io.quorate.sql.backup.Backups;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.RoleDescriptor;
import io.quorate.sql.ddl.schema.SchemaManager;
import io.quorate.sql.session.service.LoginPolicy;
import io.quorate.sql.session.service.Logins;
import io.quorate.sql.upgrade.CatalogUpgrade;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/// Decides whether an authenticated client gets a session, and opens that.
///
/// @param everywhere the sessions of all nodes, which count for the limits of roles and databases
record ClientAdmission(
        SchemaManager schemas,
        Logins logins,
        Backups backups,
        ClusterSessions everywhere,
        SessionRegistry registry,
        ConnectionSlots slots,
        SessionFactory sessions) {
    Session open(String user, String database, Map<String, String> settings, Client client) {
        return open(user, database, settings, client, true);
    }

    private Session open(
            String user,
            String database,
            Map<String, String> settings,
            Client client,
            boolean awaitsUpgrade) {
        RoleDescriptor role = logins.loginRole(user);
        if (settings.containsKey(BackupWire.SETTING)) {
            return openForBackup(role);
        }
        backups.requireOpen(schemas.catalog());
        DatabaseDescriptor target = findDatabase(database);
        logins.admit(role, target, everywhere);
        requireRoom(target, user);
        Map<String, String> others = new LinkedHashMap<>(settings);
        if ("on".equals(others.remove(CatalogUpgrade.SKIP_SETTING))) {
            if (!Principal.of(schemas.catalog().schema(target.oid()), role.oid()).isSuperuser()) {
                throw Principal.refusal("must be superuser to set " + CatalogUpgrade.SKIP_SETTING);
            }
        } else if (awaitsUpgrade) {
            sessions.awaitUpgrade(target.oid());
        }
        return sessions.open(role, target.oid(), others, client);
    }

    Session openForMonitoring(
            String user, String database, Map<String, String> settings, Client client) {
        RoleDescriptor role = logins.loginRole(user);
        return role.oid() == RoleDirectory.SUPERUSER && Backups.isClosed(schemas.catalog())
                ? sessions.open(role, DatabaseDescriptor.FIRST_OID, settings, client)
                : open(user, database, settings, client, false);
    }

    private Session openForBackup(RoleDescriptor user) {
        Runnable authorize = () -> requireSuperuser(user);
        String rulesAtLogin = LoginPolicy.textOfRules(schemas.catalog());
        authorize.run();
        LoginPolicy.confirm(rulesAtLogin, schemas.catalog());
        slots.acquire(true);
        return new BackupSession(
                schemas.env(),
                registry.freeProcessId(),
                backups.forRole(user.oid()),
                authorize,
                slots::release);
    }

    /// The database for a new session. Asks other nodes only for a name that this node would refuse, so
    /// that a node that is cut off still takes connections.
    private DatabaseDescriptor findDatabase(String name) {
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
    private void requireRoom(DatabaseDescriptor database, String user) {
        if (database.connectionLimit() < 0) {
            return;
        }
        RoleDescriptor role = schemas.catalog().schema(database.oid()).role(user);
        boolean isSuperuser =
                role == null || role.attributes().contains(RoleDescriptor.Attribute.SUPERUSER);
        if (!isSuperuser && everywhere.in(database.oid()).size() >= database.connectionLimit()) {
            throw new QuorateException(
                    ErrorCode.TOO_MANY_CONNECTIONS,
                    "too many connections for database \"" + database.name() + "\"");
        }
    }

    /// Judges by the newest catalog, since the login may have been decided by an outdated one.
    private void requireSuperuser(RoleDescriptor login) {
        schemas.refresh();
        RoleDescriptor role = schemas.catalog().shared().roles().get(login.oid());
        boolean allowed =
                role == null
                        ? login.oid() == RoleDirectory.SUPERUSER
                        : role.has(RoleDescriptor.Attribute.SUPERUSER)
                                && role.has(RoleDescriptor.Attribute.LOGIN);
        if (!allowed) {
            throw new QuorateException(
                    ErrorCode.INSUFFICIENT_PRIVILEGE,
                    "must be superuser to back up or restore a cluster");
        }
        if (role != null && !Objects.equals(role.password(), login.password())) {
            throw new QuorateException(
                            ErrorCode.CONNECTION_FAILURE,
                            "the password of role \"" + login.name() + "\" has changed")
                    .withHint("Connect again.");
        }
    }
}
