package io.quorate.raftstore.driver;

import io.quorate.common.env.NodeId;
import io.quorate.common.env.Priority;
import io.quorate.raftstore.api.Membership;
import io.quorate.raftstore.raft.message.Entry;
import io.quorate.raftstore.raft.message.Message;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Sends new entries at once to the followers that a majority needs, and in batches to the others. Owned by the loop.
///
/// A message costs its receiver a wake-up and an fsync however few entries it has, and no commit waits for the last of three
/// replicas. So a store whose appends are *spare* gets one batch per [#INTERVAL_NANOS] at most; the first after a pause leaves
/// at once. To Raft this is a slow network.
///
/// The stores whose acknowledgements last arrived in time to count are preferred. All groups of a store share that order, or
/// each store would be needed by one of them. Every batch is a new race, so a preferred store that fails or slows down
/// delays commits by one interval.
final class AppendPacer {
    private static final long INTERVAL_NANOS = 10_000_000;

    /// More is a batch already, and would fill the follower's flow control window.
    private static final long HELD_BYTES_MAX = 128 << 10;

    private final Mail outgoing;

    private final FollowerOrder order;
    private final List<Store> stores = new ArrayList<>(2);

    private static final class Store {
        final long id;
        final Map<Replica, List<Message.Append>> held = new LinkedHashMap<>();
        long heldBytes;
        boolean hasSent;
        long sentNanos;

        Store(long id) {
            this.id = id;
        }

        long leftNanos(long nowNanos) {
            return hasSent ? Math.max(0, INTERVAL_NANOS - (nowNanos - sentNanos)) : 0;
        }
    }

    AppendPacer(Mail outgoing, FollowerOrder order) {
        this.order = order;
        this.outgoing = outgoing;
    }

    /// A store has acknowledged entries that were not committed yet. It overtakes the group's other voters, but need not be
    /// faster than the stores ahead of those.
    void usefulAck(long from, Membership members) {
        order.promote(from, store -> isVoter(members, store));
    }

    /// Sends or holds one of the messages that a replica gives at one time.
    void add(Replica sender, Membership members, Message message, List<Message> all) {
        Store store = storeOf(message.to());
        if (!sender.isOracle() && sender.bulk().send(message)) {
            List<Message.Append> earlier = store.held.remove(sender);
            if (earlier != null) {
                for (Message.Append append : earlier) {
                    store.heldBytes -= BulkTraffic.bytesOf(append);
                    outgoing.add(sender, append, Priority.BULK);
                }
            }
            outgoing.add(sender, message, Priority.BULK);
        } else if (message instanceof Message.Append append
                && isSpare(append, store, members, all)) {
            store.held.computeIfAbsent(sender, _ -> new ArrayList<>()).add(append);
            store.heldBytes += BulkTraffic.bytesOf(append);
        } else {
            release(store);
            outgoing.add(sender, message);
        }
    }

    /// Before the round's mail is sent: adds what is due, or can travel with other messages.
    void endRound(long nowNanos) {
        for (Store store : stores) {
            if (store.leftNanos(nowNanos) == 0
                    || store.heldBytes >= HELD_BYTES_MAX
                    || outgoing.hasFor(store.id)) {
                release(store);
            }
            if (outgoing.hasFor(store.id)) {
                store.hasSent = true;
                store.sentNanos = nowNanos;
            }
        }
    }

    /// How long the loop may wait until its next round.
    long waitNanos(long nowNanos) {
        long least = Long.MAX_VALUE;
        for (Store store : stores) {
            if (!store.held.isEmpty()) {
                least = Math.min(least, store.leftNanos(nowNanos));
            }
        }
        return least;
    }

    /// Whether the sender and the preferred voters that get the same entries now are a majority.
    private boolean isSpare(
            Message.Append append, Store store, Membership members, List<Message> all) {
        if (append.entries().isEmpty() || members.isJoint()) {
            return false;
        }
        boolean toVoter = isVoter(members, store.id);
        int others = isVoter(members, append.from()) ? 1 : 0;
        for (Message message : all) {
            if (message instanceof Message.Append rival
                    && lastIndex(rival) == lastIndex(append)
                    && !rival.entries().isEmpty()
                    && isVoter(members, rival.to())
                    && (!toVoter || order.prefers(rival.to(), store.id))) {
                others++;
            }
        }
        return others > members.voters().size() / 2;
    }

    private static boolean isVoter(Membership members, long store) {
        return members.voters().contains(new NodeId(Math.toIntExact(store)));
    }

    private static long lastIndex(Message.Append append) {
        return append.index() + append.entries().size();
    }

    /// Joins consecutive appends, so that they get one reply.
    private void release(Store store) {
        if (store.held.isEmpty()) {
            return;
        }
        store.held.forEach((sender, appends) -> {
            int from = 0;
            for (int to = 1; to <= appends.size(); to++) {
                if (to == appends.size() || !continues(appends.get(to - 1), appends.get(to))) {
                    outgoing.add(sender, joined(appends.subList(from, to)));
                    from = to;
                }
            }
        });
        store.held.clear();
        store.heldBytes = 0;
    }

    private static boolean continues(Message.Append before, Message.Append after) {
        return after.term() == before.term() && after.index() == lastIndex(before);
    }

    private static Message.Append joined(List<Message.Append> run) {
        Message.Append first = run.getFirst();
        if (run.size() == 1) {
            return first;
        }
        List<Entry> entries = new ArrayList<>();
        run.forEach(append -> entries.addAll(append.entries()));
        return new Message.Append(
                first.from(),
                first.to(),
                first.term(),
                first.logTerm(),
                first.index(),
                entries,
                run.getLast().commit());
    }

    private Store storeOf(long id) {
        for (Store store : stores) {
            if (store.id == id) {
                return store;
            }
        }
        Store added = new Store(id);
        stores.add(added);
        return added;
    }
}
