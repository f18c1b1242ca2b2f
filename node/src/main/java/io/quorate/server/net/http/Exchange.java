package io.quorate.server.net.http;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.quorate.pgwire.internal.ClientSecurity;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The requests of one connection, one at a time. Its state is owned by the event loop.
final class Exchange extends SimpleChannelInboundHandler<FullHttpRequest> {
    private static final Logger log = LoggerFactory.getLogger(Exchange.class);

    /// For a whole request to arrive, and again for its response to leave.
    private static final long TIMEOUT_SECONDS = 30;

    private final Function<Request, Response> handler;
    private final Semaphore running;
    private @Nullable Future<?> timeout;
    private boolean isBusy;
    private boolean keepsAlive;

    /// @param running limits the handlers of all connections
    Exchange(Function<Request, Response> handler, Semaphore running) {
        this.handler = handler;
        this.running = running;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        restartTimeout(context);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        stopTimeout();
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, FullHttpRequest message) {
        if (isBusy) {
            // A client that pipelines sends its unanswered requests again once the connection
            // closes.
            keepsAlive = false;
            context.channel().config().setAutoRead(false);
            return;
        }
        isBusy = true;
        Request request = parse(context, message);
        keepsAlive = request != null && HttpUtil.isKeepAlive(message);
        if (request == null) {
            send(context, Response.text(400, "the request is malformed"));
        } else if (!running.tryAcquire()) {
            send(context, Response.text(503, "too many requests at once"));
        } else {
            stopTimeout();
            Thread.ofVirtual().name("http-request").start(() -> answer(context, request));
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        log.debug("HTTP connection failed remote={}", context.channel().remoteAddress(), cause);
        context.close();
    }

    private void answer(ChannelHandlerContext context, Request request) {
        Response response = handle(request);
        try {
            context.executor().execute(() -> send(context, response));
        } catch (RejectedExecutionException closed) {
            log.debug("the HTTP port closed before a response was ready");
        }
    }

    private Response handle(Request request) {
        try {
            return handler.apply(request);
        } catch (RuntimeException | Error failure) {
            log.error("an HTTP request failed", failure);
            return Response.text(500, "internal error; see the node's log");
        } finally {
            running.release();
        }
    }

    private void send(ChannelHandlerContext context, Response response) {
        FullHttpResponse message =
                new DefaultFullHttpResponse(
                        HttpVersion.HTTP_1_1,
                        HttpResponseStatus.valueOf(response.status()),
                        Unpooled.wrappedBuffer(response.body()));
        response.headers().forEach(message.headers()::set);
        HttpUtil.setContentLength(message, response.body().length);
        HttpUtil.setKeepAlive(message, keepsAlive);
        restartTimeout(context);
        context.writeAndFlush(message)
                .addListener(written -> {
                    if (keepsAlive && written.isSuccess()) {
                        isBusy = false;
                    } else {
                        context.close();
                    }
                });
    }

    /// Null if it is malformed.
    private static @Nullable Request parse(ChannelHandlerContext context, FullHttpRequest message) {
        if (message.decoderResult().isFailure() || !message.uri().startsWith("/")) {
            return null;
        }
        QueryStringDecoder uri = new QueryStringDecoder(message.uri());
        Map<String, String> query = new HashMap<>();
        String path;
        try {
            path = uri.path();
            uri.parameters().forEach((name, values) -> query.put(name, values.getFirst()));
        } catch (IllegalArgumentException badEscape) {
            return null;
        }
        Map<String, String> headers = new HashMap<>();
        message.headers()
                .forEach(header ->
                        headers.merge(
                                header.getKey().toLowerCase(Locale.ROOT),
                                header.getValue(),
                                (first, second) -> first + ", " + second));
        return new Request(
                message.method().name(),
                path,
                query,
                headers,
                message.content().toString(StandardCharsets.UTF_8),
                ClientSecurity.originOf(context.channel()));
    }

    private void restartTimeout(ChannelHandlerContext context) {
        stopTimeout();
        if (context.channel().isOpen()) {
            timeout =
                    context.executor()
                            .schedule(() -> context.close(), TIMEOUT_SECONDS, TimeUnit.SECONDS);
        }
    }

    private void stopTimeout() {
        if (timeout != null) {
            timeout.cancel(false);
        }
    }
}
