package io.quorate.tests.cluster.soak;

import java.sql.SQLException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// A thread that repeats a step at a bounded rate. It goes on after the errors that faults explain; any other failure is
/// a problem, and so is a long time without a successful step.
final class Activity {
    /// Conflicts, nodes without a majority, lost connections and unknown outcomes.
    private static final Set<String> EXPECTED =
            Set.of("40001", "40P01", "57P01", "57P03", "08001", "08006", "08007");

    private static final Duration RETRY_AFTER = Duration.ofMillis(500);

    /// Several faults in a row fit into it.
    private static final Duration STALL = Duration.ofMinutes(5);

    private final String name;
    private final Duration period;
    private final Journal journal;
    private final Journal.Action step;
    private final CountDownLatch stop = new CountDownLatch(1);
    private final Thread thread;

    Activity(String name, Duration period, Journal journal, Journal.Action step) {
        this.name = name;
        this.period = period;
        this.journal = journal;
        this.step = step;
        thread =
                Thread.ofPlatform()
                        .name(name)
                        .daemon()
                        .unstarted(() -> journal.check(name, this::run));
    }

    void start() {
        thread.start();
    }

    void stop() {
        stop.countDown();
    }

    void awaitEnd() throws InterruptedException {
        if (!thread.join(STALL)) {
            journal.problem(name + " does not end");
        }
    }

    private void run() throws InterruptedException {
        // Half a period in, so that the large steps do not all meet the cold nodes at once.
        long due = System.nanoTime() + period.toNanos() / 2;
        long next = due;
        while (!stop.await(next - System.nanoTime(), TimeUnit.NANOSECONDS)) {
            long start = System.nanoTime();
            if (tryStep()) {
                checkDelay(due);
                next = Math.max(start + period.toNanos(), System.nanoTime());
                due = next;
            } else {
                next = System.nanoTime() + RETRY_AFTER.toNanos();
            }
        }
        checkDelay(due);
    }

    private boolean tryStep() {
        try {
            step.run();
            return true;
        } catch (SQLException error) {
            String state = String.valueOf(error.getSQLState());
            journal.count("errors: " + state, 1);
            if (!EXPECTED.contains(state)) {
                journal.problem(name + " got " + state, error);
            } else if (!state.equals("08001")) {
                journal.note(name + " got " + state + ": " + error.getMessage());
            }
        } catch (Exception | AssertionError failure) {
            journal.problem(name, failure);
        }
        return false;
    }

    private void checkDelay(long dueNanos) {
        Duration delay = Duration.ofNanos(System.nanoTime() - dueNanos);
        journal.maximum("longest step with its retries, s: " + name, delay.toSeconds());
        if (delay.compareTo(STALL) > 0) {
            journal.problem(name + " made no progress for " + delay.toSeconds() + " s");
        }
    }
}
