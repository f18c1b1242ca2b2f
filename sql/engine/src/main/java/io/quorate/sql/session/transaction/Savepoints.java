package io.quorate.sql.session.transaction;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.memory.MemoryAccount;
import io.quorate.common.memory.MemoryAccount.Reservation;
import io.quorate.sql.session.setting.Settings;
import java.util.ArrayList;
import java.util.List;

/// The savepoints of a transaction, oldest first.
public final class Savepoints {
    private static final int SAVEPOINT_BYTES = 384;

    private final ActiveTransaction active;
    private final TransactionBlock block;
    private final UndoLog undo;
    private final Settings settings;
    private final List<TransactionListener> listeners;
    private final Reservation memory;
    private final List<Savepoint> stack = new ArrayList<>();

    /// @param bytes of this savepoint and those before it
    private record Savepoint(String name, UndoLog.Mark mark, boolean wasReadOnly, long bytes) {}

    Savepoints(
            ActiveTransaction active,
            TransactionBlock block,
            UndoLog undo,
            Settings settings,
            List<TransactionListener> listeners,
            MemoryAccount account) {
        this.active = active;
        this.block = block;
        this.undo = undo;
        this.settings = settings;
        this.listeners = listeners;
        memory = account.open("a savepoint");
    }

    public void add(String name) {
        UndoLog.Mark mark = undo.mark(UndoLog.Scope.SAVEPOINT);
        memory.grow(
                SAVEPOINT_BYTES
                        + mark.bytesBeyond(stack.isEmpty() ? null : stack.getLast().mark()));
        stack.add(new Savepoint(name, mark, active.isReadOnly(), memory.bytes()));
    }

    public void release(String name) {
        release(indexOf(name));
    }

    /// Keeps so many savepoints.
    public void release(int index) {
        if (active.isReadOnly() && !stack.get(index).wasReadOnly() && !active.readsPast()) {
            settings.set("transaction_read_only", "off", false, Settings.Phase.BEFORE_FIRST_QUERY);
        }
        keep(index);
        listeners.forEach(listener -> listener.release(index));
    }

    public void rollbackTo(String name) {
        rollbackTo(indexOf(name));
        block.setFailed(false);
    }

    /// @param index how many savepoints are before it
    public void rollbackTo(int index) {
        keep(index + 1);
        stack.get(index).mark().restore();
        listeners.forEach(listener -> listener.rollbackTo(index));
    }

    /// The newest of that name; throws if there is none.
    private int indexOf(String name) {
        for (int i = stack.size() - 1; i >= 0; i--) {
            if (stack.get(i).name().equals(name)) {
                return i;
            }
        }
        throw new QuorateException(
                ErrorCode.INVALID_SAVEPOINT_SPECIFICATION,
                "savepoint \"" + name + "\" does not exist");
    }

    /// After an error: undoes what no ROLLBACK TO could keep.
    void restoreLast() {
        stack.getLast().mark().restore();
    }

    public int count() {
        return stack.size();
    }

    void keep(int count) {
        while (stack.size() > count) {
            stack.removeLast();
        }
        memory.resize(count == 0 ? 0 : stack.getLast().bytes());
    }
}
