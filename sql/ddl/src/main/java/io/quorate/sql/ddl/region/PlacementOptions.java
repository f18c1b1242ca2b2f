package io.quorate.sql.ddl.region;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.raftstore.internal.PlacementRule;
import io.quorate.raftstore.internal.ZonePaths;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.TablePlacement;
import io.quorate.sql.ddl.placement.InheritedRules;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.parse.ast.Option;
import io.quorate.tso.api.ClusterMeta;
import io.quorate.tso.api.ClusterNodes;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads and checks the storage parameters of a [TablePlacement], and the settings that make up a placement rule.
public final class PlacementOptions {
    /// Of a label or a zone.
    private static final int NAME_CHARS_MAX = 255;

    private static final int REPLICA_ZONES_MAX = 32;

    private static final Set<String> NAMES =
            Set.of(
                    TablePlacement.COLOCATE,
                    TablePlacement.COLOCATION_GROUP,
                    TablePlacement.LEADER_ZONE,
                    TablePlacement.REPLICA_ZONES);

    private PlacementOptions() {}

    /// The options that are not about placement.
    public static List<Option> others(List<Option> options) {
        return options.stream().filter(option -> !NAMES.contains(option.name())).toList();
    }

    /// The parameters after SET of the options.
    public static TablePlacement set(List<Option> options, TablePlacement current) {
        Option colocate = find(TablePlacement.COLOCATE, options);
        Option group = find(TablePlacement.COLOCATION_GROUP, options);
        Option zone = find(TablePlacement.LEADER_ZONE, options);
        Option zones = find(TablePlacement.REPLICA_ZONES, options);
        return new TablePlacement(
                colocate == null ? current.colocate() : Boolean.valueOf(colocate.flag()),
                group == null ? current.colocationGroup() : nameIn(group),
                zone == null ? current.leaderZone() : nameIn(zone),
                zones == null ? current.replicaZones() : normalZones(zones.text()));
    }

    /// The parameters after RESET of the options.
    public static TablePlacement reset(List<Option> options, TablePlacement current) {
        List<String> names = options.stream().map(Option::name).toList();
        return new TablePlacement(
                names.contains(TablePlacement.COLOCATE) ? null : current.colocate(),
                names.contains(TablePlacement.COLOCATION_GROUP) ? null : current.colocationGroup(),
                names.contains(TablePlacement.LEADER_ZONE) ? null : current.leaderZone(),
                names.contains(TablePlacement.REPLICA_ZONES) ? null : current.replicaZones());
    }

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
            return Integer.toString(TableReplicas.checked(value, meta));
        }
        if (value.isEmpty()) {
            return value;
        }
        if (name.equals(TablePlacement.LEADER_ZONE)) {
            checkZone(value, meta, warnings);
            return value;
        }
        return normalZones(value);
    }

    /// Refuses the parameters for a temporary table, and warns of new ones that have no effect yet. Those are no errors,
    /// because they are only preferences, and a dump adds primary keys last.
    ///
    /// @param table as changed, and known to the session
    public static void check(
            TableDescriptor table, TablePlacement before, ClusterMeta meta, DdlSession session) {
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

    private static void checkLeaderZone(TableDescriptor table, DdlSession session) {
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
    private static String normalZones(String text) {
        List<String> zones =
                Stream.of(text.split(",", REPLICA_ZONES_MAX + 1)).map(String::strip).toList();
        if (zones.size() > REPLICA_ZONES_MAX) {
            throw invalid(
                    "parameter \"replica_zones\" has at most " + REPLICA_ZONES_MAX + " zones");
        }
        for (String zone : zones) {
            requireShort(TablePlacement.REPLICA_ZONES, zone);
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
        ClusterNodes membership = meta.membership();
        if (membership == null
                || membership.map().nodes().values().stream()
                        .noneMatch(
                                node -> node.isMember() && ZonePaths.contains(zone, node.zone()))) {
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

    static @Nullable Option find(String name, List<Option> options) {
        List<Option> given = options.stream().filter(option -> option.name().equals(name)).toList();
        if (given.size() > 1) {
            throw invalid("parameter \"" + name + "\" specified more than once")
                    .withPosition(given.getLast().position());
        }
        return given.isEmpty() ? null : given.getFirst();
    }

    private static String nameIn(Option option) {
        String text = option.text();
        if (text.isEmpty()) {
            throw invalid("parameter \"" + option.name() + "\" cannot be empty")
                    .withHint("Remove it with RESET.")
                    .withPosition(option.position());
        }
        requireShort(option.name(), text);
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
