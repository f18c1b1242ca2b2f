package io.quorate.sql.session.replication;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.Principal;
import io.quorate.sql.catalog.Publication;
import io.quorate.sql.catalog.RoleDescriptor;
import io.quorate.sql.catalog.dialect.PostgresVersion;
import io.quorate.sql.changelog.CapturedChanges;
import io.quorate.sql.changelog.Entry;
import io.quorate.sql.changelog.Lsn;
import io.quorate.sql.ddl.schema.CaptureSwitch;
import io.quorate.sql.exec.spill.Workspace;
import io.quorate.sql.feed.output.ChangeFeed;
import io.quorate.sql.feed.output.Decoder;
import io.quorate.sql.feed.output.OutputOptions;
import io.quorate.sql.feed.output.RowFilters;
import io.quorate.sql.feed.output.WantedPublications;
import io.quorate.sql.feed.slot.Slot;
import io.quorate.sql.feed.slot.SlotStatistics;
import io.quorate.sql.feed.slot.SlotStore;
import io.quorate.sql.lock.ClusterLocks;
import io.quorate.sql.lock.SessionLocks;
import io.quorate.sql.lock.SessionLocks.Scope;
import io.quorate.sql.lock.model.TableLockMode;
import io.quorate.sql.placement.ChangeLogZones;
import io.quorate.sql.session.service.SnapshotExports;
import io.quorate.sql.session.setting.Settings;
import io.quorate.sql.session.state.SessionScope;
import io.quorate.sql.session.transaction.ActiveTransaction;
import io.quorate.sql.type.ObjectNames;
import io.quorate.sql.type.tid.RowPositions;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.Transaction;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Creates, reads and drops replication slots for one session, which holds a slot's lock while it uses it.
public final class SessionSlots implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(SessionSlots.class);

    private static final int NAME_LENGTH_MAX = 63;

    private final ChangeFeed feed;
    private final ClusterLocks allLocks;
    private final SessionScope session;
    private final SlotStore store;
    private final ConsumedChanges consumed;
    private final SlotEffects effects;

    /// By name.
    private final Map<String, Slot> temporary = new TreeMap<>();

    /// The snapshot of the last new slot, until the next replication command.
    private @Nullable SnapshotExports exported;

    public SessionSlots(ChangeFeed feed, ClusterLocks allLocks, SessionScope session) {
        this.feed = feed;
        this.allLocks = allLocks;
        this.session = session;
        store = feed.slots();
        consumed = new ConsumedChanges(session.transactions().undo());
        effects = new SlotEffects(session.transactions().undo());
    }

    /// Lets other sessions share the snapshot of a new slot until [#endExport].
    void export(Timestamp snapshot) {
        exported = new SnapshotExports(session.transactions().locks(), session.schema(), snapshot);
        exported.hold(SessionLocks.Scope.SESSION);
    }

    void endExport() {
        if (exported != null) {
            exported.release();
            exported = null;
        }
    }

    /// Waits for the running writers of published tables if it is the database's first slot. Its confirmed position is its
    /// consistent point: it streams exactly the commits that the snapshot there does not see.
    Slot create(String name, String plugin, boolean isTemporary) {
        requirePrivilege();
        checkName(name);
        if (!plugin.equals(Slot.PLUGIN)) {
            throw new QuorateException(
                            ErrorCode.FEATURE_NOT_SUPPORTED,
                            "output plugin \"" + plugin + "\" is not supported")
                    .withHint("Use pgoutput.");
        }
        Transaction running = session.transactions().active().current();
        if ((running != null && running.hasWrites())
                || session.transactions().active().changesSchema()) {
            throw new QuorateException(
                    ErrorCode.ACTIVE_SQL_TRANSACTION,
                    "cannot create logical replication slot in transaction that has performed writes");
        }
        if (!locks().tryLock(Slot.lockOf(name), TableLockMode.EXCLUSIVE, Scope.SESSION)) {
            throw SlotStore.alreadyExists(name);
        }
        boolean keepsLock = false;
        try {
            Slot existing = findLocked(name);
            if (existing != null) {
                Slot own = effects.repeatCreation(existing);
                if (own == null) {
                    throw SlotStore.alreadyExists(name);
                }
                return own;
            }
            ChangeLogZones.requireBeforeCapture(
                    session.transactions().visibleSchema().newestSchema());
            Slot slot =
                    establish(
                            store.create(
                                    name,
                                    database(),
                                    isTemporary,
                                    session.settings().millis(Settings.SLOT_KEEP_TIME),
                                    feed.schemas().env()));
            effects.created(slot);
            if (isTemporary) {
                temporary.put(name, slot);
                keepsLock = true;
            }
            return slot;
        } finally {
            if (!keepsLock) {
                release(name);
            }
        }
    }

    /// What a failure leaves is abandoned once its lock is released.
    private Slot establish(Slot begun) {
        captureOf(database()).start(() -> store.update(begun, stored -> stored));
        long consistent = feed.log().current();
        return store.update(
                begun, stored -> stored.advanced(consistent, consistent).in(Slot.State.VALID));
    }

    /// @param waits whether for the session that uses it
    void drop(String name, boolean waits) {
        boolean isRepeated = effects.repeatDrop(name);
        // The earlier run may have created it again.
        if (isRepeated && store.find(name) == null) {
            return;
        }
        Slot slot = acquire(name, waits);
        try {
            store.delete(slot);
            if (!isRepeated) {
                effects.dropped(slot);
            }
            if (temporary.remove(name) != null) {
                release(name);
            }
        } finally {
            release(name);
        }
        // Otherwise the next round of garbage collection does it.
        if (!session.transactions().active().changesSchema()) {
            stopCapture(slot.database());
        }
    }

    private void stopCapture(long database) {
        if (!store.needsChanges(database)) {
            captureOf(database).stopUnless(() -> store.needsChanges(database));
        }
    }

    /// Takes a valid slot of the session's database, until [#release].
    Slot acquireToRead(String name) {
        Slot slot = acquire(name, false);
        try {
            if (slot.database() != database()) {
                throw new QuorateException(
                        ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                        "replication slot \"" + name + "\" was not created in this database");
            }
            return slot.requireValid();
        } catch (QuorateException refused) {
            release(name);
            throw refused;
        }
    }

    private Slot acquire(String name, boolean waits) {
        requirePrivilege();
        if (name.length() > NAME_LENGTH_MAX) {
            throw SlotStore.missing(name);
        }
        if (waits) {
            locks().lock(Slot.lockOf(name), TableLockMode.EXCLUSIVE, Scope.SESSION);
        } else if (!locks().tryLock(Slot.lockOf(name), TableLockMode.EXCLUSIVE, Scope.SESSION)) {
            Slot used = store.find(name);
            Integer user = used == null ? null : used.userIn(allLocks.list());
            throw new QuorateException(
                    ErrorCode.OBJECT_IN_USE,
                    "replication slot \""
                            + name
                            + "\" is active"
                            + (user == null ? "" : " for PID " + user));
        }
        Slot slot = null;
        try {
            slot = findLocked(name);
            if (slot == null) {
                throw SlotStore.missing(name);
            }
            return slot;
        } finally {
            if (slot == null) {
                release(name);
            }
        }
    }

    /// Removes a slot whose session or database is gone.
    private @Nullable Slot findLocked(String name) {
        Slot slot = store.find(name);
        if (slot == null) {
            return null;
        }
        Slot own = temporary.get(name);
        if ((slot.needsSession() && (own == null || own.id() != slot.id()))
                || feed.schemas().reload().database(slot.database()) == null) {
            store.delete(slot);
            return null;
        }
        return slot;
    }

    void release(String name) {
        locks().unlock(Slot.lockOf(name), TableLockMode.EXCLUSIVE);
    }

    /// Returns the position that is confirmed now.
    long confirm(Slot slot, long confirmed, long sent, SlotStatistics report) {
        return store.update(
                        slot,
                        stored -> stored.plus(report).requireValid().advanced(confirmed, sent))
                .confirmed();
    }

    /// See [CapturedChanges#emit]. Any role may do this.
    long emit(Entry.Message message) {
        CapturedChanges captured = session.transactions().captured();
        if (!message.isTransactional()) {
            return effects.emitOnce(message, () -> captured.emit(message));
        }
        ActiveTransaction active = session.transactions().active();
        if (active.isReadOnly() || active.readsPast() || active.readLagNanos() > 0) {
            throw new QuorateException(
                    ErrorCode.READ_ONLY_SQL_TRANSACTION,
                    "cannot emit a transactional message in a read-only transaction");
        }
        return captured.emit(message);
    }

    /// Confirms what an SQL function has read since [#startOf].
    void consume(Slot slot, long reached, SlotStatistics report) {
        consumed.add(slot, reached, confirm(slot, reached, reached, report));
    }

    /// Where an SQL function begins to read.
    long startOf(Slot slot) {
        return consumed.startOf(slot);
    }

    /// Opens the memory of row filters, for as long as a decoder is used.
    Workspace openWorkspace() {
        return feed.openWorkspace();
    }

    Decoder decoder(Slot slot, long start, OutputOptions options, Workspace workspace) {
        RowFilters filters =
                feed.filters(
                        start, session.transactions().visibleSchema()::newestSchema, workspace);
        return new Decoder(
                feed.reader(slot, start),
                new WantedPublications(
                        options.publications(),
                        session.transactions().visibleSchema().newestSchema().replication(),
                        Lsn.snapshotOf(feed.log().readable()),
                        feed.pastReplication(database())),
                filters,
                session.format().withNames(ObjectNames.NONE).withPositions(RowPositions.NONE),
                options.isBinary(),
                options.wantsMessages());
    }

    /// Throws if one does not exist.
    List<Publication> publications(OutputOptions options) {
        return options.publications().stream()
                .map(session.transactions().visibleSchema().newestSchema().replication()::require)
                .toList();
    }

    void requirePrivilege() {
        if (!session.principal().has(RoleDescriptor.Attribute.REPLICATION)) {
            throw Principal.refusal(
                    "must be superuser or replication role to use replication slots");
        }
    }

    private static void checkName(String name) {
        String slot = "replication slot name \"" + name + "\" ";
        if (name.isEmpty()) {
            throw new QuorateException(ErrorCode.INVALID_NAME, slot + "is too short");
        } else if (name.length() > NAME_LENGTH_MAX) {
            throw new QuorateException(ErrorCode.NAME_TOO_LONG, slot + "is too long");
        } else if (!name.matches("[a-z0-9_]+")) {
            throw new QuorateException(ErrorCode.INVALID_NAME, slot + "contains invalid character")
                    .withHint(
                            "Replication slot names may only contain lower case letters, numbers, and the underscore character.");
        }
    }

    private CaptureSwitch captureOf(long database) {
        return new CaptureSwitch(session.transactions().publisher(), database);
    }

    private SessionLocks locks() {
        return session.transactions().locks();
    }

    private long database() {
        return session.login().database();
    }

    /// After the last statement of a request.
    public void endStatements() {
        effects.clear();
    }

    /// Drops the temporary slots.
    @Override
    public void close() {
        try {
            temporary.values().forEach(store::delete);
        } catch (QuorateException unreachable) {
            log.info(
                    "temporary replication slots are left to garbage collection slots={} reason=\"{}\"",
                    temporary.keySet(),
                    unreachable.message());
        }
    }

    PostgresVersion postgresVersion() {
        return session.schema().postgresVersion();
    }
}
