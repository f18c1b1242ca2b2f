package io.quorate.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.cli.QuorateCommand;
import io.quorate.tools.bank.FreePorts;
import io.quorate.tools.bank.JdbcUrls;
import io.quorate.tools.bank.NodeProcesses;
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
final class GrowingCluster implements AutoCloseable {
    private static final String MAIN = QuorateCommand.class.getName();

    /// A starting JVM may share two cores with five others under load.
    private static final long START_SECONDS = 300;

    private final Path directory;
    private final List<Integer> ports;
    private final List<Process> started = new ArrayList<>();
    private final Map<Integer, Process> newest = new TreeMap<>();

    /// @param machines how many there may be, numbered from 1
    GrowingCluster(Path directory, int machines) throws IOException {
        this.directory = directory;
        ports = FreePorts.take(2 * machines);
    }

    String address(int machine) {
        return "127.0.0.1:" + ports.get(2 * machine - 2);
    }

    int pgPort(int machine) {
        return ports.get(2 * machine - 1);
    }

    String url(int machine) {
        return JdbcUrls.ofLoopbackPort(pgPort(machine));
    }

    Path data(int machine) {
        return directory.resolve("data-" + machine);
    }

    /// Starts a node on the machine's directory and ports, without waiting.
    void start(int machine, String... flags) throws IOException {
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
                new ProcessBuilder(NodeProcesses.commandLine(MAIN, arguments))
                        .redirectErrorStream(true)
                        .redirectOutput(log(machine).toFile())
                        .start();
        started.add(process);
        newest.put(machine, process);
    }

    /// Waits until the machine's process says that it serves as that node.
    void awaitServing(int machine, int node) {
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
    void stop(int machine) {
        newest.get(machine).destroy();
        awaitExit(machine);
    }

    int awaitExit(int machine) {
        Await.until("machine " + machine + " ends", () -> !newest.get(machine).isAlive());
        return newest.get(machine).exitValue();
    }

    /// The output of the machine's newest process.
    String said(int machine) {
        try {
            return Files.readString(log(machine));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Runs a command that must succeed, and returns its output.
    static String command(String... arguments) {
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
