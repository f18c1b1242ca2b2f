package io.quorate.sql.system;

import io.quorate.sql.access.Principal;
import io.quorate.sql.access.Securable;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SystemView.SystemContext;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.RightsDescriptor.Right;
import io.quorate.sql.catalog.statistics.ColumnStatistics;
import io.quorate.sql.catalog.statistics.TableStatistics;
import io.quorate.sql.system.pgcatalog.CatalogNames;
import io.quorate.sql.system.pgcatalog.Contents;
import io.quorate.sql.system.pgcatalog.ObjectIndex;
import io.quorate.sql.system.pgcatalog.RoutineNames;
import io.quorate.sql.system.view.RowSet;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.encoding.TypeText;
import java.util.List;

/// pg_stats: what ANALYZE found out about columns.
final class StatisticsView {
    /// PostgreSQL tells a number of different values that seems to grow with the table as a share of its
    /// rows, with a minus.
    private static final double GROWING_SHARE = 0.1;

    private final RoutineNames routines;

    StatisticsView(RoutineNames routines) {
        this.routines = routines;
    }

    void register(Contents contents) {
        contents.ofSession(Schema.PG_CATALOG, "pg_stats", this::columns);
    }

    /// Statistics hold values, so they are for those who may read the column in all rows. Those
    /// of an older snapshot need that right at its time too.
    private void columns(SystemContext context, RowSet rows) {
        Schema schema = context.schema();
        Principal now = Principal.of(context);
        List<Principal> readers =
                now.isSuperuser() ? List.of(now) : List.of(now, Principal.of(schema, now.oid()));
        SessionFormat format =
                SessionFormat.DEFAULT.withNames(
                        new CatalogNames(new ObjectIndex(schema), routines, List.of()));
        for (TableDescriptor table : schema.tables()) {
            if (!rows.admits("schemaname", table.schema())
                    || !rows.admits("tablename", table.name())) {
                continue;
            }
            TableStatistics statistics = table.statistics();
            if (statistics == null
                    || statistics.rows() == 0
                    || readers.stream().anyMatch(reader -> reader.isLimitedByPolicies(table))) {
                continue;
            }
            for (ColumnDescriptor column : table.visibleColumns()) {
                ColumnStatistics known = statistics.column(column.id());
                if (known != null
                        && readers.stream()
                                .allMatch(reader ->
                                        reader.hasOnColumn(
                                                Right.SELECT, Securable.of(table), column.id()))) {
                    column(rows.row(), table, column, statistics.rows(), known, format);
                }
            }
        }
    }

    private static void column(
            RowSet.Row row,
            TableDescriptor table,
            ColumnDescriptor column,
            double tableRows,
            ColumnStatistics known,
            SessionFormat format) {
        double share = known.distinct() / tableRows;
        row.set("schemaname", table.schema())
                .set("tablename", table.name())
                .set("attname", column.name())
                .set("inherited", false)
                .set("null_frac", (float) known.nullShare())
                .set("avg_width", known.width())
                .set(
                        "n_distinct",
                        (float)
                                (share > GROWING_SHARE
                                        ? -Math.min(1, share)
                                        : Math.rint(known.distinct())));
        if (!known.common().isEmpty()) {
            row.set(
                            "most_common_vals",
                            texts(
                                    column.type(),
                                    known.common().stream()
                                            .map(ColumnStatistics.Common::value)
                                            .toList(),
                                    format))
                    .set(
                            "most_common_freqs",
                            SqlArray.of(
                                    SqlType.FLOAT4,
                                    known.common().stream()
                                            .map(common -> (float) common.share())
                                            .toList()));
        }
        if (!known.bounds().isEmpty()) {
            row.set("histogram_bounds", texts(column.type(), known.bounds(), format));
        }
    }

    private static SqlArray texts(SqlType type, List<Object> values, SessionFormat format) {
        return SqlArray.of(
                SqlType.TEXT,
                values.stream().map(value -> TypeText.encode(type, value, format)).toList());
    }
}
