package io.quorate.sql.session.prepared;

import io.quorate.common.memory.HeapBudget;
import io.quorate.common.memory.MemoryAccount;
import io.quorate.common.memory.MemoryAccount.Reservation;
import io.quorate.common.memory.MemoryClaim;
import io.quorate.common.memory.StatementMemory;
import java.util.IdentityHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The memory accounts of a session, and which of them pays for a statement's syntax tree and plan.
///
/// While a statement is in use, they are statement memory. Afterwards a prepared statement keeps them if the pool of
/// prepared plans has room; otherwise it keeps only its text, and is planned again when it runs.
public final class SessionMemory implements AutoCloseable {
    private static final int STATEMENT_BYTES = 512;
    private static final int COLUMN_BYTES = 32;

    /// The most that a syntax tree takes, and what a typical one takes.
    private static final long TREE_BYTES_PER_CHARACTER_MAX = 80;

    private static final long TREE_BYTES_PER_CHARACTER = 16;

    /// The unnamed statement seldom runs twice.
    private static final long UNNAMED_PLAN_BYTES_MAX = 1 << 20;

    private final MemoryAccount running;
    private final MemoryAccount state;
    private final MemoryAccount plans;
    private final MemoryAccount traces;
    private final StatementMemory statement;

    // Looked up by key only.
    private final Map<StatementHandle, Kept> kept = new IdentityHashMap<>();
    private @Nullable StatementHandle unnamed;
    private @Nullable StatementHandle inUse;

    /// @param keepsTree whether `required` includes the syntax tree, which cannot be parsed again
    private record Kept(Reservation required, Reservation plan, boolean keepsTree) {}

    /// @param claim counts what the running statement and transaction hold
    public SessionMemory(HeapBudget heap, MemoryClaim claim) {
        running = new MemoryAccount(heap.clients(), claim);
        traces = new MemoryAccount(heap.traces());
        state = new MemoryAccount(heap.newSessionState());
        plans = new MemoryAccount(heap.preparedPlans());
        statement = new StatementMemory(running, state);
    }

    /// For the running statement and transaction.
    public MemoryAccount running() {
        return running;
    }

    /// For what the session keeps until its client drops it.
    public MemoryAccount state() {
        return state;
    }

    /// For what can be made again.
    public MemoryAccount plans() {
        return plans;
    }

    /// For the open trace and the last one.
    public MemoryAccount traces() {
        return traces;
    }

    public StatementMemory statement() {
        return statement;
    }

    /// Before a new text is parsed, and at the end of a request.
    public void endStatements() {
        putAway();
        statement.syntax().release();
        statement.plan().release();
    }

    /// Before a statement is planned again or runs.
    public void use(StatementHandle handle) {
        if (handle != inUse) {
            measureTree(handle);
            putAway();
            inUse = handle;
        }
        statement.plan().resize(handle.planBytes());
    }

    /// For the statement inside the running PREPARE or DECLARE.
    public void shareTree(StatementHandle inner) {
        inner.treeBytes(inUse == null ? 0 : inUse.treeBytes());
    }

    /// Counts a named statement until it is [forgotten][#forget].
    void keepNamed(StatementHandle handle, long characters, boolean fromSql) {
        if (fromSql) {
            shareTree(handle);
        }
        keep(handle, state, characters, fromSql);
    }

    public void keepUnnamed(StatementHandle handle) {
        keep(handle, running, handle.text().length(), false);
        unnamed = handle;
    }

    public void forgetUnnamed() {
        if (unnamed != null) {
            forget(unnamed);
            unnamed = null;
        }
    }

    void forget(StatementHandle handle) {
        Kept gone = kept.remove(handle);
        if (gone != null) {
            gone.required().release();
            gone.plan().release();
        }
    }

    @Override
    public void close() {
        running.close();
        state.close();
        plans.close();
        traces.close();
    }

    private void keep(
            StatementHandle handle, MemoryAccount account, long characters, boolean keepsTree) {
        use(handle);
        long columns =
                (long) handle.columns().size()
                        + handle.parameters().size()
                        + handle.declaredTypes().types().size();
        long bytes =
                STATEMENT_BYTES
                        + 2 * characters
                        + COLUMN_BYTES * columns
                        + (keepsTree ? handle.treeBytes() : 0);
        kept.put(
                handle,
                new Kept(
                        account.reserve("a prepared statement", bytes),
                        plans.open("a plan"),
                        keepsTree));
    }

    private void measureTree(StatementHandle handle) {
        if (handle.treeBytes() == 0) {
            int length = handle.text().length();
            handle.treeBytes(
                    handle.known() != null
                            ? TREE_BYTES_PER_CHARACTER * length
                            : Math.min(
                                    statement.syntax().bytes(),
                                    TREE_BYTES_PER_CHARACTER_MAX * length));
        }
    }

    private void putAway() {
        StatementHandle handle = inUse;
        inUse = null;
        Kept entry = handle == null || kept.isEmpty() ? null : kept.get(handle);
        if (handle == null || entry == null) {
            return;
        }
        long bytes = handle.planBytes() + (entry.keepsTree() ? 0 : handle.treeBytes());
        if ((handle == unnamed && bytes > UNNAMED_PLAN_BYTES_MAX)
                || !entry.plan().tryResize(bytes)) {
            entry.plan().release();
            handle.dropPlan();
            if (!entry.keepsTree() && handle.dropTree()) {
                statement
                        .syntax()
                        .resize(Math.max(0, statement.syntax().bytes() - handle.treeBytes()));
            }
        }
    }
}
