package io.quorate.common.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import org.junit.jupiter.api.Test;

class EventLogTest {
    @Test
    void schemaChangesDoNotEraseOtherEvents() {
        EventLog log = new EventLog();
        log.add(event(0));
        for (int i = 1; i <= 2 * EventLog.EVENTS_MAX; i++) {
            log.add(new Event(i, 1, false, EventLog.DDL, "created table public.t"));
        }
        assertThat(log.recent()).hasSize(EventLog.EVENTS_MAX).startsWith(event(0));
    }

    @Test
    void theNewestEventsOutlastARestart() {
        EventLog before = new EventLog();
        for (int i = 0; i < EventLog.EVENTS_MAX + 10; i++) {
            before.add(event(i));
        }
        ByteWriter stored = new ByteWriter();
        Event.LIST.write(before.recent(), stored);

        EventLog after = new EventLog();
        after.add(event(9_000));
        after.restore(Event.LIST.read(new ByteReader(stored.toSlice())));

        assertThat(after.recent())
                .hasSize(EventLog.EVENTS_MAX)
                .startsWith(event(11), event(12))
                .endsWith(event(EventLog.EVENTS_MAX + 9), event(9_000));
    }

    private static Event event(int number) {
        return new Event(number, 2, number % 2 == 0, "test", "№ " + number);
    }
}
