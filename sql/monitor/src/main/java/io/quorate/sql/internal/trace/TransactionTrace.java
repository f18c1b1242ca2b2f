package io.quorate.sql.internal.trace;

import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The spans of one transaction, from all nodes.
///
/// @param id 32 hexadecimal digits
/// @param startMillis by its gateway's wall clock
/// @param query its first statement other than BEGIN
/// @param spans in depth-first order, so the root is first
public record TransactionTrace(
        String id,
        long startMillis,
        Origin origin,
        String query,
        List<Entry> spans,
        int droppedSpans) {
    /// Gets each finished trace, and must not block.
    public interface Exporter {
        /// @param states the `tracestate` of each caller that gave one
        void export(TransactionTrace trace, Map<TraceParent, String> states);
    }

    /// A span.
    ///
    /// @param id its position, from 1
    /// @param parent 0 for the root
    /// @param startNanos since the start of the root
    /// @param traceParent of a statement that has one in a comment. The root has the first
    /// @param sqlState of a statement that failed
    public record Entry(
            int id,
            int parent,
            int depth,
            int node,
            String name,
            String detail,
            long startNanos,
            long nanos,
            @Nullable LockWait lock,
            @Nullable TraceParent traceParent,
            @Nullable String sqlState) {
        private Entry withoutKeyIf(Predicate<LockWait> isErased) {
            return lock == null || !isErased.test(lock)
                    ? this
                    : new Entry(
                            id,
                            parent,
                            depth,
                            node,
                            name,
                            detail,
                            startNanos,
                            nanos,
                            lock.withoutKey(),
                            traceParent,
                            sqlState);
        }
    }

    /// Returns the trace without the keys of some of its waits.
    public TransactionTrace withoutKeys(BiPredicate<Origin, LockWait> isErased) {
        List<Entry> kept =
                spans.stream()
                        .map(span -> span.withoutKeyIf(wait -> isErased.test(origin, wait)))
                        .toList();
        return new TransactionTrace(id, startMillis, origin, query, kept, droppedSpans);
    }

    public Entry root() {
        return spans.getFirst();
    }
}
