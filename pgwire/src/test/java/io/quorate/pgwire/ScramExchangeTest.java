package io.quorate.pgwire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.common.error.QuorateException;
import io.quorate.sql.api.ScramVerifier;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// The example of RFC 7677, section 3, and departures from it.
final class ScramExchangeTest {
    private static final ScramVerifier PENCIL =
            ScramVerifier.parse(
                    "SCRAM-SHA-256$4096:W22ZaJ0SNY7soEsUEjb6gQ==$WG5d8oPm3OtcPnkdi4Uo7BkeZkBFzpcXkuLmtbsT4qY=:wfPLwcE6nTWhTAmQ7tl2KeoiWGPlZqQxSrmfPwDl2dU=");
    private static final String SERVER_NONCE = "%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0";
    private static final String BARE = "n=user,r=rOprNGfwEbeRWgbNEkqO";
    private static final String NONCE = "r=rOprNGfwEbeRWgbNEkqO" + SERVER_NONCE;
    private static final String PROOF = ",p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=";
    private static final String PLAIN = "SCRAM-SHA-256";
    private static final String PLUS = "SCRAM-SHA-256-PLUS";

    @Test
    void theExampleSucceedsAndNoOtherProof() {
        ScramExchange exchange = new ScramExchange(PENCIL, null, SERVER_NONCE);
        assertThat(exchange.challenge(PLAIN, "n,," + BARE))
                .isEqualTo(NONCE + ",s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096");
        assertThat(exchange.verify("c=biws," + NONCE + PROOF))
                .isEqualTo("v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=");
        assertThat(exchange.verify("c=biws," + NONCE + PROOF.replace("dHz", "dHy"))).isNull();
        assertThat(exchange.verify("c=biws," + NONCE + ",p=")).isNull();
    }

    @Test
    void aRecordedProofIsOfNoUseInAnotherExchange() {
        ScramExchange exchange = new ScramExchange(PENCIL, null, "another");
        exchange.challenge(PLAIN, "n,," + BARE);
        assertThatThrownBy(() -> exchange.verify("c=biws," + NONCE + PROOF))
                .hasMessageContaining("malformed");
    }

    @Test
    void channelBindingCannotBeStrippedOrMoved() {
        assertThatThrownBy(() -> overTls().challenge(PLAIN, "y,," + BARE))
                .hasMessageContaining("negotiation error");
        assertThatThrownBy(() -> overTls().challenge(PLUS, "n,," + BARE))
                .hasMessageContaining("do not agree");
        assertThatThrownBy(() -> overTls().challenge(PLUS, "p=tls-unique,," + BARE))
                .hasMessageContaining("do not agree");
        assertThatThrownBy(() -> new ScramExchange(PENCIL, null, "x").challenge(PLUS, "n,," + BARE))
                .hasMessageContaining("invalid SASL");

        ScramExchange exchange = overTls();
        exchange.challenge(PLUS, "p=tls-server-end-point,," + BARE);
        String binding =
                Base64.getEncoder()
                        .encodeToString(
                                "p=tls-server-end-point,,other".getBytes(StandardCharsets.UTF_8));
        assertThatThrownBy(() -> exchange.verify("c=" + binding + "," + NONCE + PROOF))
                .hasMessageContaining("binding check failed");
    }

    @Test
    void damagedMessagesNeverSucceed() {
        Random random = new Random(1);
        for (int i = 0; i < 5_000; i++) {
            String[] messages = {"n,," + BARE, "c=biws," + NONCE + PROOF};
            StringBuilder damaged = new StringBuilder(messages[i % 2]);
            // The last characters of Base64 have bits that do not count.
            int at = random.nextInt(damaged.length() - 2);
            damaged.setCharAt(at, (char) (damaged.charAt(at) ^ (1 + random.nextInt(127))));
            messages[i % 2] = damaged.toString();
            ScramExchange exchange = new ScramExchange(PENCIL, null, SERVER_NONCE);
            try {
                exchange.challenge(PLAIN, messages[0]);
                assertThat(exchange.verify(messages[1])).as(damaged.toString()).isNull();
            } catch (QuorateException refused) {
                assertThat(refused.code().sqlState()).isIn("08P01", "28000");
            }
        }
    }

    private static ScramExchange overTls() {
        return new ScramExchange(PENCIL, new byte[32], SERVER_NONCE);
    }
}
