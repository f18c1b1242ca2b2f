package io.quorate.raftstore.driver;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongPredicate;

/// The other stores, those first whose acknowledgements last arrived in time to count. Shared by the loops of a store. An
/// update that is lost in a race is repeated with the next acknowledgement.
final class FollowerOrder {
    private final AtomicReference<List<Long>> stores = new AtomicReference<>(List.of());

    boolean prefers(long store, long other) {
        include(other);
        List<Long> order = include(store);
        return order.indexOf(store) < order.indexOf(other);
    }

    /// Puts a store ahead of its rivals, but not of the stores ahead of those.
    void promote(long winner, LongPredicate isRival) {
        List<Long> order = include(winner);
        for (int place = 0; order.get(place) != winner; place++) {
            if (isRival.test(order.get(place))) {
                List<Long> changed = new ArrayList<>(order);
                changed.remove(Long.valueOf(winner));
                changed.add(place, winner);
                stores.compareAndSet(order, changed);
                return;
            }
        }
    }

    private List<Long> include(long store) {
        while (true) {
            List<Long> order = Objects.requireNonNull(stores.get());
            if (order.contains(store)) {
                return order;
            }
            List<Long> longer = new ArrayList<>(order);
            longer.add(store);
            stores.compareAndSet(order, longer);
        }
    }
}
