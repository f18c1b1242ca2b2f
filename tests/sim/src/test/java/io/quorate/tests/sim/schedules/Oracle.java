package io.quorate.tests.sim.schedules;

import io.quorate.tests.sim.schedules.Explanation.Match;
import io.quorate.tests.sim.schedules.History.Event;
import io.quorate.tests.sim.schedules.Schedule.Settings;
import io.quorate.tests.sim.schedules.Schedule.Step;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Searches for a run on PostgreSQL that has the answers and final rows of a history of Quorate.
final class Oracle {
    /// The likeliest orders of every variant of a history are tried first, and then the others.
    private static final List<Integer> ORDERS_MAX = List.of(2, 150);

    /// Waiters that resume together race in PostgreSQL, so one run of an order shows only one of its outcomes.
    private static final int RACES_MAX = 20;

    private final Runner postgres;
    private final Map<Schedule, History> runs = new HashMap<>();

    Oracle(Runner postgres) {
        this.postgres = postgres;
    }

    /// Says why the outcome is right; empty if it is not.
    Optional<Explanation> explain(Schedule schedule, History ours) {
        runs.keySet().retainAll(Set.of(schedule));
        if (ours.hasOutcomeOf(run(schedule))) {
            return Optional.of(Match.SAME);
        }
        Optional<Explanation> reason = search(ours, ORDERS_MAX);
        boolean mayRace = ours.events().stream().filter(Event::waited).count() > 1;
        for (int race = 0; mayRace && reason.isEmpty() && race < RACES_MAX; race++) {
            runs.clear();
            reason = search(ours, ORDERS_MAX.subList(0, 1));
        }
        return reason;
    }

    private Optional<Explanation> search(History ours, List<Integer> limits) {
        for (int limit : limits) {
            Optional<Explanation> order = findOrder(ours, limit);
            if (order.isPresent()) {
                return order;
            }
            History variant = ours;
            for (Difference difference : Difference.values()) {
                for (History next :
                        List.of(difference.removePart(variant), difference.remove(variant, this))) {
                    if (!next.equals(variant) && findOrder(next, limit).isPresent()) {
                        return Optional.of(difference);
                    }
                    variant = next;
                }
            }
            if (saw(event -> event.failedWith("40001"))
                    && isSerializable(variant, limit)
                    && findOrder(withoutPredicateLocks(variant), limit).isPresent()) {
                return Optional.of(Match.NO_FALSE_CONFLICT);
            }
        }
        return Optional.empty();
    }

    History run(Schedule schedule) {
        return runs.computeIfAbsent(schedule, postgres::run);
    }

    /// Whether any run of the present search has had such an event.
    boolean saw(Predicate<Event> condition) {
        return runs.values().stream().anyMatch(run -> run.has(condition));
    }

    private Optional<Explanation> findOrder(History history, int limit) {
        Stream<List<Event>> statements =
                Stream.concat(
                        Stream.of(history.events()),
                        orders(byEnd(history).stream().map(List::of).toList(), limit).stream());
        if (statements.anyMatch(order -> reproduces(history, order))) {
            return Optional.of(Match.STATEMENT_ORDER);
        }
        return hasSerialOrder(history, limit) ? Optional.of(Match.SERIAL_ORDER) : Optional.empty();
    }

    private boolean hasSerialOrder(History history, int limit) {
        List<List<Event>> transactions =
                byEnd(history).reversed().stream()
                        .map(history::transactionOf)
                        .distinct()
                        .toList()
                        .reversed();
        return !history.has(event -> event.failedWith("40"))
                && orders(transactions, limit).stream()
                        .anyMatch(order -> reproduces(history, order));
    }

    private static List<Event> byEnd(History history) {
        return history.events().stream()
                .sorted(Comparator.comparingInt(Event::end).thenComparing(Event::waited))
                .toList();
    }

    /// Whether the committed SERIALIZABLE transactions, taken by themselves, have a serial outcome even without predicate
    /// locks. PostgreSQL may fail them all the same, because it locks whole index pages.
    private boolean isSerializable(History history, int limit) {
        List<Step> steps =
                history.events().stream()
                        .filter(event ->
                                history.settings(event).isSerializable() && history.commits(event))
                        .map(Event::step)
                        .toList();
        return !steps.isEmpty()
                && hasSerialOrder(
                        run(new Schedule(withoutPredicateLocks(history).sessions(), steps)), limit);
    }

    private static History withoutPredicateLocks(History history) {
        List<Settings> sessions =
                history.sessions().stream()
                        .map(each ->
                                each.isSerializable()
                                        ? new Settings(
                                                Schedule.REPEATABLE_READ, each.isOptimistic())
                                        : each)
                        .toList();
        return new History(sessions, history.events(), history.rows());
    }

    private boolean reproduces(History history, List<Event> order) {
        return history.hasOutcomeOf(
                run(new Schedule(history.sessions(), order.stream().map(Event::step).toList())));
    }

    /// The first permutations of the units that respect real time: a unit stays behind those that ended before it began.
    private static List<List<Event>> orders(List<List<Event>> units, int limit) {
        if (units.isEmpty()) {
            return List.of(List.of());
        }
        List<List<Event>> orders = new ArrayList<>();
        for (List<Event> first : units) {
            if (orders.size() < limit
                    && units.stream().noneMatch(other -> History.precedes(other, first))) {
                List<List<Event>> others = new ArrayList<>(units);
                others.remove(first);
                for (List<Event> rest : orders(others, limit - orders.size())) {
                    orders.add(Stream.concat(first.stream(), rest.stream()).toList());
                }
            }
        }
        return orders;
    }
}
