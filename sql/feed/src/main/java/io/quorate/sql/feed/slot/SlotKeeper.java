package io.quorate.sql.feed.slot;

import io.quorate.common.error.QuorateException;
import io.quorate.common.event.Events;
import io.quorate.region.api.KeyRange;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.ddl.schema.CaptureSwitch;
import io.quorate.sql.ddl.schema.SchemaManager;
import io.quorate.sql.feed.log.ChangeLog;
import io.quorate.sql.feed.log.Lsn;
import io.quorate.sql.lock.SessionLocks;
import io.quorate.sql.lock.model.TableLockMode;
import io.quorate.tso.api.Timestamp;
import io.quorate.tso.internal.ClusterClock;
import io.quorate.tso.internal.RunningTime;
import io.quorate.txn.api.GarbageConfig;
import io.quorate.txn.api.Graveyard;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What replication slots ask of garbage collection. In each of its rounds it also removes abandoned slots, invalidates
/// those that are too far behind, and stops the logging that no slot needs.
public final class SlotKeeper implements Graveyard {
    private static final Logger log = LoggerFactory.getLogger(SlotKeeper.class);

    private final Graveyard others;
    private final SchemaManager schemas;
    private final SlotStore slots;
    private final ChangeLog changes;
    private final SlotGauges gauges;
    private final @Nullable ClusterClock clock;

    public SlotKeeper(
            Graveyard others,
            SchemaManager schemas,
            SlotStore slots,
            ChangeLog changes,
            @Nullable ClusterClock clock) {
        this.clock = clock;
        this.others = others;
        this.schemas = schemas;
        this.slots = slots;
        this.changes = changes;
        gauges = new SlotGauges(schemas.env());
    }

    @Override
    public Timestamp heldAt() {
        return heldAt(GarbageConfig.STANDARD.keptMillis());
    }

    @Override
    public Timestamp heldAt(long keptMillis) {
        Timestamp held = others.heldAt(keptMillis);
        List<Slot> found = slots.all();
        long now = found.isEmpty() ? 0 : changes.readable();
        SlotTime time =
                new SlotTime(now, found.isEmpty() ? RunningTime.UNBROKEN : RunningTime.read(clock));
        List<Slot> kept =
                found.stream().map(slot -> tend(slot, time)).filter(Objects::nonNull).toList();
        gauges.update(kept, time);
        for (Slot slot : kept) {
            if (slot.state() != Slot.State.LOST) {
                held = Timestamp.min(held, Lsn.snapshotOf(slot.restart()));
            }
        }
        for (DatabaseDescriptor database : schemas.catalog().databases()) {
            if (database.replication().isCapturing() && !slots.needsChanges(database.oid())) {
                schemas.inBackground(publisher ->
                        new CaptureSwitch(publisher, database.oid())
                                .stopUnless(() -> slots.needsChanges(database.oid())));
            }
        }
        return held;
    }

    /// Null if the slot is removed. One that cannot be looked after keeps its hold.
    private @Nullable Slot tend(Slot slot, SlotTime time) {
        try {
            if (removeIfAbandoned(slot)) {
                return null;
            }
            return slot.state() == Slot.State.VALID ? advance(slot, time) : slot;
        } catch (QuorateException notNow) {
            log.info(
                    "replication slot is tended later slot={} reason=\"{}\"",
                    slot.name(),
                    notNow.message());
            return slot;
        }
    }

    private boolean removeIfAbandoned(Slot slot) {
        if (schemas.catalog().database(slot.database()) == null
                && schemas.reload().database(slot.database()) == null) {
            slots.delete(slot);
            return true;
        }
        boolean[] isRemoved = {false};
        if (slot.needsSession()) {
            schemas.inBackground(publisher -> {
                // Its creation may have ended since it was read.
                if (publisher
                                .locks()
                                .tryLock(
                                        Slot.lockOf(slot.name()),
                                        TableLockMode.EXCLUSIVE,
                                        SessionLocks.Scope.SESSION)
                        && slots.update(slot, stored -> stored).needsSession()) {
                    slots.delete(slot);
                    isRemoved[0] = true;
                }
            });
        }
        return isRemoved[0];
    }

    /// Only changes count against a slot: where nothing is logged it moves on without its consumer.
    private Slot advance(Slot slot, SlotTime time) {
        long emptyUntil =
                changes.reader(slot.database(), slot.restart(), slot::restart)
                        .emptyUntil(time.now());
        Slot advanced =
                slots.update(
                        slot,
                        stored -> {
                            Slot next = stored.withEmptyUntil(emptyUntil);
                            return time.ageMillis(next) > next.keepMillis()
                                    ? next.in(Slot.State.LOST)
                                    : next;
                        });
        if (advanced.state() == Slot.State.LOST) {
            log.warn(
                    "replication slot invalidated slot={} keep_ms={}",
                    slot.name(),
                    slot.keepMillis());
            Events.warning(
                    schemas.env(),
                    "replication",
                    "replication slot "
                            + slot.name()
                            + " is invalid: it passed its max_slot_keep_time");
        }
        return advanced;
    }

    @Override
    public List<KeyRange> deadSince(Timestamp safePoint) {
        List<KeyRange> dead = new ArrayList<>(others.deadSince(safePoint));
        dead.addAll(changes.expired(safePoint));
        return dead;
    }

    @Override
    public void buried(List<KeyRange> ranges) {
        others.buried(ranges);
    }
}
