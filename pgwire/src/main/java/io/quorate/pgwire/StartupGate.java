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
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/// Limits the number and the age of sockets that have not sent their start-up packet. The oldest makes room, so silent
/// sockets lock out neither clients nor cancel requests. Owned by the server's only event loop.
@ChannelHandler.Sharable
final class StartupGate extends ChannelInboundHandlerAdapter {
    /// PostgreSQL's default `authentication_timeout`.
    private static final long TIMEOUT_SECONDS = 60;

    private static final int SOCKETS_MIN = 256;

    private final int socketsMax;
    private final SequencedMap<Channel, Future<?>> timeouts = new LinkedHashMap<>();

    StartupGate(int connectionsMax) {
        socketsMax = Math.max(SOCKETS_MIN, connectionsMax);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        if (timeouts.size() == socketsMax) {
            evict(timeouts.firstEntry().getKey());
        }
        Channel channel = context.channel();
        timeouts.put(
                channel,
                context.executor()
                        .schedule(() -> channel.close(), TIMEOUT_SECONDS, TimeUnit.SECONDS));
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        context.fireChannelRead(message);
        if (message instanceof FrontendMessage.Startup) {
            context.pipeline().remove(this);
        }
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        forget(context.channel());
    }

    private void evict(Channel channel) {
        forget(channel);
        ReplyWriter reply = new ReplyWriter(new ByteWriter());
        reply.fatal(
                ErrorCode.TOO_MANY_CONNECTIONS,
                "the limit of " + socketsMax + " sockets before start-up is reached");
        channel.writeAndFlush(Unpooled.wrappedBuffer(reply.buffer().toByteArray()));
        channel.close();
    }

    private void forget(Channel channel) {
        Future<?> timeout = timeouts.remove(channel);
        if (timeout != null) {
            timeout.cancel(false);
        }
    }
}
