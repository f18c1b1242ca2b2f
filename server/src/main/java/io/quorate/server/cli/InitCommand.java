package io.quorate.server.cli;

import io.quorate.server.cli.discovery.Addresses;
import io.quorate.server.cli.discovery.Guest;
import io.quorate.server.cli.discovery.Initializer;
import io.quorate.server.net.PeerTls;
import io.quorate.server.node.ClusterPostgresVersion;
import io.quorate.server.security.NodeCertificates;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `quorate init`: the bootstrap as a step of its own.
@Command(
        name = "init",
        description =
                "Bootstraps a new cluster from nodes that wait with --join. Changes nothing if it exists.",
        mixinStandardHelpOptions = true)
final class InitCommand implements Callable<Integer> {
    @Spec private @Nullable CommandSpec spec;

    @Option(
            names = "--join",
            paramLabel = "HOST:PORT",
            split = ",",
            required = true,
            description = "the first nodes, as in their own --join; all must answer")
    private List<String> join = new ArrayList<>();

    @Option(
            names = "--certs",
            paramLabel = "DIR",
            description = "the nodes' certificates, if they use TLS")
    private @Nullable Path certificates;

    @Option(
            names = "--cluster",
            paramLabel = "NAME",
            description = "the cluster's name (default: ${DEFAULT-VALUE})")
    private String cluster = "quorate";

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            description = "how long to wait for the nodes (default: ${DEFAULT-VALUE})")
    private int timeoutSeconds = 120;

    @Option(
            names = "--postgres-version",
            paramLabel = "N",
            description =
                    "the version of PostgreSQL, 15 or 18, that all databases of the new cluster have (default: ${DEFAULT-VALUE})")
    private int postgresVersion = ClusterPostgresVersion.DEFAULT;

    @Override
    public Integer call() throws IOException {
        if (timeoutSeconds < 0) {
            throw new IllegalStateException("--timeout is 0 or more seconds");
        }
        PeerTls tls =
                certificates == null
                        ? PeerTls.NONE
                        : PeerTls.of(new NodeCertificates(certificates));
        Initializer initializer =
                new Initializer(
                        new Guest(Addresses.clusterId(cluster), tls),
                        join.stream().map(Addresses::parse).toList(),
                        postgresVersion);
        boolean isNew = initializer.run(Duration.ofSeconds(timeoutSeconds));
        PrintWriter out = Objects.requireNonNull(spec).commandLine().getOut();
        out.println(
                isNew
                        ? "the cluster is bootstrapped"
                        : "the cluster exists already; nothing was changed");
        out.flush();
        return 0;
    }
}
