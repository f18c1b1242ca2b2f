package io.quorate.sql.session.cron;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.SystemSql;
import io.quorate.sql.catalog.AvailableExtension;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.DatabaseDescriptor.Extension;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.session.transaction.StandbyGuard;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The extension in one database, in one version of the catalog.
///
/// @param oid of the extension
/// @param jobs the table `cron.job`
record CronInstallation(Schema schema, long oid, TableDescriptor jobs) {
    /// The settings under which a superuser works on the tables for others. They keep a user's
    /// operators and triggers from running with that superuser's privileges.
    static final Map<String, String> PRIVILEGED_SETTINGS =
            Map.of("search_path", SystemSql.SEARCH_PATH, "session_replication_role", "replica");

    /// Throws unless the extension is installed, and the names of its tables mean its own members.
    static CronInstallation require(Schema schema) {
        Extension extension = extensionOf(schema.database());
        if (extension == null) {
            throw new QuorateException(
                    ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE, "pg_cron extension not loaded");
        }
        member("job_run_details", extension, schema);
        member("job_claim", extension, schema);
        return new CronInstallation(schema, extension.oid(), member("job", extension, schema));
    }

    /// Returns the oids of the databases that have the extension and are no standbys.
    static List<Long> servedDatabases(Catalog catalog) {
        return catalog.databases().stream()
                .filter(database -> extensionOf(database) != null)
                .map(DatabaseDescriptor::oid)
                .filter(database -> !StandbyGuard.isStandby(catalog, database))
                .toList();
    }

    /// Whether its jobs may name a database. Only the oldest installation reaches into other
    /// databases, so that a copy of a database never repeats the jobs of its original.
    boolean reaches(DatabaseDescriptor target) {
        return target.oid() == schema.databaseOid()
                || schema.catalog().databases().stream()
                        .map(CronInstallation::extensionOf)
                        .allMatch(other -> other == null || other.oid() >= oid);
    }

    /// Whether a job for that database gets runs. Those for a missing database record the failure.
    boolean runsJobIn(String database, boolean isForOtherDatabase) {
        DatabaseDescriptor target = schema.catalog().database(database);
        if (target == null) {
            return true;
        }
        return (target.oid() == schema.databaseOid() || (isForOtherDatabase && reaches(target)))
                && !StandbyGuard.isStandby(schema.catalog(), target.oid());
    }

    private static @Nullable Extension extensionOf(DatabaseDescriptor database) {
        return database.extension(AvailableExtension.PG_CRON.sqlName());
    }

    private static TableDescriptor member(String name, Extension extension, Schema schema) {
        if (schema.find("cron", name, List.of()) instanceof TableDescriptor table
                && extension.members().contains(table.oid())) {
            return table;
        }
        throw new QuorateException(
                        ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                        "cron." + name + " is not the table of the extension pg_cron")
                .withHint("Give the extension's schema and tables their original names.");
    }
}
