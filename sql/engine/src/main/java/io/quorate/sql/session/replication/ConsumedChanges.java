package io.quorate.sql.session.replication;

import io.quorate.sql.feed.slot.Slot;
import io.quorate.sql.session.transaction.UndoLog;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Gives a statement that is retried the changes that its earlier run took from a slot. Their confirmation is stored at once,
/// so the retry would otherwise find none, and succeed without them.
final class ConsumedChanges {
    /// The session has to read from `from`, although it has confirmed the slot up to `confirmed`.
    private record Span(long from, long confirmed) {}

    /// One read. It refers only to later ones, so it lives no longer than the marks before it.
    private static final class Read {
        private final long slot;
        private final Span span;
        private @Nullable Read next;

        Read(long slot, Span span) {
            this.slot = slot;
            this.span = span;
        }
    }

    /// By the slot's id.
    private final Map<Long, Span> undone = new HashMap<>();

    private Read last = new Read(0, new Span(0, 0));

    ConsumedChanges(UndoLog undo) {
        undo.register(
                Set.of(UndoLog.Scope.ROW_RETRY, UndoLog.Scope.SCHEMA_RETRY),
                () -> last,
                this::undoAfter);
    }

    /// Where the next read begins. Another consumer that has moved the slot since decides that.
    long startOf(Slot slot) {
        Span span = undone.get(slot.id());
        return span != null && span.confirmed() == slot.confirmed() ? span.from() : slot.restart();
    }

    /// @param slot as it was before the read
    void add(Slot slot, long reached, long confirmed) {
        long from = startOf(slot);
        if (from <= reached && reached < confirmed) {
            undone.put(slot.id(), new Span(reached, confirmed));
        } else if (from <= reached) {
            undone.remove(slot.id());
        }
        Read read = new Read(slot.id(), new Span(from, confirmed));
        last.next = read;
        last = read;
    }

    private void undoAfter(Read mark) {
        Map<Long, Span> spans = new HashMap<>();
        for (Read read = mark.next; read != null; read = read.next) {
            spans.merge(
                    read.slot,
                    read.span,
                    (first, later) -> new Span(first.from(), later.confirmed()));
        }
        undone.putAll(spans);
        mark.next = null;
        last = mark;
    }
}
