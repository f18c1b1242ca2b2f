package io.quorate.labs;

import static io.quorate.labs.LabCluster.N3;

import io.quorate.common.check.Check;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.labs.timeline.Timeline;
import io.quorate.region.api.CommitProtocol;
import io.quorate.region.api.Mutation;
import io.quorate.region.api.RegionCall;
import io.quorate.region.api.RegionRequest;
import io.quorate.sim.DiskSpeed;
import io.quorate.sim.SimWorld;
import io.quorate.tso.api.Timestamp;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// On a hot row, pessimistic transactions wait and optimistic ones fail and repeat. Neither loses an update.
/// A lock ends when its commit is appended to the log, so pessimistic commits share Raft rounds.
final class ContentionLab implements Tap {
    private static final String INCREMENT = "UPDATE counter SET n = n + 1 WHERE id = 1";
    private static final int CLIENTS = 6;
    private static final int INCREMENTS = 10;
    private static final Duration SLOW_SYNC = Duration.ofMillis(20);
    private static final String SYNCS = "quorate_raftstore_fsyncs_total";

    private final SimWorld world;
    private final Timeline timeline;
    private final LabCluster cluster;
    private final List<LabClient> clients = new ArrayList<>();

    private ContentionLab(LabRun run) {
        world = run.world();
        timeline = run.timeline();
        cluster = new LabCluster(run, LabCluster.Routing.TAPPED);
        for (int i = 0; i < CLIENTS; i++) {
            clients.add(
                    cluster.connect(
                            "T" + (i + 1), LabCluster.NODES.get(i % LabCluster.NODES.size())));
        }
        clients.getFirst()
                .setUp(
                        "CREATE TABLE counter (id int PRIMARY KEY, n int)",
                        "INSERT INTO counter VALUES (1, 0)");
        cluster.lead("counter", N3);
        clients.forEach(client -> client.setUp("SELECT n FROM counter"));
    }

    static void run(LabRun run) {
        Timeline timeline = run.timeline();
        ContentionLab lab = new ContentionLab(run);
        if (run.isRuleOff()) {
            lab.cluster.tap(lab);
            lab.collide("optimistic");
            lab.load(INCREMENT);
            return;
        }
        timeline.check(
                "the second optimistic transaction fails at COMMIT",
                lab.collide("optimistic").equals("did not wait, ERROR 40001"));
        timeline.check("optimistic transactions repeat under load", lab.load(INCREMENT) > 0);
        timeline.check(
                "the second pessimistic transaction waits and commits",
                lab.collide("pessimistic").equals("waited, COMMIT"));
        timeline.check("pessimistic transactions never repeat", lab.load(INCREMENT) == 0);
        timeline.explain(
                """
                An optimistic transaction takes no lock, finds the conflict at COMMIT and repeats
                its work. A pessimistic one waits for the lock, and then reads the newest value.
                """);
        lab.shareRounds();
    }

    /// Shows that a row passes on before its commit is durable, unless the client is to see its value.
    private void shareRounds() {
        LabCluster.NODES.forEach(
                node -> world.machine(node).diskSpeed(DiskSpeed.syncing(SLOW_SYNC)));
        timeline.part(
                "Three transactions increment it while each sync takes %d ms."
                        .formatted(SLOW_SYNC.toMillis()));
        List<LabClient> three = clients.subList(0, 3);
        three.forEach(client -> client.setUp("BEGIN"));
        long startNanos = world.nowNanos();
        List<Promise<LabClient.Answer>> answers = new ArrayList<>();
        for (LabClient client : three) {
            client.run(INCREMENT);
            answers.add(client.start("COMMIT"));
        }
        timeline.check(
                "the row passes on before its commit is durable",
                world.nowNanos() - startNanos < SLOW_SYNC.toNanos());
        cluster.await("all three commit", () -> answers.stream().allMatch(Promise::isDone));

        int commits = CLIENTS * INCREMENTS;
        timeline.check("commits share Raft rounds", syncsOfLoad(INCREMENT) < commits * 2 / 3);
        timeline.check(
                "with RETURNING each commit takes a round",
                syncsOfLoad(INCREMENT + " RETURNING n") >= commits);
        timeline.explain(
                """
                A lock ends as soon as its commit has a place in the leader's log. The next commit
                stands behind it there, so it cannot become durable alone, and one sync serves both.
                A client sees no value that could still be lost, so RETURNING waits for the round.
                """);
    }

    /// Returns how often the leader syncs its log while all clients repeat a statement.
    private long syncsOfLoad(String statement) {
        long before = cluster.metric(N3, SYNCS);
        load(statement);
        long syncs = cluster.metric(N3, SYNCS) - before;
        timeline.event(N3, "has synced its log %d times for: %s".formatted(syncs, statement));
        return syncs;
    }

    /// Returns what happened to the second of two overlapping increments.
    private String collide(String mode) {
        clients.forEach(client -> client.setUp("SET transaction_mode = " + mode));
        LabClient first = clients.get(0);
        LabClient second = clients.get(1);
        first.setUp("UPDATE counter SET n = 0", "BEGIN");
        second.setUp("BEGIN");
        timeline.part("Two %s transactions increment a counter that is 0.".formatted(mode));
        first.run(INCREMENT);
        Promise<LabClient.Answer> update = second.start(INCREMENT);
        world.runFor(Duration.ofMillis(100));
        boolean waited = !update.isDone();
        first.finish(first.start("COMMIT"));
        second.finish(update);
        LabClient.Answer commit = second.run("COMMIT");
        timeline.check(
                "the counter equals the number of commits",
                first.run("SELECT n FROM counter").is(commit.is("COMMIT") ? "2" : "1"));
        return (waited ? "waited, " : "did not wait, ") + commit.text();
    }

    /// Returns how many transactions had to be repeated.
    private int load(String statement) {
        timeline.skipMessages();
        LabClient first = clients.getFirst();
        first.setUp("UPDATE counter SET n = 0");
        long startNanos = world.nowNanos();
        List<Promise<Integer>> runs =
                clients.stream()
                        .map(client -> client.inBackground(() -> increment(client, statement)))
                        .toList();
        LabCluster.await(
                world, "the clients finish", () -> runs.stream().allMatch(Promise::isDone));
        int repeats = runs.stream().mapToInt(run -> Check.present(run.peek(), "it is done")).sum();
        timeline.event(
                "",
                "%d clients commit %d increments each in %d ms, with %d retries"
                        .formatted(
                                CLIENTS,
                                INCREMENTS,
                                (world.nowNanos() - startNanos) / 1_000_000,
                                repeats));
        timeline.check(
                "no increment is lost",
                first.run("SELECT n FROM counter").is(Integer.toString(CLIENTS * INCREMENTS)));
        return repeats;
    }

    /// Turns the rule off: a write claims to have read its row just now.
    @Override
    public RegionCall rewrite(NodeId from, RegionCall call) {
        if (!(call.request() instanceof RegionRequest.Prewrite write)
                || !CallTexts.isRow(write.primary())) {
            return call;
        }
        if (timeline.recordsMessages()) {
            timeline.fault(from, "asks for no check of changes since its read (rule off)");
        }
        Timestamp now = cluster.freshTimestamp(from);
        List<Mutation> unchecked =
                write.mutations().stream()
                        .map(each ->
                                new Mutation(
                                        each.kind(),
                                        each.key(),
                                        each.value(),
                                        each.mustNotExist(),
                                        each.pessimistic(),
                                        now))
                        .toList();
        return RegionCall.of(
                new RegionRequest.Prewrite(
                        write.header(),
                        unchecked,
                        write.primary(),
                        write.start(),
                        now,
                        write.ttlMillis(),
                        write.onePhase(),
                        write.maxCommit(),
                        CommitProtocol.TWO_PHASE,
                        List.of(),
                        0));
    }

    private static int increment(LabClient client, String statement) {
        int repeats = 0;
        for (int done = 0; done < INCREMENTS; ) {
            client.execute("BEGIN");
            client.execute(statement);
            if (client.execute("COMMIT").is("COMMIT")) {
                done++;
            } else {
                repeats++;
            }
        }
        return repeats;
    }
}
