package io.quorate.sql.system;

import io.quorate.raftstore.internal.ClusterHealth;
import io.quorate.sql.access.Principal;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.SystemView.SystemColumn;
import io.quorate.sql.catalog.SystemView.SystemContext;
import io.quorate.sql.system.view.Oids;
import io.quorate.sql.type.SqlType;
import io.quorate.tso.api.ClusterMeta;
import io.quorate.tso.api.ClusterNodes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `quorate_internal.links`: each direction between two members, as heartbeats have last measured it.
public final class LinksView {
    private static final long OID = 13_929;

    private LinksView() {}

    public static SystemView of(ClusterMeta meta) {
        return new SystemView(
                OID,
                Oids.INTERNAL_SCHEMA,
                "links",
                List.of(
                        new SystemColumn("from_node", SqlType.INT4, true),
                        new SystemColumn("to_node", SqlType.INT4, true),
                        new SystemColumn("reachable", SqlType.BOOL, true),
                        new SystemColumn("round_trip_ms", SqlType.FLOAT8, false)),
                context -> rows(meta.membership(), context));
    }

    private static List<@Nullable Object[]> rows(ClusterNodes nodes, SystemContext context) {
        Principal.of(context).requireMonitor("links");
        ClusterHealth health = nodes.clusterHealth();
        List<@Nullable Object[]> rows = new ArrayList<>();
        for (ClusterHealth.Link link : health.links()) {
            Long micros = link.roundTripMicros();
            rows.add(
                    new @Nullable Object[] {
                        (long) link.from().value(),
                        (long) link.to().value(),
                        link.isUp(),
                        micros == null ? null : micros / 1000.0
                    });
        }
        return rows;
    }
}
