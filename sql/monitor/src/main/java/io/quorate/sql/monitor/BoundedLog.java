package io.quorate.sql.monitor;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;

/// The newest records, up to a number and a total size. For any thread.
final class BoundedLog<T> {
    private final int countMax;
    private final long sizeMax;
    private final ToLongFunction<T> sizeOf;
    private final Deque<T> records = new ArrayDeque<>();
    private long size;

    BoundedLog(int countMax, long sizeMax, ToLongFunction<T> sizeOf) {
        this.countMax = countMax;
        this.sizeMax = sizeMax;
        this.sizeOf = sizeOf;
    }

    /// Keeps the new record whatever its size.
    synchronized void add(T newest) {
        size += sizeOf.applyAsLong(newest);
        while (!records.isEmpty() && (records.size() >= countMax || size > sizeMax)) {
            size -= sizeOf.applyAsLong(records.removeLast());
        }
        records.addFirst(newest);
    }

    synchronized void replaceAll(UnaryOperator<T> change) {
        List<T> oldestFirst = all().reversed();
        records.clear();
        size = 0;
        oldestFirst.forEach(each -> add(change.apply(each)));
    }

    /// Newest first.
    synchronized List<T> all() {
        return List.copyOf(records);
    }
}
