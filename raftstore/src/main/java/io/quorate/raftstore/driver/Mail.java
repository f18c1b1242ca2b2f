package io.quorate.raftstore.driver;

import io.quorate.common.env.Network;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Priority;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.raft.message.Message;
import io.quorate.raftstore.wire.GroupMessages;
import io.quorate.raftstore.wire.RaftBatch;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Messages for other stores, each store's to be sent in few batches, those of one [Priority] in the order in which they were
/// added. Filled by a loop; sent by it, or by whoever it is handed to.
final class Mail {
    private static final long BATCH_BYTES_MAX = 8 << 20;
    private static final Comparator<Bag> URGENT_FIRST = Comparator.comparing(bag -> bag.priority);

    private final List<Bag> bags = new ArrayList<>(2);

    /// What one store will get. A group's messages that come one after the other stay together.
    private static final class Bag {
        private final long receiver;
        private final Priority priority;
        private final List<GroupMessages> groups = new ArrayList<>();
        private final List<Message> messages = new ArrayList<>();
        private GroupId group = new GroupId(0);
        private long unneededIndex;

        private Bag(long receiver, Priority priority) {
            this.priority = priority;
            this.receiver = receiver;
        }

        private void add(Replica sender, Message message) {
            if (!sender.id().equals(group)) {
                close();
                group = sender.id();
                unneededIndex = sender.unneededIndex();
            }
            messages.add(message);
        }

        private void close() {
            if (!messages.isEmpty()) {
                groups.add(new GroupMessages(group, unneededIndex, messages));
                messages.clear();
            }
        }
    }

    boolean isEmpty() {
        return bags.isEmpty();
    }

    boolean hasFor(long receiver) {
        for (Bag bag : bags) {
            if (bag.receiver == receiver) {
                return true;
            }
        }
        return false;
    }

    void add(Replica sender, Message message) {
        boolean isSystem =
                sender.isOracle()
                        || message instanceof Message.VoteRequest
                        || message instanceof Message.VoteReply;
        add(sender, message, isSystem ? Priority.SYSTEM : Priority.FOREGROUND);
    }

    void add(Replica sender, Message message, Priority priority) {
        bagFor(message.to(), priority).add(sender, message);
    }

    /// Adds what another one holds, which is of no use afterwards.
    void addAll(Mail other) {
        for (Bag theirs : other.bags) {
            theirs.close();
            Bag ours = bagFor(theirs.receiver, theirs.priority);
            ours.close();
            ours.groups.addAll(theirs.groups);
        }
    }

    void send(Network network) {
        if (bags.isEmpty()) {
            return;
        }
        Priority own = Priority.current();
        bags.sort(URGENT_FIRST);
        for (Bag bag : bags) {
            bag.close();
            NodeId node = new NodeId(Math.toIntExact(bag.receiver));
            for (RaftBatch batch : new RaftBatch(bag.groups).split(BATCH_BYTES_MAX)) {
                if (bag.priority == own) {
                    network.send(node, RaftBatch.TOPIC, batch);
                } else {
                    bag.priority.run(() -> network.send(node, RaftBatch.TOPIC, batch));
                }
            }
        }
        bags.clear();
    }

    private Bag bagFor(long receiver, Priority priority) {
        for (Bag bag : bags) {
            if (bag.receiver == receiver && bag.priority == priority) {
                return bag;
            }
        }
        Bag added = new Bag(receiver, priority);
        bags.add(added);
        return added;
    }
}
