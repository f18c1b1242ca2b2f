package io.quorate.tools.bank.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Nodes as `quorate node` processes of this machine, run by the JVM and the class path of this one.
/// What a node says goes to `node-N.log` beside its data.
public final class NodeProcesses implements BankCluster {
    private static final Logger log = LoggerFactory.getLogger(NodeProcesses.class);
    private static final String HEAP = "-Xmx512m";
    private static final long READY_SECONDS = 90;
    private static final int LOG_LINES = 30;
    private static final long END_SECONDS = 10;

    private final UnaryOperator<List<String>> launcher;
    private final Path data;
    private final @Nullable String fault;
    private final List<Integer> peerPorts;
    private final List<Integer> pgPorts;
    private final List<Integer> httpPorts;

    /// Where the nodes reach each other: the relays' ports if there are relays.
    private final List<Integer> advertisedPorts;

    private final @Nullable PeerRelays relays;
    private final Set<Integer> killed = ConcurrentHashMap.newKeySet();
    private final List<Process> processes = new CopyOnWriteArrayList<>();
    private final Thread onExit = Thread.ofPlatform().name("end-nodes").unstarted(this::endAll);

    /// Starts `count` nodes and waits until each answers SQL.
    ///
    /// @param mainClass the class whose `node` command runs a node
    public NodeProcesses(String mainClass, int count, Path data, @Nullable String fault) {
        this(mainClass, count, data, fault, false);
    }

    /// @param isRelayed whether the nodes talk through relays, so that one can be [isolated][#isolate], and take
    ///     [injected faults][#inject]
    public NodeProcesses(
            String mainClass, int count, Path data, @Nullable String fault, boolean isRelayed) {
        this(arguments -> commandLine(mainClass, arguments), count, data, fault, isRelayed);
    }

    /// @param launcher makes a command line from the arguments of `quorate`; its process must become the node
    public NodeProcesses(
            UnaryOperator<List<String>> launcher,
            int count,
            Path data,
            @Nullable String fault,
            boolean isRelayed) {
        this(launcher, count, data, fault, isRelayed, 0);
    }

    /// @param firstPgPort where the first node serves clients, and the others on the next ports; 0 for any
    public NodeProcesses(
            UnaryOperator<List<String>> launcher,
            int count,
            Path data,
            @Nullable String fault,
            boolean isRelayed,
            int firstPgPort) {
        this.launcher = launcher;
        this.data = data;
        this.fault = fault;
        try {
            Files.createDirectories(data);
            List<Integer> chosen =
                    firstPgPort == 0
                            ? List.of()
                            : IntStream.range(firstPgPort, firstPgPort + count).boxed().toList();
            List<Integer> ports =
                    new ArrayList<>(FreePorts.take((isRelayed ? 4 : 3) * count + chosen.size()));
            ports.removeAll(chosen);
            peerPorts = ports.subList(0, count);
            pgPorts = chosen.isEmpty() ? ports.subList(count, 2 * count) : chosen;
            httpPorts = ports.subList(2 * count, 3 * count);
            advertisedPorts = isRelayed ? ports.subList(3 * count, 4 * count) : peerPorts;
            relays = isRelayed ? new PeerRelays(advertisedPorts, peerPorts) : null;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Runtime.getRuntime().addShutdownHook(onExit);
        try {
            IntStream.range(0, count).forEach(index -> processes.add(launch(index)));
            IntStream.range(0, count).forEach(this::awaitReady);
        } catch (RuntimeException failed) {
            close();
            throw failed;
        }
    }

    @Override
    public List<String> urls() {
        return pgPorts.stream().map(JdbcUrls::ofLoopbackPort).toList();
    }

    @Override
    public String description() {
        return pgPorts.size() + " node processes, data and logs in " + data;
    }

    @Override
    public List<String> halts() {
        return IntStream.range(0, processes.size())
                .filter(index -> !killed.contains(index) && !processes.get(index).isAlive())
                .mapToObj(index -> "a node ended by itself; its log is " + logOf(index))
                .toList();
    }

    public int httpPort(int index) {
        return httpPorts.get(index);
    }

    public long pid(int index) {
        return processes.get(index).pid();
    }

    public boolean isRunning(int index) {
        return processes.get(index).isAlive();
    }

    /// All that a node wrote to its log since it was first started.
    public String said(int index) {
        try {
            return Files.readString(logOf(index));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Kills a node as `kill -9` does and waits for its end.
    public void kill(int index) {
        killed.add(index);
        Process process = processes.get(index);
        process.destroyForcibly();
        awaitEnd(process);
    }

    /// Starts a killed node again, without waiting for it.
    public void restart(int index) {
        processes.set(index, launch(index));
        killed.remove(index);
    }

    /// Freezes a node's process, as a long garbage collection or a suspended machine would.
    public void pause(int index) {
        signal(index, "STOP");
    }

    public void resume(int index) {
        signal(index, "CONT");
    }

    /// The TCP links between the nodes.
    public PeerRelays links() {
        return Objects.requireNonNull(relays, "only the links of relayed nodes can be changed");
    }

    /// Cuts a node off from the other nodes, but not from clients.
    public void isolate(int index) {
        links().isolate(index + 1);
    }

    public void heal() {
        links().heal();
    }

    /// Sends a line of `FaultCommands`, such as `slow-disk 1 700`, to every running node. A restarted node knows of no fault.
    public void inject(String command) {
        Objects.requireNonNull(relays, "only relayed nodes take injected faults");
        for (Process process : processes) {
            try {
                process.getOutputStream().write((command + "\n").getBytes(StandardCharsets.UTF_8));
                process.getOutputStream().flush();
            } catch (IOException closed) {
                // Only a process that is ending closes its input.
                awaitEnd(process);
            }
        }
    }

    /// Leaves the node out of [#halts] until its next restart.
    public void expectEnd(int index) {
        killed.add(index);
    }

    /// Java sends only TERM and KILL.
    private void signal(int index, String name) {
        String command = "kill -s " + name + " " + processes.get(index).pid();
        try {
            Process shell = new ProcessBuilder("sh", "-c", command).inheritIO().start();
            awaitEnd(shell);
            if (shell.exitValue() != 0) {
                throw new IllegalStateException(command + " failed");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Waits until the node answers SQL.
    public void awaitReady(int index) {
        try {
            JdbcUrls.awaitRow(urls().get(index), "SELECT 1", READY_SECONDS);
        } catch (IllegalStateException notReady) {
            boolean runs = processes.get(index).isAlive();
            throw new IllegalStateException(
                    "%s; its process %s and said:%n%s"
                            .formatted(
                                    notReady.getMessage(),
                                    runs ? "runs" : "has ended",
                                    endOfLog(index)),
                    notReady);
        }
    }

    @Override
    public void close() {
        endAll();
        if (relays != null) {
            relays.close();
        }
        try {
            Runtime.getRuntime().removeShutdownHook(onExit);
        } catch (IllegalStateException alreadyEnding) {
            log.debug("the hook runs and ends the same processes", alreadyEnding);
        }
    }

    /// What runs a command of Quorate in a JVM as this one, with the options that the environment names
    /// in `QUORATE_JAVA_OPTS`, as for the launcher.
    ///
    /// @param mainClass the class of the command line
    public static List<String> commandLine(String mainClass, List<String> arguments) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        String options = System.getenv().getOrDefault("QUORATE_JAVA_OPTS", "");
        command.addAll(Arrays.stream(options.split(" ")).filter(word -> !word.isEmpty()).toList());
        command.addAll(
                List.of(
                        HEAP,
                        "-Xss8m",
                        "-XX:+UseSerialGC",
                        "--add-opens=java.base/java.lang=ALL-UNNAMED",
                        "--enable-native-access=ALL-UNNAMED",
                        "--sun-misc-unsafe-memory-access=allow"));
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), mainClass));
        command.addAll(arguments);
        return command;
    }

    private Process launch(int index) {
        try {
            ProcessBuilder builder = new ProcessBuilder(launcher.apply(nodeArguments(index)));
            // The demo's own nodes take no password, and no options from the environment.
            builder.environment()
                    .keySet()
                    .removeIf(name -> name.startsWith("QUORATE_") && !name.equals("QUORATE_LOG"));
            return builder.redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(logOf(index).toFile()))
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private List<String> nodeArguments(int index) {
        int id = index + 1;
        String peers =
                IntStream.range(0, peerPorts.size())
                        .mapToObj(i ->
                                (i + 1) + "=" + JdbcUrls.LOOPBACK + ":" + advertisedPorts.get(i))
                        .collect(Collectors.joining(","));
        List<String> arguments = new ArrayList<>(List.of("node", "--id", String.valueOf(id)));
        arguments.addAll(List.of("--data", directoryOf(index).toString()));
        arguments.addAll(List.of("--listen", JdbcUrls.LOOPBACK + ":" + peerPorts.get(index)));
        arguments.addAll(List.of("--peers", peers));
        arguments.addAll(List.of("--pg-port", String.valueOf(pgPorts.get(index))));
        arguments.addAll(List.of("--http-port", String.valueOf(httpPort(index))));
        if (relays != null) {
            arguments.add("--faults-from-stdin");
        }
        if (fault != null) {
            arguments.addAll(List.of("--break", fault));
        }
        return arguments;
    }

    /// Where the node keeps its data.
    public Path directoryOf(int index) {
        return directoryOf(data, index);
    }

    public static Path directoryOf(Path data, int index) {
        return data.resolve("node-" + (index + 1));
    }

    private Path logOf(int index) {
        return data.resolve("node-" + (index + 1) + ".log");
    }

    private String endOfLog(int index) {
        List<String> lines = said(index).lines().toList();
        return String.join(
                "\n", lines.subList(Math.max(0, lines.size() - LOG_LINES), lines.size()));
    }

    private void endAll() {
        List<Process> running = List.copyOf(processes);
        running.forEach(Process::destroyForcibly);
        running.forEach(NodeProcesses::awaitEnd);
    }

    private static void awaitEnd(Process process) {
        try {
            if (!process.waitFor(END_SECONDS, TimeUnit.SECONDS)) {
                throw new IllegalStateException("process " + process.pid() + " does not end");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
