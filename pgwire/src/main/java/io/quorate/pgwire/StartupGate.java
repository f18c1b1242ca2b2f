package io.quorate.pgwire;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.error.ErrorCode;
import io.quorate.pgwire.codec.ReplyWriter;
import io.quorate.pgwire.message.FrontendMessage;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Limits the number and the age of sockets whose clients have not logged in. The oldest makes room, so silent
/// sockets lock out neither clients nor cancel requests. Shared by the server's event loops.
@ChannelHandler.Sharable
final class StartupGate extends ChannelInboundHandlerAdapter {
    static final Duration TIMEOUT = Duration.ofSeconds(10);

    private static final int SOCKETS_MIN = 256;

    private final int socketsMax;
    private final Duration timeout;

    /// Oldest first. Its monitor guards it.
    private final Map<Channel, Future<?>> timeouts =
            Collections.synchronizedMap(new LinkedHashMap<>());

    StartupGate(int connectionsMax, Duration timeout) {
        socketsMax = Math.max(SOCKETS_MIN, connectionsMax);
        this.timeout = timeout;
    }

    /// What a client has for TLS and its start-up packet, and again for the password exchange. The time between them
    /// is the server's.
    Duration timeout() {
        return timeout;
    }

    /// The client has logged in. From any thread.
    void release(Channel channel) {
        channel.eventLoop()
                .execute(() -> {
                    if (timeouts.containsKey(channel)) {
                        channel.pipeline().remove(this);
                    }
                });
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        if (timeouts.size() >= socketsMax) {
            evictOldest("the limit of " + socketsMax + " sockets before start-up is reached");
        }
        Channel channel = context.channel();
        timeouts.put(
                channel,
                context.executor()
                        .schedule(() -> channel.close(), timeout.toNanos(), TimeUnit.NANOSECONDS));
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof FrontendMessage.Startup) {
            cancel(timeouts.get(context.channel()));
        }
        context.fireChannelRead(message);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        cancel(timeouts.remove(context.channel()));
    }

    /// Closes the socket that has waited longest for its login, with 53300.
    void evictOldest(String message) {
        Channel channel;
        Future<?> timer;
        synchronized (timeouts) {
            if (timeouts.isEmpty()) {
                return;
            }
            channel = timeouts.keySet().iterator().next();
            timer = timeouts.remove(channel);
        }
        cancel(timer);
        ReplyWriter reply = new ReplyWriter(new ByteWriter());
        reply.fatal(ErrorCode.TOO_MANY_CONNECTIONS, message);
        channel.writeAndFlush(Unpooled.wrappedBuffer(reply.buffer().toByteArray()));
        channel.close();
    }

    private static void cancel(@Nullable Future<?> timer) {
        if (timer != null) {
            timer.cancel(false);
        }
    }
}
