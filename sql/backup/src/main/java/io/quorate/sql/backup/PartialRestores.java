package io.quorate.sql.backup;

import io.quorate.common.env.Env;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.event.Events;
import io.quorate.region.api.RegionClient;
import io.quorate.region.api.VersionPage;
import io.quorate.sql.catalog.store.CatalogStore;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.internal.PartialRestore;
import io.quorate.tso.api.ClusterMeta;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.OwnTransactions;
import io.quorate.txn.internal.Transaction;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Restores a database, schemas or tables into a live cluster. The rows are written under new storage numbers, which no catalog
/// names, and one schema change then adds the objects. Until that commits nobody sees anything, and if it never does,
/// garbage collection deletes the rows.
final class PartialRestores implements PartialRestore {
    private static final Logger log = LoggerFactory.getLogger(PartialRestores.class);

    /// How long the rows of a restore whose client has died are kept.
    private static final long HOLD_MILLIS = 600_000;

    private final Env env;
    private final OwnTransactions own;
    private final ClusterMeta meta;
    private final CatalogStore store;
    private final SchemaSessions sessions;
    private final Restores restores;
    private final Ingester ingester;

    PartialRestores(
            Env env,
            OwnTransactions own,
            ClusterMeta meta,
            CatalogStore store,
            SchemaSessions sessions,
            Restores restores,
            RegionClient regions) {
        this.env = env;
        this.own = own;
        this.meta = meta;
        this.store = store;
        this.sessions = sessions;
        this.restores = restores;
        this.ingester = new Ingester(env, regions);
    }

    @Override
    public Plan begin(Request request) {
        SelectedPart part = new SelectedPart(request, store, env.clusterVersion());
        restores.moveClockPast(request.at());
        PartialRestoreState state =
                own.call(transaction -> reserve(request.id(), part, transaction));
        List<String> messages =
                change(part, false, session -> part.restore(state.firstStorage(), meta, session));
        log.info("partial restore begins at={} tables={}", request.at(), part.tableCount());
        return new Plan(part.prefixes(state.firstStorage()), messages);
    }

    private PartialRestoreState reserve(long id, SelectedPart part, Transaction transaction) {
        RestoreState whole = RestoreState.unfinished(transaction);
        if (whole != null) {
            throw whole.refusal();
        }
        PartialRestoreState state = PartialRestoreState.row(id).read(transaction);
        if (state == null) {
            PartialRestoreState.forgetOld(transaction);
            Hold.forgetOld(transaction);
            long firstStorage = meta.allocateIds(Math.max(1, part.storageCount()));
            state =
                    new PartialRestoreState(
                            transaction.start(), firstStorage, part.storageCount(), false);
            PartialRestoreState.row(id).overwrite(transaction, state, transaction.start());
        }
        hold(id, state, transaction);
        return state;
    }

    /// Garbage collection takes storage without a name only once it has passed the time of its first rows.
    private static void hold(long id, PartialRestoreState state, Transaction transaction) {
        long nowMillis = transaction.start().millis();
        Hold hold = Hold.row(id).read(transaction);
        if (hold == null || hold.untilMillis() - nowMillis < HOLD_MILLIS / 2) {
            Hold.row(id).write(transaction, new Hold(state.start(), nowMillis + HOLD_MILLIS));
        }
    }

    @Override
    public void ingest(long id, VersionPage rows) {
        own.run(transaction -> {
            PartialRestoreState state = stateOf(id, transaction);
            if (state.isFinished()) {
                throw notRunning();
            }
            for (VersionPage.Cursor row = rows.cursor(); row.next(); ) {
                if (!state.covers(row.key())) {
                    throw new QuorateException(
                            ErrorCode.PROTOCOL_VIOLATION,
                            "a restore takes only rows of its own tables");
                }
            }
            hold(id, state, transaction);
            ingester.ingest(rows, state.start(), transaction.start());
        });
    }

    @Override
    public List<String> finish(Request request) {
        SelectedPart part = new SelectedPart(request, store, env.clusterVersion());
        try {
            List<String> messages =
                    change(part, true, session -> commit(request.id(), part, session));
            log.info("partial restore finished at={} tables={}", request.at(), part.tableCount());
            Events.info(
                    env,
                    "restore",
                    "tables were restored from a backup (" + part.tableCount() + ")");
            return messages;
        } catch (QuorateException error) {
            // An earlier call, whose reply was lost, may have taken the names.
            if (own.call(transaction -> stateOf(request.id(), transaction).isFinished())) {
                return List.of();
            }
            throw error;
        }
    }

    private void commit(long id, SelectedPart part, DdlSession session) {
        Transaction transaction = session.changes().transaction();
        Timestamp readAt = transaction.statement().readTimestamp();
        PartialRestoreState state = stateOf(id, transaction);
        if (state.isFinished() || state.tables() != part.storageCount()) {
            throw notRunning();
        }
        part.restore(state.firstStorage(), meta, session);
        session.changes().storageChanges().adopt(state.start());
        PartialRestoreState.row(id).overwrite(transaction, state.finished(), readAt);
    }

    private List<String> change(SelectedPart part, boolean commits, Consumer<DdlSession> change) {
        return sessions.run(part::sessionDatabase, commits, change).stream()
                .map(notice -> notice.severity() + ": " + notice.message())
                .distinct()
                .toList();
    }

    private static PartialRestoreState stateOf(long id, Transaction transaction) {
        PartialRestoreState state = PartialRestoreState.row(id).read(transaction);
        if (state == null) {
            throw notRunning();
        }
        return state;
    }

    private static QuorateException notRunning() {
        return new QuorateException(
                ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                "the cluster is not waiting for this restore");
    }
}
