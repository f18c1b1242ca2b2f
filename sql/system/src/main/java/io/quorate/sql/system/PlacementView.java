package io.quorate.sql.system;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.ClusterMap;
import io.quorate.raftstore.api.NodeRecord;
import io.quorate.raftstore.api.NodeStatus;
import io.quorate.raftstore.internal.PlacementRule;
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
import io.quorate.sql.placement.InheritedRules;
import io.quorate.sql.row.Keys;
import io.quorate.sql.system.view.Oids;
import io.quorate.sql.type.SqlType;
import io.quorate.tso.api.ClusterMeta;
import io.quorate.tso.api.ClusterNodes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// `quorate_internal.placement`: the rule of each table of any database that holds rows, and whether its regions meet that rule. A row
/// without a table stands for the catalog.
public final class PlacementView {
    private static final long OID = 13_937;

    private final ClusterMap map;
    private final Map<NodeId, NodeStatus.Liveness> liveness;

    /// By their first keys.
    private final NavigableMap<ByteSlice, RegionStatus> regions = new TreeMap<>();

    private PlacementView(RegionClient client, ClusterMeta meta) {
        ClusterNodes membership = meta.membership();
        map = membership.map();
        liveness = NodeStatus.livenessOf(membership.status());
        for (RegionStatus status : client.describe(KeyRange.ALL)) {
            regions.put(status.region().range().start(), status);
        }
    }

    public static SystemView of(RegionClient client, ClusterMeta meta) {
        return new SystemView(
                OID,
                Oids.INTERNAL_SCHEMA,
                "placement",
                List.of(
                        new SystemColumn("database", SqlType.TEXT, false),
                        new SystemColumn("schema_name", SqlType.TEXT, false),
                        new SystemColumn("table_name", SqlType.TEXT, false),
                        new SystemColumn("replicas", SqlType.INT4, true),
                        new SystemColumn("replica_zones", SqlType.TEXT, false),
                        new SystemColumn("leader_zone", SqlType.TEXT, false),
                        new SystemColumn("regions", SqlType.INT4, true),
                        new SystemColumn("misplaced", SqlType.INT4, true),
                        new SystemColumn("led_elsewhere", SqlType.INT4, true),
                        new SystemColumn("problem", SqlType.TEXT, false)),
                (context, scan) -> fill(client, meta, context, scan),
                null,
                List.of(),
                new SystemView.Traits(false, 6, SystemView.Readership.PUBLIC));
    }

    private static void fill(
            RegionClient client, ClusterMeta meta, SystemContext context, SystemView.Scan rows) {
        Principal.of(context).requireMonitor("placement");
        PlacementView view = new PlacementView(client, meta);
        Catalog catalog = context.schema().catalog();
        CatalogPlacement placement = new CatalogPlacement(catalog);
        KeyRange ofCatalog = new KeyRange(ByteSlice.EMPTY, Keys.ROWS);
        rows.add(view.row(null, null, placement.rules().ruleOf(null), List.of(ofCatalog)));
        for (Schema schema : catalog.schemas()) {
            String database = schema.database().name();
            for (TableDescriptor table : schema.tables()) {
                Cancellation.step();
                if (!table.isPartitioned()) {
                    rows.add(
                            view.row(
                                    database,
                                    table,
                                    placement.ruleOf(table),
                                    Keys.ofIndexes(table)));
                }
            }
        }
    }

    private @Nullable Object[] row(
            @Nullable String database,
            @Nullable TableDescriptor table,
            PlacementRule rule,
            List<KeyRange> ranges) {
        Map<ByteSlice, RegionStatus> own = new TreeMap<>();
        for (KeyRange range : ranges) {
            ByteSlice first =
                    Objects.requireNonNullElse(regions.floorKey(range.start()), range.start());
            ByteSlice end = range.end();
            own.putAll(end == null ? regions.tailMap(first) : regions.subMap(first, end));
        }
        List<String> problems = new ArrayList<>();
        for (RegionStatus status : own.values()) {
            String violation = rule.violationBy(status.region().replicas(), map, liveness);
            if (violation != null) {
                problems.add("region " + status.region().id().value() + " " + violation);
            }
        }
        return new @Nullable Object[] {
            database,
            table == null ? null : table.schema(),
            table == null ? null : table.name(),
            (long) InheritedRules.replicasOf(rule),
            rule.isConfined() ? String.join(",", rule.replicaZones()) : null,
            rule.leaderZone(),
            (long) own.size(),
            (long) problems.size(),
            own.values().stream().filter(status -> isLedElsewhere(status, rule)).count(),
            problems.isEmpty() ? null : problems.getFirst()
        };
    }

    private boolean isLedElsewhere(RegionStatus status, PlacementRule rule) {
        NodeId leader = status.leader();
        NodeRecord node = leader == null ? null : map.nodes().get(leader);
        return rule.leaderZone() != null && node != null && !rule.prefers(node.zone());
    }
}
