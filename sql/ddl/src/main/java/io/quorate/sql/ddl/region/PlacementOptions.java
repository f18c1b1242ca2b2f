package io.quorate.sql.ddl.region;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.raftstore.internal.PlacementRule;
import io.quorate.raftstore.internal.ZonePaths;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.TablePlacement;
import io.quorate.sql.ddl.schema.CatalogSession;
import io.quorate.sql.placement.ColocatedKeys;
import io.quorate.sql.placement.DatabasePlacement;
import io.quorate.sql.placement.InheritedRules;
import io.quorate.tso.api.ClusterMeta;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads and checks the storage parameters of a [TablePlacement], and the settings that make up a placement rule.
public final class PlacementOptions {
    /// Of a label or a zone.
    private static final int NAME_CHARS_MAX = 255;

    private static final int REPLICA_ZONES_MAX = 32;

    private PlacementOptions() {}

    /// Returns the parameters of a partition that leaves its table. It keeps the `replica_zones` that it had from there, so that its
    /// rows are not copied to other zones unasked.
    public static TablePlacement detached(TableDescriptor partition, Schema schema) {
        return partition
                .placement()
                .withReplicaZones(DatabasePlacement.optionsOf(partition, schema).replicaZones());
    }

    /// Checks one of the [settings of a rule][TablePlacement#RULE], and returns its normal form. The empty text stands for no zones.
    public static String acceptSetting(
            String name, String value, ClusterMeta meta, Consumer<String> warnings) {
        if (name.equals(TablePlacement.REPLICAS)) {
            String replicas = TableReplicas.parse(name, value);
            TableReplicas.requireNodes(Integer.parseInt(replicas), meta);
            return replicas;
        }
        if (value.isEmpty()) {
            return value;
        }
        if (name.equals(TablePlacement.LEADER_ZONE)) {
            checkZone(value, meta, warnings);
            return value;
        }
        return parseZones(name, value);
    }

    /// Refuses the parameters for a temporary table, and warns of new ones that have no effect yet. Those are no errors,
    /// because they are only preferences, and a dump adds primary keys last.
    ///
    /// @param table as changed, and known to the session
    public static void check(
            TableDescriptor table,
            TablePlacement before,
            ClusterMeta meta,
            CatalogSession session) {
        TablePlacement now = table.placement();
        if (Schema.isTemporary(table.schema()) && !now.equals(TablePlacement.NONE)) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "cannot set the co-location or zones of a temporary table");
        }
        String zone = now.leaderZone();
        if (zone != null && !zone.equals(before.leaderZone())) {
            checkZone(zone, meta, message -> session.warn("01000", message));
        }
        if (zone != null) {
            checkLeaderZone(table, session);
        }
        String label = now.colocationGroup();
        if (label != null && !label.equals(before.colocationGroup())) {
            String obstacle = obstacleTo(label, table, session.changes().known());
            if (obstacle != null) {
                session.warn(
                        "01000",
                        "table \"%s\" stays out of co-location group \"%s\" while %s"
                                .formatted(table.name(), label, obstacle));
            }
        }
    }

    private static void checkLeaderZone(TableDescriptor table, CatalogSession session) {
        Schema schema = session.changes().known();
        PlacementRule rule =
                InheritedRules.ofTable(table, schema, InheritedRules.ofDatabase(schema));
        if (!InheritedRules.consistent(rule).equals(rule)) {
            session.warn(
                    "01000",
                    "zone \"%s\" cannot lead table \"%s\" while it is outside its replica_zones"
                            .formatted(rule.leaderZone(), table.name()));
        }
    }

    /// Returns a value of `replica_zones` without spaces around its zones, and without repeated ones. Throws 22023.
    public static String parseZones(String name, String text) {
        List<String> zones =
                Stream.of(text.split(",", REPLICA_ZONES_MAX + 1)).map(String::strip).toList();
        if (zones.size() > REPLICA_ZONES_MAX) {
            throw invalid(
                    "parameter \"replica_zones\" has at most " + REPLICA_ZONES_MAX + " zones");
        }
        for (String zone : zones) {
            requireShort(name, zone);
            boolean isAll = zones.size() == 1 && zone.equals(TablePlacement.ALL_ZONES);
            if (!isAll
                    && Stream.of(zone.split("/", -1))
                            .anyMatch(level ->
                                    level.isEmpty() || level.equals(TablePlacement.ALL_ZONES))) {
                throw invalid("invalid zone in parameter \"replica_zones\": \"" + zone + "\"")
                        .withHint("Give zones such as 'eu, us/east', or '*' alone for all.");
            }
        }
        return String.join(",", zones.stream().distinct().toList());
    }

    /// Throws 22023 for a name that is too long, and warns of a zone that no node has.
    private static void checkZone(String zone, ClusterMeta meta, Consumer<String> warnings) {
        requireShort(TablePlacement.LEADER_ZONE, zone);
        if (meta.membership().map().nodes().values().stream()
                .noneMatch(node -> node.isMember() && ZonePaths.contains(zone, node.zone()))) {
            warnings.accept("no node is in zone \"" + zone + "\"; it has no effect until one is");
        }
    }

    private static @Nullable String obstacleTo(String label, TableDescriptor table, Schema schema) {
        if (Boolean.FALSE.equals(DatabasePlacement.optionsOf(table, schema).colocate())) {
            return "\"colocate\" is off";
        }
        if (table.hasHiddenRowId()) {
            return table.primaryKey() == null
                    ? "it has no primary key"
                    : "its primary key is deferrable";
        }
        ColocatedKeys.KeyType type = DatabasePlacement.keyTypeOf(table);
        if (type == null) {
            return "its primary key is hash-sharded or does not begin with a simple type";
        }
        if (new DatabasePlacement(schema).isBeyondLimit(table)) {
            return "the group would exceed "
                    + DatabasePlacement.MEMBERS_MAX
                    + " tables and indexes";
        }
        List<TableDescriptor> others =
                schema.tables().stream()
                        .filter(other ->
                                other.oid() != table.oid()
                                        && label.equals(other.placement().colocationGroup())
                                        && DatabasePlacement.keyTypeOf(other) != null)
                        .toList();
        boolean fits =
                others.isEmpty()
                        || others.stream()
                                .anyMatch(other ->
                                        type.equals(DatabasePlacement.keyTypeOf(other))
                                                && schema.ownerOf(other.oid())
                                                        == schema.ownerOf(table.oid()));
        return fits
                ? null
                : "its owner or the type or collation of its first key column is not that of table \"%s\""
                        .formatted(others.getFirst().name());
    }

    /// Checks the name of a zone or a co-location group. Throws 22023.
    public static String parseName(String parameter, String text) {
        if (text.isEmpty()) {
            throw invalid("parameter \"" + parameter + "\" cannot be empty")
                    .withHint("Remove it with RESET.");
        }
        requireShort(parameter, text);
        return text;
    }

    private static void requireShort(String parameter, String text) {
        if (text.codePointCount(0, text.length()) > NAME_CHARS_MAX) {
            throw invalid(
                    "parameter \"%s\" has at most %d characters"
                            .formatted(parameter, NAME_CHARS_MAX));
        }
    }

    private static QuorateException invalid(String message) {
        return new QuorateException(ErrorCode.INVALID_PARAMETER_VALUE, message);
    }
}
