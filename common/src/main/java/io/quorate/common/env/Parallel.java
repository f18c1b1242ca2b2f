package io.quorate.common.env;

import io.quorate.common.error.InternalErrors;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs several tasks at once, the calling thread among the workers, and waits for all.
public final class Parallel {
    private Parallel() {}

    /// The results in the order of the work. If some fail, the first of them in that order is thrown,
    /// after all have ended.
    ///
    /// @param width how many run at the same time at most
    public static <T> List<T> all(Env env, String name, int width, List<Supplier<T>> work) {
        if (work.size() == 1) {
            List<T> only = new ArrayList<>(1);
            only.add(work.getFirst().get());
            return only;
        }
        List<Slot<T>> slots = new ArrayList<>(work.size());
        work.forEach(task -> slots.add(new Slot<>(task)));
        AtomicInteger next = new AtomicInteger();
        int helpers = Math.min(width, work.size()) - 1;
        List<Promise<Trace>> ended = new ArrayList<>();
        for (int i = 0; i < helpers; i++) {
            Trace fork = Trace.current().fork();
            Promise<Trace> end = new Promise<>();
            ended.add(end);
            env.tasks()
                    .start(
                            name,
                            Cancellation.shared(
                                    env,
                                    () -> {
                                        try {
                                            fork.run(() -> drain(slots, next));
                                        } finally {
                                            end.complete(fork);
                                        }
                                    }));
        }
        drain(slots, next);
        ended.forEach(end -> end.await().join());
        List<T> results = new ArrayList<>(work.size());
        slots.forEach(slot -> results.add(slot.result()));
        return results;
    }

    /// As [#all], with a thread for each item: for calls to nodes, where one that is silent must not delay the others.
    public static <I, T> List<T> map(
            Env env, String name, Collection<I> items, Function<I, T> work) {
        return all(
                env,
                name,
                items.size(),
                items.stream().<Supplier<T>>map(item -> () -> work.apply(item)).toList());
    }

    private static <T> void drain(List<Slot<T>> slots, AtomicInteger next) {
        int index = next.getAndIncrement();
        while (index < slots.size()) {
            slots.get(index).run();
            index = next.getAndIncrement();
        }
    }

    /// One task and what came of it. Written by the worker before it completes its promise,
    /// read by the caller afterwards.
    private static final class Slot<T> {
        private final Supplier<T> work;
        private @Nullable T value;
        private @Nullable RuntimeException failure;
        private @Nullable Error error;

        Slot(Supplier<T> work) {
            this.work = work;
        }

        void run() {
            try {
                value = work.get();
            } catch (RuntimeException thrown) {
                failure = thrown;
            } catch (Error thrown) {
                error = thrown;
                InternalErrors.rethrowIfFatal(thrown);
            }
        }

        T result() {
            if (error != null) {
                throw error;
            }
            if (failure != null) {
                throw failure;
            }
            if (value == null) {
                throw new IllegalStateException("work of a fan-out gives a value");
            }
            return value;
        }
    }
}
