package io.quorate.sql.system.replication;

import io.quorate.sql.access.Principal;
import io.quorate.sql.access.RoleDirectory;
import io.quorate.sql.activity.SessionActivity;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.RoleDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SystemView.SystemContext;
import io.quorate.sql.feed.slot.Slot;
import io.quorate.sql.lock.model.LockListing;
import io.quorate.sql.system.pgcatalog.Contents;
import io.quorate.sql.system.view.RowSet;
import io.quorate.sql.type.NetworkTypes;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.encoding.TypeText;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// `pg_replication_slots` and `pg_stat_replication`, for the whole cluster. Positions are those stored last.
public record SlotViews(Supplier<List<Slot>> slots) {
    private static final String STREAMING = "START_REPLICATION";

    public void register(Contents contents) {
        contents.ofSession(Schema.PG_CATALOG, "pg_replication_slots", this::listSlots);
        contents.ofSession(Schema.PG_CATALOG, "pg_stat_replication", this::listStreams);
    }

    private void listSlots(SystemContext context, RowSet rows) {
        forEach(
                context,
                (slot, user) -> {
                    DatabaseDescriptor database =
                            context.privileges().catalog().database(slot.database());
                    if (database == null || (user == null && slot.needsSession())) {
                        return;
                    }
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
                            .set("two_phase", false);
                });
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
        for (SessionActivity session :
                byUser.isEmpty() ? List.<SessionActivity>of() : context.sessions().get()) {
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

    private static void stream(
            SessionActivity session, Slot slot, SystemContext context, RowSet.Row row) {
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
                .set("write_lsn", slot.confirmed())
                .set("flush_lsn", slot.confirmed())
                .set("replay_lsn", slot.confirmed())
                .set("sync_priority", 0)
                .set("sync_state", "async");
        String address = session.address();
        if (address != null) {
            row.set(
                            "client_addr",
                            TypeText.decode(NetworkTypes.INET, address, SessionFormat.DEFAULT))
                    .set("client_port", session.port());
        }
    }

    /// Gives each slot with the process id of the session that uses it.
    private void forEach(SystemContext context, BiConsumer<Slot, @Nullable Integer> action) {
        List<Slot> all = slots.get();
        if (!all.isEmpty()) {
            LockListing locks = context.activity().get().locks();
            all.forEach(slot -> action.accept(slot, slot.userIn(locks)));
        }
    }
}
