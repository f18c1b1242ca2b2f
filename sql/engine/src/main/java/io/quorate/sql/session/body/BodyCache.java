package io.quorate.sql.session.body;

import io.quorate.common.internal.LruMap;
import io.quorate.common.memory.MemoryAccount;
import io.quorate.common.memory.MemoryAccount.Reservation;
import java.util.function.Supplier;

/// The parsed bodies that a session keeps, with the plans of their statements.
final class BodyCache {
    private static final int ENTRIES_MAX = 512;
    private static final int ENTRY_BYTES = 4 << 10;

    /// An estimate for the syntax tree, the bound form and the plans.
    private static final int BYTES_PER_CHARACTER = 128;

    private final Reservation memory;

    private final LruMap<Object, Entry> entries = LruMap.unbounded();

    private record Entry(Object value, long bytes) {}

    BodyCache(MemoryAccount account) {
        memory = account.open("a routine's plans");
    }

    <T> T get(Object key, Class<T> type, int characters, Supplier<T> maker) {
        Entry found = entries.get(key);
        if (found != null) {
            return type.cast(found.value());
        }
        T made = maker.get();
        long bytes = ENTRY_BYTES + (long) BYTES_PER_CHARACTER * characters;
        while (entries.size() >= ENTRIES_MAX || !memory.tryResize(memory.bytes() + bytes)) {
            if (entries.isEmpty()) {
                return made;
            }
            memory.resize(memory.bytes() - entries.pollFirstEntry().getValue().bytes());
        }
        entries.put(key, new Entry(made, bytes));
        return made;
    }
}
