package io.quorate.testing.runner;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// Runs the suites of a schedule in several JVMs at once.
final class WorkerPool {
    private final Schedule schedule;
    private final Options options;
    private final Report report;
    private final Path logs;

    WorkerPool(Schedule schedule, Options options, Report report, Path logs) {
        this.schedule = schedule;
        this.options = options;
        this.report = report;
        this.logs = logs;
    }

    void run(int workers) throws InterruptedException, ExecutionException {
        Callable<Boolean> task =
                () -> {
                    Optional<Suite> next = schedule.next(Optional.empty());
                    while (next.isPresent()) {
                        next = runInOneJvm(next.get());
                    }
                    return true;
                };
        try (ExecutorService threads = Executors.newFixedThreadPool(workers)) {
            for (Future<Boolean> each : threads.invokeAll(Collections.nCopies(workers, task))) {
                each.get();
            }
        }
    }

    /// Runs suites until one fails or needs another JVM, and returns the next.
    private Optional<Suite> runInOneJvm(Suite first) throws IOException, InterruptedException {
        Suite suite = first;
        Result result;
        try (Worker worker = new Worker(first, tagsOf(first))) {
            while (true) {
                result =
                        worker.run(
                                suite,
                                schedule.timeLimit(),
                                schedule.hangLimit(suite),
                                newLog(suite));
                if (result.hasFailed() || !result.isFinished()) {
                    break;
                }
                Optional<Suite> next = finish(result);
                if (next.isEmpty() || !next.get().sharesJvmWith(first)) {
                    return next;
                }
                suite = next.get();
            }
        }
        // Not reached after an interrupt, so a JVM that was ended by it does not count as a
        // failure.
        return finish(result);
    }

    private Optional<Suite> finish(Result result) throws IOException {
        schedule.finish(result);
        report.add(result);
        return schedule.next(Optional.of(result.suite()));
    }

    /// A failed seed runs in the default tier whatever its test's tags are.
    private String tagsOf(Suite suite) {
        return options.repeatsFailedSeeds() && suite.properties().contains(Suite.LONG_FORM)
                ? Options.ALL_TAGS
                : options.tags();
    }

    private synchronized Path newLog(Suite suite) throws IOException {
        Path log = logs.resolve(suite.name() + ".log");
        for (int run = 2; Files.exists(log); run++) {
            log = logs.resolve(suite.name() + "-" + run + ".log");
        }
        return Files.createFile(log);
    }
}
