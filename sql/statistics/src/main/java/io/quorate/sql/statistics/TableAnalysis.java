package io.quorate.sql.statistics;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.BoundStatement.Assignment;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.statistics.ColumnStatistics;
import io.quorate.sql.catalog.statistics.ColumnStatistics.Common;
import io.quorate.sql.catalog.statistics.TableStatistics;
import io.quorate.sql.catalog.statistics.TermStatistics;
import io.quorate.sql.exec.coprocessor.PureContext;
import io.quorate.sql.exec.coprocessor.SampleRun;
import io.quorate.sql.exec.expression.ExpressionCompiler;
import io.quorate.sql.exec.runtime.Evaluator;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.internal.job.Job;
import io.quorate.sql.inverted.OperatorClass;
import io.quorate.sql.plan.Fragment;
import io.quorate.sql.plan.Pushdown;
import io.quorate.sql.row.ColumnSource;
import io.quorate.sql.row.IndexTerms;
import io.quorate.sql.row.Keys;
import io.quorate.sql.row.TableRows;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.ValueSize;
import io.quorate.sql.type.encoding.ValueEncoding;
import io.quorate.sql.type.value.Datums;
import io.quorate.txn.internal.Transaction;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds out what the planner wants to know of a table.
///
/// The regions count the rows that [TableSampler] reads, and put every value into a sketch that tells, within a few per
/// cent, how many different ones there are. Which of them are common, and how the others are spread, is read off a
/// sample of the rows.
final class TableAnalysis {

    private static final Logger log = LoggerFactory.getLogger(TableAnalysis.class);

    private static final int COMMON_MAX = 20;

    /// A value is common if so many times as many rows have it as average.
    private static final double COMMON_FACTOR = 1.25;

    private static final int PARTS = 40;

    /// Longer values stand in no statistics.
    private static final int VALUE_BYTES_MAX = 1_024;

    /// The terms of longer values are not counted.
    private static final int DOCUMENT_BYTES_MAX = SampleRun.VALUE_BYTES_MAX;

    private final Env env;
    private final TableDescriptor table;
    private final List<ColumnDescriptor> columns;
    private final Fragment fragment;

    private final TableSample sampled;
    private final ByteWriter bytes = new ByteWriter(64);
    private List<@Nullable Object[]> sample = List.of();

    private TableAnalysis(
            Env env,
            TableDescriptor table,
            TableSampler sampler,
            Job job,
            Transaction transaction) {
        this.env = env;
        this.table = table;
        this.columns = table.visibleColumns();
        TableRows rows = new TableRows(table);
        List<ColumnSource> sources = new ArrayList<>();
        int keyColumns = 0;
        for (int i = 0; i < columns.size(); i++) {
            ColumnSource source = rows.sourceOf(i);
            sources.add(known(source));
            if (source instanceof ColumnSource.Key key) {
                keyColumns = Math.max(keyColumns, key.position() + 1);
            }
        }
        List<SqlType> keyTypes =
                rows.keyTypes(keyColumns).stream()
                        .map(type -> type.kind() == TypeKind.ENUM ? SqlType.INT8 : type)
                        .toList();
        long seed = env.random().nextLong();
        fragment =
                new Fragment(
                        keyTypes,
                        sources,
                        List.of(),
                        new Fragment.Output.Sample(seed, Long.MAX_VALUE));
        sampled = sampler.sample(job, fragment, Keys.ofIndex(table, table.primary()), transaction);
    }

    /// With a type that regions know in the place of one of a user's: labels of enums are numbers, and all other
    /// values can be taken as bytes.
    private static ColumnSource known(ColumnSource source) {
        SqlType type = source.type();
        SqlType known =
                type.kind() == TypeKind.ENUM
                        ? SqlType.INT8
                        : Pushdown.isPortable(type) && !isBulky(type) ? type : SqlType.BYTEA;
        return switch (source) {
            case ColumnSource.Derived _ ->
                    throw Check.unreachable("a stored table has no system column");
            case ColumnSource.Key key ->
                    new ColumnSource.Key(key.position(), known == SqlType.INT8 ? known : type);
            case ColumnSource.Stored stored ->
                    new ColumnSource.Stored(stored.columnId(), known, stored.missing());
        };
    }

    /// Whether values are often long, or many times larger once decoded. Long ones are then never decoded.
    private static boolean isBulky(SqlType type) {
        return type.kind() == TypeKind.JSON
                || type.kind() == TypeKind.JSONB
                || type.kind() == TypeKind.ARRAY;
    }

    /// @param hidden binds the values of the table's hidden columns
    static TableStatistics of(
            Env env,
            TableDescriptor table,
            Supplier<List<Assignment>> hidden,
            TableSampler sampler,
            Job job,
            Transaction transaction) {
        TableAnalysis analysis = new TableAnalysis(env, table, sampler, job, transaction);
        job.report(StatisticsKeeper.COMPUTING, job.progress().done(), job.progress().total());
        return analysis.result(hidden);
    }

    private TableStatistics result(Supplier<List<Assignment>> hidden) {
        sample = sampled.read().rows();
        List<ColumnStatistics> found = new ArrayList<>();
        for (int i = 0; i < columns.size(); i++) {
            Cancellation.check();
            found.add(column(i));
        }
        for (IndexDescriptor index : table.secondary()) {
            Expr predicate =
                    index.isPartial()
                            ? valueAt(table.positionOf(index.predicateId()), hidden)
                            : null;
            try {
                if (predicate != null) {
                    found.add(predicate(index.predicateId(), predicate));
                }
            } catch (QuorateException e) {
                // The predicate may need a session, for example for its time zone.
                Cancellation.check();
                log.info(
                        "an index gets no row estimate index={} why={}", index.name(), e.message());
            }
        }
        return new TableStatistics(
                sampled.tableRows(), env.clock().wallMillis(), found, terms(hidden));
    }

    /// Returns the statistics of a partial index's predicate, whose one common value is TRUE.
    private ColumnStatistics predicate(int columnId, Expr predicate) {
        Evaluator evaluator = ExpressionCompiler.evaluatorOf(predicate);
        Frame frame = Frame.ofExpressions(PureContext.INSTANCE);
        BitSet inputs = Exprs.slots(predicate);
        int matches = 0;
        int evaluated = 0;
        for (@Nullable Object[] sampledRow : sample) {
            Cancellation.step();
            @Nullable Object[] row = decoded(sampledRow, inputs);
            if (row != null) {
                evaluated++;
                matches += Boolean.TRUE.equals(evaluator.evaluate(frame, row)) ? 1 : 0;
            }
        }
        double share = matches == 0 ? 0 : (double) matches / evaluated;
        return new ColumnStatistics(columnId, 0, 2, 1, List.of(new Common(true, share)), List.of());
    }

    private List<TermStatistics> terms(Supplier<List<Assignment>> hidden) {
        List<TermStatistics> found = new ArrayList<>();
        Set<Map.Entry<Integer, String>> seen = new HashSet<>();
        for (IndexDescriptor index : table.indexes()) {
            List<OperatorClass> classes = IndexTerms.classesOf(index);
            for (int i = 0; i < classes.size(); i++) {
                int position = table.positionOf(index.columnIds().get(i));
                Expr value =
                        seen.add(Map.entry(position, classes.get(i).name()))
                                ? valueAt(position, hidden)
                                : null;
                TermStatistics terms =
                        value == null
                                ? null
                                : count(
                                        new TermAnalysis(
                                                table.columns().get(position),
                                                classes.get(i),
                                                value));
                if (terms != null) {
                    found.add(terms);
                }
            }
        }
        return found;
    }

    /// Null for an index expression that needs a session.
    private @Nullable Expr valueAt(int position, Supplier<List<Assignment>> hidden) {
        ColumnDescriptor column = table.columns().get(position);
        if (!column.isHidden()) {
            return new Expr.ColumnRef(position, column.type());
        }
        return hidden.get().stream()
                .filter(each -> each.position() == position && !Exprs.callsRoutine(each.value()))
                .map(Assignment::value)
                .findFirst()
                .orElse(null);
    }

    private @Nullable TermStatistics count(TermAnalysis terms) {
        for (int i = 0; i < sample.size() && !terms.isFull(); i++) {
            Cancellation.step();
            @Nullable Object[] row = decoded(sample.get(i), terms.inputs());
            if (row != null) {
                terms.add(row);
            }
        }
        return terms.result((double) sampled.tableRows());
    }

    /// Some columns of a sampled row; null if one is too long.
    private @Nullable Object @Nullable [] decoded(@Nullable Object[] sampledRow, BitSet positions) {
        @Nullable Object[] row = new Object[table.columns().size()];
        for (int position : positions.stream().toArray()) {
            Object value = sampledRow[position];
            if (value != null && ValueSize.estimate(value) > DOCUMENT_BYTES_MAX) {
                return null;
            }
            row[position] =
                    fragment.columns().get(position).type() == SqlType.BYTEA
                                    && value instanceof ByteSlice stored
                            ? ValueEncoding.decode(columns.get(position).type(), stored)
                            : value;
        }
        return row;
    }

    private ColumnStatistics column(int position) {
        ColumnDescriptor column = columns.get(position);
        SqlType type = column.type();
        List<Object> values = new ArrayList<>();
        long width = 0;
        for (@Nullable Object[] row : sample) {
            Object value = row[position];
            if (value != null) {
                ByteSlice stored =
                        fragment.columns().get(position).type() == SqlType.BYTEA
                                ? (ByteSlice) value
                                : null;
                int valueBytes = stored != null ? stored.length() : width(type, value);
                width += valueBytes;
                if (valueBytes <= VALUE_BYTES_MAX) {
                    values.add(stored != null ? ValueEncoding.decode(type, stored) : value);
                }
            }
        }
        long present = sample.stream().filter(row -> row[position] != null).count();
        double nullShare = sample.isEmpty() ? 0 : 1 - (double) present / sample.size();
        int average = present == 0 ? 0 : (int) (width / present);
        if (!Datums.isComparable(type) || values.isEmpty()) {
            return new ColumnStatistics(column.id(), nullShare, 0, average, List.of(), List.of());
        }
        values.sort((left, right) -> {
            Cancellation.step();
            return Datums.compare(type, left, right);
        });
        List<Run> runs = runs(type, values);
        boolean isWhole = sampled.tableRows() == sample.size() && values.size() == present;
        double distinct = isWhole ? runs.size() : Math.max(1, sampled.distinct(position));
        List<Run> common = common(runs, present);
        List<Common> shares = new ArrayList<>();
        for (Run run : common) {
            shares.add(new Common(run.value(), (double) run.count() / sample.size()));
        }
        List<Object> others = new ArrayList<>(values.size());
        for (Run run : runs) {
            if (!common.contains(run)) {
                for (int i = 0; i < run.count(); i++) {
                    others.add(run.value());
                }
            }
        }
        return new ColumnStatistics(
                column.id(), nullShare, distinct, average, shares, bounds(others));
    }

    private int width(SqlType type, Object value) {
        bytes.clear();
        ValueEncoding.encode(type, value, bytes);
        return bytes.length();
    }

    /// Equal values in a row.
    private record Run(Object value, int count) {}

    private static List<Run> runs(SqlType type, List<Object> sorted) {
        List<Run> runs = new ArrayList<>();
        int start = 0;
        for (int i = 1; i <= sorted.size(); i++) {
            if (i == sorted.size() || !Datums.equal(type, sorted.get(start), sorted.get(i))) {
                runs.add(new Run(sorted.get(start), i - start));
                start = i;
            }
        }
        return runs;
    }

    /// Those that are met clearly more often than the average value; all, if there are few.
    private static List<Run> common(List<Run> runs, long present) {
        List<Run> often = new ArrayList<>(runs);
        if (runs.size() > COMMON_MAX) {
            double average = (double) present / runs.size();
            often.removeIf(run -> run.count() < 2 || run.count() < COMMON_FACTOR * average);
        }
        often.sort((left, right) -> Integer.compare(right.count(), left.count()));
        return List.copyOf(often.subList(0, Math.min(COMMON_MAX, often.size())));
    }

    private static List<Object> bounds(List<Object> sorted) {
        if (sorted.size() < 2) {
            return List.of();
        }
        int parts = Math.min(PARTS, sorted.size() - 1);
        List<Object> bounds = new ArrayList<>(parts + 1);
        for (int i = 0; i <= parts; i++) {
            bounds.add(sorted.get((int) ((long) i * (sorted.size() - 1) / parts)));
        }
        return bounds;
    }
}
