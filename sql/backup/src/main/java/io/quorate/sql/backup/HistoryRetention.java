package io.quorate.sql.backup;

import io.quorate.region.api.KeyRange;
import io.quorate.sql.ddl.schema.SchemaManager;
import io.quorate.sql.session.setting.ClusterSettings;
import io.quorate.tso.api.ClusterMeta;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.Graveyard;
import java.util.List;

/// Holds garbage collection back for the history window, which the setting `history_retention` may
/// extend. The window counts only the time that the cluster has run.
public record HistoryRetention(Graveyard others, SchemaManager schemas, ClusterMeta meta)
        implements Graveyard {
    @Override
    public Timestamp heldAt(long keptMillis) {
        schemas.refresh();
        long windowMillis =
                Math.max(keptMillis, ClusterSettings.historyRetentionMillis(schemas.catalog()));
        long nowMillis = schemas.newTimestamp().millis();
        long oldestMillis = meta.runningTime().before(nowMillis, windowMillis);
        return Timestamp.min(Timestamp.of(oldestMillis, 0), others.heldAt(keptMillis));
    }

    @Override
    public List<KeyRange> deadSince(Timestamp safePoint) {
        return others.deadSince(safePoint);
    }

    @Override
    public void buried(List<KeyRange> ranges) {
        others.buried(ranges);
    }
}
