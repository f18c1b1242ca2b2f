package io.quorate.sql.session.routine;

import io.quorate.common.memory.StatementMemory;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.type.ValueSize;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Counts the arguments of an open call as statement memory. A large value that an enclosing call has passed on is not
/// counted again.
final class PinnedArguments implements AutoCloseable {
    private final List<Object> large = new ArrayList<>();
    private final long pinnedBytes;

    PinnedArguments(RoutineDescriptor routine, @Nullable Object[] arguments) {
        // Sizes assume one byte for a character, which may take two.
        // PL/pgSQL counts its arguments a second time itself, as variables.
        int factor = routine.language().equals(RoutineDescriptor.PLPGSQL) ? 1 : 2;
        long totalBytes = 0;
        for (Object argument : arguments) {
            long bytes = ValueSize.uncounted(argument);
            totalBytes += factor * bytes;
            if (argument != null && bytes >= StatementMemory.LARGE_BYTES) {
                large.add(argument);
            }
        }
        StatementMemory.pin(totalBytes);
        pinnedBytes = totalBytes;
        large.forEach(StatementMemory::addArgument);
    }

    @Override
    public void close() {
        large.forEach(StatementMemory::removeArgument);
        StatementMemory.unpin(pinnedBytes);
    }
}
