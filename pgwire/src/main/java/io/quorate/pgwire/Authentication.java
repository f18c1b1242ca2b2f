package io.quorate.pgwire;

import io.quorate.common.env.Env;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.pgwire.codec.FrontendDecoder;
import io.quorate.pgwire.codec.ReplyWriter;
import io.quorate.pgwire.internal.ClientSecurity;
import io.quorate.pgwire.message.FrontendMessage;
import io.quorate.sql.api.ScramVerifier;
import io.quorate.sql.internal.login.ClientOrigin;
import io.quorate.sql.internal.login.LoginAttempt;
import io.quorate.sql.internal.login.LoginPath;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/// Takes a client through the [LoginPath], with SCRAM for its password. Runs on the connection's thread.
final class Authentication {
    private static final int NONCE_BYTES = 18;
    private static final Pattern SHA2 = Pattern.compile("SHA(224|256|384|512)with.*");

    private final Env env;
    private final ClientChannel channel;
    private final ConnectionIo io;
    private final FrontendDecoder decoder;
    private final StartupGate gate;
    private final LoginPath logins;
    private final @Nullable ClientTls offeredTls;

    /// The server's last SCRAM message, once the password has been found right.
    private @Nullable String signature;

    Authentication(
            Env env,
            ClientChannel channel,
            ConnectionIo io,
            FrontendDecoder decoder,
            StartupGate gate,
            LoginPath logins,
            @Nullable ClientTls offeredTls) {
        this.env = env;
        this.channel = channel;
        this.io = io;
        this.decoder = decoder;
        this.gate = gate;
        this.logins = logins;
        this.offeredTls = offeredTls;
    }

    /// Lifts the limits on an unknown client if it is the user. False if the client left, as psql does to ask for the
    /// password. Throws what the client is refused with.
    boolean run(LoginAttempt attempt, ReplyWriter reply) {
        ClientOrigin origin = attempt.origin();
        if (!origin.isEncrypted() && offeredTls != null && !offeredTls.plaintext().admits(origin)) {
            throw new QuorateException(
                            ErrorCode.INVALID_AUTHORIZATION_SPECIFICATION,
                            "this node accepts only TLS connections from your address")
                    .withHint(
                            "Connect with sslmode=verify-full or sslmode=require, or start the node with --plaintext-clients=any.");
        }
        if (logins.authenticate(attempt, verifier -> exchange(verifier, reply), channel::isActive)
                == null) {
            return false;
        }
        if (signature != null) {
            reply.saslData(signature, true);
        }
        decoder.endLogin();
        gate.release(channel);
        return true;
    }

    ClientOrigin origin() {
        return ClientSecurity.originOf(channel);
    }

    private @Nullable BooleanSupplier exchange(ScramVerifier verifier, ReplyWriter reply) {
        long deadline = env.clock().nanos() + gate.timeout().toNanos();
        byte[] nonce = new byte[NONCE_BYTES];
        env.random().nextSecret(nonce);
        ScramExchange scram =
                new ScramExchange(
                        verifier, certificateHash(), Base64.getEncoder().encodeToString(nonce));
        reply.saslMechanisms(scram.mechanisms());
        FrontendMessage.SaslResponse first = ask(reply, true, deadline);
        if (first == null) {
            return null;
        }
        reply.saslData(scram.challenge(first.mechanism(), first.data()), false);
        FrontendMessage.SaslResponse last = ask(reply, false, deadline);
        if (last == null) {
            return null;
        }
        return () -> {
            signature = scram.verify(last.data());
            return signature != null;
        };
    }

    /// Sends the reply and waits for the client's response; null if it is gone.
    private FrontendMessage.@Nullable SaslResponse ask(
            ReplyWriter reply, boolean isInitial, long deadline) {
        decoder.expectSasl(isInitial);
        io.send(reply.buffer());
        return switch (io.next(Math.max(1, deadline - env.clock().nanos()))) {
            case FrontendMessage.SaslResponse response -> response;
            case FrontendMessage.Gone _ -> null;
            case FrontendMessage.Terminate _ -> null;
            case null ->
                    throw new QuorateException(
                            ErrorCode.QUERY_CANCELED, "canceling authentication due to timeout");
            default ->
                    throw new QuorateException(
                            ErrorCode.PROTOCOL_VIOLATION, "expected SASL response");
        };
    }

    boolean offersTls() {
        return offeredTls != null;
    }

    /// Null without TLS, and for a signature algorithm for which RFC 5929 defines no hash.
    private byte @Nullable [] certificateHash() {
        SSLEngine tls = channel.tls();
        if (tls == null) {
            return null;
        }
        X509Certificate certificate = (X509Certificate) tls.getSession().getLocalCertificates()[0];
        Matcher algorithm = SHA2.matcher(certificate.getSigAlgName());
        try {
            return algorithm.matches()
                    ? MessageDigest.getInstance("SHA-" + algorithm.group(1))
                            .digest(certificate.getEncoded())
                    : null;
        } catch (GeneralSecurityException broken) {
            throw new IllegalStateException("cannot hash the server's certificate", broken);
        }
    }
}
