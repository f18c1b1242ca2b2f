package io.quorate.tests.sqllogic.cluster;

import io.quorate.common.env.Env;
import io.quorate.common.env.MachineEnv;
import io.quorate.common.env.NodeId;
import io.quorate.pgwire.PgServer;
import io.quorate.sql.script.LoneNode;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;

/// A [LoneNode] behind a server.
public final class MemoryDatabase implements Database {
    private final LoneNode node = new LoneNode();
    private final PgServer server;

    public MemoryDatabase() {
        Env env =
                MachineEnv.of(
                        new NodeId(1),
                        Path.of("no-files-are-kept"),
                        node,
                        (_, reason, cause) -> {
                            throw new AssertionError(reason, cause);
                        });
        server =
                PgServer.start(
                        env,
                        node.engine(),
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        null,
                        Integer.MAX_VALUE,
                        List.of());
    }

    @Override
    public int port() {
        return server.port();
    }

    @Override
    public void close() {
        server.close();
        node.close();
    }
}
