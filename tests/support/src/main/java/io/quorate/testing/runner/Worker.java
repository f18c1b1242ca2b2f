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
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/// A JVM that runs suites of one module, one after another. Closing it ends its processes and deletes its temporary files.
final class Worker implements AutoCloseable {
    static final String JAVA = Path.of(System.getProperty("java.home"), "bin", "java").toString();

    private final Path temporary = Files.createTempDirectory("quorate-");
    private final BlockingQueue<String> output = new LinkedBlockingQueue<>();
    private final Thread shutdownHook = new Thread(this::stop);
    private final Process process;
    private final CpuMeter meter;

    /// The CPU time of the suites that have ended. The first includes the start of the JVM.
    private Duration cpuTimeReported = Duration.ZERO;

    /// After a failure, the archive for the logs that node processes have left in temporary folders.
    private volatile Optional<Path> nodeLogs = Optional.empty();

    /// Listed while the JVM runs, because a JVM that has crashed has no descendants any more.
    private final Set<ProcessHandle> descendants = ConcurrentHashMap.newKeySet();

    private volatile long lastListingNanos = System.nanoTime();

    Worker(Suite first, String tags) throws IOException {
        // Tests that run as root start PostgreSQL as another user.
        Files.setPosixFilePermissions(temporary, PosixFilePermissions.fromString("rwx--x--x"));
        TestModule module = first.module();
        List<String> command = new ArrayList<>(List.of(JAVA, "-ea", "-Dstdout.encoding=UTF-8"));
        command.add("-Djava.io.tmpdir=" + temporary);
        command.add("-D" + Event.LISTENING + "=true");
        command.add("-Djunit.jupiter.tempdir.cleanup.mode.default=ON_SUCCESS");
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
        meter = new CpuMeter(process.toHandle(), Optional.of(temporary.toRealPath()));
        Runtime.getRuntime().addShutdownHook(shutdownHook);
        Thread.ofPlatform().daemon().start(this::readOutput);
    }

    /// Runs a suite for at most `limit`. It fails if it has no test, its JVM exits, or no test or seed ends for `hangLimit`.
    Result run(Suite suite, Duration limit, Duration hangLimit, Path log)
            throws IOException, InterruptedException {
        long start = System.nanoTime();
        long lastEvent = start;
        SuiteProgress progress = new SuiteProgress(suite);
        try (PrintStream text = new PrintStream(Files.newOutputStream(log), true, UTF_8)) {
            // A failed write means that the JVM has exited, which its last event reports.
            new PrintStream(process.getOutputStream(), true, UTF_8)
                    .println(suite.name() + " " + String.join(" ", suite.seedProperties()));
            while (!progress.isFinished() && since(start).compareTo(limit) < 0) {
                String line = output.poll(1, TimeUnit.SECONDS);
                Optional<Event> event = Optional.ofNullable(line).flatMap(Event::parse);
                if (event.isPresent()) {
                    progress.add(event.get());
                    lastEvent = System.nanoTime();
                } else if (line != null) {
                    text.println(line);
                }
                if (!progress.isFinished() && since(lastEvent).compareTo(hangLimit) >= 0) {
                    progress.abort(
                            "no progress for "
                                    + hangLimit.toMinutes()
                                    + " minutes"
                                    + dumpThreads(Path.of(log + ".threads")));
                }
                if (since(lastListingNanos).toSeconds() >= 1) {
                    listDescendants();
                    meter.sample();
                }
            }
        }
        Duration cpuTime = meter.sample().minus(cpuTimeReported);
        cpuTimeReported = cpuTimeReported.plus(cpuTime);
        Result result =
                new Result(
                        suite,
                        progress.events(),
                        since(start),
                        cpuTime,
                        progress.isFinished(),
                        log);
        if (result.hasFailed()) {
            nodeLogs = Optional.of(Path.of(log + ".tar"));
        }
        return result;
    }

    /// Throws [IllegalStateException] if the runner is being interrupted. The shutdown hook then stops the JVM.
    @Override
    public void close() {
        Runtime.getRuntime().removeShutdownHook(shutdownHook);
        stop();
    }

    private static Duration since(long nanos) {
        return Duration.ofNanos(System.nanoTime() - nanos);
    }

    private void listDescendants() {
        process.descendants().forEach(descendants::add);
        lastListingNanos = System.nanoTime();
    }

    /// Returns the end of a message that says where the dump is.
    private String dumpThreads(Path file) throws IOException, InterruptedException {
        Process jcmd =
                new ProcessBuilder(
                                Path.of(JAVA).resolveSibling("jcmd").toString(),
                                "" + process.pid(),
                                "Thread.dump_to_file",
                                "\"" + file + "\"")
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start();
        if (!jcmd.waitFor(1, TimeUnit.MINUTES)) {
            jcmd.destroyForcibly();
        }
        return Files.exists(file) ? "; its threads are in " + file : ", and no thread dump";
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
        listDescendants();
        process.toHandle().destroyForcibly();
        descendants.forEach(ProcessHandle::destroyForcibly);
        process.onExit().join();
        nodeLogs.ifPresent(archive ->
                inTemporaryFolder(
                        "find . -name 'node*.log' -size -20480 | tar -cf \"$0\" -T -", archive));
        inTemporaryFolder("chmod -R u+w .; rm -rf \"$0\"", temporary);
    }

    private void inTemporaryFolder(String script, Path argument) {
        try {
            new ProcessBuilder("sh", "-c", script, argument.toString())
                    .directory(temporary.toFile())
                    .inheritIO()
                    .start()
                    .onExit()
                    .join();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
