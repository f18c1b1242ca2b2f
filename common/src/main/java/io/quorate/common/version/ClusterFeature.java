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
    INHERITANCE(3, "a table with a parent table"),
    BOUND_BODIES(4, "a routine with a bound body"),
    AUTOMATIC_PARTITION_UPGRADE(4, "the automatic conversion of partitions"),
    NEWEST_SECTION(4, "the separate storage of newest versions"),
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
