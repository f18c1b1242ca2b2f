package io.quorate.sql.system;

import io.quorate.common.env.Env;
import io.quorate.common.env.Parallel;
import io.quorate.region.api.RegionClient;
import io.quorate.sql.access.Principal;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.SystemView.SystemColumn;
import io.quorate.sql.catalog.SystemView.SystemContext;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.system.view.Oids;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// `quorate_internal.table_sizes`: `pg_table_size` and `pg_indexes_size` for the tables of every database.
public final class TableSizesView {
    private static final long OID = 13_912;
    private static final int TABLES_AT_ONCE = 8;

    private TableSizesView() {}

    public static SystemView of(Env env, RegionClient regions) {
        return new SystemView(
                OID,
                Oids.INTERNAL_SCHEMA,
                "table_sizes",
                List.of(
                        new SystemColumn("database", SqlType.TEXT, true),
                        new SystemColumn("schema_name", SqlType.TEXT, true),
                        new SystemColumn("table_name", SqlType.TEXT, true),
                        new SystemColumn("table_bytes", SqlType.INT8, false),
                        new SystemColumn("index_bytes", SqlType.INT8, false)),
                (context, scan) -> fill(env, regions, context, scan));
    }

    private static void fill(
            Env env, RegionClient regions, SystemContext context, SystemView.Scan scan) {
        Principal reader = Principal.of(context);
        reader.requireMonitor("table_sizes");
        List<Supplier<@Nullable Object[]>> rows = new ArrayList<>();
        for (Schema schema : context.schema().catalog().schemas()) {
            RelationSizes sizes = new RelationSizes(regions, schema, reader);
            String database = schema.database().name();
            for (TableDescriptor table : schema.tables()) {
                if (scan.admits(0, database)
                        && scan.admits(1, table.schema())
                        && scan.admits(2, table.name())) {
                    rows.add(() -> row(database, table, sizes));
                }
            }
        }
        Parallel.all(env, "table-sizes", TABLES_AT_ONCE, rows).forEach(scan::add);
    }

    private static @Nullable Object[] row(
            String database, TableDescriptor table, RelationSizes sizes) {
        return new @Nullable Object[] {
            database,
            table.schema(),
            table.name(),
            sizes.ofTable(table, true, false),
            sizes.ofTable(table, false, true)
        };
    }
}
