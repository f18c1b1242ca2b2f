package io.quorate.raftstore.member;

import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.raft.message.Message;
import io.quorate.raftstore.wire.GroupMessages;
import io.quorate.raftstore.wire.RaftBatch;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Messages of groups that are not open here. Mostly such a group is about to be opened, by a split
/// that is not applied yet; where a leader goes on sending for some time, this node was made a member
/// of a group it has nothing of. Where a candidate does, it skipped the split.
public final class UnknownGroups {
    /// A leader is believed after so many election timeouts.
    private static final int TIMEOUTS_BEFORE_JOINING = 3;

    private static final long NANOS_PER_MILLI = 1_000_000L;

    private final Env env;
    private final long patienceNanos;
    private final ReentrantLock lock = new ReentrantLock();

    /// Guarded by `lock`, the longest silent first.
    private final LinkedHashMap<GroupId, Heard> heard = new LinkedHashMap<>();

    /// @param fromCandidate the last messages, if they ask for a vote
    private record Heard(long firstNanos, long lastNanos, @Nullable GroupMessages fromCandidate) {}

    private final List<Consumer<GroupId>> joiners = new CopyOnWriteArrayList<>();
    private final List<Consumer<GroupId>> voters = new CopyOnWriteArrayList<>();

    public UnknownGroups(Env env, long electionMillis) {
        this.env = env;
        this.patienceNanos = TIMEOUTS_BEFORE_JOINING * electionMillis * NANOS_PER_MILLI;
    }

    public void tell(Consumer<GroupId> joiner) {
        joiners.add(joiner);
    }

    public void tellOfCandidates(Consumer<GroupId> voter) {
        voters.add(voter);
    }

    /// Looks at what arrived, on the network's thread.
    public void look(RaftBatch batch, Predicate<GroupId> isOpen) {
        for (GroupMessages messages : batch.groups()) {
            GroupId group = messages.group();
            if (isOpen.test(group)) {
                continue;
            }
            releasePromises(messages);
            List<Consumer<GroupId>> told =
                    isFromLeader(messages)
                            ? joiners
                            : isFromCandidate(messages) ? voters : List.of();
            if (!joiners.isEmpty() && !told.isEmpty() && isPersistent(messages)) {
                env.tasks()
                        .start("join-" + group, () -> told.forEach(joiner -> joiner.accept(group)));
            }
        }
    }

    /// Returns the request for a vote that came just before a group was opened, or null. After a
    /// split the candidate is usually quicker than its voters, and would otherwise have to ask again.
    public @Nullable GroupMessages takeVoteRequest(GroupId group) {
        lock.lock();
        try {
            Heard last = heard.remove(group);
            return last == null || env.clock().nanos() - last.lastNanos() > patienceNanos
                    ? null
                    : last.fromCandidate();
        } finally {
            lock.unlock();
        }
    }

    /// A leader that left its group cannot repeat a release that was lost, and its followers would never campaign. Without a
    /// replica, this store leads no term that it once led.
    private void releasePromises(GroupMessages messages) {
        for (Message message : messages.messages()) {
            if (message instanceof Message.LeaseHeld held) {
                Message released =
                        new Message.LeaseReleased(held.to(), held.from(), 0, held.promisedTerm());
                env.network()
                        .send(
                                new NodeId(Math.toIntExact(held.from())),
                                RaftBatch.TOPIC,
                                new RaftBatch(
                                        List.of(
                                                new GroupMessages(
                                                        messages.group(), 0, List.of(released)))));
            }
        }
    }

    private static boolean isFromCandidate(GroupMessages messages) {
        return messages.messages().stream().anyMatch(Message.VoteRequest.class::isInstance);
    }

    private static boolean isFromLeader(GroupMessages messages) {
        return messages.messages().stream()
                .anyMatch(m -> m instanceof Message.Append || m instanceof Message.Heartbeat);
    }

    /// True once the patience is over, and then not again before another such time.
    private boolean isPersistent(GroupMessages messages) {
        GroupId group = messages.group();
        long now = env.clock().nanos();
        lock.lock();
        try {
            while (!heard.isEmpty()
                    && now - heard.firstEntry().getValue().lastNanos() > patienceNanos) {
                heard.pollFirstEntry();
            }
            Heard before = heard.remove(group);
            long first = before == null ? now : before.firstNanos();
            if (now - first < patienceNanos) {
                heard.put(group, new Heard(first, now, isFromLeader(messages) ? null : messages));
                return false;
            }
            return true;
        } finally {
            lock.unlock();
        }
    }
}
