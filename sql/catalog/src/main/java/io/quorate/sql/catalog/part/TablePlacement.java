package io.quorate.sql.catalog.part;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The storage parameters that say where a table's regions go. Null is a parameter that is not set: a partition then has
/// its parent's.
///
/// @param colocate false keeps the table and its indexes out of every co-location group
/// @param colocationGroup a label that links the tables of one owner and database as a foreign key would
/// @param leaderZone the preferred zone of its leaders
/// @param replicaZones the zones that may hold its replicas, with commas between them, or [#ALL_ZONES]
public record TablePlacement(
        @Nullable Boolean colocate,
        @Nullable String colocationGroup,
        @Nullable String leaderZone,
        @Nullable String replicaZones) {
    public static final TablePlacement NONE = new TablePlacement(null, null, null, null);

    public static final String COLOCATE = "colocate";
    public static final String COLOCATION_GROUP = "colocation_group";

    // The parts of the placement rule, which are also settings of a database and of the cluster.
    public static final String REPLICAS = "replicas";
    public static final String REPLICA_ZONES = "replica_zones";
    public static final String LEADER_ZONE = "leader_zone";

    public static final List<String> RULE = List.of(REPLICAS, REPLICA_ZONES, LEADER_ZONE);

    /// The value of [#REPLICA_ZONES] that lifts an inherited restriction.
    public static final String ALL_ZONES = "*";

    /// As `pg_class.reloptions` lists them.
    public List<String> options() {
        List<String> options = new ArrayList<>();
        if (colocate != null) {
            options.add(COLOCATE + "=" + (colocate ? "on" : "off"));
        }
        if (colocationGroup != null) {
            options.add(COLOCATION_GROUP + "=" + colocationGroup);
        }
        if (leaderZone != null) {
            options.add(LEADER_ZONE + "=" + leaderZone);
        }
        if (replicaZones != null) {
            options.add(REPLICA_ZONES + "=" + replicaZones);
        }
        return options;
    }

    /// With the parent's parameters in place of those that are not set.
    public TablePlacement below(TablePlacement parent) {
        return new TablePlacement(
                colocate == null ? parent.colocate : colocate,
                colocationGroup == null ? parent.colocationGroup : colocationGroup,
                leaderZone == null ? parent.leaderZone : leaderZone,
                replicaZones == null ? parent.replicaZones : replicaZones);
    }

    public TablePlacement withReplicaZones(@Nullable String zones) {
        return new TablePlacement(colocate, colocationGroup, leaderZone, zones);
    }
}
