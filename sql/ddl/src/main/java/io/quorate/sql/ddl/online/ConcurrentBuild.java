package io.quorate.sql.ddl.online;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.backfill.BuildOwner;
import io.quorate.sql.backfill.BuildPlan;
import io.quorate.sql.backfill.RowMapping;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.AccessMethod.Capability;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.ddl.backfill.Backfill;
import io.quorate.sql.ddl.lease.SchemaPin;
import io.quorate.sql.ddl.schema.SchemaManager;
import io.quorate.sql.ddl.vector.VectorMaintenance;
import io.quorate.sql.internal.job.JobPart;
import io.quorate.sql.row.IndexRecords;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.Transaction;
import java.util.BitSet;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Gives the build of an index that all writers maintain its snapshots, checkpoints and repairs.
///
/// Regions refuse the entries whose keys a writer has touched since the round's snapshot, and [EntryRepair] takes over
/// those rows. A writer that outdates an entry locks and deletes its key, whether or not it exists, so no stale entry is
/// loaded.
///
/// A writer learns the keys of an expression's entries only from the row's [record][IndexRecords].
/// Such an index is therefore built in two passes: the records from the rows, and then the entries
/// from the records. Each pass is one instance of this class.
final class ConcurrentBuild implements BuildOwner.Concurrent {
    private final SchemaManager schemas;
    private final JobSession session;
    private final long indexOid;
    private final Backfill backfill;
    private final RowMapping mapping;
    private final BuildPlan plan;
    private final IndexedRows rows;
    private final EntryRepair repair;
    private final boolean callsRoutine;
    private final LongConsumer progress;
    private final Runnable awaitWriters;

    /// Runs until the round's entries are loaded, so that garbage collection keeps the writers' deletions.
    private @Nullable Transaction snapshot;

    /// Null until the pass runs.
    private @Nullable JobPart job;

    private JobRecord begun = JobRecord.begun(0);
    private long rowsScanned;

    /// Prepares the passes that the stored checkpoint leaves to do. Needs a transaction of the
    /// session.
    ///
    /// @param progress takes the number of rows that are done, and throws if the build must stop
    static List<ConcurrentBuild> passes(
            SchemaManager schemas,
            TableDescriptor table,
            IndexDescriptor index,
            JobSession session,
            long rowsTotal,
            LongConsumer progress,
            Runnable awaitWriters) {
        IndexDescriptor records = IndexRecords.of(table, index);
        if (records == null) {
            return List.of(
                    new ConcurrentBuild(schemas, table, index, session, progress, awaitWriters));
        }
        TableDescriptor recorded = IndexRecords.asTable(table, index);
        ConcurrentBuild second =
                new ConcurrentBuild(
                        schemas,
                        recorded,
                        recorded.secondary().getFirst(),
                        session,
                        done -> progress.accept((rowsTotal + done) / 2),
                        awaitWriters);
        if (second.resumesAt(JobRecord.read(session.changes().transaction(), index.oid()))) {
            return List.of(second);
        }
        return List.of(
                new ConcurrentBuild(
                        schemas,
                        table,
                        records,
                        session,
                        done -> progress.accept(done / 2),
                        awaitWriters),
                second);
    }

    private ConcurrentBuild(
            SchemaManager schemas,
            TableDescriptor table,
            IndexDescriptor index,
            JobSession session,
            LongConsumer progress,
            Runnable awaitWriters) {
        this.schemas = schemas;
        this.session = session;
        this.progress = progress;
        this.awaitWriters = awaitWriters;
        indexOid = index.oid();
        backfill = new Backfill(session);
        boolean readsRecords = IndexRecords.areRecords(table.primary());
        mapping =
                readsRecords
                        ? RowMapping.ofIndexes(table, new BitSet(), _ -> {})
                        : backfill.mappingOf(table, index);
        plan =
                BuildPlan.ofIndexes(
                        mapping.target().table(),
                        readsRecords ? List.of() : session.generatedColumns(table));
        rows = new IndexedRows(mapping, index, backfill);
        repair = new EntryRepair(schemas, rows);
        callsRoutine =
                plan.conversion().generated().stream()
                        .anyMatch(column -> mayCallRoutine(column.value().expr()));
    }

    private static boolean mayCallRoutine(Expr value) {
        return Exprs.callsRoutine(value) || Exprs.any(value, Expr.DomainValue.class::isInstance);
    }

    /// Adds the missing entries, from the stored checkpoint on. Throws UNIQUE_VIOLATION for a duplicate.
    void run(JobPart part, long rowsTotal) {
        job = part;
        try {
            backfill.run(mapping, this, rowsTotal);
        } finally {
            releaseSnapshot();
        }
        if (rows.index().offers(Capability.NEAREST_SEARCH)) {
            part.enter("partitioning vectors");
            new VectorMaintenance(schemas, mapping.target().table(), rows.index()).finishBuild();
        }
    }

    @Override
    public BuildPlan plan() {
        return plan;
    }

    @Override
    public QuorateException duplicate(IndexDescriptor index, @Nullable Object[] row) {
        return backfill.duplicate(mapping.target().table(), index, row);
    }

    @Override
    public JobPart job() {
        return Check.present(job, "the pass runs");
    }

    @Override
    public Round beginRound() {
        releaseSnapshot();
        Transaction reader = schemas.beginOptimistic();
        snapshot = reader;
        begun = JobRecord.read(reader, indexOid);
        KeyRange range = mapping.sourceRange();
        boolean resumes = resumesAt(begun);
        rowsScanned = resumes ? begun.rowsDone() : 0;
        report();
        return new Round(reader, resumes ? begun.nextKey() : range.start());
    }

    /// Whether a checkpoint belongs to this pass, and not to the other or to the table before a
    /// rewrite.
    private boolean resumesAt(JobRecord checkpoint) {
        KeyRange range = mapping.sourceRange();
        return range.contains(checkpoint.nextKey()) || checkpoint.nextKey().equals(range.end());
    }

    /// Leaves the record alone if another node that runs the same job has changed it.
    @Override
    public void checkpoint(ByteSlice next) {
        Transaction transaction = schemas.beginOptimistic();
        try {
            if (JobRecord.read(transaction, indexOid).equals(begun)) {
                new JobRecord(begun.replaces(), next, rowsScanned, null)
                        .write(transaction, indexOid);
                transaction.commit(Timestamp.MAX);
            }
        } finally {
            transaction.rollback();
        }
        schemas.env().metrics().counter("quorate_sql_index_backfill_batches_total").increment();
    }

    /// A step that ran again would skip the row at which it failed, so the round starts over instead.
    @Override
    public void inSession(Runnable work) {
        boolean[] hasRun = {false};
        step(() -> {
            if (hasRun[0]) {
                throw SchemaPin.schemaChanged();
            }
            hasRun[0] = true;
            session.actAsOwnerOf(mapping.target().table().oid(), work);
            return true;
        });
    }

    @Override
    public void scanned(long count) {
        rowsScanned += count;
        report();
    }

    @Override
    public void repair(List<KeyValue> refused) {
        refused.forEach(entry -> repair.add(rows.rowKeyOf(entry.key(), entry.value())));
        for (report(); repair.rowsLeft() > 0; report()) {
            if (!step(repair::advance)) {
                awaitWriters.run();
            }
        }
    }

    /// Users' functions need a transaction of the session.
    private boolean step(Supplier<Boolean> work) {
        return callsRoutine ? session.commitStep(work) : work.get();
    }

    private void report() {
        Cancellation.check();
        progress.accept(Math.max(0, rowsScanned - repair.rowsLeft()));
    }

    private void releaseSnapshot() {
        if (snapshot != null) {
            snapshot.rollback();
            snapshot = null;
        }
    }
}
