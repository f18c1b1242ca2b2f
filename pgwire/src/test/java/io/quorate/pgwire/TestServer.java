package io.quorate.pgwire;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.MachineEnv;
import io.quorate.common.env.NodeId;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.SqlEngine;
import io.quorate.sql.internal.login.LoginPath;
import io.quorate.sql.script.LoneNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/// Starts a [PgServer] over an empty in-memory database, on a free port.
final class TestServer {
    static final Map<String, String> LOGIN = Map.of("user", "quorate", "database", "quorate");

    private TestServer() {}

    static PgServer start() {
        return start(engine -> engine);
    }

    /// @param wrapping puts a stand-in around the engine
    static <E extends SqlEngine & LoginPath.Source> PgServer start(
            Function<QuorateSql, E> wrapping) {
        LoneNode node = new LoneNode();
        MachineEnv env =
                MachineEnv.of(
                        new NodeId(1),
                        Path.of("no-files-are-kept"),
                        node,
                        (_, reason, cause) -> {
                            throw new AssertionError(reason, cause);
                        });
        return PgServer.start(
                env,
                wrapping.apply(node.engine()),
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                null,
                Integer.MAX_VALUE,
                List.of());
    }

    static WireClient connect(int port, Map<String, String> login) throws IOException {
        WireClient client = new WireClient(port);
        client.send(Messages.startup(0, login));
        assertThat(client.readUntil("Ready")).endsWith("Ready I");
        return client;
    }
}
