package io.quorate.tests.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.SecondJvm;
import io.quorate.testing.Seeds;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import java.util.stream.LongStream;

/// Runs a test once for each of its [Seeds], on all processors. It stops at the first seed that fails, and names it.
public final class SeedRunner {
    /// The heap that a simulated cluster may need.
    private static final long SEED_BYTES = 400L << 20;

    private final Seeds seeds;
    private final int threadCount;

    /// A test with the same number of seeds in each tier.
    public SeedRunner(int count) {
        this(count, count);
    }

    public SeedRunner(int shortCount, int longCount) {
        this(shortCount, longCount, SEED_BYTES);
    }

    /// @param seedBytes the heap that one seed needs, which limits how many run at once
    public SeedRunner(int shortCount, int longCount, long seedBytes) {
        seeds = Seeds.of(shortCount, longCount);
        Runtime runtime = Runtime.getRuntime();
        threadCount = Math.clamp(runtime.maxMemory() / seedBytes, 1, runtime.availableProcessors());
    }

    private record Failure(long seed, Throwable cause) {}

    /// Calls `body` with each seed, from several threads.
    public void run(LongConsumer body) {
        AtomicReference<Failure> failure = new AtomicReference<>();
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < threadCount; i++) {
            threads.add(
                    Thread.ofPlatform().name("seeds-" + i).start(() -> runSeeds(body, failure)));
        }
        threads.forEach(SeedRunner::join);
        Failure failed = failure.get();
        if (failed != null) {
            seeds.blame(failed.seed());
            throw new AssertionError(
                    "with -Dquorate.seed=" + failed.seed() + ": " + failed.cause(), failed.cause());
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

    private void runSeeds(LongConsumer body, AtomicReference<Failure> failure) {
        for (OptionalLong seed = seeds.draw();
                seed.isPresent() && failure.get() == null;
                seed = seeds.draw()) {
            try {
                body.accept(seed.getAsLong());
            } catch (Throwable e) {
                failure.compareAndSet(null, new Failure(seed.getAsLong(), e));
            }
        }
    }

    private static void join(Thread thread) {
        try {
            thread.join();
        } catch (InterruptedException e) {
            throw new IllegalStateException("interrupted while seeds run", e);
        }
    }
}
