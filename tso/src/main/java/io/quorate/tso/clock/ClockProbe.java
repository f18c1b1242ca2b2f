package io.quorate.tso.clock;

import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.Fixed;
import io.quorate.common.codec.Tag;
import io.quorate.common.env.Network.Topic;
import org.jspecify.annotations.Nullable;

/// The messages by which nodes read each other's clocks.
sealed interface ClockProbe {

    /// @param sentNanos by the sender's monotonic clock
    @Tag(1)
    record Request(@Fixed long sentNanos) implements ClockProbe {}

    /// @param sentNanos of the request
    /// @param oracleOffsetMillis null unless the node leads the oracle
    @Tag(2)
    record Reply(
            @Fixed long sentNanos, @Fixed long wallMillis, @Nullable @Fixed Long oracleOffsetMillis)
            implements ClockProbe {}

    Topic<ClockProbe> TOPIC = new Topic<>("clock", Codecs.versioned(1, ClockProbe.class));
}
