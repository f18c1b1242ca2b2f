package io.quorate.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.cli.QuorateCommand;
import io.quorate.tools.bank.cluster.FreePorts;
import io.quorate.tools.bank.cluster.JdbcUrls;
import io.quorate.tools.bank.cluster.NodeProcesses;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// `quorate node` processes that are started with whatever flags a test gives. Each runs on a numbered machine: a
/// directory, two ports and a log.
public final class GrowingCluster implements AutoCloseable {
    private static final String MAIN = QuorateCommand.class.getName();

    /// A starting JVM may share two cores with five others under load.
    private static final long START_SECONDS = 300;

    private final Path directory;
    private final List<Integer> ports;
    private final List<Process> started = new ArrayList<>();
    private final Map<Integer, Process> newest = new TreeMap<>();

    /// @param machines how many there may be, numbered from 1
    public GrowingCluster(Path directory, int machines) throws IOException {
        this.directory = directory;
        ports = FreePorts.take(2 * machines);
    }

    public String address(int machine) {
        return "127.0.0.1:" + ports.get(2 * machine - 2);
    }

    public int pgPort(int machine) {
        return ports.get(2 * machine - 1);
    }

    public String url(int machine) {
        return JdbcUrls.ofLoopbackPort(pgPort(machine));
    }

    public Path data(int machine) {
        return directory.resolve("data-" + machine);
    }

    /// Starts a node on the machine's directory and ports, without waiting.
    public void start(int machine, String... flags) throws IOException {
        startFrom(System.getProperty("java.class.path"), machine, flags);
    }

    /// As [#start], with the classes of another build.
    public void startFrom(String classPath, int machine, String... flags) throws IOException {
        List<String> arguments =
                new ArrayList<>(List.of("node", "--data", data(machine).toString()));
        arguments.addAll(
                List.of(
                        "--listen",
                        address(machine),
                        "--pg-port",
                        Integer.toString(pgPort(machine))));
        arguments.addAll(List.of(flags));
        Process process =
                process(classPath, arguments)
                        .redirectErrorStream(true)
                        .redirectOutput(log(machine).toFile())
                        .start();
        started.add(process);
        newest.put(machine, process);
    }

    /// A command of the build with that class path.
    public static ProcessBuilder process(String classPath, List<String> arguments) {
        List<String> command = NodeProcesses.commandLine(MAIN, arguments);
        command.set(command.indexOf("-cp") + 1, classPath);
        return new ProcessBuilder(command);
    }

    /// Waits until the machine's process says that it serves as that node.
    public void awaitServing(int machine, int node) {
        try {
            Await.until(
                    "machine " + machine + " serves",
                    START_SECONDS,
                    () ->
                            said(machine).contains("serves PostgreSQL")
                                    || !newest.get(machine).isAlive());
        } catch (AssertionError late) {
            throw new AssertionError("it said: " + said(machine), late);
        }
        assertThat(said(machine)).contains("Quorate node " + node + " serves");
    }

    /// Sends SIGTERM and waits.
    public void stop(int machine) {
        newest.get(machine).destroy();
        awaitExit(machine);
    }

    public int awaitExit(int machine) {
        Await.until("machine " + machine + " ends", () -> !newest.get(machine).isAlive());
        return newest.get(machine).exitValue();
    }

    /// The output of the machine's newest process.
    public String said(int machine) {
        try {
            return Files.readString(log(machine));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Runs a command that must succeed, and returns its output.
    public static String command(String... arguments) {
        StringWriter out = new StringWriter();
        assertThat(QuorateCommand.run(new PrintWriter(out), arguments)).as("%s", out).isZero();
        return out.toString();
    }

    @Override
    public void close() {
        started.forEach(Process::destroyForcibly);
        started.forEach(process -> process.onExit().join());
    }

    private Path log(int machine) {
        return directory.resolve("log-" + machine);
    }
}
