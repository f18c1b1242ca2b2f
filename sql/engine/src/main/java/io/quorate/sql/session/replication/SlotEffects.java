package io.quorate.sql.session.replication;

import io.quorate.sql.feed.slot.Slot;
import io.quorate.sql.session.transaction.UndoLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Tells a statement that is retried which slots its earlier run created and dropped, since a retry undoes neither.
final class SlotEffects {
    private record Effect(Slot slot, boolean isCreation) {}

    private final List<Effect> done = new ArrayList<>();
    private final List<Effect> ofEarlierRuns = new ArrayList<>();

    SlotEffects(UndoLog undo) {
        undo.register(
                Set.of(UndoLog.Scope.ROW_RETRY, UndoLog.Scope.SCHEMA_RETRY),
                done::size,
                this::undoAfter);
    }

    void created(Slot slot) {
        done.add(new Effect(slot, true));
    }

    void dropped(Slot slot) {
        done.add(new Effect(slot, false));
    }

    /// The slot as an earlier run created it; null if none did, or this run has already taken it.
    @Nullable Slot repeatCreation(Slot existing) {
        return repeat(each -> each.isCreation() && each.slot().id() == existing.id());
    }

    /// Whether an earlier run dropped a slot of this name more often than this run.
    boolean repeatDrop(String name) {
        return repeat(each -> !each.isCreation() && each.slot().name().equals(name)) != null;
    }

    /// No statement is running any more.
    void clear() {
        done.clear();
        ofEarlierRuns.clear();
    }

    private @Nullable Slot repeat(Predicate<Effect> matches) {
        Effect effect = ofEarlierRuns.stream().filter(matches).findFirst().orElse(null);
        if (effect == null) {
            return null;
        }
        ofEarlierRuns.remove(effect);
        done.add(effect);
        return effect.slot();
    }

    private void undoAfter(int mark) {
        List<Effect> later = done.subList(mark, done.size());
        ofEarlierRuns.addAll(later);
        later.clear();
    }
}
