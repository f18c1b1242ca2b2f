package io.quorate.sql;

import io.quorate.sql.access.RoleDirectory;
import io.quorate.sql.api.Client;
import io.quorate.sql.api.Session;
import io.quorate.sql.backup.Backups;
import io.quorate.sql.catalog.RoleDescriptor;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.internal.login.InternalClient;
import io.quorate.sql.session.SqlSession;
import io.quorate.sql.session.SubscriberSession;
import io.quorate.sql.session.forward.ForwardingNode;
import io.quorate.sql.session.service.Services;
import io.quorate.sql.session.service.UtilityServices;
import io.quorate.sql.session.state.SessionLogin;
import io.quorate.sql.upgrade.CatalogUpgrade;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Opens sessions for roles that are already admitted. Thread-safe.
record SessionFactory(
        Services services,
        UtilityServices utilities,
        ForwardingNode forwarding,
        SessionRegistry registry,
        ConnectionSlots slots,
        CatalogUpgrade upgrade) {
    /// Opens a session that is listed, and takes a connection slot.
    SqlSession open(
            RoleDescriptor role, long database, Map<String, String> settings, Client client) {
        int processId = registry.freeProcessId();
        slots.acquire(role.attributes().contains(RoleDescriptor.Attribute.SUPERUSER));
        try {
            SqlSession session =
                    new SqlSession(
                            services,
                            utilities,
                            forwarding,
                            new SessionLogin(services.schemas(), role, database, processId, client),
                            settings,
                            () -> release(processId));
            registry.byProcessId().put(processId, session);
            return session;
        } catch (RuntimeException | Error refused) {
            slots.release();
            throw refused;
        }
    }

    private void release(int processId) {
        if (registry.byProcessId().remove(processId) != null) {
            slots.release();
        }
    }

    /// Opens a session that is listed, but takes no connection slot.
    SubscriberSession openSubscriber(RoleDescriptor role, long database, Client client) {
        awaitUpgrade(database);
        SessionLogin login = login(role, database, client);
        return new SubscriberSession(
                services, utilities, forwarding, login, registry.byProcessId());
    }

    /// Opens a session for the node's own work, which is never the cause of a deadlock error. It takes
    /// no connection slot, and does not keep its database in use.
    SqlSession openYielding(RoleDescriptor role, long database, String lockTimeout) {
        Map<String, String> settings = new TreeMap<>(BackgroundSessions.RESTORING);
        settings.put("lock_timeout", lockTimeout);
        settings.put("statement_timeout", "0");
        SessionLogin login = login(role, database, InternalClient.BACKGROUND);
        SqlSession session =
                new SqlSession(services, utilities, forwarding, login, settings, () -> {});
        session.yieldInDeadlocks();
        session.exemptFromStandby();
        return session;
    }

    /// Opens an unlisted session for the first superuser, without the defaults of role and database.
    SqlSession openInternal(long database, Map<String, String> settings, Client client) {
        awaitUpgrade(database);
        RoleDescriptor superuser =
                RoleDirectory.superuser(services.schemas().catalog().schema(database));
        SessionLogin login = login(superuser, database, client);
        return new SqlSession(services, utilities, forwarding, login, false, settings, () -> {});
    }

    /// Waits for the upgrade of a database. See [CatalogUpgrade#await].
    void awaitUpgrade(long database) {
        if (prepareCatalog()) {
            upgrade.await(database, this::changeForUpgrade);
        }
    }

    void startUpgrades() {
        if (prepareCatalog()) {
            upgrade.startAll(this::changeForUpgrade);
        }
    }

    /// Initializes a new catalog. Returns false during a restore, whose tables may still lack rows.
    private boolean prepareCatalog() {
        services.schemas().initializeCatalog();
        return !Backups.isClosed(services.schemas().catalog());
    }

    private List<Session.Notice> changeForUpgrade(long database, Consumer<DdlSession> change) {
        RoleDescriptor superuser =
                RoleDirectory.superuser(services.schemas().catalog().schema(database));
        try (SqlSession session = openYielding(superuser, database, "1s")) {
            return session.changeSchema("upgrading the database", true, change);
        }
    }

    private SessionLogin login(RoleDescriptor role, long database, Client client) {
        return new SessionLogin(
                services.schemas(), role, database, registry.freeProcessId(), client);
    }
}
