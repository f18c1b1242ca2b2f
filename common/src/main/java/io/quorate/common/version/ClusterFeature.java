package io.quorate.common.version;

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
    UNCHANGED_VALUES(8, "a logged update without the long values that it keeps"),
    LATER_NAMES(8, "an object with the name of a built-in"),
    WEIGHTED_SAMPLES(8, "a sample of a build's keys that has a weight"),
    COUNTED_RESUMPTIONS(8, "a count of how often an index job was resumed"),
    OWNED_CHANGES(8, "a record of DROP OWNED and REASSIGN OWNED for FLASHBACK"),
    BACKUP_ORIGIN(8, "a backup that names its cluster"),
    CLIENT_ENCODINGS(8, "a client encoding other than UTF8"),
    VIEW_DOMAINS(8, "a view that records the domains of its columns"),
    ZONE_PATHS(8, "a catalog without the setting that makes zones paths"),
    LEASED_NODES(8, "a request for the nodes that may hold locks"),
    UNLOGGED_RELATIONS(8, "an unlogged table or sequence"),
    SLOTS_WITHOUT_LIMIT(8, "a replication slot without a time limit"),
    EXACT_LOCALES(8, "a database whose collations have exactly PostgreSQL's rules"),
    READER_LOCKS(8, "a schema change that relies on the locks of all its readers"),
    PENDING_VERSIONS(8, "a row lock on a version that is not yet durable"),
    WHOLE_COMMITS(8, "an async commit that its leader decides"),
    QUEUED_PREWRITES(8, "a lock that is queued behind another one"),
    UNREAD_VALUES(8, "a pushdown that returns references to long values"),
    FOLLOWER_SCANS(8, "a read that another node sends to a follower"),
    DECLARED_METHODS(8, "an ordered index that records its access method"),
    ADJACENT_EXCLUSIONS(8, "an exclusion constraint on adjacent ranges"),
    INVERTED_INCLUDES(8, "a GiST index with included columns"),
    BACKUP_PAGES(8, "a backup request that a replica answers with compressed pages"),
    INDEX_DROP_JOBS(8, "a job that drops an index"),
    AWAITED_KEYS(8, "a list of locks with the keys of the awaited rows"),
    REGISTERED_EXTENSIONS(8, "a registered extension"),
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
