package io.quorate.sql.query;

import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.RandomSource;
import io.quorate.common.error.QuorateException;
import io.quorate.common.metrics.Metrics;
import io.quorate.sql.access.RoleDirectory;
import io.quorate.sql.algebra.BoundStatement;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.bind.Binder;
import io.quorate.sql.bind.scope.BindContext;
import io.quorate.sql.bind.scope.OpenLiterals;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.SequencePosition;
import io.quorate.sql.catalog.part.StoredQuery;
import io.quorate.sql.catalog.statistics.ClusterActivity;
import io.quorate.sql.catalog.statistics.UsageTally;
import io.quorate.sql.catalog.statistics.UsageTotals;
import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.exec.Execution;
import io.quorate.sql.exec.runtime.ExecutionContext;
import io.quorate.sql.exec.runtime.IndexBackpressure;
import io.quorate.sql.exec.runtime.OnDemandLocks;
import io.quorate.sql.exec.spill.NodeMemory;
import io.quorate.sql.exec.spill.TemporaryFiles;
import io.quorate.sql.exec.spill.Workspace;
import io.quorate.sql.function.CallContext;
import io.quorate.sql.function.CatalogLookup;
import io.quorate.sql.function.LockCalls;
import io.quorate.sql.function.Signature;
import io.quorate.sql.function.resolve.Functions;
import io.quorate.sql.lock.model.LockListing;
import io.quorate.sql.optimize.Planner;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.plan.PhysicalPlan;
import io.quorate.sql.plan.explain.PlanPrinter;
import io.quorate.sql.row.LongValueWriter;
import io.quorate.sql.script.LoneNode;
import io.quorate.sql.script.MemoryDisk;
import io.quorate.sql.system.TestSchemas;
import io.quorate.sql.type.ObjectNames;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.encoding.TypeText;
import io.quorate.txn.internal.Transaction;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// One session over one transaction, answering in text.
final class TestDatabase {
    static final Functions FUNCTIONS = Functions.builtin();

    private final Transaction transaction = new LoneNode().begin();
    private final List<TableDescriptor> tables = new ArrayList<>();
    private final Planner planner = new Planner();
    private final TemporaryFiles files = new TemporaryFiles(new MemoryDisk(), new Metrics());
    private int hiddenRows;

    private static final Schema.SystemViews NO_VIEWS =
            new Schema.SystemViews() {
                @Override
                public @Nullable SystemView find(String schema, String name) {
                    return null;
                }

                @Override
                public Collection<SystemView> all() {
                    return List.of();
                }
            };

    /// A line of [TestTables].
    void define(String line) {
        tables.add(TestTables.parse(line, 1000 + 100L * tables.size()));
    }

    Schema schema() {
        return TestSchemas.of(1, tables, List.of(), NO_VIEWS);
    }

    BoundStatement bind(String sql) {
        return new Binder(FUNCTIONS)
                .bindWithPrivileges(
                        Parser.parseStatement(sql),
                        new BindContext(schema(), List.of("public"), SessionFormat.DEFAULT),
                        List.of(),
                        OpenLiterals.none())
                .statement();
    }

    /// As the query of a view, whose text no client sent.
    BoundStatement bindStored(String sql) {
        return new Binder(FUNCTIONS)
                .definitions(new BindContext(schema(), List.of(), SessionFormat.DEFAULT))
                .query(new StoredQuery(sql, List.of(), List.of()));
    }

    List<String> explain(String sql) {
        return PlanPrinter.text(
                        planner.plan(bind(sql)), PlanPrinter.Style.PLAIN, null, ObjectNames.NONE)
                .stream()
                // Plan scripts are about the optimizer, which estimates only the rows.
                .map(line -> line.replaceFirst("cost=\\S+ (rows=\\d+) width=\\d+", "$1"))
                .toList();
    }

    /// The names of the columns and the rows, the number of rows changed, or the error. Rows of a query
    /// without ORDER BY are sorted by their text.
    String run(String sql) {
        return run(sql, this::bind);
    }

    String run(String sql, Function<String, BoundStatement> binder) {
        try {
            return answer(sql, binder);
        } catch (QuorateException error) {
            transaction.restartStatement();
            return "ERROR "
                    + error.code().sqlState()
                    + ": "
                    + error.message()
                    + (error.detail() == null ? "" : "\nDETAIL: " + error.detail());
        }
    }

    private String answer(String sql, Function<String, BoundStatement> binder) {
        transaction.beginStatement();
        BoundStatement bound = binder.apply(sql);
        PhysicalPlan plan = planner.plan(bound);
        List<String> lines = new ArrayList<>();
        try (Execution execution = new CompiledPlan(plan).start(context())) {
            for (@Nullable Object[] row = execution.next(); row != null; row = execution.next()) {
                lines.add(text(row, plan.columns()));
            }
            if (!plan.returnsRows()) {
                return plan.kind() + " " + execution.affectedRows();
            }
        }
        if (!sql.toLowerCase(Locale.ROOT).contains("order by")) {
            Collections.sort(lines);
        }
        lines.addFirst(String.join("|", plan.columns().stream().map(OutputColumn::name).toList()));
        return String.join("\n", lines);
    }

    private static String text(@Nullable Object[] row, List<OutputColumn> columns) {
        List<String> values = new ArrayList<>();
        for (int i = 0; i < row.length; i++) {
            Object value = row[i];
            values.add(
                    value == null
                            ? "NULL"
                            : TypeText.encode(columns.get(i).type(), value, SessionFormat.DEFAULT));
        }
        return String.join("|", values);
    }

    private ExecutionContext context() {
        var idle =
                new ClusterActivity(List.of(), new LockListing(List.of(), List.of(), null, null));
        return new ExecutionContext(
                transaction.statement(),
                new Object[0],
                new TestCalls(),
                new SystemView.SystemContext(
                        schema(),
                        RoleDirectory.SUPERUSER,
                        schema(),
                        List::of,
                        List::of,
                        List::of,
                        List::of,
                        () -> idle,
                        () -> idle,
                        sequences ->
                                sequences.stream()
                                        .map(each -> new SequencePosition(each.first(), false))
                                        .toList(),
                        _ -> new UsageTotals(new UsageTally()),
                        () -> new UsageTotals(new UsageTally()),
                        () -> "",
                        0,
                        List::of,
                        () -> SessionFormat.DEFAULT,
                        0,
                        "",
                        _ -> {}),
                () -> hiddenRows++,
                new Workspace(NodeMemory.ofHeap(1), files, 64 << 20),
                null,
                null,
                null,
                null,
                OnDemandLocks.NONE,
                IndexBackpressure.NONE,
                null,
                new UsageTally(),
                VersionRange.SUPPORTED.oldest(),
                LongValueWriter.NEVER);
    }

    /// A session in which time stands still.
    private static final class TestCalls implements CallContext, CatalogLookup, RandomSource {
        private long seed = 1;

        @Override
        public long transactionMicros() {
            return 0;
        }

        @Override
        public long statementMicros() {
            return 0;
        }

        @Override
        public long clockMicros() {
            return 0;
        }

        @Override
        public Long transactionId(boolean onlyWriting) {
            return 1L;
        }

        @Override
        public void sleep(long micros) {}

        @Override
        public SessionFormat format() {
            return SessionFormat.DEFAULT;
        }

        @Override
        public RandomSource random() {
            return this;
        }

        @Override
        public @Nullable String setting(String name) {
            return null;
        }

        @Override
        public void changeSetting(String name, String value, boolean local) {
            throw new UnsupportedOperationException(name);
        }

        @Override
        public String currentDatabase() {
            return "quorate";
        }

        @Override
        public String currentUser() {
            return "quorate";
        }

        @Override
        public String sessionUser() {
            return "quorate";
        }

        @Override
        public List<String> searchPath(boolean implicit) {
            return List.of("public");
        }

        @Override
        public void sendNotification(String channel, String payload) {
            throw new UnsupportedOperationException();
        }

        @Override
        public @Nullable Object callRoutine(
                int oid, Signature signature, @Nullable Object[] arguments) {
            throw new UnsupportedOperationException("routines need a session");
        }

        @Override
        public LockCalls locks() {
            throw new UnsupportedOperationException();
        }

        @Override
        public List<String> listeningChannels() {
            throw new UnsupportedOperationException();
        }

        @Override
        public int backendPid() {
            return 1;
        }

        @Override
        public boolean cancelSession(int processId) {
            return false;
        }

        @Override
        public boolean endSession(int processId, long timeoutMillis) {
            return false;
        }

        @Override
        public CatalogLookup catalog() {
            return this;
        }

        @Override
        public io.quorate.sql.type.@Nullable SqlType typeByOid(int oid) {
            return null;
        }

        @Override
        public String currentSchema() {
            return "public";
        }

        @Override
        public long nextSequenceValue(long sequenceOid) {
            throw new UnsupportedOperationException("no sequences here");
        }

        @Override
        public long currentSequenceValue(long sequenceOid) {
            throw new UnsupportedOperationException("no sequences here");
        }

        @Override
        public void setSequenceValue(long sequenceOid, long value, boolean called) {
            throw new UnsupportedOperationException("no sequences here");
        }

        @Override
        public long lastSequenceValue() {
            throw new UnsupportedOperationException("no sequences here");
        }

        @Override
        public @Nullable Object describe(String function, @Nullable Object[] arguments) {
            return null;
        }

        @Override
        public long nextLong() {
            seed = seed * 6364136223846793005L + 1442695040888963407L;
            return seed;
        }

        @Override
        public int nextInt(int bound) {
            return Math.floorMod(nextLong() >>> 16, bound);
        }

        @Override
        public double nextDouble() {
            return (nextLong() >>> 11) * 0x1.0p-53;
        }

        @Override
        public void nextSecret(byte[] target) {
            throw new UnsupportedOperationException("no secrets here");
        }
    }
}
