package io.quorate.raftstore.founding;

import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.Fixed;
import io.quorate.raftstore.founding.Answer.Agreed;
import org.jspecify.annotations.Nullable;

/// What a node noted of the founding, durably: an acceptor of Paxos, which has to agree on one value.
///
/// @param disk a number drawn when the node first used its disk: one that was lost comes back with
///     another
/// @param promised it takes part in no attempt before this one
/// @param agreed the last charter it agreed to, decided or not
/// @param charter how the cluster was founded; null while that is not known here
record Notes(
        @Fixed long disk, Ballot promised, @Nullable Agreed agreed, @Nullable Charter charter) {
    static final Codec<Notes> CODEC = Codecs.versioned(1, Notes.class);

    /// What an answer leaves behind: it may be given once `notes` are durable.
    record Reply(Notes notes, Answer answer) {}

    static Notes blank(long disk) {
        return new Notes(disk, Ballot.NONE, null, null);
    }

    Reply answer(Question question) {
        if (charter != null) {
            return new Reply(this, new Answer.Founded(charter));
        }
        return switch (question) {
            case Question.Look _ -> new Reply(this, new Answer.Blank());
            case Question.Prepare(Ballot ballot) ->
                    ballot.compareTo(promised) <= 0
                            ? new Reply(this, new Answer.Outbid(promised))
                            : new Reply(
                                    new Notes(disk, ballot, agreed, null),
                                    new Answer.Promised(disk, agreed));
            case Question.Accept(Ballot ballot, Charter offered) ->
                    ballot.compareTo(promised) < 0
                            ? new Reply(this, new Answer.Outbid(promised))
                            : new Reply(
                                    new Notes(disk, ballot, new Agreed(ballot, offered), null),
                                    new Answer.Accepted());
            case Question.Learn(Charter decided) ->
                    new Reply(
                            new Notes(disk, promised, agreed, decided),
                            new Answer.Founded(decided));
        };
    }
}
