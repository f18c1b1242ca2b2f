package io.quorate.sql.upgrade;

import io.quorate.common.version.ClusterFeature;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.ddl.schema.SchemaManager;
import io.quorate.sql.ddl.schema.SchemaPublisher;
import io.quorate.sql.internal.job.JobSource;
import io.quorate.tso.api.ClusterMeta;
import java.util.List;

/// Makes the nodes of the previous release read zones as paths during a rolling upgrade.
///
/// Those nodes do so only under the cluster's setting `zone_levels`. If their scheduler disagreed
/// with this one, each would undo the other's moves whenever the oracle changed its leader. So the
/// setting is `on` while such a node may run, and is removed afterwards.
public record ZoneLevelsUpgrade(SchemaManager schemas, ClusterMeta meta) implements JobSource {
    private static final String SETTING = "zone_levels";

    @Override
    public List<Due> due() {
        Catalog catalog = schemas.leases().current();
        return catalog == null || isDone(catalog)
                ? List.of()
                : List.of(new Due("zone levels", () -> schemas.inBackground(this::run)));
    }

    private void run(SchemaPublisher publisher) {
        publisher.publish(change -> {
            if (!isDone(change.working())) {
                change.putSetting(SETTING, hasOlderNodes() ? "on" : null);
            }
        });
    }

    private boolean isDone(Catalog catalog) {
        String value = catalog.settings().get(SETTING);
        return hasOlderNodes() ? "on".equals(value) || !hasPaths() : value == null;
    }

    private boolean hasOlderNodes() {
        return !ClusterFeature.ZONE_PATHS.isActive(schemas.env());
    }

    private boolean hasPaths() {
        return meta.membership().map().nodes().values().stream()
                .anyMatch(node -> node.isMember() && node.zone().contains("/"));
    }
}
