package io.quorate.labs;

import static io.quorate.labs.LabCluster.N1;
import static io.quorate.labs.LabCluster.N3;

import io.quorate.common.env.NodeId;
import io.quorate.labs.timeline.Timeline;
import io.quorate.sim.SimWorld;
import io.quorate.sim.check.LinearizabilityChecker;
import io.quorate.sim.check.Operation;
import io.quorate.sim.check.RegisterAction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Three sessions read a row right after each write. A checker then looks for an order that explains what each has seen.
final class ReadConsistencyLab implements Tap {
    private static final String READ = "SELECT goals FROM score WHERE id = 1";
    private static final int WRITES = 2;
    private static final Duration CONVERGENCE = Duration.ofSeconds(5);

    private final SimWorld world;
    private final Timeline timeline;
    private final LabCluster cluster;

    /// @param history all writes, and this session's reads
    private record Reader(String mode, LabClient client, List<Operation<RegisterAction>> history) {}

    private ReadConsistencyLab(LabRun run) {
        world = run.world();
        timeline = run.timeline();
        cluster = new LabCluster(run, LabCluster.Routing.DIRECT);
    }

    static void run(LabRun run) {
        ReadConsistencyLab lab = new ReadConsistencyLab(run);
        lab.compare(run.isRuleOff() ? lab : Tap.NONE);
    }

    private void compare(Tap tap) {
        LabClient writer = cluster.connect("writer", N1);
        writer.setUp(
                "CREATE TABLE score (id int PRIMARY KEY, goals int)",
                "INSERT INTO score VALUES (1, 0)");
        cluster.lead("score", N1);
        cluster.observer().printRaft(message -> !message.entries().isEmpty());
        Reader stale = reader("stale");
        Reader follower = reader("follower");
        Reader leader = reader("leader");
        world.runFor(CONVERGENCE);
        cluster.tap(tap);

        timeline.part(
                "The score is 0, and n1 leads. Three sessions on n3 are named after their read_consistency.");
        timeline.explain(
                """
                A linearizable read sees every write that was acknowledged before the read began. An
                eventually consistent read only promises to see it some time. Count the messages of each.
                """);
        for (int goals = 1; goals <= WRITES; goals++) {
            long startNanos = world.nowNanos();
            timeline.check(
                    "the writes commit",
                    writer.run("UPDATE score SET goals = " + goals + " WHERE id = 1")
                            .is("UPDATE 1"));
            Operation<RegisterAction> write =
                    new Operation<>(
                            0, new RegisterAction.Write(goals), startNanos, world.nowNanos());
            world.runFor(Duration.ofMillis(1));
            for (Reader reader : List.of(stale, follower, leader)) {
                reader.history().add(write);
                read(reader);
            }
        }

        timeline.part("The writes have stopped. A checker examines what each session has seen.");
        timeline.check("leader reads are linearizable", isLinearizable(leader));
        timeline.check("follower reads are linearizable", isLinearizable(follower));
        timeline.check("stale reads are not", !isLinearizable(stale));
        world.runFor(CONVERGENCE);
        timeline.check("stale reads converge", read(stale) == WRITES);
        timeline.explain(
                """
                A replica cannot know by itself that it is up to date. So a linearizable read costs a
                round trip to the leader, and fails in a partition. A stale read costs none, and is old.
                """);
    }

    private Reader reader(String mode) {
        LabClient client = cluster.connect(mode, N3);
        client.setUp(READ, "SET read_consistency = " + mode);
        return new Reader(mode, client, new ArrayList<>());
    }

    private long read(Reader reader) {
        long startNanos = world.nowNanos();
        long seen = Long.parseLong(reader.client().timed(READ).text());
        reader.history()
                .add(
                        new Operation<>(
                                1, new RegisterAction.Read(seen), startNanos, world.nowNanos()));
        return seen;
    }

    private boolean isLinearizable(Reader reader) {
        boolean holds =
                LinearizabilityChecker.check(RegisterAction.MODEL, reader.history()) == null;
        String history =
                reader.history().stream()
                        .map(each -> describe(each.action()))
                        .collect(Collectors.joining(", "));
        timeline.event(
                reader.mode(),
                "saw " + history + (holds ? ": linearizable" : ": NOT linearizable"));
        return holds;
    }

    private static String describe(RegisterAction action) {
        return action instanceof RegisterAction.Read(long seen)
                ? "read " + seen
                : "write " + ((RegisterAction.Write) action).value();
    }

    /// Turns the rule off: every replica has applied index 1.
    @Override
    public @Nullable Object interpret(
            NodeId from, String service, Object request, @Nullable Object reply) {
        if (!service.equals(CallTexts.READ_INDEX)) {
            return reply;
        }
        timeline.fault(from, "does not wait for that index (rule off)");
        return 1L;
    }
}
