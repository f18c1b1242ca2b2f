package io.quorate.common.version;

import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.Env;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;

/// The messages and stored formats that some supported release lacks, each with its first cluster version.
///
/// A node reads a feature's format at once, and writes it only when the feature is active. Add a new feature at the
/// end, with the newest version of [VersionRange#SUPPORTED]. Built-in functions, operators, types, settings and
/// extensions need no row. See `docs/internals/rpc.md`.
public enum ClusterFeature {
    REPLICA_HEALTH(3, "a report on the health of replicas"),
    STORED_LEADER_PINS(3, "the file of pinned leaders"),
    USAGE_PLACEMENT(3, "placement by resource usage"),
    RECORDED_CLOSED_TIMESTAMPS(3, "a recorded closed timestamp"),
    LOCK_FILES(3, "a log entry with a file of locks"),
    FRESH_COMMIT(3, "a commit timestamp drawn by the region's leader"),
    NEWEST_READ(3, "a read without a timestamp"),
    STORE_MAINTENANCE(3, "a maintenance request to a store"),
    META_LEADER_TRANSFER(3, "a transfer of the meta group's leader"),
    CLOCK_PROBES(3, "a clock probe"),
    SCHEDULED_BACKUPS(3, "a scheduled backup"),
    EVENTS(3, "the log of cluster events"),
    DRAIN(3, "draining a node"),
    ROUND_TRIP_COUNTS(3, "a count of round trips"),
    STAGE_FILE_LIMIT(3, "a limit on the temporary files of a stage"),
    NOTIFICATION_MARKERS(3, "a marker in the notification log"),
    LEASE_DELEGATION(3, "a delegated schema lease"),
    LEADER_UNPINNING(3, "TRANSFER LEADER TO DEFAULT"),
    DESTROYED_STORAGE(3, "a record of destroyed storage"),
    INDEX_ATTRIBUTES(3, "this kind of index"),
    NULLS_NOT_DISTINCT(3, "NULLS NOT DISTINCT"),
    INHERITANCE(3, "a table with a parent table"),
    LOGICAL_REPLICATION(3, "logical replication"),
    ROUTINES(3, "a function or procedure"),
    ROW_SECURITY(3, "row-level security"),
    TEXT_SEARCH_CONFIGURATIONS(3, "a text search configuration"),
    NESTED_DOMAINS(3, "a domain inside another type"),
    CLUSTER_SETTINGS(3, "a setting of ALTER SYSTEM"),
    COLLATIONS(3, "a collation"),
    CAST_IN_FROM(3, "CAST in FROM"),
    REPEATED_COLUMN_NAMES(3, "a row of columns with the same name"),
    WITH_TIES(3, "WITH TIES"),
    REPLICATION_ROLES(3, "a session_replication_role other than origin"),

    SEQUENCE_POSITION(4, "a request for the position of a sequence"),
    CATALOG_STAMP(4, "the cluster version in the catalog"),
    TRANSFORMED_COLUMNS(4, "a record of a USING clause"),
    COMMIT_LEVELS(4, "a synchronous_commit other than on"),
    MEMBERSHIP_OPTIONS(4, "a role membership with INHERIT, SET or a grantor"),
    PREDEFINED_ROLES(4, "a membership in this predefined role"),
    MAINTAIN_PRIVILEGE(4, "the privilege MAINTAIN"),
    ROLE_COMMENTS(4, "a comment on a role"),
    PUBLISHED_GENERATED_COLUMNS(4, "a published generated column"),
    BTREE_CLASSES(4, "the operator class of a btree key"),
    MERGE_RETURNING(4, "MERGE with RETURNING or in WITH"),
    LOCK_HOLDER_INQUIRY(4, "a question to the holder of a row lock"),
    KEY_CHECKS_ON_BLOCKED_TABLES(4, "a check of a foreign key during an index build"),
    UNICODE_CLASSES(4, "a character class under an ICU collation"),
    LOCALES(4, "the locale of a database, or this kind of collation"),
    LEAF_TABLE_LOCKS(4, "a list of a forwarded statement's table locks"),
    BOUND_BODIES(4, "a routine with a bound body"),
    AUTOMATIC_PARTITION_UPGRADE(4, "the automatic conversion of partitions"),
    EXTENSION_OWNERS(4, "the owner of an extension"),
    BULK_FLOW_CONTROL(4, "flow control for bulk writes"),
    SCATTERED_LOADS(4, "the scattering of a new region"),
    NEWEST_SECTION(4, "the separate storage of newest versions"),
    SNAPSHOT_TRANSFERS(4, "a compressed or delegated snapshot"),
    LONG_TRANSACTIONS(4, "a transaction of over an hour"),
    PING(4, "a ping before calls to a silent node"),
    JOBS(4, "a job on several nodes"),
    SIZE_PLACEMENT(4, "placement by size"),
    NODE_COMMITS(4, "a commit over several regions in one call"),
    HASH_SHARDING(4, "a hash-sharded key"),
    COLOCATION(4, "co-location"),
    LEADER_ZONES(4, "a preferred zone"),
    HEALTH_REPORTS(4, "a report on disks and links"),
    SCHEMA_RESTORES(4, "a record of a dropped schema or database"),
    SEARCH_AND_CYCLE(4, "SEARCH or CYCLE"),
    JSON_PATH_METHODS(4, "a JSON path with datetime() or keyvalue()"),
    LOGICAL_MESSAGES(4, "pg_logical_emit_message"),
    REPLICATION_STATISTICS(4, "a report on a replication connection"),
    USER_OPERATORS(4, "a user-defined operator, cast or sort operator"),
    USER_RANGES(4, "a user-defined range type"),
    USAGE_COUNTERS(4, "a usage counter"),
    TRANSACTION_SNAPSHOTS(4, "a snapshot of transaction ids"),
    GIST_CLASSES(4, "a GiST index on this type"),
    STORE_LAG(4, "the lag of a store"),
    ROW_WRITERS(4, "the xmin of a row"),
    SUBSCRIPTIONS(4, "a subscription"),
    RELATION_ROW_TYPES(4, "the row type of a view or catalog"),
    SESSION_ENCRYPTION(4, "a report on the encryption of sessions"),
    LARGE_OBJECTS(4, "a large object"),
    DISABLED_FOREIGN_KEYS(4, "a disabled foreign key"),
    EXPECTED_VOTES(5, "a list of the groups that count on a node"),
    ROWS_CHANGED_WITH_SCHEMA(5, "a record of rows that changed with their table's definition"),
    ORACLE_ADVANCE(5, "a restore to a time that is ahead of the cluster's"),
    GLIBC_LOCALES(5, "a locale with the C library's order of punctuation"),
    JSON_PATH_CLASSES(5, "a JSON path with the character classes of a locale"),
    WRITER_IDS(5, "a transaction id other than the start"),
    CHECKED_MODIFIERS(5, "a record that the types of a table have been checked"),
    ;

    private final int since;
    private final String description;

    /// @param description a noun in the singular, which names the feature in an error
    ClusterFeature(int since, String description) {
        this.since = since;
        this.description = description;
    }

    /// The first cluster version that has the feature.
    public int since() {
        return since;
    }

    public String description() {
        return description;
    }

    /// Whether all members understand the feature. Once true, it stays true.
    public boolean isActive(Env env) {
        return isActiveAt(env.clusterVersion());
    }

    public boolean isActiveAt(int clusterVersion) {
        return clusterVersion >= since;
    }

    /// Whether one node's release understands the feature, active or not. For requests that must work during a rolling
    /// upgrade, and that store nothing.
    public boolean isSupportedBy(VersionRange release) {
        return release.newest() >= since;
    }

    /// Throws 0A000 unless the feature is active.
    public void require(Env env) {
        require(env, description);
    }

    /// Throws 0A000 unless the feature is active.
    ///
    /// @param subject the statement or object that needs the feature
    public void require(Env env, String subject) {
        if (!isActive(env)) {
            throw refusal(subject);
        }
    }

    /// The error for a use of the feature before it is active.
    public QuorateException refusal() {
        return refusal(description);
    }

    public QuorateException refusal(String subject) {
        return refusal(subject, since);
    }

    /// The error for something that needs a later cluster version than the active one.
    public static QuorateException refusal(String subject, int since) {
        return new QuorateException(
                        ErrorCode.FEATURE_NOT_SUPPORTED,
                        subject + " needs cluster version " + since)
                .withHint(
                        "Upgrade all nodes first. Confirm a held upgrade with ADMIN UPGRADE CLUSTER.");
    }
}
