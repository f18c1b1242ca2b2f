package io.quorate.sql.system;

import io.quorate.sql.access.Principal;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SystemView.SystemContext;
import io.quorate.sql.internal.job.JobRegistry;
import io.quorate.sql.internal.job.JobSpec;
import io.quorate.sql.internal.job.JobStatus;
import io.quorate.sql.statistics.StatisticsKeeper;
import io.quorate.sql.system.pgcatalog.Contents;
import io.quorate.sql.system.view.RowSet;

/// `pg_stat_progress_analyze`, from the jobs of all nodes. A job has no process id and reads no
/// blocks, so only its table and phase are shown.
public record AnalyzeProgress(JobRegistry jobs) {
    public void register(Contents contents) {
        contents.ofSession(Schema.PG_CATALOG, "pg_stat_progress_analyze", this::list);
    }

    private void list(SystemContext context, RowSet rows) {
        Principal reader = Principal.of(context);
        Catalog catalog = context.schema().catalog();
        for (JobStatus job : jobs.list()) {
            DatabaseDescriptor database = catalog.database(job.spec().database());
            if (job.spec().kind() != JobSpec.Kind.ANALYZE
                    || job.endMillis() != null
                    || database == null) {
                continue;
            }
            RowSet.Row row =
                    rows.row().set("datid", database.oid()).set("datname", database.name());
            if (reader.mayObserve(JobsView.ownerOf(job, reader.schema()))) {
                boolean isComputing = StatisticsKeeper.COMPUTING.equals(job.progress().phase());
                row.set("phase", isComputing ? "computing statistics" : "acquiring sample rows");
                catalog.schema(database.oid()).tables().stream()
                        .filter(table ->
                                StatisticsKeeper.jobNameOf(table).equals(job.spec().description()))
                        .findFirst()
                        .ifPresent(table -> row.set("relid", table.oid()));
            }
        }
    }
}
