package io.quorate.sql.internal.replication;

/// The names that `quorate migrate` and `quorate standby` share with the server.
public final class MigrationNames {
    /// Begins the name of a publication whose consumers do not need the order of changes between tables.
    public static final String UNORDERED_PUBLICATION = "quorate_unordered_";

    /// The setting of a standby's database: its subscription's name, a space, and [SchemaOutline#hashes] of the primary.
    public static final String STANDBY_SETTING = "quorate_migrate.standby";

    /// Names the fence of a database that a switch has left. It is the first word of [#STANDBY_SETTING] in Quorate, and the
    /// name of a schema and its triggers in PostgreSQL.
    public static final String FENCE = "quorate_fence";

    /// The `application_name` of the commands. It counts as [#MAINTENANCE_SETTING], which those of release 0.5.0 do not set.
    public static final String APPLICATION = "quorate migrate";

    /// The setting by which a session that a superuser has opened may change the rows of a standby.
    public static final String MAINTENANCE_SETTING = "quorate_migrate.maintenance";

    /// The setting by which a superuser's session runs routines, triggers and the
    /// expressions of COPY FROM as their owners.
    public static final String CODE_AS_OWNER_SETTING = "quorate_migrate.code_as_owner";

    /// The setting by which `pg_sequences` shows the positions that are logged ahead. Reading the exact ones takes each
    /// sequence from its owner.
    public static final String LOGGED_SEQUENCES_SETTING = "quorate_migrate.logged_sequences";

    /// The version of a new database or collation that selects the rules from before cluster version 5.
    public static final String OLDER_COLLATION_VERSION = "quorate 4";

    /// The version of a new database that selects the rules from before cluster version 8.
    public static final String INEXACT_COLLATION_VERSION = "quorate 7";

    private MigrationNames() {}
}
