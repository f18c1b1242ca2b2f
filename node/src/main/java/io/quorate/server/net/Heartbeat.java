package io.quorate.server.net;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/// Sends a frame at every interval, and fails a connection on which nothing arrives. Without it, a connection that
/// was partitioned stays unusable until TCP's next retransmission, up to two minutes after the partition heals.
///
/// It precedes the frame decoder, so that part of a large frame counts as traffic. It counts intervals rather than
/// time, so that a pause of this process is not blamed on the peer.
final class Heartbeat extends ChannelInboundHandlerAdapter {
    static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final int SILENT_INTERVALS_MAX = 5;

    private final Frame frame;
    private final long intervalMillis;
    private int silentIntervals; // owned by the event loop

    Heartbeat(Frame frame, Duration interval) {
        this.frame = frame;
        intervalMillis = interval.toMillis();
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        Future<?> timer =
                context.executor()
                        .scheduleWithFixedDelay(
                                () -> tick(context),
                                intervalMillis,
                                intervalMillis,
                                TimeUnit.MILLISECONDS);
        context.channel().closeFuture().addListener(_ -> timer.cancel(false));
        context.fireChannelActive();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) {
        silentIntervals = 0;
        context.fireChannelRead(bytes);
    }

    private void tick(ChannelHandlerContext context) {
        if (++silentIntervals > SILENT_INTERVALS_MAX) {
            context.fireExceptionCaught(
                    new SocketTimeoutException(
                            "nothing received for "
                                    + SILENT_INTERVALS_MAX * intervalMillis
                                    + " ms"));
        } else {
            Outbox.of(context.channel()).send(frame);
        }
    }
}
