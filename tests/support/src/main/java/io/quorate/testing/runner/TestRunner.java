package io.quorate.testing.runner;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;

/// Builds the checkout in the working directory once, and runs a tier of its tests on all processors.
public final class TestRunner {
    /// For a test JVM and the node processes that it starts.
    private static final long WORKER_BYTES = 3L << 30;

    private final Path checkout = Path.of("").toAbsolutePath();
    private final Path logs = checkout.resolve("target/test-logs");
    private final Path xmlReports = checkout.resolve("target/test-reports");
    private final FailedSeeds failedSeeds =
            new FailedSeeds(checkout.resolve("tests/failed-seeds.txt"));
    private final int processors = Runtime.getRuntime().availableProcessors();
    private final PrintStream out = System.out;
    private final Options options;
    private final Core core;
    private final Report report;

    private TestRunner(List<String> arguments) throws IOException {
        List<String> modules = Build.modulesWithTests(checkout);
        options = Options.parse(arguments, modules);
        core = Core.read(checkout, modules);
        report =
                new Report(
                        out,
                        logs.resolve("times.tsv"),
                        xmlReports,
                        options.tier() == Options.Tier.CORE ? core.budgets() : Map.of());
    }

    /// Exits with 1 after a failure, and with 2 after wrong arguments.
    public static void main(String[] arguments)
            throws IOException, InterruptedException, ExecutionException {
        if (List.of(arguments).contains("--help")) {
            System.out.println(Options.USAGE);
            return;
        }
        try (FileChannel lock =
                FileChannel.open(
                        Path.of("target/tests.lock"),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.WRITE)) {
            if (lock.tryLock() == null) {
                throw new IllegalArgumentException("another run is using this checkout");
            }
            System.exit(new TestRunner(List.of(arguments)).run() ? 0 : 1);
        } catch (IllegalArgumentException e) {
            System.err.println("tests/run: " + e.getMessage());
            System.exit(2);
        }
    }

    private boolean run() throws IOException, InterruptedException, ExecutionException {
        createEmpty(logs);
        createEmpty(xmlReports);
        Thread main = Thread.currentThread();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> endProcesses(main)));
        report.progress("building; the logs are in " + logs);
        Build build = new Build(checkout, options, logs.resolve("build.log"));
        CpuMeter meter = new CpuMeter(ProcessHandle.current(), Optional.empty());
        if (!build.awaitSuccess(out, meter)) {
            return false;
        }
        List<TestModule> modules = build.modules();
        List<Suite> selected =
                Suites.select(
                        inTier(Suites.discover(modules, options.tags())),
                        options.tests(),
                        options.properties());
        List<Suite> suites =
                options.shard()
                        .select(
                                Stream.concat(selected.stream(), repeatedSeeds(modules).stream())
                                        .toList());
        report.addBuild(meter.sample());
        report.progress("built; " + suites.size() + " classes to run");
        // The hook also prints the summary of a run that is interrupted.
        Runtime.getRuntime().addShutdownHook(new Thread(report::printSummary));
        if (options.tier() == Options.Tier.LONG) {
            runForTheGivenTime(suites);
        } else {
            runOnce(suites);
        }

        report.progress("done");
        return !report.hasFailures();
    }

    private List<Suite> inTier(List<Suite> classes) {
        return switch (options.tier()) {
            case CORE -> core.select(classes);
            case REST -> core.selectRest(classes);
            case QUICK, ALL, LONG -> classes;
        };
    }

    private static void createEmpty(Path folder) throws IOException {
        try (Stream<Path> old = Files.list(Files.createDirectories(folder))) {
            for (Path file : old.toList()) {
                Files.delete(file);
            }
        }
    }

    /// After an interrupt this makes the workers fail, which the main thread then reports in one line.
    private static void endProcesses(Thread main) {
        main.setUncaughtExceptionHandler((_, _) -> System.err.println("tests/run: interrupted"));
        ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
    }

    private void runOnce(List<Suite> suites) throws InterruptedException, ExecutionException {
        // Properties can make a test as long as the user likes.
        Duration limit = options.properties().isEmpty() ? Schedule.HANG_LIMIT : Duration.ofDays(7);
        // One more than the processors, because tests on real processes often wait.
        runAll(new FixedSchedule(suites, processors, limit), processors + 1);
    }

    private void runForTheGivenTime(List<Suite> suites)
            throws IOException, InterruptedException, ExecutionException {
        Journal journal =
                new Journal(
                        checkout.resolve(".long-tier.tsv"),
                        System.getProperty("quorate.commit", "unknown"));
        runAll(new LongSchedule(suites, options.time(), journal, failedSeeds), processors);
        journal.printCoverage(suites, out);
    }

    private void runAll(Schedule schedule, int workersMax)
            throws InterruptedException, ExecutionException {
        long memory =
                ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class)
                        .getTotalMemorySize();
        new WorkerPool(schedule, options, report, logs)
                .run(Math.clamp(memory / WORKER_BYTES, 1, workersMax));
    }

    private List<Suite> repeatedSeeds(List<TestModule> modules)
            throws IOException, InterruptedException {
        List<List<String>> lines = options.repeatsFailedSeeds() ? failedSeeds.read() : List.of();
        List<Suite> all = lines.isEmpty() ? List.of() : Suites.discover(modules, Options.ALL_TAGS);
        return lines.stream()
                .flatMap(words ->
                        Suites.select(all, words.subList(0, 1), words.subList(1, words.size()))
                                .stream())
                .toList();
    }
}
