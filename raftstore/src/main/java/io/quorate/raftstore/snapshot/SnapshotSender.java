package io.quorate.raftstore.snapshot;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.BlockCompression;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network.CallResult;
import io.quorate.common.env.Priority;
import io.quorate.raftstore.api.SnapshotConfig;
import io.quorate.raftstore.api.SnapshotSource;
import io.quorate.raftstore.internal.TokenBucket;
import io.quorate.raftstore.raft.message.Message;
import io.quorate.raftstore.raft.message.Snapshot;
import io.quorate.raftstore.wire.SnapshotOrder;
import io.quorate.raftstore.wire.SnapshotOrder.Status;
import io.quorate.raftstore.wire.SnapshotReply;
import io.quorate.raftstore.wire.SnapshotRequest;
import io.quorate.raftstore.wire.TransferStep;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends this store's snapshots, on the callers' threads and all within one rate.
final class SnapshotSender {
    private static final Logger log = LoggerFactory.getLogger(SnapshotSender.class);
    private static final long ANSWER_NANOS_MAX = 5_000_000_000L;
    private static final long RETRY_NANOS = 200_000_000L;
    private static final long BURST_NANOS = 1_000_000_000L;
    private static final long NANOS_PER_MILLI = 1_000_000L;

    /// A chunk has the time to cross a link of 100 kB/s.
    private static final long NANOS_PER_BYTE_MAX = 10_000;

    private final Env env;
    private final SnapshotConfig config;
    private final LongSupplier bytesPerSecond;
    private final TokenBucket bucket;
    private final LongAdder sentBytes;
    private final LongAdder resumed;

    /// @param bytesPerSecond before compression
    SnapshotSender(Env env, SnapshotConfig config, LongSupplier bytesPerSecond) {
        this.env = env;
        this.config = config;
        this.bytesPerSecond = bytesPerSecond;
        this.bucket = new TokenBucket(env.clock(), BURST_NANOS, Long.MAX_VALUE);
        this.sentBytes = env.metrics().counter("quorate_raftstore_snapshot_sent_bytes_total");
        this.resumed = env.metrics().counter("quorate_raftstore_snapshot_resumed_total");
    }

    /// @param wanted asked between chunks
    Status send(SnapshotOrder order, SnapshotSource source, BooleanSupplier wanted) {
        try (ChunkReader chunks = new ChunkReader(source, config.chunkBytes())) {
            Supplier<Status> transfer = () -> new Transfer(order, source, chunks).run(wanted);
            // The oracle's few bytes are not bulk work.
            return Priority.current().isBulk()
                    ? Cancellation.callAsMaintenance(env, transfer)
                    : transfer.get();
        }
    }

    private final class Transfer {
        private final SnapshotOrder order;
        private final ChunkReader chunks;
        private final SnapshotRequest.Offer offer;
        private final long id = env.random().nextLong() | 1;

        /// What the receiver last confirmed; negative until it accepts the offer.
        private long confirmed = -1;

        private long progressNanos = env.clock().nanos();

        Transfer(SnapshotOrder order, SnapshotSource source, ChunkReader chunks) {
            this.order = order;
            this.chunks = chunks;
            Snapshot snapshot =
                    new Snapshot(
                            source.index(),
                            source.term(),
                            ConfStates.toCore(source.members()),
                            source.label());
            offer =
                    new SnapshotRequest.Offer(
                            order.group(),
                            new Message.InstallSnapshot(
                                    order.leader().value(),
                                    order.to().value(),
                                    order.term(),
                                    snapshot));
        }

        Status run(BooleanSupplier wanted) {
            SnapshotRequest request = offer;
            while (wanted.getAsBoolean()
                    && env.clock().nanos() - progressNanos
                            < config.sendMillisMax() * NANOS_PER_MILLI) {
                switch (call(request)) {
                    case SnapshotReply.Received _ -> {
                        log.info("snapshot received key={} to={}", offer.key(), order.to());
                        return Status.RECEIVED;
                    }
                    case SnapshotReply.Refused(String why) -> {
                        log.info(
                                "snapshot refused key={} to={} why={}",
                                offer.key(),
                                order.to(),
                                why);
                        return Status.REFUSED;
                    }
                    case SnapshotReply.Continue(long offset) -> {
                        if (!chunks.goTo(offset)) {
                            return Status.FAILED;
                        }
                        request = next();
                        if (offset > confirmed) {
                            progressNanos = env.clock().nanos();
                        }
                        confirmed = offset;
                    }
                    case SnapshotReply.Busy _ -> env.tasks().sleepNanos(RETRY_NANOS);
                    case null -> {
                        if (confirmed < 0) {
                            return Status.FAILED;
                        }
                        // Only the receiver knows what it has by now.
                        resumed.increment();
                        request = offer;
                        env.tasks().sleepNanos(RETRY_NANOS);
                    }
                }
            }
            return Status.FAILED;
        }

        private @Nullable SnapshotReply call(SnapshotRequest request) {
            long timeoutNanos =
                    request instanceof SnapshotRequest.Chunk chunk
                            ? ANSWER_NANOS_MAX + chunk.data().length() * NANOS_PER_BYTE_MAX
                            : ANSWER_NANOS_MAX;
            CallResult<SnapshotReply> result =
                    env.network()
                            .call(
                                    order.to(),
                                    TransferStep.SERVICE,
                                    new TransferStep(id, order.isUrgent(), request),
                                    timeoutNanos);
            return result instanceof CallResult.Answered<SnapshotReply>(SnapshotReply reply)
                    ? reply
                    : null;
        }

        private SnapshotRequest next() {
            long offset = chunks.offset();
            ByteSlice data = chunks.next();
            if (data == null) {
                return new SnapshotRequest.Finish(offer.key(), offset);
            }
            long waitNanos = bucket.charge(data.length(), bytesPerSecond.getAsLong());
            if (waitNanos > 0) {
                env.tasks().sleepNanos(waitNanos);
            }
            SnapshotRequest.Chunk plain = SnapshotRequest.Chunk.of(offer.key(), offset, data);
            SnapshotRequest.Chunk chunk = plain.withData(BlockCompression.compress(data));
            sentBytes.add(chunk.data().length());
            return chunk;
        }
    }
}
