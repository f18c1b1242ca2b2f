package io.quorate.server.net;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.quorate.common.env.Clock;
import io.quorate.common.env.MachineClock;
import io.quorate.common.internal.Cadence;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Sends a frame at every interval, and fails a connection on which nothing arrives. Without it, a connection that
/// was partitioned stays unusable until TCP's next retransmission, up to two minutes after the partition heals.
///
/// It precedes the frame decoder, so that part of a large frame counts as traffic. It counts intervals rather than
/// time, so that a pause of this process is not blamed on the peer.
final class Heartbeat extends ChannelInboundHandlerAdapter {
    static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final int SILENT_INTERVALS_MAX = 5;

    private final Frame frame;
    private final Duration interval;
    private final Clock clock = new MachineClock();

    // Owned by the event loop.
    private @Nullable Future<?> timer;
    private int silentIntervals;

    Heartbeat(Frame frame, Duration interval) {
        this.frame = frame;
        this.interval = interval;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        schedule(context);
        context.channel()
                .closeFuture()
                .addListener(_ -> Objects.requireNonNull(timer).cancel(false));
        context.fireChannelActive();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) {
        silentIntervals = 0;
        context.fireChannelRead(bytes);
    }

    private void schedule(ChannelHandlerContext context) {
        timer =
                context.executor()
                        .schedule(
                                () -> tick(context),
                                Cadence.pauseNanos(clock, interval.toNanos()),
                                TimeUnit.NANOSECONDS);
    }

    private void tick(ChannelHandlerContext context) {
        schedule(context);
        if (++silentIntervals > SILENT_INTERVALS_MAX) {
            context.fireExceptionCaught(
                    new SocketTimeoutException(
                            "nothing received for "
                                    + SILENT_INTERVALS_MAX * interval.toMillis()
                                    + " ms"));
        } else {
            Outbox.of(context.channel()).send(frame);
        }
    }
}
