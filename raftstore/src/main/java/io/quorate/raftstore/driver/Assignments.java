package io.quorate.raftstore.driver;

import io.quorate.common.env.RandomSource;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.IntStream;

/// Divides groups among threads. A new group gets one of the threads with the fewest, at random, so that no pattern in
/// the ids or the order of the busy groups puts them together.
final class Assignments<T> {
    private final List<T> threads;
    private final RandomSource random;
    private final ReentrantLock lock = new ReentrantLock();

    /// Guarded by `lock`.
    private final int[] groups;

    Assignments(List<T> threads, RandomSource random) {
        this.threads = List.copyOf(threads);
        this.random = random;
        groups = new int[threads.size()];
    }

    T assign() {
        lock.lock();
        try {
            int fewest = Arrays.stream(groups).min().orElseThrow();
            int[] candidates =
                    IntStream.range(0, groups.length)
                            .filter(each -> groups[each] == fewest)
                            .toArray();
            int chosen = candidates[candidates.length == 1 ? 0 : random.nextInt(candidates.length)];
            groups[chosen]++;
            return threads.get(chosen);
        } finally {
            lock.unlock();
        }
    }

    void release(T thread) {
        lock.lock();
        try {
            groups[threads.indexOf(thread)]--;
        } finally {
            lock.unlock();
        }
    }
}
