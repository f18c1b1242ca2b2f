package io.quorate.sql.ddl.backfill;

import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.ErrorObject;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.backfill.BuildOwner;
import io.quorate.sql.backfill.BuildPlan;
import io.quorate.sql.backfill.RowMapping;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.AccessMethod.Capability;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.statistics.TableStatistics;
import io.quorate.sql.catalog.statistics.UsageCounter;
import io.quorate.sql.changelog.CapturedChanges;
import io.quorate.sql.changelog.TableCapture;
import io.quorate.sql.ddl.schema.BuildSession;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.ddl.vector.VectorMaintenance;
import io.quorate.sql.exclusion.Conflict;
import io.quorate.sql.exclusion.ExclusionIndex;
import io.quorate.sql.exec.Execution;
import io.quorate.sql.exec.load.KeySink;
import io.quorate.sql.exec.load.TableLoad;
import io.quorate.sql.exec.spill.Workspace;
import io.quorate.sql.internal.job.JobSpec;
import io.quorate.sql.internal.job.LoadJob;
import io.quorate.sql.row.IndexRecords;
import io.quorate.sql.row.Keys;
import io.quorate.sql.row.LongValueReader;
import io.quorate.sql.row.TableRows;
import io.quorate.sql.stored.Deparser;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.encoding.TypeText;
import io.quorate.txn.internal.Transaction;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Writes the entries of a new index, or the rows of a table under a new primary index, while nobody
/// else writes to the table. The entries lie under an index number that no schema knows yet, so they
/// can be committed in pages: a failure leaves keys that nobody will ever read.
public final class Backfill {
    private final BuildSession session;
    private final long role;

    private final SchemaTransaction changes;
    private final Schema schema;
    private final SessionFormat format;
    private final List<String> searchPath;
    private final Workspace workspace;
    private final CapturedChanges captured;

    /// Reads with the session's transaction, which sees the rows of its own writing, too.
    public Backfill(BuildSession session) {
        this.session = session;
        role = session.principal().oid();
        changes = session.changes();
        schema = changes.known();
        format = session.format();
        searchPath = session.searchPath();
        workspace = session.workspace();
        captured = session.captured();
    }

    /// Whether a table that nobody else writes to has a row. Cheaper than planning a query over it.
    public static boolean hasRows(TableDescriptor table, SchemaTransaction changes) {
        KeyRange range = Keys.ofIndex(table, table.primary());
        try (Transaction.RowCursor cursor =
                changes.transaction().statement().scan(range, false, 1)) {
            return cursor.next() != null;
        }
    }

    /// Hands each row of a table to a check.
    public static void forEachRow(
            TableDescriptor table, SchemaTransaction changes, Consumer<@Nullable Object[]> check) {
        TableRows rows = new TableRows(table);
        LongValueReader longValues = LongValueReader.of(changes.transaction().statement());
        try (Transaction.RowCursor cursor =
                changes.transaction()
                        .statement()
                        .scan(Keys.ofIndex(table, table.primary()), false, 0)) {
            for (KeyValue row = cursor.next(); row != null; row = cursor.next()) {
                Cancellation.step();
                check.accept(rows.decode(row.key(), row.value(), longValues));
            }
        }
    }

    /// Throws 23P01 if the entries that were written for an exclusion constraint violate it.
    public static void checkExclusion(
            TableDescriptor table, IndexDescriptor index, BuildSession session) {
        SchemaTransaction changes = session.changes();
        Conflict conflict =
                new ExclusionIndex(new TableRows(table), index)
                        .findConflict(changes.transaction().statement());
        if (conflict != null) {
            throw conflict.ofExistingRows(
                    new Conflict.Display(
                            changes.transaction().statement(),
                            session.hiddenColumns(table),
                            changes.known(),
                            session.format()));
        }
    }

    /// By the table's statistics; 0 without any.
    public static long estimateRows(TableDescriptor table) {
        TableStatistics statistics = table.statistics();
        return statistics == null ? 0 : (long) statistics.rows();
    }

    /// Returns an index that is about to be built, with [records][IndexRecords] if it needs them.
    public static IndexDescriptor recorded(IndexDescriptor index, TableDescriptor table) {
        return IndexRecords.withRecorded(index, IndexRecords.isComputed(table, index));
    }

    /// Enters every row of `table` into `index`.
    ///
    /// @param table has the index, or one over the same expressions
    public void index(TableDescriptor table, IndexDescriptor index) {
        RowMapping mapping = mappingOf(table, index);
        Supplier<@Nullable BuildPlan> plan =
                () ->
                        BuildPlan.ofIndexes(
                                mapping.target().table(), session.generatedColumns(table));
        session.actAsOwnerOf(table.oid(), () -> runExclusive(changes.transaction(), mapping, plan));
        // With a kept snapshot the entries are uncommitted, and are partitioned in the background
        // later.
        if (index.offers(Capability.NEAREST_SEARCH)
                && !changes.keepsSnapshot()
                && !Schema.isTemporary(table.schema())) {
            new VectorMaintenance(changes.loads().manager(), table, index).finishBuild();
        }
    }

    /// Computes the entries of an index in the session.
    ///
    /// @param table as for [#index]
    public RowMapping mappingOf(TableDescriptor table, IndexDescriptor index) {
        TableDescriptor target = table.withSecondary(List.of(index));
        return table.columns().stream()
                        .anyMatch(column -> column.isHidden() && index.isAbout(column.id()))
                ? RowMapping.ofIndexes(target, null, session.hiddenColumns(table))
                : RowMapping.ofIndexes(target, new BitSet(), _ -> {});
    }

    /// Runs a build that belongs to the session's transaction.
    ///
    /// @param plan as [BuildOwner#plan]
    void runExclusive(Transaction reader, RowMapping mapping, Supplier<@Nullable BuildPlan> plan) {
        changes.loads().place(mapping.target().table());
        TableDescriptor source = mapping.source().table();
        BuildOwner owner =
                new BuildOwner.Exclusive() {
                    // Tasks miss uncommitted rows, and a kept snapshot would miss their pages.
                    @Override
                    public @Nullable BuildPlan plan() {
                        return changes.keepsSnapshot()
                                        || Schema.isTemporary(source.schema())
                                        || reader.hasTouched(mapping.sourceRange())
                                ? null
                                : plan.get();
                    }

                    @Override
                    public QuorateException duplicate(
                            IndexDescriptor index, @Nullable Object[] row) {
                        return Backfill.this.duplicate(mapping.target().table(), index, row);
                    }

                    @Override
                    public JobSpec spec() {
                        TableDescriptor table = mapping.target().table();
                        String name = table.schema() + "." + table.name();
                        return new JobSpec(
                                mapping.isRewrite()
                                        ? JobSpec.Kind.TABLE_REWRITE
                                        : JobSpec.Kind.INDEX_BUILD,
                                mapping.isRewrite()
                                        ? name
                                        : table.secondary().getFirst().name() + " on " + name,
                                schema.database().oid(),
                                role);
                    }

                    @Override
                    public Transaction reader() {
                        return reader;
                    }

                    @Override
                    public KeySink newSink(Workspace memory) {
                        return changes.loads().newSink(memory);
                    }
                };
        run(mapping, owner, estimateRows(source));
    }

    /// Runs a build under the session's limits.
    public void run(RowMapping mapping, BuildOwner owner, long rowsTotal) {
        session.builds().run(mapping, owner, workspace, rowsTotal);
    }

    /// Writes the rows of a query into an empty table, as a job if they are many. Returns their number.
    ///
    /// @param query starts it. No statement begins after that, so its stable functions read its snapshot
    public long fillFromQuery(TableDescriptor table, Supplier<Execution> query) {
        Consumer<@Nullable Object[]> hiddenColumns = session.hiddenColumns(table);
        try (Execution rows = query.get()) {
            return fill(table, rows::next, hiddenColumns, rows.estimatedRows());
        }
    }

    /// As [#fillFromQuery], for a materialized view, whose query runs as its owner.
    public long fillView(TableDescriptor view) {
        long[] rows = new long[1];
        session.actAsOwnerOf(
                view.oid(), () -> rows[0] = fillFromQuery(view, () -> session.rowsOf(view)));
        return rows[0];
    }

    /// As [#fillFromQuery], for rows that another transaction reads.
    public long fill(TableDescriptor table, Supplier<@Nullable Object @Nullable []> source) {
        return fill(table, source, session.hiddenColumns(table), 0);
    }

    /// @param rowsTotal an estimate; 0 if unknown
    private long fill(
            TableDescriptor table,
            Supplier<@Nullable Object @Nullable []> source,
            Consumer<@Nullable Object[]> hiddenColumns,
            long rowsTotal) {
        Filling filling =
                new Filling(
                        table, source, hiddenColumns, captured.of(table, schema, format::names));
        LoadJob job =
                session.jobs()
                        .load(
                                () ->
                                        new JobSpec(
                                                JobSpec.Kind.LOAD,
                                                table.schema() + "." + table.name(),
                                                schema.databaseOid(),
                                                session.principal().oid()),
                                Schema.isTemporary(table.schema())
                                        ? null
                                        : Keys.ofIndex(table, table.primary()).start(),
                                rowsTotal);
        while (!filling.isDone) {
            job.step(() -> filling.add(Filling.STEP_BYTES));
            job.report(filling.rows, filling.load.rowBytes());
        }
        job.finish(filling.load::finish);
        session.usage().add(UsageCounter.Kind.INSERTS.of(table.oid()), filling.rows);
        return filling.rows;
    }

    /// Writes rows of the visible columns into an empty table, with their index entries. Returns their number.
    ///
    /// @param hiddenColumns sets in a row what its indexes are about
    /// @param capture logs the rows for replication slots; null for rows that are not new to them
    public long load(
            TableDescriptor table,
            Supplier<@Nullable Object @Nullable []> source,
            Consumer<@Nullable Object[]> hiddenColumns,
            @Nullable TableCapture capture) {
        Filling filling = new Filling(table, source, hiddenColumns, capture);
        filling.add(Long.MAX_VALUE);
        filling.load.finish();
        return filling.rows;
    }

    /// Moves rows from a source into a load.
    private final class Filling {
        private static final long STEP_BYTES = 256 << 10;

        private final TableLoad load;
        private final long writer = session.writerId();
        private final int columns;
        private final Supplier<@Nullable Object @Nullable []> source;
        private final Consumer<@Nullable Object[]> hiddenColumns;
        private final @Nullable TableCapture capture;
        private long rows;
        private boolean isDone;

        Filling(
                TableDescriptor table,
                Supplier<@Nullable Object @Nullable []> source,
                Consumer<@Nullable Object[]> hiddenColumns,
                @Nullable TableCapture capture) {
            this.source = source;
            this.hiddenColumns = hiddenColumns;
            this.capture = capture;
            load = newLoad(new TableRows(table), table.secondary());
            columns = table.columns().size();
        }

        /// Adds about so many bytes of rows, or the rest.
        void add(long bytes) {
            for (long before = load.rowBytes(); load.rowBytes() - before < bytes; rows++) {
                @Nullable Object[] next = source.get();
                if (next == null) {
                    isDone = true;
                    return;
                }
                @Nullable Object[] row = Arrays.copyOf(next, columns);
                hiddenColumns.accept(row);
                load.add(load.newKey(row), row, writer, TableLoad.NO_LINE);
                if (capture != null) {
                    capture.inserted(row);
                }
                load.endRow();
            }
        }
    }

    private TableLoad newLoad(TableRows rows, List<IndexDescriptor> indexes) {
        return changes.loads()
                .newLoad(
                        rows,
                        indexes,
                        workspace,
                        (index, row, _) -> duplicate(rows.table(), index, row));
    }

    public QuorateException duplicate(
            TableDescriptor table, IndexDescriptor index, @Nullable Object[] row) {
        StringBuilder names = new StringBuilder();
        StringBuilder values = new StringBuilder();
        for (int position : table.positionsOf(index)) {
            Object value = row[position];
            names.append(names.isEmpty() ? "" : ", ")
                    .append(
                            Deparser.label(
                                    table.columns().get(position),
                                    table,
                                    schema,
                                    searchPath,
                                    format));
            values.append(values.isEmpty() ? "" : ", ")
                    .append(
                            value == null
                                    ? "null"
                                    : TypeText.encode(
                                            table.columns().get(position).type(), value, format));
        }
        return new QuorateException(
                        ErrorCode.UNIQUE_VIOLATION,
                        "could not create unique index \"" + index.name() + "\"")
                .withDetail("Key (" + names + ")=(" + values + ") is duplicated.")
                .withObject(ErrorObject.ofConstraint(table.schema(), table.name(), index.name()));
    }
}
