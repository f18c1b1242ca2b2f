package io.quorate.pgwire;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.quorate.common.env.scheduler.Scheduler;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// The event loop of a server: the one that the whole process shares if it has a [Scheduler], or else a thread of its
/// own. A user closes its channels before it closes this.
public final class EventLoops implements AutoCloseable {
    private final @Nullable Scheduler scheduler;
    private final EventLoopGroup group;
    private final AtomicBoolean isClosed = new AtomicBoolean();

    public EventLoops(@Nullable Scheduler scheduler) {
        this.scheduler = scheduler;
        group =
                scheduler == null
                        ? new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory())
                        : (CarrierEventLoop)
                                scheduler.acquirePoller(() -> new CarrierEventLoop(scheduler));
    }

    public EventLoopGroup group() {
        return group;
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
        if (scheduler == null) {
            group.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
        } else {
            // A selector releases a closed socket in its next poll, after which scheduled tasks
            // run.
            group.schedule(() -> {}, 0, TimeUnit.SECONDS).syncUninterruptibly();
            scheduler.releasePoller();
        }
    }
}
