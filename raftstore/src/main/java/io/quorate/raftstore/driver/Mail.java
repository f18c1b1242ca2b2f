package io.quorate.raftstore.driver;

import io.quorate.common.env.Network;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.raft.message.Message;
import io.quorate.raftstore.wire.GroupMessages;
import io.quorate.raftstore.wire.RaftBatch;
import java.util.ArrayList;
import java.util.List;

/// Messages for other stores, each store's to be sent in few batches, in the order in which they were
/// added. Filled by a loop; sent by it, or by whoever it is handed to.
final class Mail {
    private static final long BATCH_BYTES_MAX = 8 << 20;

    private final List<Bag> bags = new ArrayList<>(2);

    /// What one store will get. A group's messages that come one after the other stay together.
    private static final class Bag {
        private final long receiver;
        private final List<GroupMessages> groups = new ArrayList<>();
        private final List<Message> messages = new ArrayList<>();
        private GroupId group = new GroupId(0);
        private long unneededIndex;

        private Bag(long receiver) {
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
        bagFor(message.to()).add(sender, message);
    }

    /// Adds what another one holds, which is of no use afterwards.
    void addAll(Mail other) {
        for (Bag theirs : other.bags) {
            theirs.close();
            Bag ours = bagFor(theirs.receiver);
            ours.close();
            ours.groups.addAll(theirs.groups);
        }
    }

    void send(Network network) {
        for (Bag bag : bags) {
            bag.close();
            NodeId node = new NodeId(Math.toIntExact(bag.receiver));
            for (RaftBatch batch : new RaftBatch(bag.groups).split(BATCH_BYTES_MAX)) {
                network.send(node, RaftBatch.TOPIC, batch);
            }
        }
        bags.clear();
    }

    /// There are as many as other stores.
    private Bag bagFor(long receiver) {
        for (Bag bag : bags) {
            if (bag.receiver == receiver) {
                return bag;
            }
        }
        Bag added = new Bag(receiver);
        bags.add(added);
        return added;
    }
}
