package io.quorate.labs;

import io.quorate.sim.SimWorld;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.function.BiConsumer;

/// The first eight labs; [LabScript#all] has every one. The JVM needs `--add-opens java.base/java.lang=ALL-UNNAMED`.
public enum Lab {
    LOST_REPLY("A commit's reply is lost (two generals)", LostReplyLab::run),
    LOG_CONFLICT("Two entries at one log index after a leader change", RaftLabs::logConflict),
    STALE_LEADER("A deposed leader's stale read is refused", RaftLabs::staleLeader),
    PARTITION(
            "Linearizable and stale reads in a partition (CAP, BASE, quorums)", PartitionLab::run),
    TWO_PHASE_CRASH(
            "Coordinator and participant both die in two-phase commit", TwoPhaseCrashLab::run),
    CONTENTION("Optimistic against pessimistic transactions on a hot row", ContentionLab::run),
    WRITE_SKEW("Write skew at REPEATABLE READ and at SERIALIZABLE", WriteSkewLab::run),
    MAP_REDUCE("A node is lost during map and reduce", MapReduceLab::run);

    private final String title;
    private final BiConsumer<SimWorld, Timeline> script;

    Lab(String title, BiConsumer<SimWorld, Timeline> script) {
        this.title = title;
        this.script = script;
    }

    /// Its name on the command line.
    public String id() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public String title() {
        return title;
    }

    /// Prints the timeline, which is the same for the same seed. Returns whether all checks passed.
    public boolean run(long seed, PrintWriter out) {
        return script().run(seed, out);
    }

    LabScript script() {
        return new LabScript(id(), title, script);
    }
}
