package io.quorate.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/// A child process whose output and errors go to one file. Closing kills it and its descendants.
public final class Subprocess implements AutoCloseable {
    /// Only detects a hang. A command such as `migrate` works for minutes on a busy machine.
    private static final long EXIT_SECONDS_MAX = 600;

    private final Path log = Files.createTempFile("quorate-subprocess", ".log");
    private final Process process;

    public Subprocess(ProcessBuilder builder) throws IOException {
        process = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    }

    /// Runs a command that must exit with `status`, and returns its output.
    public static String run(int status, ProcessBuilder builder) throws IOException {
        try (Subprocess child = new Subprocess(builder)) {
            return child.awaitExit(status);
        }
    }

    public static String run(String... command) throws IOException {
        return run(0, new ProcessBuilder(command));
    }

    public String awaitExit(int status) {
        assertThat(awaitStatus()).as(this::output).isEqualTo(status);
        return output();
    }

    public int awaitStatus() {
        process.onExit().completeOnTimeout(process, EXIT_SECONDS_MAX, TimeUnit.SECONDS).join();
        assertThat(process.isAlive()).as(() -> "the process hangs after:\n" + output()).isFalse();
        return process.exitValue();
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    /// Writes a line to the standard input of the process.
    public void send(String line) throws IOException {
        process.outputWriter().append(line).append('\n').flush();
    }

    /// Sends a signal such as STOP. False if the process has ended.
    public boolean signal(String name) throws IOException {
        return isAlive()
                && new ProcessBuilder("sh", "-c", "kill -" + name + " " + process.pid())
                                .start()
                                .onExit()
                                .join()
                                .exitValue()
                        == 0;
    }

    public String awaitOutput(String text) {
        Await.until(text, () -> output().contains(text) || !process.isAlive());
        assertThat(output()).contains(text);
        return output();
    }

    /// Sends SIGTERM to the process itself, as a service manager does, and waits for its exit.
    public void terminate() {
        process.destroy();
        Await.until("the process exits", () -> !process.isAlive());
    }

    @Override
    public void close() throws IOException {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly().onExit().join();
        Files.delete(log);
    }

    public String output() {
        try {
            return Files.readString(log);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
