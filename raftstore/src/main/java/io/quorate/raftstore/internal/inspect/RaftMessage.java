package io.quorate.raftstore.internal.inspect;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.raft.message.Entry;
import io.quorate.raftstore.raft.message.EntryKind;
import io.quorate.raftstore.raft.message.Message;
import io.quorate.raftstore.wire.GroupMessages;
import io.quorate.raftstore.wire.RaftBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// One message of a batch between two stores.
public final class RaftMessage {
    private final GroupId group;
    private final long unneededIndex;
    private final Message message;

    private RaftMessage(GroupId group, long unneededIndex, Message message) {
        this.group = group;
        this.unneededIndex = unneededIndex;
        this.message = message;
    }

    /// The messages in a network payload; none if it is not Raft's.
    public static List<RaftMessage> unpack(Object payload) {
        List<RaftMessage> all = new ArrayList<>();
        if (payload instanceof RaftBatch batch) {
            for (GroupMessages some : batch.groups()) {
                for (Message message : some.messages()) {
                    all.add(new RaftMessage(some.group(), some.unneededIndex(), message));
                }
            }
        }
        return all;
    }

    /// The network payload with these messages.
    public static Object pack(List<RaftMessage> messages) {
        return new RaftBatch(
                messages.stream()
                        .map(each ->
                                new GroupMessages(
                                        each.group, each.unneededIndex, List.of(each.message)))
                        .toList());
    }

    public GroupId group() {
        return group;
    }

    public List<LogEntry> entries() {
        return message instanceof Message.Append append
                ? append.entries().stream().map(RaftMessage::view).toList()
                : List.of();
    }

    /// Whether it is a heartbeat that confirms no read, or the answer to one.
    public boolean isRoutine() {
        return (message instanceof Message.Heartbeat heartbeat && heartbeat.readRound() == 0)
                || (message instanceof Message.HeartbeatReply reply && reply.readRound() == 0);
    }

    /// Describes it with the names of the Raft paper. Null for messages about leases, and others that the labs leave out.
    public @Nullable String describe(Function<LogEntry, String> entryText) {
        return switch (message) {
            case Message.Append append ->
                    "AppendEntries in term %d: %s after %d/t%d, commit %d"
                            .formatted(
                                    append.term(),
                                    append.entries().isEmpty()
                                            ? "nothing"
                                            : entries().stream()
                                                    .map(entryText)
                                                    .collect(Collectors.joining(" ")),
                                    append.index(),
                                    append.logTerm(),
                                    append.commit());
            case Message.AppendReply reply when reply.index() == 0 ->
                    "Outdated: your heartbeat or append is from before term " + reply.term();
            case Message.AppendReply reply ->
                    reply.rejected()
                            ? "Rejected: no match at index %d; my log has %d/t%d"
                                    .formatted(reply.index(), reply.rejectHint(), reply.logTerm())
                            : "Accepted up to index " + reply.index();
            case Message.VoteRequest request ->
                    "%s for term %d: my log ends at %d/t%d"
                            .formatted(
                                    request.preVote() ? "PreVote" : "RequestVote",
                                    request.term(),
                                    request.index(),
                                    request.logTerm());
            case Message.VoteReply reply ->
                    (reply.preVote() ? "PreVote " : "Vote ")
                            + (reply.rejected() ? "refused" : "granted");
            case Message.Heartbeat heartbeat ->
                    "Heartbeat in term "
                            + heartbeat.term()
                            + (isRoutine() ? "" : ", to confirm a read");
            case Message.HeartbeatReply reply -> "Heartbeat answered in term " + reply.term();
            case Message.TimeoutNow _ -> "TimeoutNow: take over as leader";
            default -> null;
        };
    }

    /// A copy with other terms or data in its entries. `change` also gets the entry that they follow, without its data.
    public RaftMessage withEntries(UnaryOperator<LogEntry> change) {
        if (!(message instanceof Message.Append append)) {
            return this;
        }
        LogEntry previous =
                change.apply(new LogEntry(append.index(), append.logTerm(), ByteSlice.EMPTY));
        List<Entry> entries = new ArrayList<>();
        for (Entry entry : append.entries()) {
            LogEntry changed = change.apply(view(entry));
            entries.add(new Entry(changed.term(), entry.index(), entry.kind(), changed.data()));
        }
        return new RaftMessage(
                group,
                unneededIndex,
                new Message.Append(
                        append.from(),
                        append.to(),
                        append.term(),
                        previous.term(),
                        append.index(),
                        entries,
                        append.commit()));
    }

    /// The reply of a receiver that agrees; null unless this asks for a vote or an acknowledgement.
    public @Nullable RaftMessage approval() {
        long from = message.to();
        long to = message.from();
        long term = message.term();
        Message reply =
                switch (message) {
                    case Message.Append append ->
                            new Message.AppendReply(
                                    from,
                                    to,
                                    term,
                                    append.index() + append.entries().size(),
                                    false,
                                    0,
                                    0);
                    case Message.VoteRequest request ->
                            new Message.VoteReply(from, to, term, request.preVote(), false);
                    case Message.Heartbeat heartbeat ->
                            new Message.HeartbeatReply(from, to, term, heartbeat.readRound());
                    default -> null;
                };
        return reply == null ? null : new RaftMessage(group, 0, reply);
    }

    private static LogEntry view(Entry entry) {
        return new LogEntry(
                entry.index(), entry.term(), entry.data(), entry.kind() == EntryKind.NORMAL);
    }
}
