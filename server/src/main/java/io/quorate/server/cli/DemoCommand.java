package io.quorate.server.cli;

import io.quorate.common.env.NodeId;
import io.quorate.server.cli.admin.ClusterOptions;
import io.quorate.server.cli.discovery.Addresses;
import io.quorate.server.cli.shell.Script;
import io.quorate.server.cli.shell.Shell;
import io.quorate.server.node.LocalCluster;
import io.quorate.server.node.NodeFaults;
import io.quorate.server.node.QuorateNode;
import io.quorate.tools.CommandSessions;
import io.quorate.tools.bank.cluster.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/// `quorate demo`: the shell on a throwaway cluster, and the parent of the other demos.
@Command(
        name = "demo",
        description = "Opens a SQL prompt on a temporary cluster with sample data.",
        mixinStandardHelpOptions = true,
        subcommands = BankCommand.class)
final class DemoCommand implements Callable<Integer> {
    /// Its indented lines are input for the shell.
    static final String TOUR =
            """
            The tables are customer, product and purchase. Three things to try:

            1. Join them.
                 SELECT city, sum(quantity * price) FROM purchase
                 JOIN customer c ON c.id = customer_id JOIN product p ON p.id = product_id
                 GROUP BY city ORDER BY 2 DESC;
            2. See which nodes hold and lead the regions of a table.
                 SHOW REGIONS FROM TABLE purchase;
            3. Kill a node, write without it, and bring it back.
                 \\kill 1
                 UPDATE purchase SET quantity = quantity + 1 WHERE customer_id = 7;
                 \\restart 1

            \\? lists the commands. \\q quits, and deletes the cluster.
            """;

    private static final int NODES = 3;
    private static final String HOST = "127.0.0.1";

    @Spec private @Nullable CommandSpec spec;

    private final InputStream in;
    private final PrintStream out;

    DemoCommand() {
        this(System.in, Shell.standardOutput());
    }

    DemoCommand(InputStream in, PrintStream out) {
        this.in = in;
        this.out = out;
    }

    @Override
    public Integer call() throws IOException, SQLException {
        PrintWriter err = Objects.requireNonNull(spec).commandLine().getErr();
        say("Starting three nodes on a temporary directory.");
        try (Lifetime lifetime = new Lifetime()) {
            Path data = lifetime.temporaryDirectory();
            LocalCluster cluster =
                    lifetime.startNew(() ->
                            LocalCluster.start(
                                    NODES,
                                    data,
                                    Addresses.clusterId("local"),
                                    NodeFaults.NONE,
                                    new Running()));
            List<Integer> ports = FreePorts.take(NODES);
            cluster.nodes().forEach(node -> serve(node, ports));
            String url =
                    ports.stream()
                            .map(port -> HOST + ":" + port)
                            .collect(Collectors.joining(",", "postgresql://quorate@", "/quorate"));
            // These override the variables that the environment may have for other servers.
            CommandSessions.Opener opener =
                    () ->
                            ClusterOptions.connectForUser(
                                    url + "?sslmode=disable&channel_binding=disable", "");
            PrintStream nowhere =
                    new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
            try (Shell loader = new Shell(opener, nowhere, err)) {
                if (!loader.runAll(List.of(Script.builtIn("sample.sql")))) {
                    return 1;
                }
            }
            try (Shell shell = new Shell(opener, out, err)) {
                shell.addCommand(
                        "\\kill NODE        stop a node as a crash would",
                        number -> kill(cluster, nodeOf(number)));
                shell.addCommand(
                        "\\restart NODE     start a killed node again",
                        number -> restart(cluster, nodeOf(number), ports));
                if (!Shell.isOnTerminal()) {
                    return shell.runAll(List.of(Script.read("stdin", in))) ? 0 : 1;
                }
                say("Other clients can connect to " + url + "\n\n" + TOUR);
                shell.interact(null);
                return 0;
            }
        }
    }

    private void kill(LocalCluster cluster, NodeId id) {
        List<QuorateNode> running = cluster.nodes();
        if (running.size() < NODES) {
            throw new IllegalArgumentException(
                    "a node is down already, and one node alone has no majority; \\restart it first");
        }
        cluster.kill(running.get(id.value() - 1));
        say(
                "Node "
                        + id.value()
                        + " is down. Statements wait until the others have taken over its regions.");
    }

    private void restart(LocalCluster cluster, NodeId id, List<Integer> ports) {
        if (cluster.nodes().stream().anyMatch(node -> node.id().equals(id))) {
            throw new IllegalArgumentException(
                    "node " + id.value() + " is running; \\kill it first");
        }
        serve(cluster.restart(id), ports);
        say("Node " + id.value() + " is back, and catches up by itself.");
    }

    private static void serve(QuorateNode node, List<Integer> ports) {
        node.listen(
                new InetSocketAddress(
                        InetAddress.ofLiteral(HOST), ports.get(node.id().value() - 1)));
        Running.awaitReady(node);
    }

    private static NodeId nodeOf(String number) {
        if (!number.matches("[1-" + NODES + "]")) {
            throw new IllegalArgumentException("name a node from 1 to " + NODES);
        }
        return new NodeId(Integer.parseInt(number));
    }

    private void say(String text) {
        out.println(text);
        out.flush();
    }
}
