package io.quorate.common.trace;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// The one span of a wait for a row that takes several requests. For one thread.
///
/// While it is open, the spans of the requests become its children. Those of a request that did not
/// get the lock are removed. At the end it takes over the time of the requests' own wait spans, and
/// the remaining children move to its parent.
public final class WaitSpan {
    private final SpanBuffer buffer;
    private final int id;
    private final int parent;
    private Wait wait;
    private long startNanos;

    /// The node on which a request waited last; 0 if none has.
    private int node;

    private long endNanos;

    /// @param id of an open span
    /// @param afterId the spans after this one that waited for the same key and holder are part of the wait
    public WaitSpan(SpanBuffer buffer, int id, int parent, Wait wait, int afterId, long nowNanos) {
        this.buffer = buffer;
        this.id = id;
        this.parent = parent;
        this.wait = wait;
        startNanos = nowNanos;
        endNanos = nowNanos;
        absorb(buffer.remove(afterId, span -> isForSameRow(span) && hasSameHolder(span)));
    }

    /// Notes that the last request has not got the lock either.
    public void goOn(long nowNanos) {
        Set<Integer> inside = new HashSet<>(Set.of(id));
        buffer.remove(id, span -> inside.contains(span.parent()) && inside.add(span.id()));
        endNanos = nowNanos;
    }

    /// Adds the span to its buffer.
    ///
    /// @param ownNode is the span's node unless a request has waited on one
    public void end(int ownNode) {
        absorb(buffer.remove(id, this::isForSameRow));
        buffer.moveChildren(id, parent);
        long nanos = endNanos - startNanos;
        buffer.add(
                new Span(
                        id,
                        parent,
                        node == 0 ? ownNode : node,
                        Step.LOCK_WAIT.spanName(),
                        "",
                        startNanos,
                        nanos,
                        wait.lasting(nanos)));
    }

    private void absorb(List<Span> parts) {
        for (Span span : parts) {
            node = span.node();
            Wait part = span.lockWait();
            if (part != null && span.startNanos() - startNanos < 0) {
                // The first part has the holder and the queue of the beginning.
                startNanos = span.startNanos();
                wait = part;
            }
            endNanos += Math.max(0, span.startNanos() + span.nanos() - endNanos);
        }
    }

    private boolean hasSameHolder(Span span) {
        Wait other = span.lockWait();
        return other != null && other.holder() == wait.holder();
    }

    private boolean isForSameRow(Span span) {
        Wait other = span.lockWait();
        return other != null && other.kind() == Wait.Kind.ROW && other.key().equals(wait.key());
    }
}
