package io.quorate.raftstore.driver;

import io.quorate.raftstore.raft.message.Entry;
import io.quorate.raftstore.raft.message.Message;
import java.util.Map;
import java.util.TreeMap;

/// Tells the bulk messages and log writes of one replica from its others. Owned by the loop.
///
/// Other groups overtake bulk traffic, but the group's own must not: the log would be out of order, and a follower would
/// reject the append. So whatever follows a bulk append or write takes the same way until that has arrived.
final class BulkTraffic {
    static final long BULK_BYTES = 128 << 10;

    /// No commit waits for entries that are committed already, so fewer of them count as bulk.
    private static final long CATCH_UP_BYTES = 16 << 10;

    /// A busy group always has an append in flight. After so many small ones it risks a rejection.
    private static final int SMALL_APPENDS_MAX = 256;

    /// By follower.
    private final Map<Long, InFlight> inFlight = new TreeMap<>();

    private long unwrittenBytes;
    private int ownTasks;

    private static final class InFlight {
        long lastBulkIndex;
        long lastIndex;
        int smallAppends;
    }

    /// Notes a message that is being sent, and returns whether it travels as bulk. Heartbeats stay behind the appends, since
    /// their replies cause retransmissions.
    boolean send(Message message) {
        if (!(message instanceof Message.Append append)) {
            return message instanceof Message.Heartbeat && inFlight.containsKey(message.to());
        }
        long last = append.index() + append.entries().size();
        boolean isBulk = bytesOf(append) >= (last <= append.commit() ? CATCH_UP_BYTES : BULK_BYTES);
        InFlight sent =
                isBulk
                        ? inFlight.computeIfAbsent(append.to(), _ -> new InFlight())
                        : inFlight.get(append.to());
        if (sent == null) {
            return false;
        }
        sent.lastIndex = last;
        if (isBulk) {
            sent.lastBulkIndex = last;
            sent.smallAppends = 0;
        } else {
            sent.smallAppends++;
        }
        return true;
    }

    void received(Message message) {
        if (message instanceof Message.Append append) {
            unwrittenBytes += bytesOf(append);
        } else if (message instanceof Message.AppendReply reply && !reply.rejected()) {
            InFlight sent = inFlight.get(reply.from());
            if (sent != null
                    && reply.index()
                            >= (sent.smallAppends > SMALL_APPENDS_MAX
                                    ? sent.lastBulkIndex
                                    : sent.lastIndex)) {
                inFlight.remove(reply.from());
            }
        }
    }

    void proposed(long bytes) {
        unwrittenBytes += bytes;
    }

    /// Whether the next writes need a [WriteTask] of their own. If so, [#ownTaskEnded] must follow.
    boolean beginsOwnTask() {
        boolean isNeeded = ownTasks > 0 || unwrittenBytes >= BULK_BYTES;
        unwrittenBytes = 0;
        ownTasks += isNeeded ? 1 : 0;
        return isNeeded;
    }

    void ownTaskEnded() {
        ownTasks--;
    }

    static long bytesOf(Message.Append append) {
        long bytes = 0;
        for (Entry entry : append.entries()) {
            bytes += entry.data().length();
        }
        return bytes;
    }
}
