package io.quorate.sql.internal.login;

import io.quorate.common.env.Env;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.api.ScramVerifier;
import io.quorate.sql.internal.LoginThrottle;
import java.net.InetSocketAddress;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Authenticates the clients of one node, whichever port they use. Thread-safe.
public final class LoginPath {
    private static final Logger log = LoggerFactory.getLogger(LoginPath.class);

    private final Function<LoginAttempt, Proof> policy;
    private final BooleanSupplier throttles;
    private final LoginThrottle throttle;

    /// An engine that clients can log in to.
    public interface Source {
        LoginPath loginPath();
    }

    /// Asks a client for its password, in the way of its protocol.
    public interface PasswordExchange {
        /// Returns the check of the client's answer, which has not run yet. Returns null if the
        /// client has left.
        @Nullable BooleanSupplier ask(ScramVerifier verifier);
    }

    /// @param policy returns the proof that an attempt needs, or throws its refusal
    /// @param throttles whether failed logins slow their address down
    public LoginPath(Env env, Function<LoginAttempt, Proof> policy, BooleanSupplier throttles) {
        this.policy = policy;
        this.throttles = throttles;
        throttle = new LoginThrottle(env);
    }

    /// Returns the proof that the client has given, or null if it has left. Throws its refusal.
    ///
    /// @param isConnected whether the client is still there; null if its protocol cannot tell
    public @Nullable Proof authenticate(
            LoginAttempt attempt,
            PasswordExchange exchange,
            @Nullable BooleanSupplier isConnected) {
        Proof proof = policy.apply(attempt);
        if (!(proof instanceof Proof.Password(ScramVerifier verifier))) {
            return proof;
        }
        BooleanSupplier check = exchange.ask(verifier);
        if (check == null) {
            return null;
        }
        InetSocketAddress address = attempt.origin().address();
        if (throttles.getAsBoolean() && !throttle.awaitTurn(address, attempt.user(), isConnected)) {
            return null;
        }
        boolean isRight = check.getAsBoolean();
        throttle.record(address, attempt.user(), isRight);
        // The password or the rules may have been changed during the exchange.
        if (!isRight || !proof.equals(policy.apply(attempt))) {
            // Without the name: people type passwords into the wrong field.
            log.warn("password authentication failed remote={}", address);
            throw wrongPassword(attempt.user());
        }
        return proof;
    }

    /// Whether a proof that was given earlier would still let the attempt in.
    public boolean accepts(LoginAttempt attempt, Proof given) {
        try {
            return given.equals(policy.apply(attempt));
        } catch (QuorateException error) {
            if (isRefusal(error)) {
                return false;
            }
            throw error;
        }
    }

    /// Whether the error says that a client may not log in, and not that the node is in trouble.
    public static boolean isRefusal(QuorateException error) {
        return error.code() == ErrorCode.INVALID_AUTHORIZATION_SPECIFICATION
                || error.code() == ErrorCode.INVALID_PASSWORD;
    }

    public static QuorateException wrongPassword(String user) {
        return new QuorateException(
                ErrorCode.INVALID_PASSWORD,
                "password authentication failed for user \"" + user + "\"");
    }
}
