package io.quorate.pgwire;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.MachineEnv;
import io.quorate.common.env.NodeId;
import io.quorate.pgwire.internal.ProxyProtocol;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.ScramVerifier;
import io.quorate.sql.internal.login.ClientOrigin;
import io.quorate.sql.internal.login.LoginAttempt;
import io.quorate.sql.script.LoneNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// What a client can do before it has logged in, to a server on loopback whose superuser has a password.
@Timeout(60)
final class LoginLimitsTest {
    private static final String CHALLENGE = "Authenticated";

    private final LoneNode node = new LoneNode();
    private final QuorateSql engine = node.engine();

    @Test
    void onlyTheExchangeIsTaken() throws IOException {
        try (PgServer server = start(Duration.ofMinutes(1))) {
            assertThat(afterChallenge(server, Messages.encode("Query SELECT 1")))
                    .containsExactly("FATAL 08P01", WireClient.EOF);
            assertThat(afterChallenge(server, Messages.message('p', "in the clear")))
                    .containsExactly("FATAL 08P01", WireClient.EOF);
            for (char type : "pQd".toCharArray()) {
                assertThat(afterChallenge(server, Messages.concat(type, 10_001)))
                        .as("a header alone ends it")
                        .containsExactly("FATAL 08P01", WireClient.EOF);
            }
        }
    }

    @Test
    void aSilentClientIsDropped() throws IOException {
        try (PgServer server = start(Duration.ofMillis(1));
                WireClient client = new WireClient(server.port())) {
            assertThat(client.readUntil("Ready")).containsExactly(WireClient.EOF);
        }
    }

    @Test
    void aClientThatStopsInTheExchangeIsDropped() throws IOException {
        try (PgServer server = start(Duration.ofSeconds(1));
                WireClient client = new WireClient(server.port())) {
            client.send(Messages.startup(0, TestServer.LOGIN));
            assertThat(client.readUntil("Ready")).endsWith(WireClient.EOF);
        }
    }

    @Test
    void aUserWhoCannotLogInLooksLikeOneWhoCan() {
        engine.setInitialPassword("secret", false);
        ScramVerifier real = verifier(engine, QuorateSql.SUPERUSER);
        ScramVerifier decoy = verifier(engine, "nobody");
        assertThat(decoy.iterations()).isEqualTo(real.iterations());
        assertThat(decoy.salt().length()).isEqualTo(real.salt().length());
        assertThat(decoy.matches("secret")).isFalse();
        assertThat(verifier(node.engine(), "nobody")).as("on another node").isEqualTo(decoy);
        assertThat(verifier(engine, "somebody").salt()).isNotEqualTo(decoy.salt());
    }

    /// Returns the verifier with which a remote client is challenged.
    private static ScramVerifier verifier(QuorateSql engine, String user) {
        ClientOrigin remote =
                new ClientOrigin(
                        new InetSocketAddress(InetAddress.ofLiteral("192.0.2.1"), 1),
                        false,
                        false,
                        false,
                        new ClientOrigin.Certificate.Absent());
        List<ScramVerifier> asked = new ArrayList<>();
        engine.loginPath()
                .authenticate(
                        new LoginAttempt(user, QuorateSql.DATABASE, remote),
                        verifier -> {
                            asked.add(verifier);
                            return null;
                        },
                        null);
        return asked.getFirst();
    }

    private static List<String> afterChallenge(PgServer server, byte[] sent) throws IOException {
        try (WireClient client = new WireClient(server.port())) {
            client.send(Messages.startup(0, TestServer.LOGIN));
            assertThat(client.readUntil(CHALLENGE)).containsExactly(CHALLENGE);
            client.send(sent);
            return client.readUntil("Ready");
        }
    }

    private PgServer start(Duration timeout) {
        engine.setInitialPassword("secret", false);
        MachineEnv env =
                MachineEnv.of(
                        new NodeId(1),
                        Path.of("no-files-are-kept"),
                        node,
                        (_, reason, cause) -> {
                            throw new AssertionError(reason, cause);
                        });
        return new PgServer(
                env,
                engine,
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                null,
                Integer.MAX_VALUE,
                ProxyProtocol.NONE,
                timeout);
    }
}
