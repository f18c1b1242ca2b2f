package io.quorate.labs;

import io.quorate.labs.model.GeneralsLab;
import io.quorate.labs.model.HandshakeLab;
import io.quorate.labs.model.QuorumLab;
import io.quorate.labs.model.ThreePhaseLab;
import io.quorate.labs.timeline.HtmlReport;
import io.quorate.labs.timeline.Recording;
import io.quorate.labs.timeline.TextReport;
import io.quorate.labs.timeline.Timeline;
import io.quorate.sim.SimWorld;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One lab of `quorate lab`. The JVM needs `--add-opens java.base/java.lang=ALL-UNNAMED`.
public final class LabScript {
    private final String id;
    private final String title;
    private final @Nullable String rule;
    private final Consumer<LabRun> steps;
    private final boolean isModel;
    private final boolean isRuleOff;

    /// Null if the simulator prints a hang itself.
    private final @Nullable Consumer<String> hangListener;

    private interface Model {
        void run(SimWorld world, Timeline timeline, boolean isRuleOff);
    }

    private LabScript(String id, String title, @Nullable String rule, Consumer<LabRun> steps) {
        this(id, title, rule, steps, false, false, null);
    }

    private LabScript(
            String id,
            String title,
            @Nullable String rule,
            Consumer<LabRun> steps,
            boolean isModel,
            boolean isRuleOff,
            @Nullable Consumer<String> hangListener) {
        this.id = id;
        this.title = title;
        this.rule = rule;
        this.steps = steps;
        this.isModel = isModel;
        this.isRuleOff = isRuleOff;
        this.hangListener = hangListener;
    }

    private static LabScript model(String id, String title, String rule, Model model) {
        Consumer<LabRun> steps = run -> model.run(run.world(), run.timeline(), run.isRuleOff());
        return new LabScript(id, title, rule, steps, true, false, null);
    }

    /// Every lab.
    public static List<LabScript> all() {
        return List.of(
                new LabScript(
                        "lost-reply",
                        "A commit's reply is lost (two generals)",
                        "A gateway that gets no reply asks again, and never assumes that its commit failed.",
                        LostReplyLab::run),
                new LabScript(
                        "log-conflict",
                        "Two entries at one log index after a leader change",
                        "A follower compares the terms of its entries with the leader's, and deletes those that differ.",
                        RaftLabs::logConflict),
                new LabScript(
                        "stale-leader",
                        "A deposed leader's stale read is refused",
                        "A leader's lease runs out even while the leader is frozen.",
                        RaftLabs::staleLeader),
                new LabScript(
                        "partition",
                        "Linearizable and stale reads in a partition (CAP, BASE, quorums)",
                        "An election and a commit each need a majority.",
                        PartitionLab::run),
                new LabScript(
                        "two-phase-crash",
                        "Coordinator and participant both die in two-phase commit",
                        "Only the record at a transaction's primary key decides what becomes of its locks.",
                        TwoPhaseCrashLab::run),
                new LabScript(
                        "contention",
                        "Optimistic against pessimistic transactions on a hot row",
                        "A commit fails if a row that it writes has changed since it was read.",
                        ContentionLab::run),
                new LabScript(
                        "write-skew",
                        "Write skew at REPEATABLE READ and at SERIALIZABLE",
                        "A SERIALIZABLE commit fails if anything that it has read has changed.",
                        WriteSkewLab::run),
                new LabScript(
                        "map-reduce",
                        "A node is lost during map and reduce",
                        null,
                        MapReduceLab::run),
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
                        CorruptReplicaLab::run),
                model(
                        "handshake",
                        "Why a handshake takes three messages",
                        "A server opens a connection only when the client has returned the server's new number.",
                        HandshakeLab::run),
                model(
                        "four-generals",
                        "Four generals outvote a traitor (Byzantine agreement)",
                        "The lieutenants tell each other their orders, and follow the majority.",
                        GeneralsLab::run),
                model(
                        "quorum-overwrite",
                        "An overwrite breaks quorums with R + W > N",
                        "A reader returns a value only when W replicas have it, and writes it back if need be.",
                        QuorumLab::run),
                model(
                        "three-phase",
                        "Three-phase commit in a crash and in a partition",
                        "Without the coordinator, only a majority of the participants may decide.",
                        ThreePhaseLab::run));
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

    /// Whether it runs a model of a protocol that Quorate does not use, instead of Quorate's own classes.
    public boolean isModel() {
        return isModel;
    }

    /// The same lab with its [#rule] turned off, so that checks fail. Throws [IllegalStateException] if it has none.
    public LabScript withRuleOff() {
        if (rule == null) {
            throw new IllegalStateException("the lab " + id + " has no safety rule to turn off");
        }
        return new LabScript(id, title, rule, steps, isModel, true, hangListener);
    }

    /// Returns the same lab, which tells a listener on another thread if its run hangs and may never return.
    public LabScript reportingHangTo(Consumer<String> listener) {
        return new LabScript(id, title, rule, steps, isModel, isRuleOff, listener);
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
            if (hangListener != null) {
                world.reportHangTo(hangListener);
            }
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
                                isModel,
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
