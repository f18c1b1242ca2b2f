package io.quorate.common.trace;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/// The spans of one trace on one node, up to a limit. A span gets its id when it begins, so a full buffer still takes the parents
/// of the spans that it has. For any thread.
public final class SpanBuffer {
    public static final int SPANS_MAX = 2_000;

    /// The id of every span that began after the buffer was full.
    private static final int DROPPED = -1;

    /// A span with its entries in the lists and maps of its trace, but without its detail.
    private static final long SPAN_BYTES = 200;

    private final List<Span> spans = new ArrayList<>();
    private int lastId;
    private int dropped;
    private int removed;
    private int spansMax = SPANS_MAX;
    private long bytes;

    /// Sets the most spans, up to [#SPANS_MAX]. Those that have begun stay.
    public synchronized void limit(int count) {
        spansMax = Math.min(count, SPANS_MAX);
    }

    /// About the memory of the spans that have ended.
    public synchronized long bytes() {
        return bytes;
    }

    /// About the memory that further spans without details can take.
    public synchronized long growthBytesMax() {
        return SPAN_BYTES * (SPANS_MAX - spans.size());
    }

    public synchronized int nextId() {
        if (isFull()) {
            dropped = Math.clamp(dropped + 1L, 0, Integer.MAX_VALUE);
            return DROPPED;
        }
        return ++lastId;
    }

    public synchronized boolean isFull() {
        return lastId - removed >= spansMax;
    }

    public synchronized void add(Span span) {
        if (span.id() != DROPPED) {
            spans.add(span);
            bytes += bytesOf(span);
        }
    }

    private static long bytesOf(Span span) {
        Wait wait = span.lockWait();
        return SPAN_BYTES
                + 2L * span.detail().length()
                + (wait == null ? 0 : SPAN_BYTES + wait.key().length());
    }

    /// Removes and returns some spans that have ended. They no longer count towards the limit.
    ///
    /// @param isRemoved is asked about the spans after `afterId`, in the order of their ids
    synchronized List<Span> remove(int afterId, Predicate<Span> isRemoved) {
        List<Span> taken = new ArrayList<>();
        Set<Integer> ids = new HashSet<>();
        for (Span span : spans()) {
            if (span.id() > afterId && isRemoved.test(span)) {
                taken.add(span);
                ids.add(span.id());
                bytes -= bytesOf(span);
            }
        }
        spans.removeIf(span -> ids.contains(span.id()));
        removed += taken.size();
        return taken;
    }

    /// Gives the ended children of a span another parent.
    synchronized void moveChildren(int from, int to) {
        spans.replaceAll(span ->
                span.parent() != from
                        ? span
                        : new Span(
                                span.id(),
                                to,
                                span.node(),
                                span.name(),
                                span.detail(),
                                span.startNanos(),
                                span.nanos(),
                                span.lockWait()));
    }

    /// Adds the spans of another node under that of the call. Their clock is unrelated, so they are centred in the call's time.
    public synchronized void addRemote(
            TraceReport report, int call, long sentNanos, long answeredNanos) {
        dropped = Math.clamp((long) dropped + report.droppedSpans(), 0, Integer.MAX_VALUE);
        if (report.spans().isEmpty()) {
            return;
        }
        Span root = report.spans().getFirst();
        long shiftNanos =
                sentNanos
                        + Math.max(0, answeredNanos - sentNanos - root.nanos()) / 2
                        - root.startNanos();
        Map<Integer, Integer> ids = new HashMap<>();
        for (Span span : report.spans()) {
            int id = nextId();
            ids.put(span.id(), id);
            add(
                    new Span(
                            id,
                            ids.getOrDefault(span.parent(), call),
                            span.node(),
                            span.name(),
                            span.detail(),
                            span.startNanos() + shiftNanos,
                            span.nanos(),
                            span.lockWait()));
        }
    }

    /// Those that have ended, in the order of their ids.
    public synchronized List<Span> spans() {
        return spans.stream().sorted(Comparator.comparingInt(Span::id)).toList();
    }

    public synchronized int dropped() {
        return dropped;
    }
}
