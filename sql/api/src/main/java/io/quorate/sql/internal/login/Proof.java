package io.quorate.sql.internal.login;

import io.quorate.sql.api.ScramVerifier;
import org.jspecify.annotations.Nullable;

/// How a client proves that it is the user it names.
public sealed interface Proof {
    /// The user needs no proof.
    record None() implements Proof {}

    /// The certificate of the connection has proved it.
    record Certificate() implements Proof {}

    /// The client must know the password of this verifier.
    record Password(ScramVerifier verifier) implements Proof {}

    /// @param verifier null if the user needs no password
    static Proof of(@Nullable ScramVerifier verifier) {
        return verifier == null ? new None() : new Password(verifier);
    }
}
