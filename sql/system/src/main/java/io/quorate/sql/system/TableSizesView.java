package io.quorate.sql.system;

import io.quorate.common.check.Check;
import io.quorate.common.env.Env;
import io.quorate.common.env.Parallel;
import io.quorate.region.api.RegionClient;
import io.quorate.sql.access.Principal;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.SystemView.SystemColumn;
import io.quorate.sql.catalog.SystemView.SystemContext;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.system.view.Oids;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// `quorate_internal.table_sizes`: `pg_table_size` and `pg_indexes_size` for the tables of every database.
/// A partitioned table holds no rows itself, and the last columns sum up its partitions at all levels.
public final class TableSizesView {
    private static final long OID = 13_912;
    private static final int TABLES_AT_ONCE = 8;

    private record Listed(
            String database, TableDescriptor table, List<TableDescriptor> partitions) {}

    /// A size is null where no replica of some region answers.
    private record Size(@Nullable Long tableBytes, @Nullable Long indexBytes) {
        static final Size ZERO = new Size(0L, 0L);

        Size plus(Size other) {
            return new Size(sum(tableBytes, other.tableBytes), sum(indexBytes, other.indexBytes));
        }

        private static @Nullable Long sum(@Nullable Long one, @Nullable Long other) {
            return one == null || other == null ? null : one + other;
        }
    }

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
                        new SystemColumn("index_bytes", SqlType.INT8, false),
                        new SystemColumn("partitions", SqlType.INT4, false),
                        new SystemColumn("partition_table_bytes", SqlType.INT8, false),
                        new SystemColumn("partition_index_bytes", SqlType.INT8, false)),
                (context, scan) -> fill(env, regions, context, scan));
    }

    private static void fill(
            Env env, RegionClient regions, SystemContext context, SystemView.Scan scan) {
        Principal reader = Principal.of(context);
        reader.requireMonitor("table_sizes");
        List<Listed> listed = new ArrayList<>();
        Map<Long, Supplier<Map.Entry<Long, Size>>> requests = new LinkedHashMap<>();
        for (Schema schema : context.schema().catalog().schemas()) {
            RelationSizes sizes = new RelationSizes(regions, schema, reader);
            String database = schema.database().name();
            for (TableDescriptor table : schema.tables()) {
                if (scan.admits(0, database)
                        && scan.admits(1, table.schema())
                        && scan.admits(2, table.name())) {
                    List<TableDescriptor> tree = Hierarchy.withPartitions(table, schema);
                    listed.add(new Listed(database, table, tree.subList(1, tree.size())));
                    tree.forEach(each ->
                            requests.put(
                                    each.oid(), () -> Map.entry(each.oid(), sizeOf(each, sizes))));
                }
            }
        }
        Map<Long, Size> sizes = new HashMap<>();
        Parallel.all(env, "table-sizes", TABLES_AT_ONCE, List.copyOf(requests.values()))
                .forEach(each -> sizes.put(each.getKey(), each.getValue()));
        listed.forEach(each ->
                scan.add(
                        row(
                                each,
                                table ->
                                        Check.present(
                                                sizes.get(table.oid()),
                                                "each table was measured"))));
    }

    private static Size sizeOf(TableDescriptor table, RelationSizes sizes) {
        return new Size(sizes.ofTable(table, true, false), sizes.ofTable(table, false, true));
    }

    private static @Nullable Object[] row(Listed listed, Function<TableDescriptor, Size> sizes) {
        TableDescriptor table = listed.table();
        Size own = sizes.apply(table);
        Size below =
                table.isPartitioned()
                        ? listed.partitions().stream().map(sizes).reduce(Size.ZERO, Size::plus)
                        : new Size(null, null);
        return new @Nullable Object[] {
            listed.database(),
            table.schema(),
            table.name(),
            own.tableBytes(),
            own.indexBytes(),
            table.isPartitioned() ? (Long) (long) listed.partitions().size() : null,
            below.tableBytes(),
            below.indexBytes()
        };
    }
}
