package io.quorate.labs;

import io.quorate.sim.SimWorld;
import java.io.PrintWriter;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/// One lab of `quorate lab`. The JVM needs `--add-opens java.base/java.lang=ALL-UNNAMED`.
public final class LabScript {
    private final String id;
    private final String title;
    private final BiConsumer<SimWorld, Timeline> steps;

    LabScript(String id, String title, BiConsumer<SimWorld, Timeline> steps) {
        this.id = id;
        this.title = title;
        this.steps = steps;
    }

    /// Every lab. A new one is listed here, since the released enum [Lab] cannot gain constants.
    public static List<LabScript> all() {
        return Stream.concat(
                        Stream.of(Lab.values()).map(Lab::script),
                        Stream.of(
                                new LabScript(
                                        "slow-node",
                                        "A leader is slow but not dead (gray failure)",
                                        SlowNodeLab::run)))
                .toList();
    }

    /// Its name on the command line.
    public String id() {
        return id;
    }

    public String title() {
        return title;
    }

    /// Prints the timeline, which is the same for the same seed. Returns whether all checks passed.
    public boolean run(long seed, PrintWriter out) {
        out.printf("%s, seed %d%n", title, seed);
        try (SimWorld world = new SimWorld(seed)) {
            Timeline timeline = new Timeline(world, out);
            steps.accept(world, timeline);
            return timeline.finish(world.halts().isEmpty());
        } finally {
            out.flush();
        }
    }

    @Override
    public String toString() {
        return id;
    }
}
