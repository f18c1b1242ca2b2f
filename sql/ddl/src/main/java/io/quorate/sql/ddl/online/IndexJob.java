package io.quorate.sql.ddl.online;

import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.version.ClusterFeature;
import io.quorate.sql.activity.IndexProgress;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor.State;
import io.quorate.sql.ddl.backfill.Backfill;
import io.quorate.sql.ddl.lease.SchemaPin;
import io.quorate.sql.ddl.resolve.Relations;
import io.quorate.sql.ddl.schema.SchemaManager;
import io.quorate.sql.internal.job.JobPart;
import io.quorate.sql.internal.job.JobSource;
import io.quorate.sql.lock.SessionLocks;
import io.quorate.sql.lock.SessionLocks.Scope;
import io.quorate.sql.lock.model.LockTag;
import io.quorate.sql.lock.model.TableLockMode;
import io.quorate.sql.parse.ast.build.Statements;
import io.quorate.sql.row.IndexRecords;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.Transaction;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Takes one index from its stored state to the end of its build or drop. Its session holds [#LOCK] on
/// the table, which keeps other schema changes out and tells other nodes that the job is running.
final class IndexJob {
    static final TableLockMode LOCK = TableLockMode.SHARE_UPDATE_EXCLUSIVE;

    private static final Logger log = LoggerFactory.getLogger(IndexJob.class);

    private static final long RETRY_NANOS = 200_000_000L;

    /// The most times that a backfill is resumed from one checkpoint. It may be what stops its nodes.
    private static final int RESUMPTIONS_MAX = 3;

    /// The row count of a larger table is taken from its statistics.
    private static final long COUNTED_ROWS_MAX = 1_000_000;

    /// What failures of nodes and regions cause. The job outlasts these.
    private static final Set<ErrorCode> TRANSIENT =
            Set.of(
                    ErrorCode.SERIALIZATION_FAILURE,
                    ErrorCode.NEWER_ROW,
                    ErrorCode.CANNOT_CONNECT_NOW,
                    ErrorCode.CONNECTION_FAILURE,
                    ErrorCode.TRANSACTION_RESOLUTION_UNKNOWN,
                    ErrorCode.SNAPSHOT_TOO_OLD);

    private final SchemaManager schemas;
    private final JobSession session;
    private final JobPart job;
    private final SessionLocks locks;
    private final LockTag tableTag;
    private final long tableOid;
    private final long indexOid;
    private final @Nullable String command;
    private long rowsTotal;
    private boolean hasLock = true;

    /// Whether this node has taken the job over, and has not yet counted that.
    private boolean isResumed;

    /// @param command for `pg_stat_progress_create_index`; null for a drop, which is not shown there
    IndexJob(
            SchemaManager schemas,
            JobSession session,
            JobPart job,
            long tableOid,
            long indexOid,
            @Nullable String command) {
        this.schemas = schemas;
        this.session = session;
        this.job = job;
        this.locks = session.publisher().locks();
        this.tableTag = LockTag.relation(tableOid);
        this.tableOid = tableOid;
        this.indexOid = indexOid;
        this.command = command;
    }

    /// Returns once the index is valid or gone. After an error, an index that was being built is gone too.
    ///
    /// @param keepsIndex whether an error makes an index that was being dropped valid again
    void run(boolean keepsIndex) {
        try {
            finish();
        } catch (RuntimeException failure) {
            Cancellation.ignore(() -> undo(keepsIndex));
            throw failure;
        } finally {
            session.progress(null);
        }
        deleteRecords();
    }

    /// As [#run], for a job whose node has stopped.
    void resume() {
        isResumed = true;
        run(false);
    }

    private void finish() {
        while (true) {
            try {
                keepLock();
                if (!step()) {
                    return;
                }
            } catch (QuorateException error) {
                if (!TRANSIENT.contains(error.code()) || isAbandoned()) {
                    throw error;
                }
                log.info("index job retries index={} reason=\"{}\"", indexOid, error.message());
                Cancellation.sleep(schemas.env(), RETRY_NANOS);
            }
            Cancellation.check();
        }
    }

    private boolean isAbandoned() {
        return schemas.isStopped() || JobSource.isAbandoned() || job.job().isAbandoned();
    }

    /// Takes the lock again if it was lost. That waits for a node that has taken the job over.
    private void keepLock() {
        try {
            locks.requireHeld();
        } catch (QuorateException lost) {
            if (lost.code() != ErrorCode.SERIALIZATION_FAILURE) {
                throw lost;
            }
            locks.unlock(tableTag, LOCK);
            hasLock = false;
        }
        if (!hasLock) {
            locks.lock(tableTag, LOCK, Scope.SESSION);
            hasLock = true;
        }
    }

    /// False if nothing is left to do.
    private boolean step() {
        // An earlier runner may have died before its last version reached all nodes.
        TableDescriptor table = session.publisher().publish(_ -> {}).table(tableOid);
        IndexDescriptor index = table == null ? null : table.index(indexOid);
        if (table == null || index == null || index.isValid()) {
            return false;
        }
        if (table.compatibleSince() < table.version()) {
            report(index.isBeingBuilt() ? IndexProgress.WAITING : IndexProgress.RETIRING, 0);
            awaitWriters(table);
            // Stops the writers that the wait missed because they had lost their locks.
            change(table, (now, _) -> now.withoutOlderWriters());
            return true;
        }
        switch (index.state()) {
            case DELETE_ONLY -> enter(table, State.WRITE_ONLY);
            case WRITE_ONLY -> {
                if (backfill(table)) {
                    complete(table);
                }
            }
            case DROPPING -> remove(table);
            case VALID -> throw Check.unreachable("a valid index has no job");
        }
        return true;
    }

    /// Includes those whose foreign key checks may still read the table through an older descriptor.
    private void awaitWriters(TableDescriptor table) {
        String phase = job.job().progress().phase();
        job.enter(
                "waiting for the open transactions that write to %s.%s"
                        .formatted(table.schema(), table.name()));
        locks.awaitHolders(tableTag, TableLockMode.EXCLUSIVE);
        job.enter(phase);
    }

    /// False if the table changed first, which takes a lost lock.
    private boolean backfill(TableDescriptor table) {
        report(IndexProgress.SCANNING, 0);
        job.enter("scanning");
        IndexDescriptor index = Check.present(table.index(indexOid), "the job has an index");
        if (isResumed && ClusterFeature.COUNTED_RESUMPTIONS.isActive(schemas.env())) {
            countResumption(index);
        }
        List<ConcurrentBuild> passes =
                session.commitStep(() -> {
                    if (!isCurrent(table, session.changes().catalog())) {
                        return List.of();
                    }
                    rowsTotal = rowsTotal == 0 ? countRows(table) : rowsTotal;
                    return ConcurrentBuild.passes(
                            schemas,
                            table,
                            index,
                            session,
                            rowsTotal,
                            rowsDone -> reportBackfill(table, rowsDone),
                            () -> awaitWriters(table));
                });
        for (int i = 0; i < passes.size(); i++) {
            passes.get(i).run(job.share(i, passes.size()), rowsTotal);
        }
        job.enter("publishing");
        return !passes.isEmpty();
    }

    /// Throws 53000 if the backfill has been resumed too often without getting further.
    private void countResumption(IndexDescriptor index) {
        Transaction transaction = schemas.beginOptimistic();
        try {
            if (JobRecord.countResumption(transaction, indexOid) > RESUMPTIONS_MAX) {
                throw new QuorateException(
                                ErrorCode.INSUFFICIENT_RESOURCES,
                                "the build of index \"%s\" is given up, because its node keeps stopping"
                                        .formatted(index.name()))
                        .withHint(
                                "Look for the cause in the nodes' logs, and create the index again.");
            }
            transaction.commit(Timestamp.MAX);
            isResumed = false;
        } finally {
            transaction.rollback();
        }
    }

    /// Throws SERIALIZATION_FAILURE if the job has lost its lock.
    private void reportBackfill(TableDescriptor table, long rowsDone) {
        locks.requireHeld();
        if (!isCurrent(table, schemas.catalog())) {
            throw SchemaPin.schemaChanged();
        }
        report(IndexProgress.SCANNING, rowsDone);
    }

    private long countRows(TableDescriptor table) {
        long estimate = Backfill.estimateRows(table);
        if (estimate > COUNTED_ROWS_MAX) {
            return estimate;
        }
        if (table.query() != null && !table.query().populated()) {
            return 0;
        }
        @Nullable Object[] row =
                session.firstRow(table.oid(), Statements.countRows(Relations.ownRows(table, null)));
        return row != null && row[0] instanceof Long count ? count : 0;
    }

    /// REINDEX exchanges the entries, so that the index keeps its oid, name and dependents.
    private void complete(TableDescriptor table) {
        IndexDescriptor old = replaced(table);
        if (old == null) {
            enter(table, State.VALID);
            return;
        }
        change(
                table,
                (now, built) ->
                        now.withIndex(withKeysOf(built, old))
                                .withIndex(withKeysOf(old, built).withState(State.DROPPING))
                                .compatibleWith(now));
    }

    /// Gives an index the stored entries and records of `source`.
    private static IndexDescriptor withKeysOf(IndexDescriptor source, IndexDescriptor index) {
        return IndexRecords.withRecorded(
                index.withStorage(source.storage(), source.keyId()),
                IndexRecords.isRecorded(source));
    }

    /// Null for a new index.
    private @Nullable IndexDescriptor replaced(TableDescriptor table) {
        Transaction reader = schemas.begin(true);
        try {
            long oid = JobRecord.read(reader, indexOid).replaces();
            return oid == 0 ? null : table.index(oid);
        } finally {
            reader.rollback();
        }
    }

    private void enter(TableDescriptor table, State state) {
        change(table, (now, index) -> now.withIndex(index.withState(state)).compatibleWith(now));
    }

    private void remove(TableDescriptor table) {
        change(table, (now, _) -> now.withoutIndex(indexOid).compatibleWith(now));
    }

    /// Publishes the table's next descriptor, unless its version is no longer the one that was seen.
    private void change(
            TableDescriptor seen,
            BiFunction<TableDescriptor, IndexDescriptor, TableDescriptor> change) {
        session.publisher()
                .publish(overlay -> {
                    TableDescriptor now = overlay.working().table(tableOid);
                    if (now != null && now.version() == seen.version()) {
                        overlay.put(
                                change.apply(
                                        now, Check.present(now.index(indexOid), "same version")));
                    }
                });
    }

    private static boolean isCurrent(TableDescriptor table, Catalog catalog) {
        TableDescriptor now = catalog.table(table.oid());
        return now != null && now.version() == table.version();
    }

    /// Waits for no writer: nothing ever read an unfinished index, and one that is being dropped is still
    /// complete. If this fails, or the node is stopping, another node continues the job.
    private void undo(boolean keepsIndex) {
        if (isAbandoned()) {
            return;
        }
        try {
            schemas.inBackground(publisher ->
                    publisher.publish(overlay -> {
                        TableDescriptor table = overlay.working().table(tableOid);
                        IndexDescriptor index = table == null ? null : table.index(indexOid);
                        if (table != null && index != null && index.isBeingBuilt()) {
                            overlay.put(table.withoutIndex(indexOid).compatibleWith(table));
                        } else if (table != null
                                && index != null
                                && keepsIndex
                                && !index.isValid()) {
                            overlay.put(
                                    table.withIndex(index.withState(State.VALID))
                                            .compatibleWith(table));
                        }
                    }));
            deleteRecords();
        } catch (QuorateException unreachable) {
            log.warn(
                    "index job could not be undone index={} reason=\"{}\"",
                    indexOid,
                    unreachable.message());
        }
    }

    /// Also those of builds that other schema changes ended. What is missed now goes with the next job.
    private void deleteRecords() {
        Transaction transaction = schemas.beginOptimistic();
        try {
            Catalog catalog = schemas.catalogAt(transaction);
            JobRecord.deleteUnless(transaction, index -> isBeingBuilt(index, catalog));
            transaction.commit(Timestamp.MAX);
        } catch (QuorateException notNow) {
            log.info("index job records remain index={} reason=\"{}\"", indexOid, notNow.message());
        } finally {
            transaction.rollback();
        }
    }

    private static boolean isBeingBuilt(long oid, Catalog catalog) {
        for (Schema schema : catalog.schemas()) {
            TableDescriptor table = schema.tableWithPart(oid);
            IndexDescriptor index = table == null ? null : table.index(oid);
            if (index != null) {
                return index.isBeingBuilt();
            }
        }
        return false;
    }

    private void report(String phase, long rowsDone) {
        if (command != null) {
            session.progress(
                    new IndexProgress(
                            command,
                            tableOid,
                            indexOid,
                            phase,
                            Math.max(rowsTotal, rowsDone),
                            rowsDone));
        }
    }
}
