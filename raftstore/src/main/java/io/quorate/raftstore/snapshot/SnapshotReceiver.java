package io.quorate.raftstore.snapshot;

import io.quorate.common.codec.BlockCompression;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.internal.DiskWriteLimiter;
import io.quorate.raftstore.raft.message.Message;
import io.quorate.raftstore.wire.SnapshotReply;
import io.quorate.raftstore.wire.SnapshotRequest;
import io.quorate.raftstore.wire.SnapshotRequest.Key;
import io.quorate.raftstore.wire.TransferStep;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Takes snapshots in, chunk by chunk, and hands each on once it is whole and was read back once.
/// Called on many threads; one request of a group at a time.
public final class SnapshotReceiver {
    private static final Logger log = LoggerFactory.getLogger(SnapshotReceiver.class);

    private static final long IDLE_NANOS_MAX = 20_000_000_000L;

    /// For so long after an urgent offer found no room, other offers get none either.
    private static final long URGENT_NANOS = 1_000_000_000L;

    /// A leader offers a refused snapshot again at once, and its size shows only as it arrives.
    private static final long NO_ROOM_PAUSE_NANOS = 10_000_000_000L;

    private static final SnapshotReply NO_ROOM = new SnapshotReply.Refused("the disk has no room");

    private final Env env;
    private final SnapshotFiles files;
    private final DiskWriteLimiter.Account writes;
    private final int receptionsMax;
    private final Inbox inbox;
    private final LongAdder damagedChunks;
    private final LongAdder received;
    private final ReentrantLock lock = new ReentrantLock();

    /// Guarded by `lock`.
    private final TreeMap<GroupId, Reception> receptions = new TreeMap<>();

    /// Guarded by `lock`.
    private long urgentUntilNanos;

    /// When a snapshot of each group last proved too large for the disk.
    private final Map<GroupId, Long> tooLargeAtNanos = new ConcurrentSkipListMap<>();

    /// Who waits for snapshots.
    public interface Inbox {
        /// What to answer an offer at once; null if its content is wanted.
        @Nullable SnapshotReply judge(GroupId group, Message.InstallSnapshot install);

        /// Whether the disk has room for a snapshot of at least this size.
        boolean hasRoomFor(long bytes);

        /// Whether snapshots arrive faster than they are installed.
        boolean isBacklogged();

        /// It is whole, as [SnapshotFiles#whole] from now on.
        void arrived(GroupId group, Message.InstallSnapshot install);
    }

    /// A snapshot coming in.
    private static final class Reception {
        private final ReentrantLock turn = new ReentrantLock();
        private final Key key;
        private final long transfer;
        private final Message.InstallSnapshot install;
        private final SnapshotFile file;
        private volatile boolean ended;
        private volatile long usedAtNanos;

        private Reception(
                long transfer,
                Key key,
                Message.InstallSnapshot install,
                SnapshotFile file,
                long nowNanos) {
            this.transfer = transfer;
            this.usedAtNanos = nowNanos;
            this.key = key;
            this.install = install;
            this.file = file;
        }
    }

    public SnapshotReceiver(
            Env env,
            SnapshotFiles files,
            DiskWriteLimiter.Account writes,
            int receptionsMax,
            Inbox inbox) {
        this.env = env;
        this.files = files;
        this.writes = writes;
        this.receptionsMax = receptionsMax;
        this.damagedChunks =
                env.metrics().counter("quorate_raftstore_snapshot_damaged_chunks_total");
        this.received = env.metrics().counter("quorate_raftstore_snapshots_received_total");
        this.inbox = inbox;
        this.urgentUntilNanos = env.clock().nanos();
    }

    public SnapshotReply handle(TransferStep step) {
        return switch (step.request()) {
            case SnapshotRequest.Offer offer -> offered(offer, step.transfer(), step.isUrgent());
            case SnapshotRequest.Chunk chunk -> came(chunk, step.transfer());
            case SnapshotRequest.Finish finish -> finished(finish, step.transfer());
        };
    }

    /// Whatever was coming in for the group is of no use any more.
    public void forget(GroupId group) {
        lock.lock();
        try {
            end(receptions.remove(group));
            files.deleteParts(group, null);
        } catch (IOException e) {
            log.warn("snapshot parts cannot be deleted group={}", group, e);
        } finally {
            lock.unlock();
        }
    }

    private SnapshotReply offered(SnapshotRequest.Offer offer, long transfer, boolean isUrgent) {
        SnapshotReply verdict = inbox.judge(offer.group(), offer.install());
        if (verdict != null) {
            return verdict;
        }
        Key key = offer.key();
        if (files.isAvailable(key)) {
            inbox.arrived(offer.group(), offer.install());
            return new SnapshotReply.Received();
        }
        tooLargeAtNanos.values().removeIf(at -> env.clock().nanos() - at > NO_ROOM_PAUSE_NANOS);
        if (tooLargeAtNanos.containsKey(key.group()) || !inbox.hasRoomFor(0)) {
            return NO_ROOM;
        }
        lock.lock();
        try {
            Reception current = receptions.get(key.group());
            if (current != null
                    && current.key.equals(key)
                    && current.transfer == transfer
                    && !current.ended) {
                return new SnapshotReply.Continue(current.file.offset());
            }
            end(receptions.remove(key.group()));
            dropIdle();
            if (!key.group().equals(GroupId.ORACLE) && !admits(isUrgent)) {
                return new SnapshotReply.Busy();
            }
            // Another transfer's chunks would not fit to this one's.
            files.deletePart(key);
            SnapshotFile file =
                    files.part(
                            new SnapshotFile.Head(
                                    key,
                                    ConfStates.of(offer.install().snapshot().confState()),
                                    offer.install().snapshot().data()));
            receptions.put(
                    key.group(),
                    new Reception(transfer, key, offer.install(), file, env.clock().nanos()));
            log.info("snapshot offered key={} has={}", key, file.offset());
            return new SnapshotReply.Continue(file.offset());
        } catch (IOException | CorruptBytes e) {
            log.warn("snapshot cannot be taken key={} why={}", key, String.valueOf(e));
            files.delete(key);
            return new SnapshotReply.Refused("the disk: " + e.getMessage());
        } finally {
            lock.unlock();
        }
    }

    private boolean admits(boolean isUrgent) {
        long now = env.clock().nanos();
        boolean isFull = receptions.size() >= receptionsMax || inbox.isBacklogged();
        if (isFull && isUrgent) {
            urgentUntilNanos = now + URGENT_NANOS;
        }
        return !isFull && (isUrgent || now - urgentUntilNanos >= 0);
    }

    /// A frame that does not decompress is left as it is, and fails its checksum.
    private static SnapshotRequest.Chunk decompressed(SnapshotRequest.Chunk chunk) {
        try {
            return chunk.withData(
                    BlockCompression.decompress(chunk.data(), Network.PAYLOAD_BYTES_MAX));
        } catch (CorruptBytes damaged) {
            return chunk;
        }
    }

    private SnapshotReply came(SnapshotRequest.Chunk sent, long transfer) {
        writes.await();
        SnapshotRequest.Chunk chunk = decompressed(sent);
        return inTurn(
                chunk.key(),
                transfer,
                reception -> {
                    SnapshotFile file = reception.file;
                    if (!inbox.hasRoomFor(file.offset() + chunk.data().length())) {
                        tooLargeAtNanos.put(reception.key.group(), env.clock().nanos());
                        end(reception);
                        files.delete(reception.key);
                        return NO_ROOM;
                    }
                    if (!chunk.isWhole()) {
                        damagedChunks.increment();
                    } else if (chunk.offset() == file.offset()) {
                        file.append(chunk);
                        writes.charge(chunk.data().length());
                    }
                    return new SnapshotReply.Continue(file.offset());
                });
    }

    private SnapshotReply finished(SnapshotRequest.Finish finish, long transfer) {
        return inTurn(
                finish.key(),
                transfer,
                reception -> {
                    if (finish.bytes() != reception.file.offset()) {
                        return new SnapshotReply.Continue(reception.file.offset());
                    }
                    // The replica and its neighbours may have changed since the offer.
                    SnapshotReply verdict = inbox.judge(reception.key.group(), reception.install);
                    if (verdict != null) {
                        end(reception);
                        files.deletePart(reception.key);
                        return verdict;
                    }
                    reception.file.end();
                    files.complete(reception.key, reception.file);
                    reception.ended = true;
                    reception.file.close();
                    received.increment();
                    inbox.arrived(reception.key.group(), reception.install);
                    return new SnapshotReply.Received();
                });
    }

    private interface Step {
        SnapshotReply run(Reception reception) throws IOException;
    }

    private SnapshotReply inTurn(Key key, long transfer, Step step) {
        Reception reception;
        lock.lock();
        try {
            reception = receptions.get(key.group());
        } finally {
            lock.unlock();
        }
        if (reception == null || !reception.key.equals(key) || reception.transfer != transfer) {
            return new SnapshotReply.Refused("this snapshot was not offered");
        }
        SnapshotReply reply = step(reception, step);
        if (reception.ended) {
            lock.lock();
            try {
                receptions.remove(key.group(), reception);
            } finally {
                lock.unlock();
            }
        }
        return reply;
    }

    private SnapshotReply step(Reception reception, Step step) {
        reception.turn.lock();
        try {
            if (reception.ended) {
                return new SnapshotReply.Refused("this snapshot is not wanted any more");
            }
            reception.usedAtNanos = env.clock().nanos();
            return step.run(reception);
        } catch (IOException | CorruptBytes e) {
            log.warn("snapshot broke off key={} why={}", reception.key, String.valueOf(e));
            end(reception);
            files.delete(reception.key);
            return new SnapshotReply.Refused("the disk: " + e.getMessage());
        } finally {
            reception.turn.unlock();
        }
    }

    /// Ends the receptions that nobody has continued for long. Only an unnamed transfer can resume from its file later.
    private void dropIdle() throws IOException {
        long now = env.clock().nanos();
        for (Reception each : List.copyOf(receptions.values())) {
            if (now - each.usedAtNanos > IDLE_NANOS_MAX) {
                end(receptions.remove(each.key.group()));
                files.deletePart(each.key);
            }
        }
    }

    private static void end(@Nullable Reception reception) {
        if (reception == null) {
            return;
        }
        reception.turn.lock();
        try {
            if (!reception.ended) {
                reception.ended = true;
                reception.file.close();
            }
        } catch (IOException e) {
            log.warn("snapshot file cannot be closed key={}", reception.key, e);
        } finally {
            reception.turn.unlock();
        }
    }
}
