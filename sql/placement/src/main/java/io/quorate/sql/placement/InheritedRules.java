package io.quorate.sql.placement;

import io.quorate.raftstore.api.PlacementConfig;
import io.quorate.raftstore.internal.PlacementRule;
import io.quorate.raftstore.internal.ZonePaths;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.TablePlacement;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Derives the [PlacementRule] of the cluster, a database or a table. Each part of it comes from the narrowest level that sets it.
public final class InheritedRules {
    public static final int DEFAULT_REPLICAS = PlacementConfig.STANDARD.replicas();

    private InheritedRules() {}

    /// Returns the number of replicas that a rule stands for.
    public static int replicasOf(PlacementRule rule) {
        return Math.max(DEFAULT_REPLICAS, rule.replicas());
    }

    public static PlacementRule ofCluster(Catalog catalog) {
        return overridden(PlacementRule.DEFAULT, catalog.settings());
    }

    public static PlacementRule ofDatabase(Schema schema) {
        return overridden(ofCluster(schema.catalog()), schema.database().settings());
    }

    /// @param database the rule of the table's database
    public static PlacementRule ofTable(
            TableDescriptor table, Schema schema, PlacementRule database) {
        PlacementRule rule = database;
        for (TableDescriptor each : Hierarchy.lineage(table, schema).reversed()) {
            TablePlacement options = each.placement();
            rule = overridden(rule, each.replicas(), options.replicaZones(), options.leaderZone());
        }
        return rule;
    }

    /// Returns the `replica_zones` that restored data must get as its own, so as to stay in the zones
    /// that it had. Returns null if the rule that it would have keeps it there anyway.
    public static @Nullable String zonesToKeep(PlacementRule former, PlacementRule restored) {
        return former.includes(restored) ? null : String.join(",", former.replicaZones());
    }

    /// Returns a database with another value for one [part of its rule][TablePlacement#RULE].
    ///
    /// @param value null to inherit the part
    public static DatabaseDescriptor withPart(
            DatabaseDescriptor database, String part, @Nullable String value) {
        Map<String, String> settings = new LinkedHashMap<>(database.settings());
        settings.compute(part, (_, _) -> value);
        return database.withSettings(settings);
    }

    /// Drops a preferred zone that may hold no replica.
    public static PlacementRule consistent(PlacementRule rule) {
        String leader = rule.leaderZone();
        return leader == null
                        || rule.admits(leader)
                        || rule.replicaZones().stream()
                                .anyMatch(zone -> ZonePaths.contains(leader, zone))
                ? rule
                : rule.withLeaderZone(null);
    }

    /// Reads a stored value of `replica_zones`.
    public static List<String> zonesIn(String value) {
        return value.equals(TablePlacement.ALL_ZONES) ? List.of() : List.of(value.split(",", -1));
    }

    private static PlacementRule overridden(PlacementRule rule, Map<String, String> settings) {
        return overridden(
                rule,
                Integer.parseInt(settings.getOrDefault(TablePlacement.REPLICAS, "0")),
                settings.get(TablePlacement.REPLICA_ZONES),
                settings.get(TablePlacement.LEADER_ZONE));
    }

    /// Zero, null and the empty text leave a part as it is.
    private static PlacementRule overridden(
            PlacementRule rule, int replicas, @Nullable String zones, @Nullable String leader) {
        if (replicas == 0 && zones == null && leader == null) {
            return rule;
        }
        int beyondDefault = replicas > DEFAULT_REPLICAS ? replicas : 0;
        return new PlacementRule(
                replicas == 0 ? rule.replicas() : beyondDefault,
                zones == null || zones.isEmpty() ? rule.replicaZones() : zonesIn(zones),
                leader == null || leader.isEmpty() ? rule.leaderZone() : leader);
    }
}
