package io.quorate.sql.session.state;

import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.RoleDirectory;
import io.quorate.sql.api.Client;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.RoleDescriptor;
import io.quorate.sql.ddl.schema.SchemaManager;
import io.quorate.sql.session.service.LoginPolicy;
import io.quorate.sql.session.service.Logins;

/// The role and database that a session logged in with. Both are checked again when its node catches up.
public final class SessionLogin {
    private final SchemaManager schemas;
    private final RoleDescriptor role;
    private final long database;
    private final int processId;
    private final Client client;

    /// The value of `hba_rules` at the login.
    private final String hostRules;

    /// False while the login rests on a catalog that may have been outdated.
    private boolean isConfirmed;

    /// @param database its oid
    public SessionLogin(
            SchemaManager schemas,
            RoleDescriptor role,
            long database,
            int processId,
            Client client) {
        this.schemas = schemas;
        this.role = role;
        this.database = database;
        this.processId = processId;
        this.client = client;
        Catalog catalog = schemas.catalog();
        hostRules = LoginPolicy.textOfRules(catalog);
        isConfirmed = schemas.leases().isLeased(catalog);
    }

    public RoleDescriptor role() {
        return role;
    }

    public long database() {
        return database;
    }

    public int processId() {
        return processId;
    }

    public Client client() {
        return client;
    }

    /// The role's name as it is now. For any thread.
    public String userName() {
        RoleDescriptor now = RoleDirectory.find(schemas.catalog().schema(database), role.oid());
        return (now == null ? role : now).name();
    }

    /// Ends a session that connected while its database was being dropped, or while its node was cut off and missed a
    /// change of the role or of the host rules.
    void confirm() {
        Catalog catalog = schemas.catalog();
        if (catalog.database(database) == null) {
            client.disconnect();
            throw Catalog.databaseDropped();
        }
        if (isConfirmed) {
            return;
        }
        try {
            Logins.confirm(role, catalog.schema(database));
            LoginPolicy.confirm(hostRules, catalog);
        } catch (QuorateException outdated) {
            client.disconnect();
            throw outdated;
        }
        isConfirmed = schemas.leases().isLeased(catalog);
    }
}
