package io.quorate.sql.session.transaction;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.memory.MemoryAccount;
import io.quorate.common.memory.MemoryAccount.Reservation;
import java.util.ArrayList;
import java.util.List;

/// The savepoints of a transaction, oldest first.
final class Savepoints {
    private static final int SAVEPOINT_BYTES = 384;

    private final Reservation memory;
    private final List<Savepoint> stack = new ArrayList<>();

    /// @param bytes of this savepoint and those before it
    record Savepoint(String name, UndoLog.Mark mark, boolean wasReadOnly, long bytes) {}

    Savepoints(MemoryAccount account) {
        memory = account.open("a savepoint");
    }

    void add(String name, UndoLog.Mark mark, boolean isReadOnly) {
        memory.grow(
                SAVEPOINT_BYTES
                        + mark.bytesBeyond(stack.isEmpty() ? null : stack.getLast().mark()));
        stack.add(new Savepoint(name, mark, isReadOnly, memory.bytes()));
    }

    /// The newest of that name; throws if there is none.
    int indexOf(String name) {
        for (int i = stack.size() - 1; i >= 0; i--) {
            if (stack.get(i).name().equals(name)) {
                return i;
            }
        }
        throw new QuorateException(
                ErrorCode.INVALID_SAVEPOINT_SPECIFICATION,
                "savepoint \"" + name + "\" does not exist");
    }

    Savepoint get(int index) {
        return stack.get(index);
    }

    int size() {
        return stack.size();
    }

    void keep(int count) {
        while (stack.size() > count) {
            stack.removeLast();
        }
        memory.resize(count == 0 ? 0 : stack.getLast().bytes());
    }
}
