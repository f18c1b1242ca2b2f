package io.quorate.server.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.util.AttributeKey;
import io.quorate.common.bytes.ByteSlice;
import io.quorate.pgwire.EventLoops;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// The frames that wait for a connection's event loop, which sends them all in one write.
///
/// Virtual threads run just before the event loop, on its thread. A platform thread, such as the log writer with a follower's
/// acknowledgement, would have to wake it, and so writes to an idle connection itself. So do all threads where peers have dedicated loops.
final class Outbox {
    /// Bytes that may wait for a peer before messages to it are dropped and calls refused.
    static final int BYTES_MAX = 64 << 20;

    /// Makes a channel unwritable at that limit.
    static final WriteBufferWaterMark WATER_MARK =
            new WriteBufferWaterMark(BYTES_MAX / 2, BYTES_MAX);

    /// A buffer is closed at this size.
    private static final int BUFFER_BYTES = 64 << 10;

    /// Of the frames that go to an idle socket without passing Netty's buffers.
    private static final int DIRECT_BYTES = 16 << 10;

    private static final AttributeKey<Outbox> KEY = AttributeKey.valueOf(Outbox.class.getName());

    private final Channel channel;
    private final Deque<Encoded> frames = new ConcurrentLinkedDeque<>();
    private final AtomicLong bytes = new AtomicLong();
    private final Runnable flushTask = this::flush;

    /// Whether a thread, or a task of the event loop, has the sole right to take frames and write them.
    private final AtomicBoolean isOwned = new AtomicBoolean();

    /// Used by the owner.
    private @Nullable ByteBuffer direct;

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
        if (!tryOwn()) {
            return;
        }
        if ((!Thread.currentThread().isVirtual() || EventLoops.isDedicated(channel.eventLoop()))
                && channel instanceof PlainChannel plain
                && !channel.eventLoop().inEventLoop()
                && plain.isDrained()) {
            writeNow(plain);
            release();
        } else {
            schedule();
        }
    }

    private boolean tryOwn() {
        return !isOwned.get() && isOwned.compareAndSet(false, true);
    }

    /// A sender that found the connection owned has queued its frame before.
    private void release() {
        isOwned.set(false);
        if (!frames.isEmpty() && tryOwn()) {
            schedule();
        }
    }

    /// Passes ownership to the event loop.
    private void schedule() {
        try {
            channel.eventLoop().execute(flushTask);
        } catch (RejectedExecutionException closed) {
            // The connection has ended with its loop, and its callers are told that.
            frames.clear();
        }
    }

    /// Writes the oldest frames, as many as fit into one small buffer. What the socket does not take stays first in the queue.
    /// Returns whether it wrote all the frames that it found.
    private boolean writeNow(PlainChannel plain) {
        ByteBuffer buffer =
                direct == null ? ByteBuffer.allocateDirect(DIRECT_BYTES) : direct.clear();
        direct = buffer;
        Encoded frame = frames.peekFirst();
        while (frame != null && frame.length() <= buffer.remaining()) {
            frames.removeFirst();
            frame.head().copyTo(buffer);
            frame.body().copyTo(buffer);
            frame = frames.peekFirst();
        }
        if (!buffer.flip().hasRemaining()) {
            return frame == null;
        }
        try {
            plain.writeNow(buffer);
        } catch (IOException broken) {
            report(broken);
        }
        bytes.addAndGet(-buffer.position());
        if (buffer.hasRemaining()) {
            byte[] rest = new byte[buffer.remaining()];
            buffer.get(rest);
            frames.addFirst(new Encoded(ByteSlice.EMPTY, ByteSlice.wrap(rest)));
            return false;
        }
        return frame == null;
    }

    /// A connection that has closed meanwhile may have no handlers left, and Netty would log the failure as unhandled.
    private void report(IOException broken) {
        try {
            channel.eventLoop()
                    .execute(() -> {
                        if (channel.isOpen()) {
                            channel.pipeline().fireExceptionCaught(broken);
                        }
                    });
        } catch (RejectedExecutionException closed) {
            frames.clear();
        }
    }

    /// On the event loop: sends the frame and closes the connection.
    void sendLast(Frame frame) {
        send(frame);
        flush();
        channel.close();
    }

    private void flush() {
        boolean isWritten =
                channel instanceof PlainChannel plain && plain.isDrained() && writeNow(plain);
        if (!isWritten) {
            writeThroughNetty();
        }
        release();
    }

    private void writeThroughNetty() {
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
