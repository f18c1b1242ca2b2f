package io.quorate.sql.history;

import io.quorate.common.broadcast.Broadcast;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.memory.StatementMemory;
import io.quorate.sql.access.Principal;
import io.quorate.sql.access.RoleDirectory;
import io.quorate.sql.internal.NodeHistory.CpuStep;
import io.quorate.sql.internal.NodeHistory.StorageStep;
import io.quorate.sql.type.HistoryColumns;
import io.quorate.sql.type.RowTypes.Field;
import io.quorate.sql.type.TypedDatum;
import io.quorate.sql.type.datetime.Interval;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The `quorate_…_history` functions, which gather a period from all nodes.
///
/// @param warnings takes a message for each node whose history is missing
public record HistoryFunctions(
        Env env, List<NodeId> nodes, Principal reader, Consumer<String> warnings) {
    public static final String ERASE = "quorate_erase_history";

    private static final Map<String, Series> SERIES =
            Map.of(
                    "quorate_metric_history", Series.METRICS,
                    "quorate_statement_history", Series.STATEMENTS,
                    "quorate_slow_statement_history", Series.SLOW_STATEMENTS,
                    "quorate_table_history", Series.TABLES,
                    "quorate_contention_history", Series.CONTENTION,
                    "quorate_key_range_history", Series.KEY_RANGES);

    /// A period ends this long after the present at the latest, which allows for clocks that are ahead.
    private static final long AHEAD_MILLIS = 60_000;

    private static final long KEPT_MILLIS =
            (HistoryFiles.KEPT_HOURS + 1) * HistoryFiles.HOUR_MILLIS;

    /// The heap that a byte of a reply takes when it is decoded and added up.
    private static final int HEAP_PER_BYTE = 8;

    public static boolean answers(String function) {
        return SERIES.containsKey(function);
    }

    /// @param arguments the start and the end of the period, and optionally the length of a step
    public Iterator<List<TypedDatum>> call(String function, @Nullable Object[] arguments) {
        HistoryQuery query =
                queryOf(Check.present(SERIES.get(function), "it is a history function"), arguments);
        List<Step> steps =
                query.sinceMillis() < query.untilMillis()
                        ? gather(env, nodes, query, warnings)
                        : List.of();
        return switch (query.series()) {
            case METRICS -> rows(steps, HistoryColumns.METRICS, MetricSeries::fill);
            case STATEMENTS -> rows(steps, HistoryColumns.STATEMENTS, StatementSeries::fill);
            case SLOW_STATEMENTS ->
                    rows(
                            steps,
                            HistoryColumns.SLOW_STATEMENTS,
                            (entry, row) -> SlowSeries.fill(entry, row, reader));
            case TABLES -> rows(steps, HistoryColumns.TABLES, TableSeries::fill);
            case CONTENTION -> {
                VisibleKeys keys = new VisibleKeys(reader);
                yield rows(
                        steps,
                        HistoryColumns.CONTENTION,
                        (entry, row) -> KeySeries.fillContention(entry, row, keys));
            }
            case KEY_RANGES -> {
                HeatMap map = new HeatMap(steps, new VisibleKeys(reader));
                yield rows(
                        steps.stream().map(map::cellsOf).toList(),
                        HistoryColumns.KEY_RANGES,
                        map::fill);
            }
        };
    }

    /// Returns how long the threads ran and waited in each step of a period, for the nodes that
    /// answer. Every role may see that.
    public static List<CpuStep> cpuSteps(
            Env env, List<NodeId> nodes, long sinceMillis, long untilMillis, long stepMillis) {
        return metricSteps(env, nodes, sinceMillis, untilMillis, stepMillis)
                .flatMap(MetricSeries::cpuSteps)
                .toList();
    }

    /// Returns the work of the storage engines in each step of a period, for the nodes that answer.
    /// Every role may see that.
    public static List<StorageStep> storageSteps(
            Env env, List<NodeId> nodes, long sinceMillis, long untilMillis, long stepMillis) {
        return metricSteps(env, nodes, sinceMillis, untilMillis, stepMillis)
                .flatMap(MetricSeries::storageSteps)
                .toList();
    }

    private static Stream<Step> metricSteps(
            Env env, List<NodeId> nodes, long sinceMillis, long untilMillis, long stepMillis) {
        HistoryQuery query =
                new HistoryQuery(
                        Series.METRICS, sinceMillis, untilMillis, stepMillis, Entry.ANY_ROLE);
        return gather(env, nodes, query, _ -> {}).stream();
    }

    /// Erases the history of a table on all nodes, and throws unless each confirms that.
    ///
    /// @param arguments the table's oid, or the names of a database, a schema and a table
    public void erase(@Nullable Object[] arguments) {

        Erasure erasure =
                arguments[0] instanceof Long oid
                        ? Erasure.ofTable(oid, reader)
                        : Erasure.ofName(
                                new Erasure.Name(
                                        String.valueOf(arguments[0]),
                                        String.valueOf(arguments[1]),
                                        String.valueOf(arguments[2])),
                                reader);
        Map<NodeId, Boolean> replies =
                new Broadcast<>(env, Erasure.SERVICE, Erasure.TIMEOUT_NANOS).ask(nodes, erasure);
        Cancellation.check();
        List<String> missing =
                nodes.stream()
                        .filter(node -> !replies.getOrDefault(node, false))
                        .map(node -> "node " + node.value())
                        .toList();
        if (!missing.isEmpty()) {
            throw new QuorateException(
                            ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                            "the history was not erased on " + String.join(", ", missing))
                    .withHint(
                            "Repeat the call when all nodes are running and can write to their disks.");
        }
    }

    private HistoryQuery queryOf(Series series, @Nullable Object[] arguments) {
        long nowMillis = env.clock().wallMillis();
        HistoryQuery query =
                new HistoryQuery(
                        series,
                        millisOf(arguments[0], nowMillis),
                        millisOf(arguments[1], nowMillis),
                        arguments[arguments.length - 1] instanceof Interval step
                                ? stepMillisOf(step)
                                : 0,
                        reader.hasPrivilegesOf(RoleDirectory.READ_ALL_STATS)
                                ? Entry.ANY_ROLE
                                : reader.oid());
        if (query.steps() > HistoryQuery.STEPS_MAX) {
            throw new QuorateException(
                            ErrorCode.INVALID_PARAMETER_VALUE,
                            "the period has "
                                    + query.steps()
                                    + " steps, and at most "
                                    + HistoryQuery.STEPS_MAX
                                    + " are allowed")
                    .withHint("Choose a longer step or a shorter period.");
        }
        return query;
    }

    /// Since 1970, and within the time for which there can be history.
    private static long millisOf(@Nullable Object timestamp, long nowMillis) {
        long micros = (Long) Check.present(timestamp, "the function is strict");
        return Math.clamp(
                micros / 1000 + HistoryRow.EPOCH_MILLIS,
                Math.max(0, nowMillis - KEPT_MILLIS),
                nowMillis + AHEAD_MILLIS);
    }

    private static long stepMillisOf(Interval step) {
        BigInteger micros = step.lengthMicros();
        if (micros.signum() <= 0 || micros.bitLength() >= Long.SIZE) {
            throw new QuorateException(
                    ErrorCode.INVALID_PARAMETER_VALUE,
                    micros.signum() <= 0
                            ? "the step must be greater than zero"
                            : "the step is too long");
        }
        return Math.ceilDiv(micros.longValue(), Step.SHORTEST_MILLIS * 1000) * Step.SHORTEST_MILLIS;
    }

    private static List<Step> gather(
            Env env, List<NodeId> nodes, HistoryQuery query, Consumer<String> warnings) {
        Map<NodeId, HistoryQuery.Reply> replies =
                new Broadcast<>(env, HistoryQuery.SERVICE, HistoryQuery.TIMEOUT_NANOS)
                        .ask(nodes, query);
        Cancellation.check();
        List<Step> steps =
                replies.values().stream().flatMap(reply -> reply.steps().stream()).toList();
        StatementMemory.need(HEAP_PER_BYTE * steps.stream().mapToLong(Step::bytes).sum());
        for (NodeId node : nodes) {
            HistoryQuery.Reply reply = replies.get(node);
            if (reply == null || !reply.isComplete()) {
                warnings.accept("the history of node " + node.value() + " is missing");
            }
        }
        Rollup rollup = new Rollup(query, query.stepBytesMax() * nodes.size());
        for (Step step : steps) {
            Cancellation.step();
            rollup.add(step);
        }
        return rollup.steps();
    }

    private static Iterator<List<TypedDatum>> rows(
            List<Step> steps, List<Field> columns, BiConsumer<Entry, HistoryRow> fill) {
        // Rows are far larger than entries, so each is built only when it is read.
        List<Supplier<List<TypedDatum>>> rows = new ArrayList<>();
        for (Step step : steps) {
            for (Entry entry : step.entries()) {
                rows.add(() -> {
                    HistoryRow row = new HistoryRow(columns);
                    row.addTime(step.startMillis());
                    fill.accept(entry, row);
                    return row.values();
                });
            }
        }
        return rows.stream().map(Supplier::get).iterator();
    }
}
