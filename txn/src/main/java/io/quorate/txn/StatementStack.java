package io.quorate.txn;

import io.quorate.txn.internal.Transaction.Nesting;
import org.jspecify.annotations.Nullable;

/// Knows which statement of a transaction runs. A routine's statements run on top of their caller, and a cursor's query on top of the
/// statement that fetches from it. Each has a handle of its own, so the one below needs nothing restored.
final class StatementStack {
    private final TransactionParts parts;
    private PercolatorStatement running;

    /// The one waiting statement that keeps its prefetched rows. Those above it pass theirs on, which bounds the memory of recursive
    /// triggers and of open cursors.
    private @Nullable PercolatorStatement keeper;

    StatementStack(TransactionParts parts, PercolatorStatement first) {
        this.parts = parts;
        running = first;
    }

    PercolatorStatement running() {
        return running;
    }

    /// Puts a new statement in the place of the running one. It has the same snapshot until its view is renewed.
    PercolatorStatement replace() {
        running.dropPrefetched();
        running = running.next();
        return running;
    }

    /// See [io.quorate.txn.internal.Transaction#nest].
    Runnable nest(Nesting nesting) {
        PercolatorStatement caller = running;
        int entered = parts.buffer().mark();
        if (keeper == null && caller.reads().hasPrefetched()) {
            keeper = caller;
        }
        switchTo(caller.child(nesting));
        return () -> {
            switchTo(caller);
            if (keeper == caller) {
                keeper = null;
            }
            caller.visibleWrites().noteNested(entered, nesting == Nesting.OWN_VIEWS_HIDDEN);
        };
    }

    /// Lets a cursor's statement run for one fetch, so that its routines become its children.
    void resume(PercolatorStatement cursor, Runnable fetch) {
        PercolatorStatement fetching = running;
        switchTo(cursor);
        try {
            fetch.run();
        } finally {
            switchTo(fetching);
        }
    }

    private void switchTo(PercolatorStatement next) {
        if (next != keeper) {
            next.reads().sharePrefetched(running.reads());
        }
        if (running != keeper && running != next) {
            running.dropPrefetched();
        }
        running = next;
    }
}
