package io.quorate.sql.system.replication;

import io.quorate.sql.access.Principal;
import io.quorate.sql.access.RoleDirectory;
import io.quorate.sql.activity.SessionActivity;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.RoleDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SystemView.SystemContext;
import io.quorate.sql.feed.slot.Slot;
import io.quorate.sql.feed.slot.SlotPositions;
import io.quorate.sql.feed.slot.SlotStatistics;
import io.quorate.sql.lock.model.LockListing;
import io.quorate.sql.system.pgcatalog.Contents;
import io.quorate.sql.system.view.RowSet;
import io.quorate.sql.type.NetworkTypes;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.datetime.Interval;
import io.quorate.sql.type.encoding.TypeText;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// `pg_replication_slots`, `pg_stat_replication_slots` and `pg_stat_replication`, for the whole cluster. Positions are those stored last.
public record SlotViews(SlotPositions positions) {
    private static final String STREAMING = "START_REPLICATION";

    public void register(Contents contents) {
        contents.ofSession(Schema.PG_CATALOG, "pg_replication_slots", this::listSlots);
        contents.ofSession(Schema.PG_CATALOG, "pg_stat_replication_slots", this::listStatistics);
        contents.ofSession(Schema.PG_CATALOG, "pg_stat_replication", this::listStreams);
    }

    private void listSlots(SystemContext context, RowSet rows) {
        forEach(
                context,
                (slot, user) -> {
                    DatabaseDescriptor database =
                            context.privileges().catalog().schema(slot.database()).database();
                    boolean isLost = slot.state() == Slot.State.LOST;
                    rows.row()
                            .set("slot_name", slot.name())
                            .set("plugin", Slot.PLUGIN)
                            .set("slot_type", "logical")
                            .set("datoid", database.oid())
                            .set("database", database.name())
                            .set("temporary", slot.isTemporary())
                            .set("active", user != null)
                            .set("active_pid", user == null ? null : Long.valueOf(user))
                            .set("restart_lsn", isLost ? null : Long.valueOf(slot.confirmed()))
                            .set(
                                    "confirmed_flush_lsn",
                                    slot.state() == Slot.State.CREATING
                                            ? null
                                            : Long.valueOf(slot.confirmed()))
                            .set("wal_status", isLost ? "lost" : "reserved")
                            .set("two_phase", false)
                            .set("conflicting", false)
                            .set("invalidation_reason", isLost ? "wal_removed" : null)
                            .set("failover", false)
                            .set("synced", false);
                });
    }

    /// Decoding never spills, and sends no transaction before its commit.
    private void listStatistics(SystemContext context, RowSet rows) {
        forEach(
                context,
                (slot, _) -> {
                    SlotStatistics statistics = statisticsOf(slot);
                    RowSet.Row row =
                            rows.row()
                                    .set("slot_name", slot.name())
                                    .set("total_txns", statistics.transactions())
                                    .set("total_bytes", statistics.bytes());
                    for (String unit : List.of("txns", "count", "bytes")) {
                        row.set("spill_" + unit, 0).set("stream_" + unit, 0);
                    }
                });
    }

    private static SlotStatistics statisticsOf(Slot slot) {
        return Objects.requireNonNullElse(slot.statistics(), SlotStatistics.NONE);
    }

    private void listStreams(SystemContext context, RowSet rows) {
        Map<Integer, Slot> byUser = new TreeMap<>();
        forEach(
                context,
                (slot, user) -> {
                    if (user != null) {
                        byUser.put(user, slot);
                    }
                });
        if (byUser.isEmpty()) {
            return;
        }
        for (SessionActivity session : context.sessions().get()) {
            Slot slot = byUser.get(session.processId());
            if (slot != null
                    && session.state() == SessionActivity.State.ACTIVE
                    && session.query()
                            .stripLeading()
                            .toUpperCase(Locale.ROOT)
                            .startsWith(STREAMING)) {
                stream(session, slot, context, rows.row());
            }
        }
    }

    private void stream(SessionActivity session, Slot slot, SystemContext context, RowSet.Row row) {
        RoleDescriptor role = RoleDirectory.find(context.privileges(), session.user());
        row.set("pid", session.processId())
                .set("usesysid", role == null ? null : Long.valueOf(role.oid()))
                .set("usename", session.user())
                .set("application_name", session.application());
        if (!Principal.of(context).hasPrivilegesOf(RoleDirectory.READ_ALL_STATS)) {
            return;
        }
        row.set("backend_start", session.startMicros())
                .set("state", "streaming")
                .set("sent_lsn", slot.sent())
                .set("sync_priority", 0)
                .set("sync_state", "async");
        SlotStatistics.Feedback feedback = statisticsOf(slot).feedback();
        progress("flush", slot, slot.confirmed(), row);
        progress("write", slot, feedback == null ? 0 : feedback.written(), row);
        progress("replay", slot, feedback == null ? 0 : feedback.applied(), row);
        if (feedback != null) {
            row.set("reply_time", feedback.replyMicros());
        }
        String address = session.address();
        if (address != null) {
            row.set(
                            "client_addr",
                            TypeText.decode(NetworkTypes.INET, address, SessionFormat.DEFAULT))
                    .set("client_port", session.port());
        }
    }

    /// Sets a position and its lag. Many consumers report only what they have flushed.
    private void progress(String stage, Slot slot, long reported, RowSet.Row row) {
        long position = Math.max(reported, slot.confirmed());
        row.set(stage + "_lsn", position)
                .set(
                        stage + "_lag",
                        new Interval(0, 0, positions.lagMillis(slot, position) * 1_000));
    }

    /// Gives each slot that is not abandoned, with the process id of the session that uses it.
    private void forEach(SystemContext context, BiConsumer<Slot, @Nullable Integer> action) {
        List<Slot> all = positions.slots().all();
        if (!all.isEmpty()) {
            LockListing locks = context.activity().get().locks();
            for (Slot slot : all) {
                Integer user = slot.userIn(locks);
                if (context.privileges().catalog().database(slot.database()) != null
                        && (user != null || !slot.needsSession())) {
                    action.accept(slot, user);
                }
            }
        }
    }
}
