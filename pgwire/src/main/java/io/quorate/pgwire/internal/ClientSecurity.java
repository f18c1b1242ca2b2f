package io.quorate.pgwire.internal;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AttributeKey;
import io.quorate.sql.internal.login.ClientOrigin;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;

/// Sets up the TLS of a client's connection, and reports the connection's [ClientOrigin].
public final class ClientSecurity {
    /// Set when TLS starts.
    private static final AttributeKey<Supplier<ClientOrigin.Certificate>> CERTIFICATE =
            AttributeKey.valueOf("quorate.clientCertificate");

    private ClientSecurity() {}

    /// Returns the server's engine for a connection, to be wrapped in an [SslHandler].
    ///
    /// @param contexts client certificates count only if it is a [ServedCertificates]
    /// @param takesNodeKey whether a process on this machine may log in with a node's key
    public static SSLEngine startTls(
            Channel channel, Supplier<SSLContext> contexts, boolean takesNodeKey) {
        SSLEngine engine;
        if (contexts instanceof ServedCertificates served) {
            boolean admitsNodes = takesNodeKey && isLocal(channel);
            engine = served.newClientEngine(admitsNodes);
            channel.attr(CERTIFICATE).set(() -> served.identify(chainOf(engine), admitsNodes));
        } else {
            engine = contexts.get().createSSLEngine();
            channel.attr(CERTIFICATE).set(ClientOrigin.Certificate.Unverifiable::new);
        }
        engine.setUseClientMode(false);
        engine.setEnabledProtocols(new String[] {"TLSv1.3", "TLSv1.2"});
        return engine;
    }

    /// Describes a connection whose first request has arrived. From any thread.
    public static ClientOrigin originOf(Channel channel) {
        Supplier<ClientOrigin.Certificate> certificate = channel.attr(CERTIFICATE).get();
        return new ClientOrigin(
                ProxyProtocol.clientOf(channel),
                ProxyProtocol.lacksHeader(channel),
                certificate != null,
                certificate == null ? new ClientOrigin.Certificate.Absent() : certificate.get());
    }

    private static boolean isLocal(Channel channel) {
        InetAddress peer = ((InetSocketAddress) channel.remoteAddress()).getAddress();
        InetAddress own = ((InetSocketAddress) channel.localAddress()).getAddress();
        return !ProxyProtocol.hasHeader(channel) && (peer.isLoopbackAddress() || peer.equals(own));
    }

    private static List<X509Certificate> chainOf(SSLEngine engine) {
        try {
            return Stream.of(engine.getSession().getPeerCertificates())
                    .map(X509Certificate.class::cast)
                    .toList();
        } catch (SSLPeerUnverifiedException noneSent) {
            return List.of();
        }
    }
}
