package io.quorate.tests.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.SecondJvm;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import java.util.stream.LongStream;

/// Runs a test once per seed: `-Dquorate.seeds=1000` says how many, `-Dquorate.first=1000` from
/// which on (0 if not said), `-Dquorate.seed=42` chooses one. Stops at the first seed that fails,
/// and names the command that repeats it.
public final class SeedRunner {
    private static final int THREADS = 2;

    private final String test;
    private final int seedsByDefault;

    /// `test` is what `-Dtest` takes, `Class#method`.
    public SeedRunner(String test, int seedsByDefault) {
        this.test = test;
        this.seedsByDefault = seedsByDefault;
    }

    /// A test that runs more seeds under `-Pfull`.
    public SeedRunner(String test, int shortSeeds, int fullSeeds) {
        this(test, Boolean.getBoolean("quorate.full") ? fullSeeds : shortSeeds);
    }

    /// Calls `body` with each seed, from two threads; throws what the body threw.
    public void run(LongConsumer body) {
        Long only = Long.getLong("quorate.seed");
        if (only != null) {
            body.accept(only);
            return;
        }
        long first = Long.getLong("quorate.first", 0);
        long end = first + Long.getLong("quorate.seeds", seedsByDefault);
        AtomicLong next = new AtomicLong(first);
        AtomicReference<AssertionError> failure = new AtomicReference<>();
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < THREADS; i++) {
            threads.add(
                    Thread.ofPlatform()
                            .name("seeds-" + i)
                            .start(() -> runSeeds(next, end, body, failure)));
        }
        threads.forEach(SeedRunner::join);
        AssertionError failed = failure.get();
        if (failed != null) {
            throw failed;
        }
    }

    /// The outcome of each of the first seeds is what the main method of that class prints for it in another JVM.
    public static void assertRepeatsInAnotherJvm(
            Class<?> main, int seeds, LongFunction<Object> outcome) throws IOException {
        List<String> here = new ArrayList<>();
        List<String> there =
                SecondJvm.run(
                        main,
                        LongStream.range(0, seeds).mapToObj(Long::toString).toList(),
                        () ->
                                LongStream.range(0, seeds)
                                        .forEach(seed -> here.add(outcome.apply(seed).toString())));
        assertThat(there).hasSize(seeds).isEqualTo(here);
    }

    private void runSeeds(
            AtomicLong next, long end, LongConsumer body, AtomicReference<AssertionError> failure) {
        for (long seed = next.getAndIncrement(); seed < end; seed = next.getAndIncrement()) {
            if (failure.get() != null) {
                return;
            }
            try {
                body.accept(seed);
            } catch (Throwable e) {
                failure.compareAndSet(null, new AssertionError(command(seed), e));
                return;
            }
        }
    }

    private String command(long seed) {
        return "seed "
                + seed
                + " failed; repeat it with\n  mvn -q -pl tests/sim -am verify -Dtest='"
                + test
                + "' -Dsurefire.failIfNoSpecifiedTests=false -Dquorate.seed="
                + seed;
    }

    private static void join(Thread thread) {
        try {
            thread.join();
        } catch (InterruptedException e) {
            throw new IllegalStateException("interrupted while seeds run", e);
        }
    }
}
