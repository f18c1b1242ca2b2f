package io.quorate.sql.session.copy;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.QuorateException;
import io.quorate.common.error.Restart;
import io.quorate.sql.api.CopyInSink;
import io.quorate.sql.api.Session;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.dialect.Difference;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.exec.Execution;
import io.quorate.sql.exec.RepeatedInsert;
import io.quorate.sql.exec.constraint.DuplicateKey;
import io.quorate.sql.exec.load.TableLoad;
import io.quorate.sql.exec.runtime.ExecutionContext;
import io.quorate.sql.internal.job.JobSpec;
import io.quorate.sql.internal.job.Jobs;
import io.quorate.sql.internal.job.LoadJob;
import io.quorate.sql.row.Keys;
import io.quorate.sql.row.TableRows;
import io.quorate.sql.session.runner.StatementContext;
import io.quorate.sql.session.state.SessionScope;
import io.quorate.sql.session.transaction.SessionTransaction;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.encoding.TypeBinary;
import io.quorate.sql.type.encoding.TypeText;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// COPY FROM STDIN.
final class CopyIn implements CopyInSink {
    /// So many rows are checked against unique indexes at once.
    private static final int ROWS_PER_LOCK = 1000;

    private final SessionScope session;
    private final TableDescriptor table;
    private final List<ColumnDescriptor> columns;
    private final Schema schema;

    /// A view's rows count whatever its trigger returns.
    private final boolean isView;

    private final RepeatedInsert insert;
    private final @Nullable CompiledPlan filter;

    /// The current row, as the parameters of `context`.
    private final @Nullable Object[] values;

    private final Supplier<Admitted> readmission;
    private StatementContext statement;
    private ExecutionContext context;

    /// Null if the rows go into the transaction.
    private final @Nullable TableLoad load;

    /// Commits a COPY that stands alone, so that an error comes instead of the number of rows.
    private final Runnable onEnd;

    /// Removes from an error the values that the role may not read.
    private final UnaryOperator<QuorateException> visible;

    private final CopyOptions options;
    private final CopyReader decoder;
    private final SessionFormat format;
    private final LoadJob job;
    private long rows;
    private long bytes;

    /// The relation that COPY names, the table that holds its rows, and the columns of the input.
    record Target(Relation named, TableDescriptor table, List<ColumnDescriptor> columns) {
        List<String> names() {
            return columns.stream().map(ColumnDescriptor::name).toList();
        }

        List<@Nullable SqlType> types() {
            List<@Nullable SqlType> types = new ArrayList<>();
            columns.forEach(column -> types.add(column.type()));
            return types;
        }
    }

    record Admitted(StatementContext statement, CompiledPlan plan) {}

    /// @param plan inserts one row, whose values are its parameters
    /// @param filter returns a row for one that is wanted; null without WHERE
    /// @param readmission plans the insert again, after a partition has changed
    CopyIn(
            SessionScope session,
            Jobs jobs,
            StatementContext statement,
            Target target,
            CopyOptions options,
            CompiledPlan plan,
            @Nullable CompiledPlan filter,
            Supplier<Admitted> readmission,
            Runnable onEnd,
            UnaryOperator<QuorateException> visible) {
        this.visible = visible;
        this.session = session;
        this.statement = statement;
        this.readmission = readmission;
        this.options = options;
        this.filter = filter;
        this.onEnd = onEnd;
        table = target.table();
        isView = target.named() instanceof ViewDescriptor;
        columns = target.columns();
        schema = statement.schema();
        format = session.format();
        insert = new RepeatedInsert(plan, session.transactions().deferred());
        values = new Object[columns.size()];
        context = begin(statement, values);
        load = mayLoad(session.transactions(), table.withoutDefaultsOf(columns)) ? newLoad() : null;
        job =
                jobs.load(
                        () ->
                                new JobSpec(
                                        JobSpec.Kind.LOAD,
                                        table.schema() + "." + table.name(),
                                        schema.databaseOid(),
                                        session.principal().oid()),
                        load == null ? null : Keys.ofIndex(table, table.primary()).start(),
                        0);
        context.workspace().onClose(job::abort);
        decoder =
                options.binary()
                        ? new BinaryCopyDecoder(columns.size(), this::binaryRow)
                        : new CopyDecoder(
                                        options,
                                        table.name(),
                                        target.names(),
                                        schema.has(Difference.CSV_WITHOUT_END_MARKER),
                                        this::textRow)
                                .withLongLines(() ->
                                        new LongLine(options, columns, format, this::decodedRow));
    }

    private static ExecutionContext begin(StatementContext statement, @Nullable Object[] values) {
        statement.transaction().statement().constraints().beginBlindInserts();
        return statement.execution(values);
    }

    /// A rollback to a savepoint could not take back the rows of a bulk load.
    private static boolean mayLoad(SessionTransaction transactions, TableDescriptor table) {
        return transactions.savepoints().count() == 0
                && !transactions.block().isInRoutine()
                && transactions.active().allowsLoadInto(table);
    }

    private TableLoad newLoad() {
        List<IndexDescriptor> indexes =
                table.secondary().stream()
                        .filter(index -> index.state() != IndexDescriptor.State.DELETE_ONLY)
                        .toList();
        return session.transactions()
                .starter()
                .changes()
                .loads()
                .newLoad(new TableRows(table), indexes, context.workspace(), this::duplicate);
    }

    private QuorateException duplicate(IndexDescriptor index, @Nullable Object[] row, long line) {
        QuorateException error = DuplicateKey.error(table, index, row, format, schema);
        return line == TableLoad.NO_LINE ? error : error.withContext(line(line));
    }

    @Override
    public int columnCount() {
        return columns.size();
    }

    @Override
    public boolean binary() {
        return options.binary();
    }

    @Override
    public void data(ByteSlice piece) {
        Runnable resumeAgeLimit = statement.transaction().suspendAgeLimit();
        try {
            job.step(() -> decoder.data(piece));
            bytes += piece.length();
            job.report(rows, bytes);
        } catch (QuorateException error) {
            throw visible.apply(error);
        } finally {
            resumeAgeLimit.run();
        }
    }

    @Override
    public String finish() {
        Runnable resumeAgeLimit = statement.transaction().suspendAgeLimit();
        try {
            job.finish(this::finishRows);
            onEnd.run();
            return "COPY " + rows;
        } catch (QuorateException error) {
            throw visible.apply(error);
        } finally {
            resumeAgeLimit.run();
        }
    }

    private void finishRows() {
        decoder.finish();
        String warning = decoder instanceof CopyDecoder text ? text.warning() : null;
        if (warning != null) {
            session.notice(new Session.Notice("WARNING", "01000", warning, null, null));
        }
        insert.finish(context);
        context.transaction().statement().checkWrites();
        if (load != null) {
            load.finish();
        }
    }

    @Override
    public void abort(String reason) {
        // The session fails the transaction, which takes the rows back.
        job.abort();
    }

    private void textRow(List<@Nullable String> fields) {
        for (int i = 0; i < values.length; i++) {
            values[i] = decoded(columns.get(i), fields.get(i));
        }
        row();
    }

    private void decodedRow(@Nullable Object[] decoded) {
        System.arraycopy(decoded, 0, values, 0, values.length);
        row();
        // The next long line is counted without this one.
        Arrays.fill(values, null);
    }

    private void binaryRow(List<@Nullable ByteSlice> fields) {
        for (int i = 0; i < values.length; i++) {
            ByteSlice field = fields.get(i);
            try {
                values[i] =
                        field == null
                                ? null
                                : TypeBinary.decode(columns.get(i).type(), field, format);
            } catch (QuorateException error) {
                throw error.withContext(line() + ", column " + columns.get(i).name());
            }
        }
        row();
    }

    private void row() {
        Cancellation.step();
        try {
            if (!isWanted()) {
                return;
            }
            if (load == null) {
                if (!insertRow() && !isView) {
                    return;
                }
            } else {
                insert.load(context, load, decoder.lineNumber());
            }
        } catch (QuorateException error) {
            // A text decoder adds the line itself.
            throw options.binary() ? CopyDecoder.located(error, line()) : error;
        }
        rows++;
        try {
            if (load != null) {
                load.endRow();
            } else if (rows % ROWS_PER_LOCK == 0) {
                context.transaction().statement().checkWrites();
                insert.endBatch(context);
            }
        } catch (QuorateException error) {
            // Any row of the batch may be the cause.
            throw error.withContext(
                    "COPY " + table.name() + ", up to line " + decoder.lineNumber());
        }
    }

    /// The earlier rows cannot be read again, so the COPY goes on under a new plan where another statement would restart.
    private boolean insertRow() {
        while (true) {
            try {
                return insert.row(context);
            } catch (QuorateException error) {
                if (Restart.of(error) != Restart.STALE_PARTITION) {
                    throw error;
                }
            }
            context.transaction().statement().checkWrites();
            insert.endBatch(context);
            Admitted again = readmission.get();
            statement = again.statement();
            context = begin(statement, values);
            insert.continueWith(again.plan());
        }
    }

    private boolean isWanted() {
        if (filter == null) {
            return true;
        }
        try (Execution execution = filter.start(context)) {
            return execution.next() != null;
        }
    }

    private @Nullable Object decoded(ColumnDescriptor column, @Nullable String field) {
        if (field == null) {
            return null;
        }
        try {
            return TypeText.decode(column.type(), field, format);
        } catch (QuorateException error) {
            throw error.withContext(
                    line() + ", column " + column.name() + ": " + CopyDecoder.excerpt(field));
        }
    }

    private String line() {
        return line(decoder.lineNumber());
    }

    private String line(long number) {
        return "COPY " + table.name() + ", line " + number;
    }
}
