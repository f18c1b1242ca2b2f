package io.quorate.sql.ddl.schema;

import io.quorate.sql.backfill.Builds;
import io.quorate.sql.catalog.statistics.UsageTally;
import io.quorate.sql.changelog.CapturedChanges;
import io.quorate.sql.exec.spill.Workspace;
import io.quorate.sql.internal.job.Jobs;

/// Writes the rows of tables and the entries of indexes in bulk.
public interface BuildSession extends StoredCodeSession {
    Builds builds();

    Jobs jobs();

    /// Memory and temporary files for the statement; they are released after it.
    Workspace workspace();

    /// The transaction's `xid` for the rows of a rewrite.
    long writerId();

    /// Takes the changes of published tables.
    CapturedChanges captured();

    /// Counts the rows that fill a new table.
    UsageTally usage();
}
