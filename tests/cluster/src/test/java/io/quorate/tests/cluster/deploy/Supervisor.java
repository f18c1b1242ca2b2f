package io.quorate.tests.cluster.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.cli.QuorateCommand;
import io.quorate.tests.cluster.Await;
import io.quorate.tests.cluster.Http;
import io.quorate.tests.cluster.Subprocess;
import io.quorate.tools.bank.cluster.FreePorts;
import io.quorate.tools.bank.cluster.NodeProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// A service manager for three nodes. It knows only the commands of a [Deployment], and the readiness probe of the manifests.
///
/// The nodes resolve host names in a file of its own, which gives each a loopback address.
final class Supervisor implements AutoCloseable {
    static final List<Integer> NODES = List.of(1, 2, 3);

    /// A starting JVM may share two cores with the others, under load.
    private static final long START_SECONDS = 300;

    private final Path directory;
    private final boolean isKubernetes;
    private final List<Integer> ports = FreePorts.take(1 + 2 * NODES.size());
    private final String readinessPath =
            Deployment.container().requiredAt("/readinessProbe/httpGet/path").asText();
    private final Map<Integer, Host> hosts = new TreeMap<>();
    private final Map<Integer, Subprocess> running = new TreeMap<>();
    private final List<Subprocess> started = new ArrayList<>();
    private int lastHost = 1;

    private record Host(String name, String address) {}

    Supervisor(Path directory, boolean isKubernetes) throws IOException {
        this.directory = directory;
        this.isKubernetes = isKubernetes;
        String java =
                NodeProcesses.commandLine(QuorateCommand.class.getName(), List.of()).stream()
                        .collect(Collectors.joining("' '", "'", "'"));
        Path launcher = Files.createDirectories(directory.resolve("bin")).resolve("quorate");
        Files.writeString(launcher, "#!/bin/sh\nexec " + java + " \"$@\"\n");
        Files.setPosixFilePermissions(launcher, PosixFilePermissions.fromString("rwx------"));
        for (int node : NODES) {
            readdress(node);
        }
        run(1, "quorate cert --out /etc/quorate/certs").awaitExit(0);
    }

    void start(int node) throws IOException {
        running.put(node, run(node, deployment(node).start()));
    }

    /// Runs the bootstrap step, and returns its output.
    String init() throws IOException {
        return run(1, deployment(1).init()).awaitExit(0);
    }

    /// Starts the hook that precedes a stop.
    Subprocess beginStop(int node) throws IOException {
        return run(node, deployment(node).drain());
    }

    /// Waits for the hook, and then sends SIGTERM.
    void finishStop(int node, Subprocess hook) {
        hook.awaitExit(0);
        Subprocess stopped = running.remove(node);
        stopped.terminate();
        stopped.awaitExit(0);
    }

    void kill(int node) throws IOException {
        Subprocess killed = running.remove(node);
        assertThat(killed.signal("KILL")).as(killed::output).isTrue();
        killed.awaitStatus();
    }

    void wipe(int node) throws IOException {
        Subprocess.run("rm", "-r", directory.resolve("node" + node).toString());
    }

    /// Takes the volume of a stopped node away, so that it starts on an empty directory.
    Path unmount(int node) throws IOException {
        return Files.move(
                directory.resolve("node" + node),
                Files.createTempDirectory(directory, "unmounted").resolve("volume"));
    }

    void mount(int node, Path volume) throws IOException {
        Files.move(volume, directory.resolve("node" + node));
    }

    /// Waits until the node refuses to run, and returns its output.
    String awaitRefusal(int node) {
        return running.remove(node).awaitExit(1);
    }

    /// Gives a stopped node a new IP address. A pod keeps its name. A machine gets a new one, which each node finds in its
    /// environment file at its next start.
    void readdress(int node) throws IOException {
        lastHost++;
        hosts.put(
                node,
                new Host(
                        isKubernetes
                                ? "quorate-" + node + ".quorate-peers"
                                : "host" + lastHost + ".test",
                        "127.0.0." + lastHost));
        List<String> lines =
                hosts.values().stream().map(host -> host.address() + " " + host.name()).toList();
        Files.move(
                Files.write(directory.resolve("hosts.new"), lines),
                directory.resolve("hosts"),
                StandardCopyOption.ATOMIC_MOVE);
    }

    boolean isReady(int node) {
        Subprocess process = running.get(node);
        assertThat(process.isAlive()).as(process::output).isTrue();
        return Http.get(httpPort(node), readinessPath).startsWith("200");
    }

    /// Waits until all nodes that run are ready.
    void awaitReady() {
        for (int node : running.keySet()) {
            Await.until("node " + node + " is ready", START_SECONDS, () -> isReady(node));
        }
    }

    void awaitOutput(int node, String text) {
        running.get(node).awaitOutput(text);
    }

    String url(List<Integer> nodes) {
        return nodes.stream()
                .map(node -> "127.0.0.1:" + sqlPort(node))
                .collect(
                        Collectors.joining(
                                ",",
                                "jdbc:postgresql://",
                                "/quorate?user=quorate&password=" + Deployment.PASSWORD));
    }

    /// Kills all processes, and keeps their output in the directory.
    @Override
    public void close() throws IOException {
        List<String> outputs = started.stream().map(Subprocess::output).toList();
        for (Subprocess process : started) {
            process.close();
        }
        Files.write(directory.resolve("processes.log"), outputs);
    }

    private Deployment deployment(int node) throws IOException {
        return isKubernetes ? Deployment.kubernetes(node) : Deployment.systemd(node);
    }

    private Subprocess run(int node, String script) throws IOException {
        ProcessBuilder builder = new ProcessBuilder("bash", "-c", localize(script, node));
        Map<String, String> environment = builder.environment();
        environment.clear();
        environment.put("PATH", directory.resolve("bin") + ":" + System.getenv("PATH"));
        environment.put("JDK_JAVA_OPTIONS", "-XX:TieredStopAtLevel=1 -Djdk.net.hosts.file=hosts");
        deployment(node)
                .environment()
                .forEach((name, value) -> environment.put(name, localize(value, node)));
        started.add(new Subprocess(builder.directory(directory.toFile())));
        return started.getLast();
    }

    private String localize(String text, int node) {
        String local = text;
        for (int each : NODES) {
            local = local.replace("db" + each + ".example.com", hosts.get(each).name());
        }
        return local.replace("0.0.0.0:", hosts.get(node).address() + ":")
                .replace("0.0.0.0", "127.0.0.1")
                .replaceAll("\\b7433\\b", String.valueOf(ports.getFirst()))
                .replaceAll("\\b5433\\b", String.valueOf(sqlPort(node)))
                .replaceAll("\\b8433\\b", String.valueOf(httpPort(node)))
                .replace("/opt/quorate/", "")
                .replace("/etc/quorate/", "")
                .replace("/var/", "node" + node + "/");
    }

    private int sqlPort(int node) {
        return ports.get(node);
    }

    private int httpPort(int node) {
        return ports.get(NODES.size() + node);
    }
}
