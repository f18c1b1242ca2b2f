package io.quorate.common.metrics;

import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.Fixed;
import java.util.List;

/// Something that happened to the cluster and that an operator may want to know later.
///
/// @param wallMillis since 1970, by the clock of the node that recorded it
/// @param node the one that recorded it
/// @param kind one lower-case word to filter by, such as `drain`
public record Event(
        @Fixed long wallMillis, int node, boolean isWarning, String kind, String message) {
    /// For messages and for the file of recent events.
    public static final Codec<List<Event>> LIST = Codecs.versioned(1, Codecs.list(Event.class));
}
