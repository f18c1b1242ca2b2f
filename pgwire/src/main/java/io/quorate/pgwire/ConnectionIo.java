package io.quorate.pgwire;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.env.Env;
import io.quorate.common.env.Mailbox;
import io.quorate.common.env.Promise;
import io.quorate.common.error.QuorateException;
import io.quorate.common.memory.MemoryAccount;
import io.quorate.common.memory.MemoryAccount.Reservation;
import io.quorate.common.memory.MemoryClaim;
import io.quorate.common.memory.MemoryPool;
import io.quorate.common.memory.StatementMemory;
import io.quorate.common.text.CharacterEncoding;
import io.quorate.pgwire.codec.FrontendParser;
import io.quorate.pgwire.internal.ProxyProtocol;
import io.quorate.pgwire.message.FrontendMessage;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/// The two ends of a connection as its virtual thread sees them: messages to wait for, a buffer to
/// send. Reading stops while too many bytes wait; sending waits while the client does not read.
final class ConnectionIo extends SimpleChannelInboundHandler<FrontendMessage> {
    static final long FOREVER_NANOS = Long.MAX_VALUE / 4;

    /// Of waiting messages, as [InputMemory] counts them.
    private static final long WAITING_BYTES_MAX = 768 << 10;

    /// The limit of waiting messages while client memory is short.
    private static final long WAITING_BYTES_MIN = 48 << 10;

    /// Of the messages that a look ahead takes out of the waiting ones, counted likewise.
    private static final long AHEAD_BYTES_MAX = 2 << 20;

    /// The JDK and Netty copy each write off the heap, so writes are no longer than this.
    private static final int WRITE_BYTES_MAX = 64 << 10;

    /// An output buffer that has grown beyond this is replaced once it is sent.
    private static final int KEPT_BYTES_MAX = 128 << 10;

    private static final int FRESH_BUFFER_BYTES = 8 << 10;
    private static final int BATCH = 64;

    /// How many places of messages that were taken stay in the list.
    private static final int TAKEN_KEPT_MAX = 1_024;

    /// Replaces a message that was taken, which may be large.
    private static final FrontendMessage CONSUMED = new FrontendMessage.Flush();

    /// Sleeping takes about as long.
    private static final long SHORT_GAP_NANOS = 150_000L;

    private static final long BLOCKED_NANOS = 100_000_000L;

    /// How long a statement keeps its claim on memory while it waits for its client.
    private static final long CLAIM_NANOS = 1_000_000_000L;

    private final Env env;
    private final ClientChannel channel;
    private final InputMemory input;
    private final Reservation output;

    private record Batch(List<FrontendMessage> messages, long bytes) {}

    /// What was read together is handed over together, up to [#BATCH] messages: the session is woken once, and it
    /// sees the Sync behind an Execute, which lets the statement commit by itself.
    private final Mailbox<Batch> mailbox = new Mailbox<>();

    private final AtomicLong waitingBytes = new AtomicLong();

    /// Writes that the event loop has not finished yet.
    private final AtomicInteger unsent = new AtomicInteger();

    /// Those from `takenFrom` on are still to come.
    private final List<FrontendMessage> taken = new ArrayList<>();

    private int takenFrom;
    private final List<Batch> scratch = new ArrayList<>();

    /// Read and not handed over yet. Owned by the event loop.
    private List<FrontendMessage> arrived = new ArrayList<>();

    private long arrivedBytes;

    /// The batches that are still counted: those in `taken`, and that of the running message.
    private final Deque<Held> held = new ArrayDeque<>();

    private long heldBytes;

    /// Ends the count of the last postponed message in its transaction's claim.
    private @Nullable Runnable unclaim;

    /// How many messages [#next] has returned.
    private long consumed;

    /// @param end the value of `consumed` after its last message
    private record Held(long end, long bytes) {}

    /// The server ends the connection, and does not wait for a client that does not read.
    private volatile boolean isEnding;

    /// Owned by the connection's thread.
    private long sends;

    /// How long the client took for its last message.
    private long lastGapNanos;

    private volatile Promise<Boolean> writable = Promise.completed(true);

    /// The client said that it goes. Owned by the event loop.
    private boolean hasTakenLeave;

    /// It went without a word.
    private volatile boolean isLost;

    private volatile Runnable whenLost = () -> {};

    /// Gives the encoding of the next message. Owned by the connection's thread.
    private Supplier<CharacterEncoding> encoding = () -> CharacterEncoding.UTF8;

    ConnectionIo(Env env, ClientChannel channel, InputMemory input, MemoryPool memory) {
        super(FrontendMessage.class);
        this.env = env;
        this.channel = channel;
        this.input = input;
        this.output = new MemoryAccount(memory).open("the output buffer");
    }

    void decodeWith(Supplier<CharacterEncoding> clientEncoding) {
        encoding = clientEncoding;
    }

    private FrontendMessage decoded(FrontendMessage message) {
        return message instanceof FrontendMessage.Encoded encoded
                ? FrontendParser.decode(encoded, encoding.get())
                : message;
    }

    /// The next message; waits for it. [FrontendMessage.Gone] at the end, again and again.
    FrontendMessage next() {
        FrontendMessage message = null;
        while (message == null) {
            message = next(FOREVER_NANOS);
        }
        return message;
    }

    /// As [#next()], for a message that the running statement waits for.
    FrontendMessage nextOfStatement() {
        FrontendMessage message = next(CLAIM_NANOS);
        if (message != null) {
            return message;
        }
        StatementMemory.claim().standAside();
        return next();
    }

    /// Waits until the running request may use the memory of a postponed message, and then for
    /// that message. After a cancel, an error takes its place.
    FrontendMessage receive(FrontendMessage.Postponed postponed) {
        MemoryClaim claim = StatementMemory.claim();
        long bytes = InputMemory.bytesOf(postponed.length());
        try {
            claim.awaitRoom(bytes);
        } catch (QuorateException cancelled) {
            postponed.resume().accept(cancelled);
            return next();
        }
        postponed.resume().accept(null);
        FrontendMessage message = nextOfStatement();
        claim.add(bytes);
        unclaim = () -> claim.add(-bytes);
        return message;
    }

    /// As [#next()]; null if none comes in time, or after [#wake]. The message before it is no longer counted.
    @Nullable FrontendMessage next(long timeoutNanos) {
        if (unclaim != null) {
            unclaim.run();
            unclaim = null;
        }
        if (takenFrom == taken.size()) {
            taken.clear();
            takenFrom = 0;
        }
        while (!held.isEmpty() && held.getFirst().end() <= consumed) {
            long bytes = held.removeFirst().bytes();
            heldBytes -= bytes;
            input.release(bytes);
        }
        if (taken.isEmpty()) {
            fetch(timeoutNanos);
        }
        if (takenFrom >= TAKEN_KEPT_MAX) {
            taken.subList(0, takenFrom).clear();
            takenFrom = 0;
        }
        if (takenFrom == taken.size()) {
            return null;
        }
        consumed++;
        return decoded(taken.set(takenFrom++, CONSUMED));
    }

    /// The next message if it is there already, without taking it.
    @Nullable FrontendMessage peek() {
        return peek(0, 0);
    }

    /// The message that follows so many others, without taking any; null if it does not come in time, or those
    /// before it are too large.
    @Nullable FrontendMessage peek(int skipped, long waitNanos) {
        if (takenFrom + skipped == taken.size() && (skipped == 0 || heldBytes <= AHEAD_BYTES_MAX)) {
            fetch(waitNanos);
        }
        return takenFrom + skipped < taken.size() ? decoded(taken.get(takenFrom + skipped)) : null;
    }

    private void fetch(long waitNanos) {
        if (mailbox.drain(env, scratch, 1, 0) == 0 && (waitNanos == 0 || await(waitNanos) == 0)) {
            return;
        }
        Batch batch = scratch.removeLast();
        taken.addAll(batch.messages());
        held.add(new Held(consumed + taken.size() - takenFrom, batch.bytes()));
        heldBytes += batch.bytes();
        if (waitingBytes.addAndGet(-batch.bytes()) <= waitingBytesMax() / 2
                && !channel.config().isAutoRead()
                && !input.isPostponing()) {
            channel.config().setAutoRead(true);
        }
    }

    private long waitingBytesMax() {
        if (input.isOverdrawn()) {
            return 0;
        }
        return input.hasAmpleRoom() ? WAITING_BYTES_MAX : WAITING_BYTES_MIN;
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
        send(buffer, null);
    }

    /// @param whileBlocked runs now and then during the wait. If it throws, a message may be half sent
    void send(ByteWriter buffer, @Nullable Runnable whileBlocked) {
        sends++;
        for (int from = 0; from < buffer.length() && channel.isActive(); from += WRITE_BYTES_MAX) {
            ByteBuffer chunk =
                    ByteBuffer.wrap(
                            buffer.backingArray(),
                            from,
                            Math.min(WRITE_BYTES_MAX, buffer.length() - from));
            writeNow(chunk);
            if (chunk.hasRemaining()) {
                writeLater(chunk);
                awaitWritable(whileBlocked);
            }
        }
        int capacity = buffer.backingArray().length;
        if (capacity <= KEPT_BYTES_MAX && output.tryResize(capacity)) {
            buffer.clear();
        } else {
            buffer.reset(FRESH_BUFFER_BYTES);
            output.release();
        }
    }

    /// Whether the client keeps up with what is sent.
    boolean isWritable() {
        return channel.isWritable();
    }

    /// Hands a small buffer to the event loop, and empties it.
    void sendWithoutWaiting(ByteWriter buffer) {
        writeLater(ByteBuffer.wrap(buffer.backingArray(), 0, buffer.length()));
        buffer.clear();
    }

    /// How often a buffer has been sent.
    long sends() {
        return sends;
    }

    private void awaitWritable(@Nullable Runnable whileBlocked) {
        while (!channel.isWritable() && channel.isActive()) {
            Promise<Boolean> turn = writable;
            if (isEnding) {
                channel.close().awaitUninterruptibly();
            } else if (!turn.isDone() && whileBlocked == null) {
                if (turn.await(env, CLAIM_NANOS) == null) {
                    StatementMemory.claim().standAside();
                    turn.await();
                }
            } else if (!turn.isDone() && whileBlocked != null) {
                turn.await(env, BLOCKED_NANOS);
                whileBlocked.run();
            } else if (!channel.isWritable() && channel.isActive()) {
                writable = new Promise<>();
                // Between the test and the new promise the channel may have become writable.
                channel.eventLoop().execute(this::tellWritable);
            }
        }
    }

    /// Spares the event loop a waking up, as long as nothing waits there that must go first.
    private void writeNow(ByteBuffer chunk) {
        if (unsent.get() > 0 || channel.tls() != null) {
            return;
        }
        try {
            channel.writeNow(chunk);
        } catch (IOException gone) {
            // The event loop would not notice while reading is paused.
            channel.close();
            chunk.position(chunk.limit());
        }
    }

    private void writeLater(ByteBuffer chunk) {
        ByteBuf bytes = channel.alloc().buffer(chunk.remaining());
        bytes.writeBytes(chunk);
        unsent.incrementAndGet();
        channel.writeAndFlush(bytes).addListener(_ -> unsent.decrementAndGet());
    }

    /// Ends a wait in [#next(long)]. From any thread.
    void wake() {
        mailbox.post(new Batch(List.of(), 0));
    }

    void post(FrontendMessage message) {
        mailbox.post(new Batch(List.of(message), 0));
        if (message instanceof FrontendMessage.Gone) {
            isEnding = true;
            writable.complete(true);
        }
    }

    private void handOver() {
        if (arrived.isEmpty()) {
            return;
        }
        if (waitingBytes.addAndGet(arrivedBytes) > waitingBytesMax()) {
            channel.config().setAutoRead(false);
        }
        mailbox.post(new Batch(arrived, arrivedBytes));
        arrived = new ArrayList<>();
        arrivedBytes = 0;
    }

    /// Runs work that sends, and closes the socket if it fails. A message may then be half sent, so
    /// the client cannot be told why.
    void dropOnError(Runnable sending) {
        try {
            sending.run();
        } catch (RuntimeException | Error failure) {
            drop();
            throw failure;
        }
    }

    /// Closes the socket without another byte. Not from the event loop.
    void drop() {
        channel.close().awaitUninterruptibly();
    }

    /// On the session's thread.
    void close() {
        input.close();
        output.release();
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

    InetSocketAddress localAddress() {
        return channel.localAddress();
    }

    @Nullable SSLSession tlsSession() {
        SSLEngine engine = channel.tls();
        return engine == null ? null : engine.getSession();
    }

    SocketAddress remoteAddress() {
        return ProxyProtocol.clientOf(channel);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, FrontendMessage message) {
        hasTakenLeave |= message instanceof FrontendMessage.Terminate;
        arrived.add(message);
        arrivedBytes += input.takeAdmitted();
        if (arrived.size() == BATCH || arrivedBytes > WAITING_BYTES_MAX) {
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
