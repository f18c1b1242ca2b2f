package io.quorate.common.internal;

import io.quorate.common.env.Cancellation;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// The running parts of a node or of one of its layers. They are listed as they start and stop in the reverse order, so each may
/// use those before it for as long as it runs. After a start that failed half way, the list holds just what has to be stopped.
///
/// Any thread may use it.
public final class Components {
    /// Guarded by `this`, as is `isStopped`.
    private final List<Runnable> stops = new ArrayList<>();

    private boolean isStopped;

    /// Lists a component that is running already, and returns it.
    public <T> T add(T component, Consumer<T> stop) {
        onStop(() -> stop.accept(component));
        return component;
    }

    /// Starts a component. It is listed even if its start throws, so `stop` must cope with a partial start.
    public void start(Runnable start, Runnable stop) {
        try {
            start.run();
        } finally {
            onStop(stop);
        }
    }

    /// Lists a step of the stop. If the stop has begun already, the step runs at once.
    public void onStop(Runnable stop) {
        synchronized (this) {
            if (!isStopped) {
                stops.add(stop);
                return;
            }
        }
        stop.run();
    }

    /// Keeps this place in the list for components that start later than the next ones, but must outlast them.
    public Components reserve() {
        return add(new Components(), Components::stop);
    }

    /// Stops all components, also if some of them throw. It then throws the first failure. A second call does nothing.
    public void stop() {
        List<Runnable> all = takeInStopOrder();
        for (int i = 0; i < all.size(); i++) {
            try {
                all.get(i).run();
            } catch (RuntimeException | Error failure) {
                runAfter(failure, all.subList(i + 1, all.size()));
                throw failure;
            }
        }
    }

    /// Stops all components after a failed start. What they throw is added to `failure`, which the caller throws.
    public void abort(Throwable failure) {
        // The start may have been cancelled, which must not cut the stop short.
        Cancellation.ignore(() -> runAfter(failure, takeInStopOrder()));
    }

    private synchronized List<Runnable> takeInStopOrder() {
        isStopped = true;
        List<Runnable> all = List.copyOf(stops.reversed());
        stops.clear();
        return all;
    }

    private static void runAfter(Throwable first, List<Runnable> stops) {
        for (Runnable stop : stops) {
            try {
                stop.run();
            } catch (RuntimeException | Error later) {
                if (!later.equals(first)) {
                    first.addSuppressed(later);
                }
            }
        }
    }
}
