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
    EXPECTED_VOTES(5, "a list of the groups that count on a node"),
    ROWS_CHANGED_WITH_SCHEMA(5, "a record of rows that changed with their table's definition"),
    ORACLE_ADVANCE(5, "a restore to a time that is ahead of the cluster's"),
    GLIBC_LOCALES(5, "a locale with the C library's order of punctuation"),
    JSON_PATH_CLASSES(5, "a JSON path with the character classes of a locale"),
    WRITER_IDS(5, "a transaction id other than the start"),
    CHECKED_MODIFIERS(5, "a record that the types of a table have been checked"),
    CONVERTED_ROOTS(5, "a conversion of partitions that are published as one table"),
    LONG_LEASE_GRACE(5, "a schema lease with a grace of a second"),
    REFERENCE_TABLES(5, "a reference table"),
    POSTGRES_VERSIONS(5, "a database that presents itself as PostgreSQL 18"),
    UNFOLLOWED_CHANGES(5, "a record of what a subscription does not follow"),
    CONNECTION_OPTIONS(5, "an option of this connection string"),
    LONG_TERMS(5, "an inverted index with long terms"),
    VECTOR_INDEXES(5, "a vector index"),
    COMMIT_NOTICES(5, "a notice of a commit"),
    TRACES(5, "a call that asks for the trace of its handler"),
    ANNOUNCED_ROWS(5, "an announcement of a schema version with its rows"),
    COMPUTED_ORDER(5, "a fragment that orders rows by a computed value"),
    LOCK_WAIT_OPTIONS(5, "a lock request that skips rows or renews its wait"),
    NEWER_QUERY_SYNTAX(5, "a definition with SQL/JSON, TABLESAMPLE, BY SOURCE, OLD or NEW"),
    HISTORY(5, "stored history"),
    DIRECTORY_CLAIMS(6, "a record of the data directory that holds a node"),
    DEFERRED_PRIMARY_KEYS(6, "a deferred primary key"),
    CONSTRAINT_STATES(6, "a NOT ENFORCED constraint, or a NOT NULL with NOT VALID or NO INHERIT"),
    COMPUTED_DATA(6, "a record of the built-ins that computed a table's data"),
    INDEX_RECORDS(6, "an index that records what it holds for each row"),
    HISTORY_ERASURE(6, "erasing history"),
    ROW_MOVES(6, "a deletion that says where its row has moved"),
    TIMED_READ_LOCKS(6, "a lock of a reader for which schema changes wait"),
    LOCK_RELEASES(6, "a report that a transaction has released row locks"),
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
