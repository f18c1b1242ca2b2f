package io.quorate.server.monitor;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.env.Env;
import io.quorate.common.env.WholeFile;
import io.quorate.common.metrics.Event;
import io.quorate.common.metrics.EventLog;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps a node's events over restarts. A node runs without the file. For one thread.
public final class EventFile {
    private static final Logger log = LoggerFactory.getLogger(EventFile.class);

    private final EventLog events;
    private final WholeFile file;
    private long saved;
    private boolean isFailing;

    EventFile(Env env) {
        events = env.metrics().events();
        file = new WholeFile(env.disk(), "events", "recent");
    }

    /// Leaves the events recorded so far to the node that will start on this new data directory.
    public static void create(Env env) throws IOException {
        new EventFile(env).save();
    }

    void load() {
        try {
            ByteSlice content = file.read();
            if (content != null) {
                events.restore(Event.LIST.read(new ByteReader(content)));
            }
        } catch (IOException | CorruptBytes unreadable) {
            log.warn("earlier events are lost reason=\"{}\"", unreadable.toString());
        }
    }

    void saveIfChanged() {
        long added = events.added();
        if (added == saved) {
            return;
        }
        try {
            save();
            saved = added;
            isFailing = false;
        } catch (IOException unwritable) {
            if (!isFailing) {
                log.warn("events are not saved reason=\"{}\"", unwritable.toString());
            }
            isFailing = true;
        }
    }

    private void save() throws IOException {
        ByteWriter out = new ByteWriter();
        Event.LIST.write(events.recent(), out);
        file.replace(out);
    }
}
