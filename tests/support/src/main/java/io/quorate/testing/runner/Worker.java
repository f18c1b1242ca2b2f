package io.quorate.testing.runner;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/// A JVM that runs suites of one module, one after another. Closing it ends its processes and deletes its temporary files.
final class Worker implements AutoCloseable {
    static final String JAVA = Path.of(System.getProperty("java.home"), "bin", "java").toString();

    private final Path temporary = Files.createTempDirectory("quorate-");
    private final BlockingQueue<String> output = new LinkedBlockingQueue<>();
    private final Thread shutdownHook = new Thread(this::stop);
    private final Process process;

    Worker(Suite first, String tags) throws IOException {
        // Tests that run as root start PostgreSQL as another user.
        Files.setPosixFilePermissions(temporary, PosixFilePermissions.fromString("rwx--x--x"));
        TestModule module = first.module();
        List<String> command = new ArrayList<>(List.of(JAVA, "-ea", "-Dstdout.encoding=UTF-8"));
        command.add("-Djava.io.tmpdir=" + temporary);
        command.addAll(module.jvmOptions());
        command.addAll(first.jvmProperties());
        command.addAll(
                List.of("-cp", module.classPath(), "io.quorate.testing.worker.Execution", tags));
        ProcessBuilder builder =
                new ProcessBuilder(command)
                        .directory(module.folder().toFile())
                        .redirectErrorStream(true);
        builder.environment().put("QUORATE_JAVA_OPTS", module.nodeOptions());
        process = builder.start();
        Runtime.getRuntime().addShutdownHook(shutdownHook);
        Thread.ofPlatform().daemon().start(this::readOutput);
    }

    /// Runs a suite for at most `limit`. A suite fails if it has no test or its JVM exits.
    Result run(Suite suite, Duration limit, Path log) throws IOException, InterruptedException {
        long start = System.nanoTime();
        List<Event> events = new ArrayList<>();
        boolean isFinished = false;
        try (PrintStream text = new PrintStream(Files.newOutputStream(log), true, UTF_8)) {
            // A failed write means that the JVM has exited, which its last event reports.
            new PrintStream(process.getOutputStream(), true, UTF_8)
                    .println(suite.name() + " " + String.join(" ", suite.seedProperties()));
            while (!isFinished) {
                long left = limit.toNanos() - (System.nanoTime() - start);
                String line = left > 0 ? output.poll(left, TimeUnit.NANOSECONDS) : null;
                if (line == null) {
                    break;
                }
                Optional<Event> event = Event.parse(line);
                if (event.isEmpty()) {
                    text.println(line);
                    continue;
                }
                Event.Kind kind = event.get().kind();
                if (kind == Event.Kind.EXITED) {
                    events.add(
                            failure(suite, "its JVM exited with status " + event.get().field(0)));
                } else if (kind == Event.Kind.DONE && events.isEmpty()) {
                    events.add(failure(suite, "no test of this tier has that name"));
                }
                events.add(event.get());
                isFinished = kind == Event.Kind.DONE || kind == Event.Kind.EXITED;
            }
        }
        return new Result(
                suite, events, Duration.ofNanos(System.nanoTime() - start), isFinished, log);
    }

    static Event failure(Suite suite, String message) {
        return Event.of(Event.Kind.FAILED, suite.name(), "", message);
    }

    /// Throws [IllegalStateException] if the runner is being interrupted. The shutdown hook then stops the JVM.
    @Override
    public void close() {
        Runtime.getRuntime().removeShutdownHook(shutdownHook);
        stop();
    }

    private void readOutput() {
        try (BufferedReader lines = process.inputReader(UTF_8)) {
            lines.lines().forEach(output::add);
        } catch (IOException | UncheckedIOException e) {
            output.add("The output of the JVM broke off: " + e);
        }
        output.add(Event.of(Event.Kind.EXITED, "" + process.onExit().join().exitValue()).line());
    }

    /// A PostgreSQL server is no descendant. It ends by itself within a minute, once its files are gone.
    private void stop() {
        List<ProcessHandle> descendants = process.descendants().toList();
        process.toHandle().destroyForcibly();
        descendants.forEach(ProcessHandle::destroyForcibly);
        process.onExit().join();
        try {
            new ProcessBuilder(
                            "sh", "-c", "chmod -R u+w \"$0\"; rm -rf \"$0\"", temporary.toString())
                    .inheritIO()
                    .start()
                    .onExit()
                    .join();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
