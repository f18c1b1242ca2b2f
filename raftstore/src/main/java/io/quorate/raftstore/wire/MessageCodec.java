package io.quorate.raftstore.wire;

import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.RecordCodec;
import io.quorate.raftstore.raft.message.Entry;
import io.quorate.raftstore.raft.message.Message;
import java.util.List;

/// The tags of Raft's messages. They are listed here because the Raft core depends on no codec.
final class MessageCodec {

    private static final Codec<Message.Append> APPEND =
            Codecs.mapped(Codecs.of(AppendLayout.class), AppendLayout::of, AppendLayout::toMessage);
    private static final RecordCodec<Message.VoteReply> VOTE =
            Codecs.record(Message.VoteReply.class);

    static final Codec<Message> ANY =
            Codecs.tagged(Message.class)
                    .with(1, Message.Append.class, APPEND)
                    .with(2, Message.AppendReply.class)
                    .with(3, Message.VoteRequest.class)
                    .with(
                            17,
                            Message.VoteReply.class,
                            reply -> reply.commit() > 0,
                            VOTE.without("rejected", true))
                    .with(
                            4,
                            Message.VoteReply.class,
                            VOTE.without("commit", 0L).without("commitTerm", 0L))
                    .with(5, Message.Heartbeat.class)
                    .with(6, Message.HeartbeatReply.class)
                    .with(7, Message.InstallSnapshot.class)
                    .with(8, Message.TimeoutNow.class)
                    .with(9, Message.TransferLeader.class)
                    .with(10, Message.Propose.class)
                    .with(11, Message.ReadIndex.class)
                    .with(12, Message.ReadIndexReply.class)
                    .with(13, Message.LeaseRequest.class)
                    .with(14, Message.LeaseReply.class)
                    .with(15, Message.LeaseHeld.class)
                    .with(16, Message.LeaseReleased.class);

    /// As [#ANY], but refuses every other message.
    static final Codec<Message.InstallSnapshot> INSTALL =
            Codecs.tagged(Message.InstallSnapshot.class).with(7, Message.InstallSnapshot.class);

    /// An append, with its entries last.
    record AppendLayout(
            long from,
            long to,
            long term,
            long logTerm,
            long index,
            long commit,
            List<Entry> entries) {
        static AppendLayout of(Message.Append append) {
            return new AppendLayout(
                    append.from(),
                    append.to(),
                    append.term(),
                    append.logTerm(),
                    append.index(),
                    append.commit(),
                    append.entries());
        }

        Message.Append toMessage() {
            return new Message.Append(from, to, term, logTerm, index, List.copyOf(entries), commit);
        }
    }

    private MessageCodec() {}
}
