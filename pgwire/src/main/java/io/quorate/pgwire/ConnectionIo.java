package io.quorate.pgwire;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.env.Env;
import io.quorate.common.env.Mailbox;
import io.quorate.common.env.Promise;
import io.quorate.pgwire.message.FrontendMessage;
import java.io.IOException;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// The two ends of a connection as its virtual thread sees them: messages to wait for, a buffer to
/// send. Reading stops while too many messages wait; sending waits while the client does not read.
final class ConnectionIo extends SimpleChannelInboundHandler<FrontendMessage> {
    private static final long FOREVER_NANOS = Long.MAX_VALUE / 4;
    private static final int WAITING_MAX = 256;
    private static final int BATCH = 64;

    /// Sleeping takes about as long.
    private static final long SHORT_GAP_NANOS = 150_000L;

    private final Env env;
    private final ClientChannel channel;

    /// What was read together is handed over together, up to [#BATCH] messages: the session is woken once, and it
    /// sees the Sync behind an Execute, which lets the statement commit by itself.
    private final Mailbox<List<FrontendMessage>> mailbox = new Mailbox<>();

    private final AtomicInteger waiting = new AtomicInteger();

    /// Writes that the event loop has not finished yet.
    private final AtomicInteger unsent = new AtomicInteger();

    private final ArrayDeque<FrontendMessage> taken = new ArrayDeque<>();
    private final List<List<FrontendMessage>> scratch = new ArrayList<>();

    /// Read and not handed over yet. Owned by the event loop.
    private List<FrontendMessage> arrived = new ArrayList<>();

    /// How long the client took for its last message.
    private long lastGapNanos;

    private volatile Promise<Boolean> writable = Promise.completed(true);

    /// The client said that it goes. Owned by the event loop.
    private boolean hasTakenLeave;

    /// It went without a word.
    private volatile boolean isLost;

    private volatile Runnable whenLost = () -> {};

    ConnectionIo(Env env, ClientChannel channel) {
        super(FrontendMessage.class);
        this.env = env;
        this.channel = channel;
    }

    /// The next message; waits for it. [FrontendMessage.Gone] at the end, again and again.
    FrontendMessage next() {
        FrontendMessage message = taken.poll();
        while (message == null) {
            fetch(FOREVER_NANOS);
            message = taken.poll();
        }
        return message;
    }

    /// The next message if it is there already, without taking it.
    @Nullable FrontendMessage peek() {
        if (taken.isEmpty()) {
            fetch(0);
        }
        return taken.peek();
    }

    private void fetch(long waitNanos) {
        if (mailbox.drain(env, scratch, 1, 0) == 0 && (waitNanos == 0 || await(waitNanos) == 0)) {
            return;
        }
        List<FrontendMessage> messages = scratch.removeLast();
        for (FrontendMessage message : messages) {
            taken.add(message);
        }
        int count = messages.size();
        if (waiting.addAndGet(-count) <= WAITING_MAX / 2 && !channel.config().isAutoRead()) {
            channel.config().setAutoRead(true);
        }
    }

    /// A client that asks one thing after the other has the next message here before this thread would have
    /// fallen asleep and been woken.
    private int await(long waitNanos) {
        long began = env.clock().nanos();
        if (lastGapNanos <= SHORT_GAP_NANOS) {
            env.tasks().lookOut(() -> !mailbox.isEmpty(), SHORT_GAP_NANOS);
        }
        int count = mailbox.drain(env, scratch, 1, waitNanos);
        lastGapNanos = env.clock().nanos() - began;
        return count;
    }

    /// Sends what the buffer holds and empties it. Waits while the client does not keep up. Sending to
    /// a client that is gone does nothing: its end comes as a message.
    void send(ByteWriter buffer) {
        if (buffer.length() == 0) {
            return;
        }
        int written = writeNow(buffer);
        if (written < buffer.length()) {
            writeLater(buffer, written);
        }
        buffer.clear();
        while (!channel.isWritable() && channel.isActive()) {
            Promise<Boolean> turn = writable;
            if (!turn.isDone()) {
                turn.await();
            } else if (!channel.isWritable() && channel.isActive()) {
                writable = new Promise<>();
                // Between the test and the new promise the channel may have become writable.
                channel.eventLoop().execute(this::tellWritable);
            }
        }
    }

    /// Spares the event loop a waking up, as long as nothing waits there that must go first.
    private int writeNow(ByteWriter buffer) {
        if (unsent.get() > 0) {
            return 0;
        }
        try {
            return channel.writeNow(ByteBuffer.wrap(buffer.backingArray(), 0, buffer.length()));
        } catch (IOException gone) {
            // The event loop finds out by itself, and tells of the end.
            return buffer.length();
        }
    }

    private void writeLater(ByteWriter buffer, int from) {
        int length = buffer.length() - from;
        ByteBuf bytes = channel.alloc().buffer(length);
        bytes.writeBytes(buffer.backingArray(), from, length);
        unsent.incrementAndGet();
        channel.writeAndFlush(bytes).addListener(_ -> unsent.decrementAndGet());
    }

    /// Sends one raw byte, the answer to an encryption request.
    void sendByte(char value) {
        ByteWriter one = new ByteWriter(1);
        one.putByte(value);
        send(one);
    }

    void post(FrontendMessage message) {
        post(List.of(message));
    }

    private void post(List<FrontendMessage> messages) {
        if (waiting.addAndGet(messages.size()) > WAITING_MAX) {
            channel.config().setAutoRead(false);
        }
        mailbox.post(messages);
    }

    private void handOver() {
        if (!arrived.isEmpty()) {
            post(arrived);
            arrived = new ArrayList<>();
        }
    }

    void close() {
        channel.close();
    }

    /// Runs `action` when the client is gone without having taken leave, perhaps at once, perhaps twice: it will
    /// not learn what comes of its statements.
    void whenLost(Runnable action) {
        whenLost = action;
        if (isLost) {
            action.run();
        }
    }

    SocketAddress remoteAddress() {
        return channel.remoteAddress();
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, FrontendMessage message) {
        hasTakenLeave |= message instanceof FrontendMessage.Terminate;
        arrived.add(message);
        if (arrived.size() == BATCH) {
            handOver();
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        handOver();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        writable.complete(true);
        arrived.add(new FrontendMessage.Gone());
        handOver();
        if (!hasTakenLeave) {
            isLost = true;
            whenLost.run();
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        tellWritable();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, @Nullable Throwable cause) {
        // A reset or the like: the channel closes, and channelInactive tells the connection.
        context.close();
    }

    private void tellWritable() {
        if (channel.isWritable() || !channel.isActive()) {
            writable.complete(true);
        }
    }
}
