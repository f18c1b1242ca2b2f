package io.quorate.common.metrics;

import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.Codec;
import io.quorate.common.codec.VersionedFields;
import java.util.ArrayList;
import java.util.List;

/// Something that happened to the cluster and that an operator may want to know later.
///
/// @param wallMillis since 1970, by the clock of the node that recorded it
/// @param node the one that recorded it
/// @param kind one lower-case word to filter by, such as `drain`
public record Event(long wallMillis, int node, boolean isWarning, String kind, String message) {
    /// For messages and for the file of recent events.
    public static final Codec<List<Event>> LIST =
            new VersionedFields<>("a list of events", 1, Event::writeAll, Event::readAll);

    private static void writeAll(List<Event> events, ByteWriter out) {
        out.putVarInt(events.size());
        for (Event event : events) {
            out.putLong(event.wallMillis);
            out.putVarInt(event.node);
            out.putBoolean(event.isWarning);
            out.putString(event.kind);
            out.putString(event.message);
        }
    }

    private static List<Event> readAll(ByteReader in) {
        List<Event> events = new ArrayList<>();
        for (int left = in.getCount(); left > 0; left--) {
            events.add(
                    new Event(
                            in.getLong(),
                            in.getVarInt(),
                            in.getBoolean(),
                            in.getString(),
                            in.getString()));
        }
        return events;
    }
}
