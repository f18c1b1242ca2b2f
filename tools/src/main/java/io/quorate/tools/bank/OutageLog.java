package io.quorate.tools.bank;

import io.quorate.tools.bank.BankConfig.Outage;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The latest outages of a run, of which at most one is under way. For any thread.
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
    private final Deque<Entry> entries = new ArrayDeque<>();

    OutageLog() {}

    double seconds() {
        return (System.nanoTime() - startNanos) / 1e9;
    }

    /// False if one is under way.
    synchronized boolean begin(Outage kind, int node) {
        if (current() != null) {
            return false;
        }
        entries.addLast(new Entry(kind, node, seconds(), null, null));
        if (entries.size() > ENTRIES_MAX) {
            entries.removeFirst();
        }
        return true;
    }

    synchronized void end() {
        Entry last = entries.removeLast();
        entries.addLast(new Entry(last.kind(), last.node(), last.began(), seconds(), null));
    }

    synchronized void recover() {
        Entry last = entries.removeLast();
        entries.addLast(new Entry(last.kind(), last.node(), last.began(), last.ended(), seconds()));
    }

    synchronized @Nullable Entry current() {
        Entry last = entries.peekLast();
        return last == null || last.recovered() != null ? null : last;
    }

    synchronized List<Entry> entries() {
        return List.copyOf(entries);
    }
}
