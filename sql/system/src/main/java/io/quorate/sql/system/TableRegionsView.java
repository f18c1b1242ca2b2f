package io.quorate.sql.system;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.NodeId;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionClient;
import io.quorate.region.api.RegionStatus;
import io.quorate.sql.access.Principal;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.SystemView.SystemColumn;
import io.quorate.sql.catalog.SystemView.SystemContext;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.placement.CatalogPlacement;
import io.quorate.sql.placement.RegionSlices;
import io.quorate.sql.placement.RegionSlices.Label;
import io.quorate.sql.row.IndexRecords;
import io.quorate.sql.row.KeyText;
import io.quorate.sql.row.Keys;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// `quorate_internal.table_regions`: a row for each region and each table of any database that has keys in it, or
/// one row without a table. The figures are the whole region's; group, slice and zone are those of the table's keys in it.
public final class TableRegionsView {
    private static final long OID = 13_911;

    private record TableName(String database, String schema, String name) {}

    /// @param tables each with its keys in the region
    private record Region(RegionStatus status, Map<TableName, List<KeyRange>> tables) {}

    private TableRegionsView() {}

    public static SystemView of(RegionClient regions) {
        return new SystemView(
                OID,
                "quorate_internal",
                "table_regions",
                List.of(
                        new SystemColumn("database", SqlType.TEXT, false),
                        new SystemColumn("schema_name", SqlType.TEXT, false),
                        new SystemColumn("table_name", SqlType.TEXT, false),
                        new SystemColumn("region", SqlType.INT8, true),
                        new SystemColumn("start_key", SqlType.TEXT, false),
                        new SystemColumn("leader", SqlType.INT4, false),
                        new SystemColumn(
                                "replicas",
                                Check.present(
                                        SqlType.arrayOf(SqlType.INT4), "integers have arrays"),
                                true),
                        new SystemColumn("bytes", SqlType.INT8, false),
                        new SystemColumn("requests_per_second", SqlType.INT8, false),
                        new SystemColumn("tables", SqlType.INT4, true),
                        new SystemColumn("colocation_group", SqlType.TEXT, false),
                        new SystemColumn("slice", SqlType.TEXT, false),
                        new SystemColumn("leader_zone", SqlType.TEXT, false)),
                (context, scan) -> fill(regions, context, scan));
    }

    private static void fill(RegionClient client, SystemContext context, SystemView.Scan rows) {
        Principal reader = Principal.of(context);
        reader.requireMonitor("table_regions");
        Catalog catalog = context.schema().catalog();
        NavigableMap<ByteSlice, Region> regions = new TreeMap<>();
        for (RegionStatus status : client.describe(KeyRange.ALL)) {
            regions.put(status.region().range().start(), new Region(status, new LinkedHashMap<>()));
        }
        for (Schema schema : catalog.schemas()) {
            for (TableDescriptor table : schema.tables()) {
                TableName name =
                        new TableName(schema.database().name(), table.schema(), table.name());
                IndexRecords.storedIndexes(table)
                        .forEach(index -> add(name, Keys.ofIndex(table, index), regions));
            }
        }
        // Keys are values of rows.
        KeyText keys =
                reader.isSuperuser() ? new KeyText(catalog.tables(), context.format().get()) : null;
        CatalogPlacement placement = new CatalogPlacement(catalog);
        RegionSlices slices = new RegionSlices(placement.groups(), regions.navigableKeySet());
        SessionFormat format = context.format().get();

        regions.forEach((start, region) -> {
            String startKey = keys == null || start.isEmpty() ? null : keys.of(start);
            region.tables()
                    .forEach((table, ranges) -> {
                        Label label = slices.labelOf(ranges, format);
                        rows.add(
                                row(
                                        table,
                                        startKey,
                                        region,
                                        keys == null ? new Label(label.group(), null) : label,
                                        placement.zoneAt(ranges.getFirst().start())));
                    });
            if (region.tables().isEmpty()) {
                rows.add(
                        row(
                                null,
                                startKey,
                                region,
                                new Label(null, null),
                                placement.zoneAt(start)));
            }
        });
    }

    private static void add(
            TableName table, KeyRange range, NavigableMap<ByteSlice, Region> regions) {
        ByteSlice first =
                Objects.requireNonNullElse(regions.floorKey(range.start()), range.start());
        ByteSlice end = range.end();
        (end == null ? regions.tailMap(first) : regions.subMap(first, end))
                .values()
                .forEach(region ->
                        region.tables()
                                .computeIfAbsent(table, _ -> new ArrayList<>())
                                .add(range.intersect(region.status().region().range())));
    }

    private static @Nullable Object[] row(
            @Nullable TableName table,
            @Nullable String startKey,
            Region region,
            Label label,
            @Nullable String zone) {
        RegionStatus status = region.status();
        NodeId leader = status.leader();
        return new @Nullable Object[] {
            table == null ? null : table.database(),
            table == null ? null : table.schema(),
            table == null ? null : table.name(),
            status.region().id().value(),
            startKey,
            leader == null ? null : (Long) (long) leader.value(),
            SqlArray.of(
                    SqlType.INT4,
                    status.region().replicas().stream()
                            .map(node -> (long) node.value())
                            .sorted()
                            .toList()),
            status.bytes(),
            leader == null ? null : status.requestsPerSecond(),
            (long) region.tables().size(),
            label.group(),
            label.slice(),
            zone
        };
    }
}
