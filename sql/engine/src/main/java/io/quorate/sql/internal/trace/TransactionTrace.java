package io.quorate.sql.internal.trace;

import java.util.List;
import java.util.function.Consumer;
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
    /// Where the traces of a node's sessions come from.
    public interface Source {
        /// From now on a sampled `traceparent` starts a trace too.
        ///
        /// @param exporter gets each finished trace, and must not block
        void exportTracesTo(Consumer<TransactionTrace> exporter);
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
            @Nullable String sqlState) {}

    public Entry root() {
        return spans.getFirst();
    }
}
