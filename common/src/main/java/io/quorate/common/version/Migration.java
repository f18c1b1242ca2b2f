package io.quorate.common.version;

import io.quorate.common.env.Env;

/// The steps that bring the data of any earlier release into the present form, in their order.
///
/// No step stores a mark of completion: each finds its remaining work in the data itself. It therefore resumes after a
/// crash, and also converts what a restore or FLASHBACK brings back. The first three steps delay the start
/// of a node. The old forms of the others stay readable.
///
/// Each step is run by the layer that owns its data: for the cluster, for each store or for each table. The later steps do not wait
/// for each other, so a busy table holds up nothing else.
///
/// Add a new step at the end. See `docs/internals/storage-format.md`.
public enum Migration {
    /// Leaves a retired cluster version, before a node opens its data (`VersionMigration`).
    CLUSTER_VERSION(0, "cluster version"),
    /// Binds the definitions that 0.1.0 stored as text, before a node's first session (`CatalogUpgrade`).
    DEFINITIONS(0, "definitions"),
    /// Moves the newest version of each row into its own section, when a store is opened (`LayoutConversion`).
    ROW_LAYOUT(4, "storage layout"),
    /// Gives the partitions of 0.1.0 and 0.2.0 their own storage (`PartitionUpgrade`).
    PARTITIONS(4, "partitions"),
    /// Widens the columns for which releases before 0.4.0 derived too narrow a type (`NarrowColumns`).
    COLUMN_TYPES(5, "column types"),
    /// Rebuilds the indexes that corrected built-ins have outdated, and checks stored values (`ComputedDataUpgrade`).
    /// It waits for the version of the last correction, until which older nodes write old results.
    COMPUTED_DATA(8, "computed data");

    private final int since;
    private final String subject;

    /// @param since the first cluster version that can read the result; 0 for any
    Migration(int since, String subject) {
        this.since = since;
        this.subject = subject;
    }

    /// Whether the cluster version lets the step run.
    public boolean isAllowed(Env env) {
        return env.clusterVersion() >= since;
    }

    /// What it converts, for the names of jobs, and for events and the log.
    public String subject() {
        return subject;
    }
}
