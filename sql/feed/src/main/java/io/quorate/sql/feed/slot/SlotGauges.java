package io.quorate.sql.feed.slot;

import io.quorate.common.env.Env;
import java.util.List;
import java.util.function.ToLongFunction;

/// The metrics of the cluster's replication slots, as of this node's last round of garbage collection. They are 0 on a node
/// that has not collected lately.
final class SlotGauges {
    /// Several rounds, since one can take minutes.
    private static final long VALID_NANOS = 600_000_000_000L;

    private final Env env;
    private volatile Reading last;

    private record Reading(long nanos, long lagMillis, long usedPercent, long lost) {}

    SlotGauges(Env env) {
        this.env = env;
        last = new Reading(env.clock().nanos(), 0, 0, 0);
        env.metrics()
                .gauge(
                        "quorate_sql_replication_slot_lag_seconds",
                        () -> read(Reading::lagMillis) / 1_000);
        env.metrics()
                .gauge(
                        "quorate_sql_replication_slot_keep_time_used_percent",
                        () -> read(Reading::usedPercent));
        env.metrics().gauge("quorate_sql_replication_slots_lost", () -> read(Reading::lost));
    }

    /// @param slots each moved to its oldest unconfirmed change, or at least to `time`
    void update(List<Slot> slots, SlotTime time) {
        long lagMillis = 0;
        long usedPercent = 0;
        long lost = 0;
        for (Slot slot : slots) {
            if (slot.state() == Slot.State.LOST) {
                lost++;
            } else if (slot.state() == Slot.State.VALID) {
                long millis = time.ageMillis(slot);
                lagMillis = Math.max(lagMillis, millis);
                usedPercent = Math.max(usedPercent, 100 * millis / slot.keepMillis());
            }
        }
        last = new Reading(env.clock().nanos(), lagMillis, usedPercent, lost);
    }

    private long read(ToLongFunction<Reading> value) {
        Reading reading = last;
        return env.clock().nanos() - reading.nanos() < VALID_NANOS ? value.applyAsLong(reading) : 0;
    }
}
