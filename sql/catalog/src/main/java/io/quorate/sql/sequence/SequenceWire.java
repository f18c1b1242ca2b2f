package io.quorate.sql.sequence;

import io.quorate.common.codec.Added;
import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.Fixed;
import io.quorate.common.env.Network;
import io.quorate.tso.api.Timestamp;
import org.jspecify.annotations.Nullable;

/// Requests to the owner of a sequence.
final class SequenceWire {
    static final Network.Service<Request, Reply> SERVICE =
            new Network.Service<>("sequence", Codecs.of(Request.class), Codecs.of(Reply.class));

    private SequenceWire() {}

    /// @param epoch of the ownership that is addressed; a late request for another one has no effect
    /// @param count how many values to draw; 0 asks the owner to release the sequence
    /// @param peeks asks for the last value that was served instead, and leaves the sequence with its owner
    record Request(
            long oid,
            @Fixed long epoch,
            Progression progression,
            long count,
            @Added(1) boolean peeks) {}

    /// @param values null if the node does not own the sequence any more
    /// @param logged the values were logged by a commit up to this timestamp
    record Reply(@Nullable ValueRange values, Timestamp logged) {}
}
