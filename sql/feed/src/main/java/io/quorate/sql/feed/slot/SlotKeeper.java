package io.quorate.sql.feed.slot;

import io.quorate.common.env.NodeId;
import io.quorate.common.error.QuorateException;
import io.quorate.common.event.Events;
import io.quorate.common.version.ClusterFeature;
import io.quorate.region.api.KeyRange;
import io.quorate.sql.access.RoleDirectory;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.RoleDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.changelog.ChangeLog;
import io.quorate.sql.changelog.Lsn;
import io.quorate.sql.ddl.schema.CaptureSwitch;
import io.quorate.sql.ddl.schema.SchemaManager;
import io.quorate.sql.internal.ClusterDefaults;
import io.quorate.sql.lock.SessionLocks;
import io.quorate.sql.lock.model.TableLockMode;
import io.quorate.tso.api.ClusterMeta;
import io.quorate.tso.api.Timestamp;
import io.quorate.tso.internal.RunningTime;
import io.quorate.txn.api.Graveyard;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What replication slots ask of garbage collection. In each of its rounds it also removes abandoned slots, invalidates
/// those that pass their limit or fill a disk, and stops the logging that no slot needs.
public final class SlotKeeper implements Graveyard {
    private static final Logger log = LoggerFactory.getLogger(SlotKeeper.class);

    /// The limit that a slot got by default before cluster version 8.
    private static final long FORMER_DEFAULT_MILLIS = Duration.ofDays(1).toMillis();

    private static final String SETTING = "max_slot_keep_time";
    private static final Pattern ONE_DAY =
            Pattern.compile(
                    "(?i)\\s*(1\\s*d|24\\s*h|1440\\s*min|86400\\s*s|86400000\\s*(ms)?)\\s*");

    private final Graveyard others;
    private final DiskShortage disks;

    /// The value of `history_retention`, or 0.
    private final LongSupplier retentionMillis;

    private final SchemaManager schemas;
    private final SlotStore slots;
    private final ChangeLog changes;
    private final SlotGauges gauges;
    private final ClusterMeta meta;

    public SlotKeeper(
            Graveyard others,
            SchemaManager schemas,
            SlotStore slots,
            ChangeLog changes,
            DiskShortage disks,
            LongSupplier retentionMillis,
            ClusterMeta meta) {
        this.disks = disks;
        this.retentionMillis = retentionMillis;
        this.meta = meta;
        this.others = others;
        this.schemas = schemas;
        this.slots = slots;
        this.changes = changes;
        gauges = new SlotGauges(schemas.env());
    }

    @Override
    public Timestamp heldAt(long keptMillis) {
        Timestamp held = others.heldAt(keptMillis);
        List<Slot> found = slots.all();
        long now = found.isEmpty() ? 0 : changes.readable();
        SlotTime time =
                new SlotTime(now, found.isEmpty() ? RunningTime.UNBROKEN : meta.runningTime());
        long windowMillis = Math.max(keptMillis, retentionMillis.getAsLong());
        List<Slot> kept =
                found.stream()
                        .map(slot -> tend(slot, time, windowMillis))
                        .filter(Objects::nonNull)
                        .toList();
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
    private @Nullable Slot tend(Slot slot, SlotTime time, long keptMillis) {
        try {
            if (removeIfAbandoned(slot)) {
                return null;
            }
            return slot.state() == Slot.State.VALID ? advance(slot, time, keptMillis) : slot;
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
    ///
    /// @param keptMillis the history that is kept anyway. Losing a younger slot would free no space
    private Slot advance(Slot slot, SlotTime time, long keptMillis) {
        long emptyUntil =
                changes.reader(slot.database(), slot.restart(), slot::restart)
                        .emptyUntil(time.now());
        List<NodeId> shortNodes =
                time.ageMillis(slot.withEmptyUntil(emptyUntil)) > keptMillis
                        ? disks.shortNodes()
                        : List.of();
        Slot advanced =
                slots.update(
                        slot,
                        stored -> {
                            Slot next = withoutFormerDefault(stored).withEmptyUntil(emptyUntil);
                            long ageMillis = time.ageMillis(next);
                            if (ageMillis > next.keepMillis()) {
                                return next.in(Slot.State.LOST);
                            }
                            return ageMillis > keptMillis && !shortNodes.isEmpty()
                                    ? next.lostForSpace()
                                    : next;
                        });
        if (advanced.state() == Slot.State.LOST) {
            log.warn(
                    "replication slot invalidated slot={} reason=\"{}\" short_nodes={}",
                    slot.name(),
                    advanced.causeOfLoss(),
                    shortNodes);
            Events.warning(
                    schemas.env(),
                    "replication",
                    "replication slot " + slot.name() + " is invalid: " + advanced.causeOfLoss());
        }
        return advanced;
    }

    /// Lifts the limit of one day from a slot that an earlier release created, unless a stored
    /// setting has chosen that value.
    private Slot withoutFormerDefault(Slot slot) {
        if (slot.isLimitChosen() || !ClusterFeature.SLOTS_WITHOUT_LIMIT.isActive(schemas.env())) {
            return slot;
        }
        boolean isDefault =
                slot.keepMillis() == FORMER_DEFAULT_MILLIS && !storesOneDay(slot.database());
        return slot.withChosenLimit(isDefault ? Slot.NO_LIMIT : slot.keepMillis());
    }

    private boolean storesOneDay(long database) {
        Catalog catalog = schemas.catalog();
        Schema schema = catalog.schema(database);
        List<Map<String, String>> levels = new ArrayList<>(List.of(schema.database().settings()));
        for (ClusterDefaults level : ClusterDefaults.values()) {
            levels.add(level.in(catalog.settings()));
        }
        for (RoleDescriptor role : RoleDirectory.all(schema)) {
            levels.add(role.settingsIn(0));
            levels.add(role.settingsIn(database));
        }
        return levels.stream()
                .anyMatch(each -> ONE_DAY.matcher(each.getOrDefault(SETTING, "")).matches());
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
