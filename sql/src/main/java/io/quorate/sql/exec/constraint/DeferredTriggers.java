package io.quorate.sql.exec.constraint;

import io.quorate.common.env.Cancellation;
import io.quorate.common.memory.MemoryAccount.Reservation;
import io.quorate.sql.catalog.TriggerDescriptor;
import io.quorate.sql.exec.spill.HeapSize;
import io.quorate.sql.nested.TriggerCall;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The firings of deferred constraint triggers that a transaction has queued. For one thread.
public final class DeferredTriggers {
    /// A firing without its rows.
    private static final long CALL_BYTES = 64;

    private final Reservation memory;

    /// Marks share a prefix of this list, so firings are removed by replacing it.
    private List<TriggerCall> pending = new ArrayList<>();

    /// The batches that are firing now. A trigger may start another with SET CONSTRAINTS.
    private final Deque<List<TriggerCall>> firing = new ArrayDeque<>(0);

    record Mark(List<TriggerCall> pending, int count) {}

    /// @param memory its owner gives it back
    DeferredTriggers(Reservation memory) {
        this.memory = memory;
    }

    Mark mark() {
        return new Mark(pending, pending.size());
    }

    void rollbackTo(Mark mark) {
        pending = mark.pending();
        pending.subList(mark.count(), pending.size()).clear();
    }

    void clear() {
        pending = new ArrayList<>();
    }

    public boolean isEmpty() {
        return pending.isEmpty();
    }

    boolean concerns(long tableOid) {
        return Stream.concat(pending.stream(), firing.stream().flatMap(List::stream))
                .anyMatch(call -> call.table().oid() == tableOid);
    }

    public void add(TriggerCall call) {
        memory.grow(
                CALL_BYTES + HeapSize.of(new @Nullable Object[] {call.oldRow(), call.newRow()}));
        pending.add(call);
    }

    /// Fires those that are due, in their order, and then those that they have queued.
    public void fire(Predicate<TriggerDescriptor> isDue, Consumer<TriggerCall> action) {
        while (true) {
            List<TriggerCall> due = new ArrayList<>();
            List<TriggerCall> later = new ArrayList<>();
            pending.forEach(call -> (isDue.test(call.trigger()) ? due : later).add(call));
            if (due.isEmpty()) {
                return;
            }
            pending = later;
            firing.push(due);
            try {
                Cancellation.check();
                due.forEach(action);
            } finally {
                firing.pop();
            }
        }
    }
}
