package io.quorate.server.cli.backup;

import io.quorate.sql.internal.PartialRestore;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// Which part of a backup `quorate restore` adds to a live cluster.
final class PartOptions {
    @Option(
            names = "--database",
            paramLabel = "NAME",
            description = "restore only this database of the backup, into a cluster that is in use")
    private @Nullable String database;

    @Option(
            names = "--table",
            paramLabel = "NAME",
            description = "restore only this table of that database: orders, or sales.orders")
    private @Nullable String table;

    @Option(
            names = "--as",
            paramLabel = "NAME",
            description = "another name for the restored database or table")
    private @Nullable String newName;

    @Option(
            names = "--into",
            paramLabel = "DATABASE",
            description = "the database that gets the table (default: that of --database)")
    private @Nullable String targetDatabase;

    /// Null for the whole cluster.
    PartialRestore.@Nullable Selection selection() {
        if (targetDatabase != null && table == null) {
            throw new IllegalArgumentException("--into needs --table; --as renames a database");
        }
        if (database != null) {
            return new PartialRestore.Selection(database, table, newName, targetDatabase);
        }
        if (table != null || newName != null) {
            throw new IllegalArgumentException("--table and --as need --database");
        }
        return null;
    }
}
