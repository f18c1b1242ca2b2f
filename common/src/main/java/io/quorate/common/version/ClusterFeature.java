package io.quorate.common.version;

import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.Env;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;

/// The messages and stored formats that some supported release lacks, each with its first cluster version.
///
/// A node reads a feature's format at once, and writes it only when the feature is active. Add a new feature at the
/// end, with the newest version of [VersionRange#SUPPORTED]. Built-in functions, operators, types, settings and
/// extensions need no row. Delete a row with its gates once its version is the oldest supported one. See
/// `docs/internals/rpc.md`.
public enum ClusterFeature {
    DIRECTORY_CLAIMS(6, "a record of the data directory that holds a node"),
    DEFERRED_PRIMARY_KEYS(6, "a deferred primary key"),
    CONSTRAINT_STATES(6, "a NOT ENFORCED constraint, or a NOT NULL with NOT VALID or NO INHERIT"),
    COMPUTED_DATA(6, "a record of the built-ins that computed a table's data"),
    INDEX_RECORDS(6, "an index that records what it holds for each row"),
    NEWER_VALUES(6, "a database with the values of a PostgreSQL after 15"),
    HISTORY_ERASURE(6, "erasing history"),
    SHARED_HISTORY_TEXTS(6, "a history file that stores a statement's text once"),
    CATALOG_VERSIONS(6, "a request for the version of a node's catalog"),
    REPLICA_SETS(6, "a report of the voters of the groups that a node leads"),
    ROW_MOVES(6, "a deletion that says where its row has moved"),
    TIMED_READ_LOCKS(6, "a lock of a reader for which schema changes wait"),
    LOCK_RELEASES(6, "a report that a transaction has released row locks"),
    HISTORY_GENERATIONS(6, "a history that is stored in generations"),
    REPLICA_ZONES(6, "the parameter replica_zones"),
    CLUSTER_DEFAULTS(6, "a default of a session setting for the whole cluster"),
    STATEMENT_LOG(6, "\"log_statement\" for a role or database, or set to mod or all"),
    EXTENSION_FUNCTIONS(6, "a change of an extension's function or of its privileges"),
    SYSTEM_GRANTS(6, "a privilege on a system catalog"),
    ANALYZE_COUNTERS(6, "a count of the runs of ANALYZE"),
    QUEUED_SESSIONS(6, "a list of the sessions that wait for memory"),
    NEW_KEYS(6, "a write that says that its key has no value"),
    LOCK_NEWS(
            6,
            "a lock message that names the newest schema version, or that the host sends unasked"),
    TIMED_ANNOUNCEMENTS(6, "an announcement of a schema version that carries timestamps"),
    CTYPE_RULES(6, "the C library's character classes with the order of code points"),
    NUMBERED_MOVES(7, "a deletion that says which of several rows has moved from its key"),
    STORAGE_CLAIMS(7, "a placement rule for storage that no table has yet"),
    DEFERRED_READER_WAITS(7, "a schema change that waits for its readers at a later statement"),
    BUILD_DISK_SPACE(7, "a report of the free disk space beside a build's runs"),
    CARRIED_VALUES(7, "a log entry with the long values that its replicas would read"),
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
        return env.clusterVersion() >= since;
    }

    /// Whether one node's release understands the feature, active or not. For requests that must work during a rolling
    /// upgrade, and that store nothing.
    public boolean isSupportedBy(VersionRange release) {
        return release.newest() >= since;
    }

    /// Throws 0A000 unless the feature is active.
    public void require(Env env) {
        if (!isActive(env)) {
            throw refusal(description, since);
        }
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
