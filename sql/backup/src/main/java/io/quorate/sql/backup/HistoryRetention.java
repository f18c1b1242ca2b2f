package io.quorate.sql.backup;

import io.quorate.region.api.KeyRange;
import io.quorate.sql.ddl.schema.SchemaManager;
import io.quorate.sql.session.setting.ClusterSettings;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.GarbageConfig;
import io.quorate.txn.api.Graveyard;
import java.util.List;

/// Holds garbage collection back for as long as the setting `history_retention` says.
public record HistoryRetention(Graveyard others, SchemaManager schemas) implements Graveyard {
    @Override
    public Timestamp heldAt() {
        return heldAt(GarbageConfig.STANDARD.keptMillis());
    }

    @Override
    public Timestamp heldAt(long keptMillis) {
        schemas.refresh();
        long retentionMillis = ClusterSettings.historyRetentionMillis(schemas.catalog());
        if (retentionMillis <= keptMillis) {
            return others.heldAt(keptMillis);
        }
        long oldestMillis = Math.max(0, schemas.newTimestamp().millis() - retentionMillis);
        return Timestamp.min(Timestamp.of(oldestMillis, 0), others.heldAt(retentionMillis));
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
