package io.quorate.raftstore.founding;

import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.Tag;
import io.quorate.common.env.Network;

/// What a node that does not know of a founding asks the others, and itself.
public sealed interface Question {
    Network.Service<Question, Answer> SERVICE =
            new Network.Service<>(
                    "founding",
                    Codecs.versioned(1, Question.class),
                    Codecs.versioned(1, Answer.class));

    /// Who are you? Changes nothing.
    @Tag(1)
    record Look() implements Question {}

    /// Take part in no attempt before this one any more.
    @Tag(2)
    record Prepare(Ballot ballot) implements Question {}

    /// Agree to this charter, unless you promised a later attempt not to.
    @Tag(3)
    record Accept(Ballot ballot, Charter charter) implements Question {}

    /// The cluster is founded.
    @Tag(4)
    record Learn(Charter charter) implements Question {}
}
