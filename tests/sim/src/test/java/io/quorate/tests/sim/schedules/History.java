package io.quorate.tests.sim.schedules;

import io.quorate.tests.sim.schedules.Schedule.Kind;
import io.quorate.tests.sim.schedules.Schedule.Settings;
import io.quorate.tests.sim.schedules.Schedule.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// What a database did with a schedule.
///
/// @param events in the order in which the statements were sent
/// @param rows the final answers, by query
record History(List<Settings> sessions, List<Event> events, Map<String, String> rows) {
    /// A statement and its answer, whose rows are sorted. Time is counted in statements sent.
    ///
    /// @param blockers the sessions for which it first waited
    record Event(Step step, int start, int end, Set<Integer> blockers, String answer) {
        boolean failed() {
            return answer.startsWith("ERROR");
        }

        /// @param state an SQLSTATE or its class
        boolean failedWith(String state) {
            return answer.startsWith("ERROR " + state);
        }

        boolean matches(Pattern part) {
            return part.matcher(step.sql()).find();
        }

        boolean waited() {
            return end > start;
        }

        boolean isRunningAt(int time) {
            return start <= time && time <= end;
        }

        Event during(int from, int to) {
            return new Event(step, from, to, blockers, answer);
        }

        Event replacedBy(String sql, String expected) {
            return new Event(step.withSql(sql), start, end, blockers, expected);
        }
    }

    boolean hasOutcomeOf(History other) {
        return rows.equals(other.rows) && answers().equals(other.answers());
    }

    private Map<Integer, String> answers() {
        return events.stream().collect(Collectors.toMap(event -> event.step.id(), Event::answer));
    }

    boolean has(Predicate<Event> condition) {
        return events.stream().anyMatch(condition);
    }

    Settings settings(Event event) {
        return sessions.get(event.step.session());
    }

    List<Event> transactionOf(Event event) {
        return events.stream()
                .filter(other -> other.step.transaction() == event.step.transaction())
                .toList();
    }

    /// The earlier statements of the event's transaction.
    Stream<Event> before(Event event) {
        return transactionOf(event).stream().filter(own -> own.step.id() < event.step.id());
    }

    /// The statements of the other transactions that overlap the event's transaction.
    Stream<Event> concurrentWith(Event event) {
        List<Event> own = transactionOf(event);
        return events.stream()
                .filter(other ->
                        !own.contains(other)
                                && !precedes(own, transactionOf(other))
                                && !precedes(transactionOf(other), own));
    }

    static boolean precedes(List<Event> first, List<Event> second) {
        Event last = first.getLast();
        Event next = second.getFirst();
        return last.step.session() == next.step.session()
                ? last.step.id() < next.step.id()
                : last.end < next.start;
    }

    /// Whether the event's transaction committed.
    boolean commits(Event event) {
        boolean isFailed = false;
        for (Event each : transactionOf(event)) {
            String sql = each.step.sql();
            isFailed =
                    each.failed()
                            || sql.equals("ROLLBACK")
                            || (isFailed && !sql.startsWith("ROLLBACK TO"));
        }
        return !isFailed;
    }

    /// Whether the statement's effects were rolled back, with its transaction or to a savepoint.
    boolean isUndone(Event event) {
        return !commits(event)
                || transactionOf(event).stream()
                        .filter(later ->
                                later.start >= event.start && later.step.kind() == Kind.SAVEPOINT)
                        .limit(1)
                        .anyMatch(next ->
                                next.start > event.start
                                        && next.step.sql().startsWith("ROLLBACK TO"));
    }

    History replace(Predicate<Event> condition, UnaryOperator<Event> replacement) {
        return new History(
                sessions,
                events.stream()
                        .map(event -> condition.test(event) ? replacement.apply(event) : event)
                        .toList(),
                rows);
    }

    History without(Predicate<Event> removed) {
        return new History(sessions, events.stream().filter(removed.negate()).toList(), rows);
    }

    /// The steps in the notation of interleaving scripts.
    String script() {
        List<String> lines = new ArrayList<>();
        events.stream()
                .filter(event -> !settings(event).equals(Settings.DEFAULT))
                .map(event ->
                        name(event.step.session())
                                + ": "
                                + settings(event).sql(settings(event).isOptimistic()))
                .distinct()
                .forEach(lines::add);
        for (Event event : events) {
            String answer =
                    event.waited()
                            ? event.blockers.stream()
                                    .map(History::name)
                                    .collect(Collectors.joining(", ", "waits for ", ""))
                            : event.answer;
            lines.add(line(name(event.step.session()) + ": " + event.step.sql(), answer));
            events.stream()
                    .filter(other -> other.waited() && other.end == event.start)
                    .forEach(other ->
                            lines.add(line(name(other.step.session()) + " ends", other.answer)));
        }
        rows.forEach(
                (query, answer) -> lines.add(line(name(sessions.size()) + ": " + query, answer)));
        return String.join("\n", lines) + "\n";
    }

    private static String line(String step, String answer) {
        return answer.isEmpty() ? step : step + " => " + answer;
    }

    static String name(int session) {
        return Character.toString('a' + session);
    }
}
