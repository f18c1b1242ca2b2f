package io.quorate.sql.internal.replication;

/// The names that `quorate migrate` and `quorate standby` share with the server.
public final class MigrationNames {
    /// Begins the name of a publication whose consumers do not need the order of changes between tables.
    public static final String UNORDERED_PUBLICATION = "quorate_unordered_";

    /// The setting of a standby's database: its subscription's name, a space, and [SchemaOutline#hashes] of the primary.
    public static final String STANDBY_SETTING = "quorate_migrate.standby";

    private MigrationNames() {}
}
