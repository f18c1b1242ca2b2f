package io.quorate.common.limit;

import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Promise;
import io.quorate.common.metrics.Limiter;
import io.quorate.common.metrics.WaitTime;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/// Grants requests for a limited resource in a fixed order, and otherwise by their arrival.
/// Thread-safe.
///
/// A request never passes an earlier one of its *lane*, so a stream of small requests cannot starve
/// a large one. A timeout or a [Cancellation] ends a wait, and the request then holds nothing.
///
/// @param <R> describes a request, and then its permit
public final class PermitQueue<R> {
    private final Env env;
    private final WaitTime waitTime;
    private final Resource<R> resource;
    private final ReentrantLock lock = new ReentrantLock();

    // Guarded by `lock`.
    private final NavigableSet<Ticket<R>> waiting;
    private long arrivals;

    /// The accounts of a resource. The queue calls each method under its lock.
    public interface Resource<R> {
        /// Returns whether no request at all has room.
        boolean isExhausted();

        /// Returns whether a request has room in a resource that is not exhausted.
        default boolean hasRoom(R request) {
            return true;
        }

        /// Returns a request's lane. A request without room holds up only those of an equal lane.
        default Object laneOf(R request) {
            return this;
        }

        void take(R request);

        void giveBack(R request);
    }

    private record Ticket<R>(R request, long arrival, Promise<Boolean> granted) {}

    /// @param order puts first the requests that are served first
    public PermitQueue(
            Env env, Limiter limiter, Resource<R> resource, Comparator<? super R> order) {
        this.env = env;
        this.resource = resource;
        waitTime = env.metrics().waitTime(limiter, env.clock()::nanos);
        waiting =
                new TreeSet<>(
                        Comparator.<Ticket<R>, R>comparing(Ticket::request, order)
                                .thenComparingLong(Ticket::arrival));
    }

    /// Takes a permit if the request need not wait.
    public boolean tryAcquire(R request) {
        return acquire(request, _ -> {});
    }

    /// Waits for a permit. Returns false after the timeout, or if the caller's work is cancelled.
    public boolean acquire(R request, long timeoutNanos) {
        return acquire(request, granted -> granted.await(env, timeoutNanos));
    }

    /// Waits for a permit however long that takes. Throws QUERY_CANCELED.
    public void acquire(R request) {
        if (!acquire(request, Promise::awaitUnlessCancelled)) {
            throw Cancellation.error();
        }
    }

    public void release(R permit) {
        update(() -> resource.giveBack(permit));
    }

    /// Changes the resource's accounts under the lock, and grants the requests that then have room.
    public void update(Runnable change) {
        lock.lock();
        try {
            change.run();
            grantInOrder();
        } finally {
            lock.unlock();
        }
    }

    private boolean acquire(R request, Consumer<Promise<Boolean>> wait) {
        Ticket<R> ticket = enqueue(request);
        if (!ticket.granted().isDone()) {
            try (WaitTime.Wait _ = waitTime.begin()) {
                wait.accept(ticket.granted());
            } finally {
                update(() -> waiting.remove(ticket));
            }
        }
        // A grant may have come between the end of the wait and the removal.
        return ticket.granted().isDone();
    }

    private Ticket<R> enqueue(R request) {
        lock.lock();
        try {
            Ticket<R> ticket = new Ticket<>(request, arrivals++, new Promise<>());
            waiting.add(ticket);
            grantInOrder();
            return ticket;
        } finally {
            lock.unlock();
        }
    }

    private void grantInOrder() {
        Set<Object> blockedLanes = new HashSet<>();
        Iterator<Ticket<R>> tickets = waiting.iterator();
        while (tickets.hasNext() && !resource.isExhausted()) {
            Ticket<R> ticket = tickets.next();
            Object lane = resource.laneOf(ticket.request());
            if (blockedLanes.contains(lane) || !resource.hasRoom(ticket.request())) {
                blockedLanes.add(lane);
            } else {
                tickets.remove();
                resource.take(ticket.request());
                ticket.granted().complete(true);
            }
        }
    }
}
