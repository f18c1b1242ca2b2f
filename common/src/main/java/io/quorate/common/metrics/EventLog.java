package io.quorate.common.metrics;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/// The latest events of one node. For any thread.
public final class EventLog {
    public static final int EVENTS_MAX = 500;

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
            events.removeFirst();
        }
    }
}
