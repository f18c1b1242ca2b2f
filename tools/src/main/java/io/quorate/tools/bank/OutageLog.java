package io.quorate.tools.bank;

import io.quorate.tools.bank.BankConfig.Outage;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The latest outages of a run. A node has at most one under way. For any thread.
public final class OutageLog {
    private static final int ENTRIES_MAX = 50;

    /// Times are seconds since the bank opened, and null until they have come.
    ///
    /// @param node counted from 1
    /// @param ended when the node was started, resumed or reconnected
    /// @param recovered when it had caught up
    public record Entry(
            Outage kind,
            int node,
            double began,
            @Nullable Double ended,
            @Nullable Double recovered) {}

    private final long startNanos = System.nanoTime();
    private final List<Entry> entries = new ArrayList<>();

    OutageLog() {}

    double seconds() {
        return (System.nanoTime() - startNanos) / 1e9;
    }

    /// False if the node has an outage, or `concurrentMax` are under way.
    synchronized boolean begin(Outage kind, int node, int concurrentMax) {
        if (affects(node) || current().size() >= concurrentMax) {
            return false;
        }
        entries.add(new Entry(kind, node, seconds(), null, null));
        if (entries.size() > ENTRIES_MAX && entries.getFirst().recovered() != null) {
            entries.removeFirst();
        }
        return true;
    }

    synchronized void end(int node) {
        update(node, open -> new Entry(open.kind(), node, open.began(), seconds(), null));
    }

    synchronized void recover(int node) {
        update(node, open -> new Entry(open.kind(), node, open.began(), open.ended(), seconds()));
    }

    /// The outages whose nodes have not caught up yet.
    synchronized List<Entry> current() {
        return entries.stream().filter(entry -> entry.recovered() == null).toList();
    }

    boolean affects(int node) {
        return current().stream().anyMatch(entry -> entry.node() == node);
    }

    /// Whether no other node has had an outage since that time.
    synchronized boolean wasAlone(int node, double since) {
        return entries.stream()
                .filter(entry -> entry.node() != node)
                .map(Entry::recovered)
                .allMatch(recovered -> recovered != null && recovered <= since);
    }

    synchronized List<Entry> entries() {
        return List.copyOf(entries);
    }

    private void update(int node, UnaryOperator<Entry> change) {
        entries.replaceAll(entry ->
                entry.node() == node && entry.recovered() == null ? change.apply(entry) : entry);
    }
}
