package io.quorate.raftstore.liveness;

import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.Fixed;
import io.quorate.common.env.Network;

/// What two stores say to each other about their support. A *life* is the time from one start of a store
/// to its end; later lives have higher numbers.
///
/// @param life the sender's
/// @param knownLife the newest life of the receiver that the sender has heard of, zero for none
/// @param askedNanos the sender's clock when it asked; in an answer, the asker's clock as it said
/// @param answer whether this answers, rather than asks for support
/// @param epoch in an answer: at which the asker is supported; zero if it is not
public record SupportMessage(
        long life, long knownLife, @Fixed long askedNanos, boolean answer, long epoch) {
    public static final Network.Topic<SupportMessage> TOPIC =
            new Network.Topic<>("store-support", Codecs.versioned(1, SupportMessage.class));
}
