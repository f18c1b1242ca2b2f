package io.quorate.server.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import io.quorate.common.bytes.ByteSlice;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/// The frames that wait for a connection's event loop, which sends them all in one write.
final class Outbox {
    /// Bytes that may wait for a peer before messages to it are dropped and calls refused.
    static final int BYTES_MAX = 64 << 20;

    /// A buffer is closed at this size.
    private static final int BUFFER_BYTES = 64 << 10;

    private static final AttributeKey<Outbox> KEY = AttributeKey.valueOf(Outbox.class.getName());

    private final Channel channel;
    private final Queue<Encoded> frames = new ConcurrentLinkedQueue<>();
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicBoolean isScheduled = new AtomicBoolean();

    private record Encoded(ByteSlice head, ByteSlice body) {
        int length() {
            return head.length() + body.length();
        }
    }

    private Outbox(Channel channel) {
        this.channel = channel;
    }

    static Outbox of(Channel channel) {
        Outbox known = channel.attr(KEY).get();
        if (known != null) {
            return known;
        }
        channel.attr(KEY).setIfAbsent(new Outbox(channel));
        return channel.attr(KEY).get();
    }

    /// Whether the peer does not keep up. A channel that is being closed is not writable either, and says so by the
    /// greatest count.
    boolean isFull() {
        return bytes.get() >= BYTES_MAX
                || (!channel.isWritable() && channel.bytesBeforeWritable() != Long.MAX_VALUE);
    }

    /// For any thread. Frames of one thread keep their order.
    void send(Frame frame) {
        Encoded encoded = new Encoded(frame.head(), frame.body());
        bytes.addAndGet(encoded.length());
        frames.add(encoded);
        if (!isScheduled.get() && isScheduled.compareAndSet(false, true)) {
            try {
                channel.eventLoop().execute(this::flush);
            } catch (RejectedExecutionException closed) {
                // The connection has ended with its loop, and its callers are told that.
                frames.clear();
            }
        }
    }

    /// On the event loop: sends the frame and closes the connection.
    void sendLast(Frame frame) {
        send(frame);
        flush();
        channel.close();
    }

    private void flush() {
        isScheduled.set(false);
        List<Encoded> batch = new ArrayList<>();
        int batchBytes = 0;
        for (Encoded frame = frames.poll(); frame != null; frame = frames.poll()) {
            batch.add(frame);
            batchBytes += frame.length();
            if (batchBytes >= BUFFER_BYTES) {
                write(batch, batchBytes);
                batch.clear();
                batchBytes = 0;
            }
        }
        if (batchBytes > 0) {
            write(batch, batchBytes);
        }
        channel.flush();
    }

    private void write(List<Encoded> batch, int batchBytes) {
        bytes.addAndGet(-batchBytes);
        ByteBuf buffer = channel.alloc().ioBuffer(batchBytes);
        for (Encoded frame : batch) {
            buffer.writeBytes(frame.head().asByteBuffer()).writeBytes(frame.body().asByteBuffer());
        }
        channel.write(buffer, channel.voidPromise());
    }
}
