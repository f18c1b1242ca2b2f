package io.quorate.sql.monitor;

import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.Fixed;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network.Service;
import io.quorate.common.env.NodeId;
import io.quorate.common.internal.LruMap;
import io.quorate.sql.internal.trace.LockWait;
import io.quorate.sql.internal.trace.Origin;
import io.quorate.sql.internal.trace.SlowStatement;
import io.quorate.sql.internal.trace.TransactionTrace;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The recent slow statements, failed statements and traces. Each node keeps those of its own sessions in memory. For any thread.
public final class StatementRecords {
    private static final int STATEMENTS_MAX = 500;
    private static final int TRACES_MAX = 100;
    private static final int ERROR_COUNTS_MAX = 500;

    /// Of each of the three logs.
    private static final long CHARS_MAX = 2 << 20;

    /// What a span counts as, besides its texts.
    private static final int SPAN_CHARS = 100;

    private static final long CALL_NANOS = 1_000_000_000L;

    private static final Service<Boolean, List<SlowStatement>> STATEMENTS =
            listing("slow-statements", SlowStatement.class);
    private static final Service<Boolean, List<ErrorCount>> ERRORS =
            listing("statement-errors", ErrorCount.class);
    private static final Service<Boolean, List<TransactionTrace>> TRACES =
            listing("traces", TransactionTrace.class);

    private final BoundedLog<SlowStatement> slow =
            new BoundedLog<>(STATEMENTS_MAX, CHARS_MAX, StatementRecords::charsOfStatement);

    /// Those that failed quickly are kept apart, so that a flood of errors evicts no slow statement.
    private final BoundedLog<SlowStatement> failed =
            new BoundedLog<>(STATEMENTS_MAX, CHARS_MAX, StatementRecords::charsOfStatement);

    private final BoundedLog<TransactionTrace> traces =
            new BoundedLog<>(TRACES_MAX, CHARS_MAX, StatementRecords::charsOfTrace);

    /// Guarded by this.
    private final Map<ErrorKey, ErrorCount> errors = new LruMap<>(ERROR_COUNTS_MAX);

    private final Supplier<Stream<SlowStatement>> allStatements;
    private final Supplier<Stream<ErrorCount>> allErrors;
    private final Supplier<Stream<TransactionTrace>> allTraces;
    private final Runnable awaitPending;

    /// How often a statement has failed with one SQLSTATE.
    ///
    /// @param origin of the last failure
    public record ErrorCount(
            Origin origin,
            @Fixed long queryId,
            String query,
            String sqlState,
            long count,
            long lastMillis) {
        private ErrorKey key() {
            return new ErrorKey(
                    new StatementKey(origin.role(), origin.databaseOid(), queryId), sqlState);
        }

        private ErrorCount plus(ErrorCount other) {
            ErrorCount last = lastMillis > other.lastMillis ? this : other;
            return new ErrorCount(
                    last.origin, queryId, query, sqlState, count + other.count, last.lastMillis);
        }
    }

    private record ErrorKey(StatementKey statement, String sqlState) {}

    /// @param awaitPending waits briefly for the records whose lock holders are being looked up
    StatementRecords(Env env, Supplier<List<NodeId>> nodes, Runnable awaitPending) {
        this.awaitPending = awaitPending;
        allErrors = new NodeLists<>(env, nodes, ERRORS, CALL_NANOS, _ -> ownErrors()).shared(true);
        allStatements =
                new NodeLists<>(
                                env,
                                nodes,
                                STATEMENTS,
                                CALL_NANOS,
                                _ -> {
                                    awaitPending.run();
                                    return Stream.concat(slow.all().stream(), failed.all().stream())
                                            .toList();
                                })
                        .shared(true);
        allTraces =
                new NodeLists<>(
                                env,
                                nodes,
                                TRACES,
                                CALL_NANOS,
                                _ -> {
                                    awaitPending.run();
                                    return traces.all();
                                })
                        .shared(true);
    }

    /// Newest first, of the nodes that answer, as are the next two.
    public List<SlowStatement> statements() {
        return allStatements
                .get()
                .sorted(Comparator.comparingLong(SlowStatement::id).reversed())
                .toList();
    }

    public List<ErrorCount> errors() {
        Map<ErrorKey, ErrorCount> sums = new LinkedHashMap<>();
        allErrors
                .get()
                .sorted(Comparator.comparingLong(ErrorCount::lastMillis).reversed())
                .forEach(each -> sums.merge(each.key(), each, ErrorCount::plus));
        return List.copyOf(sums.values());
    }

    public List<TransactionTrace> traces() {
        return allTraces
                .get()
                .sorted(Comparator.comparingLong(TransactionTrace::startMillis).reversed())
                .toList();
    }

    /// Removes the keys of some lock waits from this node's records.
    public void eraseKeys(BiPredicate<Origin, LockWait> isErased) {
        awaitPending.run();
        slow.replaceAll(run -> run.withoutKeys(isErased));
        failed.replaceAll(run -> run.withoutKeys(isErased));
        traces.replaceAll(trace -> trace.withoutKeys(isErased));
    }

    void add(SlowStatement statement, boolean isSlow) {
        (isSlow ? slow : failed).add(statement);
    }

    void add(TransactionTrace trace) {
        traces.add(trace);
    }

    synchronized void countError(SlowStatement statement, String sqlState) {
        ErrorCount one =
                new ErrorCount(
                        statement.origin(),
                        statement.queryId(),
                        statement.query(),
                        sqlState,
                        1,
                        statement.startMillis());
        errors.merge(one.key(), one, ErrorCount::plus);
    }

    private synchronized List<ErrorCount> ownErrors() {
        return List.copyOf(errors.values());
    }

    private static <T> Service<Boolean, List<T>> listing(String name, Class<T> element) {
        return new Service<>(
                name,
                Codecs.versioned(1, Codecs.NOTHING),
                Codecs.versioned(1, Codecs.list(element)));
    }

    private static long charsOfStatement(SlowStatement statement) {
        return statement.waits().stream().mapToLong(StatementRecords::charsOfWait).sum()
                + statement.query().length()
                + statement.plan().length();
    }

    private static long charsOfTrace(TransactionTrace trace) {
        return trace.spans().stream()
                .mapToLong(span -> charsOfWait(span.lock()) + SPAN_CHARS + span.detail().length())
                .sum();
    }

    private static long charsOfWait(@Nullable LockWait wait) {
        return wait == null
                ? 0
                : wait.key().length()
                        + (wait.holder() == null ? 0L : wait.holder().statements().length());
    }
}
