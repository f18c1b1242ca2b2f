package io.quorate.labs.model;

import io.quorate.labs.timeline.Timeline;
import io.quorate.sim.SimWorld;
import java.util.List;
import java.util.stream.Collectors;

/// Shows that R + W > N covers only finished writes: an unfinished overwrite can appear and vanish
/// again, unless readers write back.
public final class QuorumLab {
    private QuorumLab() {}

    public static void run(SimWorld world, Timeline timeline, boolean isRuleOff) {
        try (QuorumRegister register = new QuorumRegister(world, timeline, !isRuleOff)) {
            timeline.part("N = 3, W = 2 and R = 2. An overwrite finishes on r1 and r2.");
            timeline.explain(
                    """
                    Since R + W > N, every read meets a replica of the last finished write. If x were written
                    only once, any copy found would be right. With overwrites the copies can differ, so each
                    has a version, and the highest wins.
                    """);
            register.write(10, List.of("r3"));
            register.read(List.of("r1"));
            timeline.check(
                    "a read sees a finished write", register.valuesRead().equals(List.of(10L)));

            timeline.part("The next overwrite reaches only r1, and the writer dies.");
            register.write(20, List.of("r2", "r3"));
            register.killWriter();
            timeline.explain(
                    """
                    Nothing undoes the write on r1, and its old value is gone. Some pairs of replicas now
                    include the new value, and one pair does not. Two reads follow, one after the other.
                    """);
            register.read(List.of("r3"));
            register.read(List.of("r1"));
            boolean isLinearizable = register.isLinearizable();
            timeline.event(
                    "",
                    "the reads returned %s: %s"
                            .formatted(
                                    register.valuesRead().stream()
                                            .map(String::valueOf)
                                            .collect(Collectors.joining(", ")),
                                    isLinearizable ? "linearizable" : "NOT linearizable"));
            timeline.check("no read returns an older value than an earlier read", isLinearizable);
            timeline.explain(
                    """
                    The overlap says nothing about a write that has failed or is still under way. A reader that
                    first stores its value on W replicas finishes that write, so no later read can miss it (the
                    ABD algorithm). Several writers must also ask a quorum for the highest version before they
                    write. Even then two increments can overwrite each other: compare-and-set needs consensus,
                    which is why Quorate orders its writes in a Raft log.
                    """);
        }
    }
}
