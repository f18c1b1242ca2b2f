package io.quorate.sql;

import io.quorate.sql.access.RoleDirectory;
import io.quorate.sql.api.Client;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.RoleDescriptor;
import io.quorate.sql.internal.login.InternalClient;
import io.quorate.sql.session.SqlSession;
import io.quorate.sql.session.SubscriberSession;
import io.quorate.sql.session.forward.ForwardingNode;
import io.quorate.sql.session.service.CatalogUpgrade;
import io.quorate.sql.session.service.Logins;
import io.quorate.sql.session.service.Services;
import io.quorate.sql.session.service.UtilityServices;
import io.quorate.sql.session.state.SessionLogin;
import java.util.Map;

/// Opens sessions for roles that are already admitted. Thread-safe.
record SessionFactory(
        Services services,
        UtilityServices utilities,
        ForwardingNode forwarding,
        SessionRegistry registry,
        ConnectionSlots slots,
        CatalogUpgrade upgrade,
        Logins logins) {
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
        upgradeCatalog();
        SessionLogin login = login(role, database, client);
        return new SubscriberSession(
                services, utilities, forwarding, login, registry.byProcessId());
    }

    /// Opens a session for the node's own work. It takes no connection slot, and does not keep its database in use.
    SqlSession openUnlisted(RoleDescriptor role, long database, Map<String, String> settings) {
        upgradeCatalog();
        SessionLogin login = login(role, database, InternalClient.BACKGROUND);
        return new SqlSession(services, utilities, forwarding, login, settings, () -> {});
    }

    /// As [#openUnlisted], for the first superuser and without the defaults of role and database.
    SqlSession openInternal(long database, Map<String, String> settings, Client client) {
        upgradeCatalog();
        RoleDescriptor superuser =
                RoleDirectory.superuser(services.schemas().catalog().schema(database));
        SessionLogin login = login(superuser, database, client);
        return new SqlSession(services, utilities, forwarding, login, false, settings, () -> {});
    }

    void upgradeCatalog() {
        upgrade.runOnce(
                services.schemas(),
                () ->
                        open(
                                logins.loginRole(RoleDirectory.SUPERUSER_NAME),
                                DatabaseDescriptor.FIRST_OID,
                                Map.of(),
                                InternalClient.BACKGROUND));
    }

    private SessionLogin login(RoleDescriptor role, long database, Client client) {
        return new SessionLogin(
                services.schemas(), role, database, registry.freeProcessId(), client);
    }
}
