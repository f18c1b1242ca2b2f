package io.quorate.raftstore.liveness;

import io.quorate.common.codec.Added;
import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.Fixed;
import io.quorate.common.env.Network;
import org.jspecify.annotations.Nullable;

/// What two stores say to each other about their support. A *life* is the time from one start of a store
/// to its end; later lives have higher numbers.
///
/// @param life the sender's
/// @param knownLife the newest life of the receiver that the sender has heard of, zero for none
/// @param askedNanos the sender's clock when it asked; in an answer, the asker's clock as it said
/// @param answer whether this answers, rather than asks for support
/// @param epoch in an answer: at which the asker is supported; zero if it is not
/// @param lagNanos in an answer: the sender's [lag][Pace]; null in a request
public record SupportMessage(
        long life,
        long knownLife,
        @Fixed long askedNanos,
        boolean answer,
        long epoch,
        @Added(1) @Nullable Long lagNanos) {
    public static final Network.Topic<SupportMessage> TOPIC =
            new Network.Topic<>("store-support", Codecs.versioned(1, SupportMessage.class));

    SupportMessage withLag(long nanos) {
        return new SupportMessage(life, knownLife, askedNanos, answer, epoch, nanos);
    }
}
