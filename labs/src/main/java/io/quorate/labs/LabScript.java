package io.quorate.labs;

import io.quorate.labs.timeline.HtmlReport;
import io.quorate.labs.timeline.Recording;
import io.quorate.labs.timeline.TextReport;
import io.quorate.labs.timeline.Timeline;
import io.quorate.sim.SimWorld;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One lab of `quorate lab`. The JVM needs `--add-opens java.base/java.lang=ALL-UNNAMED`.
public final class LabScript {
    private final String id;
    private final String title;
    private final @Nullable String rule;
    private final Consumer<LabRun> steps;
    private final boolean isRuleOff;

    LabScript(String id, String title, @Nullable String rule, Consumer<LabRun> steps) {
        this(id, title, rule, steps, false);
    }

    private LabScript(
            String id,
            String title,
            @Nullable String rule,
            Consumer<LabRun> steps,
            boolean isRuleOff) {
        this.id = id;
        this.title = title;
        this.rule = rule;
        this.steps = steps;
        this.isRuleOff = isRuleOff;
    }

    /// Every lab. A new one is listed here, since the released enum [Lab] cannot gain constants.
    public static List<LabScript> all() {
        return Stream.concat(
                        Stream.of(Lab.values()).map(Lab::script),
                        Stream.of(
                                new LabScript(
                                        "slow-node",
                                        "A leader is slow but not dead (gray failure)",
                                        null,
                                        SlowNodeLab::run),
                                new LabScript(
                                        "read-consistency",
                                        "Linearizable against eventually consistent reads",
                                        "A follower catches up with its leader before it serves a linearizable read.",
                                        ReadConsistencyLab::run),
                                new LabScript(
                                        "corrupt-replica",
                                        "Wrong bytes, checksums, and a node that lies (Byzantine fault)",
                                        "The replicas of a region compare checksums of their data.",
                                        CorruptReplicaLab::run)))
                .toList();
    }

    /// Its name on the command line.
    public String id() {
        return id;
    }

    public String title() {
        return title;
    }

    /// The safety rule that it is about, as a sentence; null for a lab about availability.
    public @Nullable String rule() {
        return rule;
    }

    /// The same lab with its [#rule] turned off, so that checks fail. Throws [IllegalStateException] if it has none.
    public LabScript withRuleOff() {
        if (rule == null) {
            throw new IllegalStateException("the lab " + id + " has no safety rule to turn off");
        }
        return new LabScript(id, title, rule, steps, true);
    }

    /// Prints the timeline, which is the same for the same seed. Returns whether all checks passed.
    public boolean run(long seed, PrintWriter out) {
        return record(seed, out).passed();
    }

    /// As [#run(long, PrintWriter)], and also writes the run as a self-contained web page, which is to be stored as UTF-8.
    public boolean run(long seed, PrintWriter out, Appendable page) throws IOException {
        Recording recording = record(seed, out);
        page.append(HtmlReport.of(recording));
        return recording.passed();
    }

    /// A lab that ends with an exception still prints its steps so far.
    private Recording record(long seed, PrintWriter out) {
        try (SimWorld world = new SimWorld(seed)) {
            Timeline timeline = new Timeline(world);
            Recording recording;
            try {
                steps.accept(new LabRun(world, timeline, isRuleOff));
            } finally {
                if (!world.halts().isEmpty()) {
                    timeline.check("no node halted", false);
                }
                recording =
                        new Recording(
                                id,
                                title,
                                seed,
                                rule,
                                isRuleOff,
                                timeline.finish(),
                                timeline.checks());
                TextReport.print(recording, out);
            }
            return recording;
        }
    }

    @Override
    public String toString() {
        return id;
    }
}
