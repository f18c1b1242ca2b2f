package io.quorate.pgwire;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.MultithreadEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.ImmediateExecutor;
import io.quorate.common.env.scheduler.Scheduler;
import io.quorate.common.env.scheduler.Shard;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The event loops of a server. With a [Scheduler] they are those of its shards for clients or for peers.
/// Without one, the server has a thread of its own. A user closes its channels before it closes this.
public final class EventLoops implements AutoCloseable {
    /// Beyond so many waiting steps of handshakes, a loop computes its own, and so reads less.
    private static final int HANDSHAKES_WAITING_MAX = 1_024;

    private final List<Shard> shards;
    private final EventLoopGroup group;
    private final ThreadPoolExecutor handshakes;
    private final AtomicBoolean isClosed = new AtomicBoolean();

    /// The loops for clients.
    public EventLoops(@Nullable Scheduler scheduler) {
        this(scheduler, Scheduler::shards);
    }

    public static EventLoops forPeers(@Nullable Scheduler scheduler) {
        return new EventLoops(scheduler, Scheduler::peerShards);
    }

    private EventLoops(@Nullable Scheduler scheduler, Function<Scheduler, List<Shard>> kind) {
        shards = scheduler == null ? List.of() : kind.apply(scheduler);
        group =
                shards.isEmpty()
                        ? new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory())
                        : new ShardLoops(shards);
        int threads = Math.max(1, shards.size() / 3);
        handshakes =
                new ThreadPoolExecutor(
                        threads,
                        threads,
                        10,
                        TimeUnit.SECONDS,
                        new LinkedBlockingQueue<>(HANDSHAKES_WAITING_MAX),
                        Thread.ofPlatform().daemon().name("tls-handshake").factory(),
                        new ThreadPoolExecutor.CallerRunsPolicy());
        handshakes.allowCoreThreadTimeOut(true);
    }

    /// Whether the loop has a shard to itself, so that handing it a task takes a wake-up.
    public static boolean isDedicated(EventLoop loop) {
        return loop instanceof CarrierEventLoop carried && carried.isDedicated();
    }

    public EventLoopGroup group() {
        return group;
    }

    /// A server whose connections are spread over these loops.
    public ServerBootstrap server() {
        return new ServerBootstrap().group(group).handler(new AcceptLimit());
    }

    /// Computes the key exchanges and signatures of TLS, which take milliseconds.
    public Executor handshakes() {
        return handshakes;
    }

    /// Waits until each loop has run its tasks and polled. Accepted sockets are then initialized, and closed ones released.
    public void awaitPoll() {
        for (EventExecutor loop : group) {
            loop.schedule(() -> {}, 0, TimeUnit.SECONDS).syncUninterruptibly();
        }
    }

    public boolean isClosed() {
        return isClosed.get();
    }

    /// Returns when the ports of closed channels are free.
    @Override
    public void close() {
        if (isClosed.getAndSet(true)) {
            return;
        }
        // A running step reports to its loop, which must still be open.
        handshakes.getQueue().clear();
        handshakes.close();
        if (shards.isEmpty()) {
            group.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
        } else {
            awaitPoll();
            shards.forEach(Shard::releasePoller);
        }
    }

    /// Assigns channels to the loops of some shards in turn.
    private static final class ShardLoops extends MultithreadEventLoopGroup {
        ShardLoops(List<Shard> shards) {
            super(shards.size(), ImmediateExecutor.INSTANCE, shards.iterator());
        }

        @Override
        protected EventLoop newChild(Executor unused, Object... arguments) {
            Shard shard = (Shard) ((Iterator<?>) arguments[0]).next();
            return (CarrierEventLoop) shard.acquirePoller(() -> new CarrierEventLoop(shard));
        }
    }

    /// Pauses a listener while other loops have not taken its sockets, which until then count against no limit. Owned by the
    /// listener's loop.
    private static final class AcceptLimit extends ChannelInboundHandlerAdapter {
        private static final int UNTAKEN_MAX = 8;

        private int untaken;

        @Override
        public void channelRead(ChannelHandlerContext context, Object socket) {
            context.fireChannelRead(socket);
            EventLoop taker = ((Channel) socket).eventLoop();
            if (!taker.inEventLoop()) {
                count(context, 1);
                taker.execute(() -> context.executor().execute(() -> count(context, -1)));
            }
        }

        private void count(ChannelHandlerContext context, int change) {
            untaken += change;
            context.channel().config().setAutoRead(untaken < UNTAKEN_MAX);
        }
    }
}
