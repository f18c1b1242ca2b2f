package io.quorate.raftstore.founding;

import io.quorate.common.codec.Fixed;
import io.quorate.common.codec.Tag;
import org.jspecify.annotations.Nullable;

/// What a node answers to a [Question]. Whoever knows the charter answers with it, whatever was asked.
public sealed interface Answer {
    @Tag(1)
    record Founded(Charter charter) implements Answer {}

    /// Knows of no founding.
    @Tag(2)
    record Blank() implements Answer {}

    /// Takes part in this attempt and in no earlier one.
    ///
    /// @param disk the number of the node's disk
    /// @param agreed what it had agreed to before
    @Tag(3)
    record Promised(@Fixed long disk, @Nullable Agreed agreed) implements Answer {}

    @Tag(4)
    record Accepted() implements Answer {}

    /// Promised a later attempt not to take part.
    @Tag(5)
    record Outbid(Ballot by) implements Answer {}

    /// A charter that a node agreed to, and in which attempt.
    record Agreed(Ballot ballot, Charter charter) {}
}
