package io.quorate.server.cli.backup;

import io.quorate.sql.internal.PartialRestore;
import java.util.ArrayList;
import java.util.List;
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
            description =
                    "restore only this table of that database: orders, or sales.orders; may be repeated")
    private List<String> tables = new ArrayList<>();

    @Option(
            names = "--schema",
            paramLabel = "NAME",
            description =
                    "restore only this schema of that database, with all its objects; may be repeated")
    private List<String> schemas = new ArrayList<>();

    @Option(
            names = "--as",
            paramLabel = "NAME",
            description = "another name for the restored database, schema or table")
    private @Nullable String newName;

    @Option(
            names = "--into",
            paramLabel = "DATABASE",
            description =
                    "the database that gets the schemas and tables (default: that of --database)")
    private @Nullable String targetDatabase;

    /// Null for the whole cluster.
    PartialRestore.@Nullable Selection selection() {
        int count = tables.size() + schemas.size();
        if (targetDatabase != null && count == 0) {
            throw new IllegalArgumentException(
                    "--into needs --table or --schema; --as renames a database");
        }
        if (newName != null && count > 1) {
            throw new IllegalArgumentException("--as takes a single --table or --schema");
        }
        if (database != null) {
            String onlyTable = count == 1 && schemas.isEmpty() ? tables.getFirst() : null;
            return new PartialRestore.Selection(database, onlyTable, newName, targetDatabase);
        }
        if (count > 0 || newName != null) {
            throw new IllegalArgumentException("--schema, --table and --as need --database");
        }
        return null;
    }

    /// Null if the [#selection] says it all.
    PartialRestore.@Nullable Parts parts() {
        return schemas.isEmpty() && tables.size() <= 1
                ? null
                : new PartialRestore.Parts(tables, schemas);
    }
}
