package io.quorate.pgwire;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.api.ScramVerifier;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The server's side of one SCRAM-SHA-256 exchange (RFC 5802), with `tls-server-end-point` channel binding (RFC 5929).
/// A pure state machine. Malformed messages throw PROTOCOL_VIOLATION, and errors never quote them.
final class ScramExchange {
    private static final String PLAIN = "SCRAM-SHA-256";
    private static final String PLUS = "SCRAM-SHA-256-PLUS";
    private static final String BINDING = "p=tls-server-end-point";

    /// The GS2 header with its binding flag, then the rest. As in PostgreSQL, the user is that of the start-up packet.
    private static final Pattern FIRST =
            Pattern.compile("((n|y|p=[^,]*),,)(n=[^,]*,r=([!-+\\--~]+)(?:,.*)?)");

    private static final Pattern FINAL = Pattern.compile("(c=([^,]*),r=([^,]*)(?:,.*)?),p=([^,]*)");

    private final ScramVerifier verifier;
    private final byte @Nullable [] certificateHash;
    private final String serverNonce;
    private byte[] expectedBinding = {};
    private String nonce = "";
    private String transcript = "";

    /// @param certificateHash null where the channel cannot be bound
    ScramExchange(ScramVerifier verifier, byte @Nullable [] certificateHash, String serverNonce) {
        this.verifier = verifier;
        this.certificateHash = certificateHash;
        this.serverNonce = serverNonce;
    }

    List<String> mechanisms() {
        return certificateHash == null ? List.of(PLAIN) : List.of(PLUS, PLAIN);
    }

    /// Takes the client's first message and returns the server's.
    String challenge(String mechanism, String message) {
        if (!mechanisms().contains(mechanism)) {
            throw violation("client selected an invalid SASL authentication mechanism");
        }
        Matcher first = FIRST.matcher(message);
        if (!first.matches()) {
            throw violation("malformed SCRAM message");
        }
        String flag = first.group(2);
        ByteWriter binding = new ByteWriter();
        binding.putRaw(ByteSlice.utf8(first.group(1)));
        if (mechanism.equals(PLUS) && certificateHash != null && flag.equals(BINDING)) {
            binding.putRaw(certificateHash);
        } else if (mechanism.equals(PLUS) || flag.startsWith("p")) {
            throw violation("the SCRAM mechanism and the channel binding type do not agree");
        } else if (flag.equals("y") && certificateHash != null) {
            // The client saw no offer of channel binding, so the offer was removed on its way.
            throw new QuorateException(
                    ErrorCode.INVALID_AUTHORIZATION_SPECIFICATION,
                    "SCRAM channel binding negotiation error");
        }
        expectedBinding = binding.toByteArray();
        nonce = first.group(4) + serverNonce;
        String challenge =
                "r="
                        + nonce
                        + ",s="
                        + encode(verifier.salt().toByteArray())
                        + ",i="
                        + verifier.iterations();
        transcript = first.group(3) + "," + challenge + ",";
        return challenge;
    }

    /// Takes the client's final message and returns the server's; null if the password is wrong.
    @Nullable String verify(String message) {
        Matcher last = FINAL.matcher(message);
        if (!last.matches() || !last.group(3).equals(nonce)) {
            throw violation("malformed SCRAM message");
        }
        if (!last.group(2).equals(encode(expectedBinding))) {
            throw new QuorateException(
                    ErrorCode.INVALID_AUTHORIZATION_SPECIFICATION,
                    "SCRAM channel binding check failed");
        }
        byte[] proof;
        try {
            proof = Base64.getDecoder().decode(last.group(4));
        } catch (IllegalArgumentException notBase64) {
            throw violation("malformed SCRAM message");
        }
        String authMessage = transcript + last.group(1);
        return verifier.accepts(proof, authMessage)
                ? "v=" + encode(verifier.sign(authMessage))
                : null;
    }

    private static String encode(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }

    private static QuorateException violation(String message) {
        return new QuorateException(ErrorCode.PROTOCOL_VIOLATION, message);
    }
}
