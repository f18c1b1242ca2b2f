package io.quorate.sql.system.trace;

import io.quorate.common.metrics.Event;
import io.quorate.sql.access.Principal;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.SystemView.SystemColumn;
import io.quorate.sql.catalog.SystemView.SystemContext;
import io.quorate.sql.monitor.ClusterEvents;
import io.quorate.sql.system.view.Oids;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.datetime.DateTimes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `quorate_internal.events`: the recent events of all nodes that answer.
public final class EventsView {
    private static final long OID = 13_913;

    private EventsView() {}

    public static SystemView of(ClusterEvents events) {
        return new SystemView(
                OID,
                Oids.INTERNAL_SCHEMA,
                "events",
                List.of(
                        new SystemColumn("recorded_at", SqlType.TIMESTAMPTZ, true),
                        new SystemColumn("node", SqlType.INT4, true),
                        new SystemColumn("severity", SqlType.TEXT, true),
                        new SystemColumn("kind", SqlType.TEXT, true),
                        new SystemColumn("message", SqlType.TEXT, true)),
                context -> rows(events, context));
    }

    private static List<@Nullable Object[]> rows(ClusterEvents events, SystemContext context) {
        Principal.of(context).requireMonitor("events");
        List<@Nullable Object[]> rows = new ArrayList<>();
        for (Event event : events.all()) {
            rows.add(
                    new Object[] {
                        DateTimes.fromWallMillis(event.wallMillis()),
                        (long) event.node(),
                        event.isWarning() ? "warning" : "info",
                        event.kind(),
                        event.message()
                    });
        }
        return rows;
    }
}
