package io.quorate.sql.exec.constraint;

import io.quorate.sql.exec.constraint.ConstraintChecks.Pending;
import io.quorate.sql.exec.constraint.ConstraintChecks.Queued;
import io.quorate.sql.function.CallContext;
import io.quorate.sql.nested.TriggerCall;
import io.quorate.sql.nested.TriggerHost;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Queued checks and AFTER triggers, merged into firing order. What their referential actions queue forms the next round.
public final class EventRound {
    private Deque<Queued> checks;
    private final TriggerQueue.@Nullable Round triggers;

    /// The oids of the triggers that were deferred. Looked up by key only.
    private final Set<Long> deferredTriggers = new HashSet<>();

    /// Receives the events of a round.
    public interface Handler {
        /// @param rest has the checks that follow it
        void check(Pending check, EventRound rest);

        void fire(TriggerCall call);

        /// Fires the AFTER STATEMENT triggers.
        void end(TriggerQueue.Change change);
    }

    EventRound(List<Queued> queued, TriggerQueue.@Nullable Round triggers) {
        List<Queued> sorted = new ArrayList<>(queued);
        sorted.sort(Comparator.comparingLong(each -> each.position));
        checks = new ArrayDeque<>(sorted);
        this.triggers = triggers;
    }

    /// Moves the deferred events to the transaction's queue, in their order.
    public void deferTo(DeferredChecks later, CallContext session) {
        Deque<Queued> immediate = new ArrayDeque<>();
        Consumer<Queued> sortOut =
                each -> {
                    if (later.isDeferred(each.check)) {
                        later.add(each.check);
                    } else {
                        immediate.add(each);
                    }
                };
        if (triggers != null && triggers.mayHaveDeferrable()) {
            triggers.forEachRow((call, number) -> {
                if (later.isDeferred(call.trigger())) {
                    takeChecksBefore(number, sortOut);
                    deferredTriggers.add(call.trigger().oid());
                    later.add(call, ((TriggerHost) session).roleOfDeferred());
                }
            });
        }
        takeChecksBefore(Long.MAX_VALUE, sortOut);
        checks = immediate;
    }

    /// Removes checks, and returns them.
    public List<Pending> remove(Predicate<Pending> isRemoved) {
        List<Pending> removed = new ArrayList<>();
        checks.removeIf(each -> isRemoved.test(each.check) && removed.add(each.check));
        return removed;
    }

    public void replaceChecks(UnaryOperator<Pending> replacement) {
        checks.forEach(each -> each.check = replacement.apply(each.check));
    }

    public void forEachCheck(Consumer<Pending> action) {
        checks.forEach(each -> action.accept(each.check));
    }

    /// Passes all events to the handler. Called once.
    public void run(Handler handler) {
        if (triggers != null) {
            triggers.forEachRow((call, number) -> {
                if (!deferredTriggers.contains(call.trigger().oid())) {
                    runBefore(number, handler);
                    handler.fire(call);
                }
            });
            triggers.close();
        }
        runBefore(Long.MAX_VALUE, handler);
    }

    /// Runs the checks and statement triggers that precede an event. An action may move a statement trigger to the next round.
    private void runBefore(long number, Handler handler) {
        takeChecksBefore(
                number,
                each -> {
                    endChangesBefore(each.position, handler);
                    handler.check(each.check, this);
                });
        endChangesBefore(number, handler);
    }

    private void takeChecksBefore(long number, Consumer<Queued> action) {
        while (!checks.isEmpty() && checks.getFirst().position <= number) {
            action.accept(checks.removeFirst());
        }
    }

    private void endChangesBefore(long number, Handler handler) {
        while (true) {
            TriggerQueue.Change change = triggers == null ? null : triggers.takeEndedBefore(number);
            if (change == null) {
                return;
            }
            handler.end(change);
        }
    }
}
