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
    // These three are always active. Tests turn them off to write the data that an upgrade
    // converts.
    COMPUTED_DATA(6, "a record of the built-ins that computed a table's data"),
    INDEX_RECORDS(6, "an index that records what it holds for each row"),
    HISTORY_GENERATIONS(6, "a history that is stored in generations"),

    STORAGE_CLAIMS(7, "a placement rule for storage that no table has yet"),
    COPY_PROGRESS(7, "a report of how far the copying of replicas is"),
    BUILD_DISK_SPACE(7, "a report of the free disk space beside a build's runs"),
    PACED_BUILDS(7, "a scan task that says whether its build is concurrent"),
    CARRIED_VALUES(7, "a log entry with the long values that its replicas would read"),
    BLOCK_COUNTS(7, "a call whose handler counts the blocks that it reads"),
    STORED_COLLECTION(
            7, "a record of garbage collection's safe point, running time or dropped rows"),
    LONG_VALUES(7, "a long value with keys of its own"),
    LARGE_REPLY_LIMIT(7, "a read that declines a large reply"),
    BACKSLASH_STRINGS(7, "standard_conforming_strings = off"),
    STORAGE_HINTS(7, "a storage parameter that is only shown"),
    RESTRICT_VIOLATION(7, "the error code of a RESTRICT action"),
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
