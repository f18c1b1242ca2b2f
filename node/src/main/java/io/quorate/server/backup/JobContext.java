package io.quorate.server.backup;

import io.quorate.common.env.Clock;
import io.quorate.common.env.MachineClock;
import io.quorate.common.env.MachineRandom;
import io.quorate.common.env.MachineTasks;
import io.quorate.common.env.RandomSource;
import io.quorate.common.env.Tasks;
import io.quorate.common.env.Turns;
import io.quorate.region.SplitConfig;
import java.util.function.Consumer;

/// What a backup or restore runs with.
///
/// @param parallel how many parts it works on at once, each over its own connection
/// @param pageBytes about how much one request carries
/// @param regionBytes about how much a restore puts into one region
/// @param output takes lines for the user; called by one thread at a time
public record JobContext(
        Gateways gateways,
        Tasks tasks,
        Clock clock,
        RandomSource random,
        int parallel,
        int pageBytes,
        long regionBytes,
        Consumer<String> output) {
    private static final int PAGE_BYTES = 256 << 10;

    /// Restored regions have half the default size at which they split.
    public static JobContext standard(Gateways gateways, int parallel, Consumer<String> output) {
        Tasks tasks =
                new MachineTasks(
                        Turns.ofThisProcess(),
                        broken -> {
                            throw new IllegalStateException(broken);
                        });
        return of(gateways, tasks, new MachineClock(), new MachineRandom(), parallel, output);
    }

    /// As [#standard], with the threads, clock and randomness of a node.
    public static JobContext of(
            Gateways gateways,
            Tasks tasks,
            Clock clock,
            RandomSource random,
            int parallel,
            Consumer<String> output) {
        return new JobContext(
                gateways,
                tasks,
                clock,
                random,
                parallel,
                PAGE_BYTES,
                SplitConfig.STANDARD.regionBytesMax() / 2,
                output);
    }
}
