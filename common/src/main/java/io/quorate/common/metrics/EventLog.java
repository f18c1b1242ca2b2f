package io.quorate.common.metrics;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/// The latest events of one node. For any thread.
public final class EventLog {
    public static final int EVENTS_MAX = 500;

    /// The kind of a schema change. While they fill over half of a full log, they are dropped first, so a migration cannot erase the other events.
    public static final String DDL = "ddl";

    /// Oldest first.
    private final Deque<Event> events = new ArrayDeque<>();

    private long added;

    EventLog() {}

    public synchronized void add(Event event) {
        events.addLast(event);
        added++;
        trim();
    }

    /// Puts the events of earlier processes before those of this one.
    ///
    /// @param earlier oldest first
    public synchronized void restore(List<Event> earlier) {
        earlier.reversed().forEach(events::addFirst);
        trim();
    }

    /// Oldest first.
    public synchronized List<Event> recent() {
        return List.copyOf(events);
    }

    /// How many events this process has recorded.
    public synchronized long added() {
        return added;
    }

    private void trim() {
        while (events.size() > EVENTS_MAX) {
            List<Event> ddl = events.stream().filter(event -> event.kind().equals(DDL)).toList();
            events.remove(ddl.size() > EVENTS_MAX / 2 ? ddl.getFirst() : events.getFirst());
        }
    }
}
