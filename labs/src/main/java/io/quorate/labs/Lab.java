package io.quorate.labs;

import java.io.PrintWriter;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The first eight labs; [LabScript#all] has every one. The JVM needs `--add-opens java.base/java.lang=ALL-UNNAMED`.
public enum Lab {
    LOST_REPLY(
            "A commit's reply is lost (two generals)",
            "A gateway that gets no reply asks again, and never assumes that its commit failed.",
            LostReplyLab::run),
    LOG_CONFLICT(
            "Two entries at one log index after a leader change",
            "A follower compares the terms of its entries with the leader's, and deletes those that differ.",
            RaftLabs::logConflict),
    STALE_LEADER(
            "A deposed leader's stale read is refused",
            "A leader's lease runs out even while the leader is frozen.",
            RaftLabs::staleLeader),
    PARTITION(
            "Linearizable and stale reads in a partition (CAP, BASE, quorums)",
            "An election and a commit each need a majority.",
            PartitionLab::run),
    TWO_PHASE_CRASH(
            "Coordinator and participant both die in two-phase commit",
            "Only the record at a transaction's primary key decides what becomes of its locks.",
            TwoPhaseCrashLab::run),
    CONTENTION(
            "Optimistic against pessimistic transactions on a hot row",
            "A commit fails if a row that it writes has changed since it was read.",
            ContentionLab::run),
    WRITE_SKEW(
            "Write skew at REPEATABLE READ and at SERIALIZABLE",
            "A SERIALIZABLE commit fails if anything that it has read has changed.",
            WriteSkewLab::run),
    MAP_REDUCE("A node is lost during map and reduce", null, MapReduceLab::run);

    private final String title;
    private final @Nullable String rule;
    private final Consumer<LabRun> script;

    Lab(String title, @Nullable String rule, Consumer<LabRun> script) {
        this.title = title;
        this.rule = rule;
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
        return new LabScript(id(), title, rule, script);
    }
}
