package io.quorate.sql.session.replication;

import io.quorate.sql.changelog.Entry;
import io.quorate.sql.feed.slot.Slot;
import io.quorate.sql.session.transaction.UndoLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Tells a statement that is retried which slots its earlier run created and dropped, and which messages it emitted outside
/// its transaction. A retry undoes none of that.
final class SlotEffects {
    /// Further messages of a request are not remembered, so a retry repeats them.
    private static final long MESSAGE_BYTES_MAX = 1 << 20;

    private static final int MESSAGE_OVERHEAD_BYTES = 128;

    private sealed interface Effect {}

    private record Created(Slot slot) implements Effect {}

    private record Dropped(String name) implements Effect {}

    private record Emitted(Entry.Message message, long lsn) implements Effect {}

    private final List<Effect> done = new ArrayList<>();
    private final List<Effect> ofEarlierRuns = new ArrayList<>();
    private long messageBytes;

    SlotEffects(UndoLog undo) {
        undo.register(
                Set.of(UndoLog.Scope.ROW_RETRY, UndoLog.Scope.SCHEMA_RETRY),
                done::size,
                this::undoAfter);
    }

    void created(Slot slot) {
        done.add(new Created(slot));
    }

    void dropped(Slot slot) {
        done.add(new Dropped(slot.name()));
    }

    /// The slot as an earlier run created it; null if none did, or this run has already taken it.
    @Nullable Slot repeatCreation(Slot existing) {
        return repeat(each -> each instanceof Created(Slot slot) && slot.id() == existing.id())
                        instanceof Created earlier
                ? earlier.slot()
                : null;
    }

    /// Whether an earlier run dropped a slot of this name more often than this run.
    boolean repeatDrop(String name) {
        return repeat(new Dropped(name)::equals) != null;
    }

    /// Emits a message unless an earlier run did, and returns its position.
    long emitOnce(Entry.Message message, LongSupplier emit) {
        if (repeat(each -> each instanceof Emitted emitted && emitted.message().equals(message))
                instanceof Emitted earlier) {
            return earlier.lsn();
        }
        long lsn = emit.getAsLong();
        messageBytes +=
                MESSAGE_OVERHEAD_BYTES
                        + 2L * message.prefix().length()
                        + message.content().length();
        if (messageBytes <= MESSAGE_BYTES_MAX) {
            done.add(new Emitted(message, lsn));
        }
        return lsn;
    }

    /// No statement is running any more.
    void clear() {
        done.clear();
        messageBytes = 0;
        ofEarlierRuns.clear();
    }

    private @Nullable Effect repeat(Predicate<Effect> matches) {
        Effect effect = ofEarlierRuns.stream().filter(matches).findFirst().orElse(null);
        if (effect == null) {
            return null;
        }
        ofEarlierRuns.remove(effect);
        done.add(effect);
        return effect;
    }

    private void undoAfter(int mark) {
        List<Effect> later = done.subList(mark, done.size());
        ofEarlierRuns.addAll(later);
        later.clear();
    }
}
