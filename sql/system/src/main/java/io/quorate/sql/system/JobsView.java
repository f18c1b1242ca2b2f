package io.quorate.sql.system;

import io.quorate.common.check.Check;
import io.quorate.sql.access.Principal;
import io.quorate.sql.access.RoleDirectory;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.RoleDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.SystemView.SystemColumn;
import io.quorate.sql.internal.job.JobRegistry;
import io.quorate.sql.internal.job.JobStatus;
import io.quorate.sql.system.view.Oids;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.datetime.DateTimes;
import io.quorate.sql.type.datetime.Interval;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `quorate_internal.jobs`, and the rows of SHOW JOBS. As in `pg_stat_activity`, everyone sees that a job exists, and its
/// details need the privileges of its role or of `pg_read_all_stats`.
public final class JobsView {
    public static final List<SystemColumn> COLUMNS =
            List.of(
                    new SystemColumn("id", SqlType.INT8, true),
                    new SystemColumn("kind", SqlType.TEXT, true),
                    new SystemColumn("description", SqlType.TEXT, true),
                    new SystemColumn("database", SqlType.TEXT, false),
                    new SystemColumn("user_name", SqlType.TEXT, false),
                    new SystemColumn("coordinator", SqlType.INT4, true),
                    new SystemColumn("status", SqlType.TEXT, true),
                    new SystemColumn("phase", SqlType.TEXT, false),
                    new SystemColumn("percent", SqlType.INT4, false),
                    new SystemColumn("time_left", SqlType.INTERVAL, false),
                    new SystemColumn("started_at", SqlType.TIMESTAMPTZ, false),
                    new SystemColumn("ended_at", SqlType.TIMESTAMPTZ, false),
                    new SystemColumn("error", SqlType.TEXT, false),
                    new SystemColumn(
                            "nodes",
                            Check.present(SqlType.arrayOf(SqlType.INT4), "integers have arrays"),
                            false));

    private static final long OID = 13_914;

    /// The columns from `phase` on are details.
    private static final int FIRST_DETAIL = 7;

    private JobsView() {}

    public static SystemView of(JobRegistry jobs) {
        return new SystemView(
                OID,
                Oids.INTERNAL_SCHEMA,
                "jobs",
                COLUMNS,
                context -> rows(jobs, Principal.of(context)));
    }

    public static List<@Nullable Object[]> rows(JobRegistry jobs, Principal reader) {
        List<@Nullable Object[]> rows = new ArrayList<>();
        jobs.list().forEach(job -> rows.add(row(job, reader)));
        return rows;
    }

    /// The role whose sessions the job counts among: the first superuser for a job of the cluster or of a dropped role.
    public static String ownerOf(JobStatus job, Schema schema) {
        RoleDescriptor role = RoleDirectory.find(schema, job.spec().role());
        return (role == null ? RoleDirectory.superuser(schema) : role).name();
    }

    private static @Nullable Object[] row(JobStatus job, Principal reader) {
        boolean isVisible = reader.mayObserve(ownerOf(job, reader.schema()));
        RoleDescriptor role = RoleDirectory.find(reader.schema(), job.spec().role());
        DatabaseDescriptor database = reader.schema().catalog().database(job.spec().database());
        Long left = job.leftMillis();
        Long end = job.endMillis();
        @Nullable Object[] row = {
            job.number(),
            job.spec().kind().label(),
            isVisible ? job.spec().description() : "<insufficient privilege>",
            database == null ? null : database.name(),
            role == null ? null : role.name(),
            (long) job.coordinator().value(),
            job.state().label(),
            job.state() == JobStatus.State.SUCCEEDED ? null : job.progress().phase(),
            job.percent(),
            left == null ? null : new Interval(0, 0, Math.ceilDiv(left, 1_000) * 1_000_000),
            DateTimes.fromWallMillis(job.startMillis()),
            end == null ? null : DateTimes.fromWallMillis(end),
            job.error(),
            SqlArray.of(
                    SqlType.INT4, job.nodes().stream().map(node -> (long) node.value()).toList())
        };
        if (!isVisible) {
            Arrays.fill(row, FIRST_DETAIL, row.length, null);
        }
        return row;
    }
}
