package io.quorate.sql.session.transaction;

import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.Principal;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.Subscription;
import io.quorate.sql.ddl.schema.SchemaManager;
import io.quorate.sql.internal.replication.MigrationNames;
import io.quorate.sql.session.setting.Settings;

/// Tells whether a session may not write because its database is a standby, or has been left by a
/// switch. It asks the node's newest catalog, so it also covers a session that is older than that.
public final class StandbyGuard {
    private static final String READ_ONLY_DEFAULT = "default_transaction_read_only";

    private final SchemaManager schemas;
    private final Settings settings;
    private final long database;
    private final long loginRole;
    private boolean isExempt;

    /// Whether the database is a standby in the catalog version `checkedVersion`.
    private boolean isStandby;

    private long checkedVersion = -1;

    public StandbyGuard(SchemaManager schemas, Settings settings, long database, long loginRole) {
        this.schemas = schemas;
        this.settings = settings;
        this.database = database;
        this.loginRole = loginRole;
    }

    public boolean isStandby() {
        return isStandbyIn(schemas.catalog());
    }

    private boolean isStandbyIn(Catalog catalog) {
        if (catalog.version() != checkedVersion) {
            isStandby = isStandby(catalog, database);
            checkedVersion = catalog.version();
        }
        return isStandby;
    }

    /// Lets the session write. For the node's own work, such as a subscription or an upgrade.
    public void exempt() {
        isExempt = true;
    }

    public boolean refusesWrites() {
        Catalog catalog = schemas.catalog();
        return !isExempt && isStandbyIn(catalog) && !isMaintenance(catalog);
    }

    /// Adds the reason and the next step to the error for a write that the guard refuses.
    QuorateException explain(QuorateException error) {
        DatabaseDescriptor found = schemas.catalog().database(database);
        boolean isFenced =
                found != null
                        && found.settings()
                                .getOrDefault(MigrationNames.STANDBY_SETTING, "")
                                .startsWith(MigrationNames.FENCE + " ");
        return isFenced
                ? error.withDetail("The database is read-only since a switch.")
                        .withHint("Connect to the database that has taken over.")
                : error.withDetail("The database is a standby.")
                        .withHint(
                                "Write to the primary, or run quorate standby promote. To repeat a schema change of the primary, first SET default_transaction_read_only = off.");
    }

    /// Whether the session has turned the database's read-only default off, as it must to repeat a
    /// schema change of the primary.
    boolean allowsSchemaChanges() {
        return "off".equals(settings.get(READ_ONLY_DEFAULT));
    }

    private boolean isMaintenance(Catalog catalog) {
        return (settings.isOn(MigrationNames.MAINTENANCE_SETTING)
                        || MigrationNames.APPLICATION.equals(settings.get("application_name")))
                && Principal.of(catalog.schema(database), loginRole).isSuperuser();
    }

    public static boolean isStandby(Catalog catalog, long database) {
        DatabaseDescriptor found = catalog.database(database);
        String recorded =
                found == null ? null : found.settings().get(MigrationNames.STANDBY_SETTING);
        if (found == null || recorded == null) {
            return false;
        }
        if ("on".equals(found.settings().get(READ_ONLY_DEFAULT))) {
            return true;
        }
        // Under release 0.5.0, a database that was made writable by hand kept its setting.
        Subscription stream =
                Subscription.find(recorded.split(" ", 2)[0], catalog.schema(database));
        return stream != null && stream.isEnabled();
    }
}
