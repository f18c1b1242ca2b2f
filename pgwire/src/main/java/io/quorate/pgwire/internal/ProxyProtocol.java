package io.quorate.pgwire.internal;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.haproxy.HAProxyCommand;
import io.netty.handler.codec.haproxy.HAProxyMessage;
import io.netty.handler.codec.haproxy.HAProxyMessageDecoder;
import io.netty.handler.codec.haproxy.HAProxyProxiedProtocol;
import io.netty.util.AttributeKey;
import io.quorate.sql.internal.login.AddressRange;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads the header of the PROXY protocol, version 1 or 2, on the connections of listed proxies.
///
/// A proxy's connection without a header stays open, for health checks and cancel requests. The
/// login path refuses it, since its client would pass for the proxy.
///
/// @param proxies the addresses whose headers are believed
public record ProxyProtocol(List<AddressRange> proxies) {
    public static final ProxyProtocol NONE = new ProxyProtocol(List.of());

    private static final Logger log = LoggerFactory.getLogger(ProxyProtocol.class);

    /// Set on the connections of listed proxies.
    private static final AttributeKey<Boolean> IS_PROXY = AttributeKey.valueOf("quorate.isProxy");

    /// Set once a header has been read.
    private static final AttributeKey<InetSocketAddress> CLIENT =
            AttributeKey.valueOf("quorate.proxiedClient");

    /// Set if a header relays a client without giving its IP address.
    private static final AttributeKey<Boolean> IS_ANONYMOUS =
            AttributeKey.valueOf("quorate.isAnonymous");

    /// Takes addresses and CIDR ranges. Throws [IllegalArgumentException] for anything else.
    public static ProxyProtocol from(List<String> addresses) {
        return new ProxyProtocol(addresses.stream().map(AddressRange::parse).toList());
    }

    /// Prepares a new connection, before any other handler is added to it.
    public void accept(SocketChannel channel) {
        InetAddress peer = channel.remoteAddress().getAddress();
        if (proxies.stream().anyMatch(range -> range.contains(peer))) {
            channel.attr(IS_PROXY).set(true);
            channel.pipeline().addLast(new HeaderDetector());
        }
    }

    /// Returns the address that a proxy has reported, or else that of the socket's other end.
    public static InetSocketAddress clientOf(Channel channel) {
        return hasHeader(channel)
                ? channel.attr(CLIENT).get()
                : (InetSocketAddress) channel.remoteAddress();
    }

    /// Whether the client and its proxy, if it has one, are both known to be on loopback.
    static boolean isLoopback(Channel channel) {
        return ((InetSocketAddress) channel.remoteAddress()).getAddress().isLoopbackAddress()
                && clientOf(channel).getAddress().isLoopbackAddress()
                && !channel.hasAttr(IS_ANONYMOUS);
    }

    static boolean hasHeader(Channel channel) {
        return channel.hasAttr(CLIENT) && channel.attr(CLIENT).get() != null;
    }

    static boolean lacksHeader(Channel channel) {
        return channel.hasAttr(IS_PROXY) && !hasHeader(channel);
    }

    /// Tells a header from SQL, TLS and HTTP by two bytes. Netty's own detection needs twelve, and
    /// an SSLRequest has only eight.
    private static final class HeaderDetector extends ByteToMessageDecoder {
        private static final short VERSION_1_START = ('P' << 8) | 'R';
        private static final short VERSION_2_START = ('\r' << 8) | '\n';

        @Override
        protected void decode(ChannelHandlerContext context, ByteBuf bytes, List<Object> out) {
            if (bytes.readableBytes() < Short.BYTES) {
                return;
            }
            short start = bytes.getShort(bytes.readerIndex());
            if (start == VERSION_1_START || start == VERSION_2_START) {
                context.pipeline()
                        .addAfter(context.name(), null, new HeaderRecorder())
                        .addAfter(context.name(), null, new HAProxyMessageDecoder());
            }
            context.pipeline().remove(this);
        }
    }

    /// Keeps the client's address. Nothing passes it before a valid header.
    private static final class HeaderRecorder extends SimpleChannelInboundHandler<Object> {
        @Override
        protected void channelRead0(ChannelHandlerContext context, Object message) {
            if (message instanceof HAProxyMessage header) {
                if (header.command() == HAProxyCommand.PROXY && !isTcp(header)) {
                    context.channel().attr(IS_ANONYMOUS).set(true);
                }
                context.channel().attr(CLIENT).set(sourceOf(header, context.channel()));
                context.pipeline().remove(this);
            }
        }

        /// A proxy's own checks, and its clients on Unix sockets, have the proxy's address.
        private static InetSocketAddress sourceOf(HAProxyMessage header, Channel channel) {
            return header.command() == HAProxyCommand.PROXY && isTcp(header)
                    ? new InetSocketAddress(
                            InetAddress.ofLiteral(header.sourceAddress()), header.sourcePort())
                    : (InetSocketAddress) channel.remoteAddress();
        }

        private static boolean isTcp(HAProxyMessage header) {
            HAProxyProxiedProtocol protocol = header.proxiedProtocol();
            return protocol == HAProxyProxiedProtocol.TCP4
                    || protocol == HAProxyProxiedProtocol.TCP6;
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            // The codec's messages quote the input.
            log.info(
                    "no valid PROXY header remote={} reason={}",
                    context.channel().remoteAddress(),
                    cause.getClass().getSimpleName());
            context.close();
        }
    }
}
