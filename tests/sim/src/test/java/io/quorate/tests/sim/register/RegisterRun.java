package io.quorate.tests.sim.register;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.NodeId;
import io.quorate.raftstore.RaftStoreConfig;
import io.quorate.sim.FaultPlan;
import io.quorate.sim.Faults;
import io.quorate.sim.SimRandom;
import io.quorate.sim.SimWorld;
import io.quorate.sim.check.LinearizabilityChecker;
import io.quorate.sim.check.Operation;
import io.quorate.sim.check.RegisterAction;
import io.quorate.tests.sim.HaltJudge;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// One run of registers over one Raft group on three nodes, under faults drawn from the seed.
final class RegisterRun implements AutoCloseable {
    private static final List<NodeId> NODES = List.of(new NodeId(1), new NodeId(2), new NodeId(3));
    private static final Duration FAULTS_END_WITHIN = Duration.ofMinutes(2);

    /// So soon after the last fault every client gets on, but for the time it thinks between tries.
    private static final Duration RECOVERY_MAX = Duration.ofSeconds(10);

    private static final int TRIES_MAX = 4;

    private final SimWorld world;
    private final FaultPlan plan;
    private final AppliedJudge judge = new AppliedJudge();
    private final List<RegisterClient> clients = new ArrayList<>();
    private final Faults faults;
    private final long thinkNanosMax;

    /// What came of a run.
    record Outcome(long traceHash, long steps, long nanos, int acknowledged, int faults) {}

    /// How much happens, and for how long.
    ///
    /// @param thinkFromNanos clients think so long between two requests, at most; drawn for each run
    /// @param thinkToNanos the most that is drawn
    /// @param length of the time in which faults begin
    /// @param gapFactor so many times as much time passes between faults as usual
    record Pace(long thinkFromNanos, long thinkToNanos, Duration length, int gapFactor) {
        static final Pace BUSY = new Pace(1_000_000, 300_000_000, Duration.ofSeconds(30), 1);

        /// Groups fall asleep between two requests, and nodes rarely fail.
        static final Pace CALM =
                new Pace(1_000_000_000, 20_000_000_000L, Duration.ofMinutes(10), 12);

        FaultPlan draw(SimRandom random) {
            FaultPlan plan = FaultPlan.drawn(random, length);
            return new FaultPlan(
                    plan.kinds(),
                    plan.length(),
                    plan.gapMax().multipliedBy(gapFactor),
                    plan.lastsMax());
        }
    }

    /// Prints what came of the runs of the given seeds, for another JVM to be compared with.
    public static void main(String[] seeds) {
        for (String seed : seeds) {
            System.out.println(run(Long.parseLong(seed), config()));
        }
    }

    static Outcome run(long seed, RaftStoreConfig config) {
        return run(seed, config, Pace.BUSY);
    }

    static Outcome run(long seed, RaftStoreConfig config, Pace pace) {
        try (RegisterRun run = new RegisterRun(seed, config, pace)) {
            return run.run();
        }
    }

    private RegisterRun(long seed, RaftStoreConfig config, Pace pace) {
        world = new SimWorld(seed);
        SimRandom random = world.random("run");
        plan = pace.draw(random);
        double flushProbability = random.chance(0.5) ? 0 : random.nextDouble();
        for (NodeId node : NODES) {
            RegisterMachine.Durable durable = new RegisterMachine.Durable(flushProbability);
            world.machine(node).start(new RegisterNode(NODES, config, durable, judge));
        }
        thinkNanosMax = random.between(pace.thinkFromNanos, pace.thinkToNanos);
        for (int number = 1; number <= 4; number++) {
            RegisterClient client = new RegisterClient(world, NODES, number, thinkNanosMax);
            clients.add(client);
            world.env().tasks().start("client " + number, client::run);
        }
        faults = new Faults(world, NODES, plan);
    }

    /// The stores of these runs: elections soon, small log files.
    static RaftStoreConfig config() {
        return RaftStoreConfig.standard(7).withTicks(50, 10, 2).withSegments(64 << 10, 16 << 10);
    }

    /// Runs and judges: throws an AssertionError if a promise was broken.
    private Outcome run() {
        faults.start();
        assertThat(world.runUntil(faults::over, plan.length().plus(FAULTS_END_WITHIN)))
                .as("the faults end")
                .isTrue();
        long quietSince = world.nowNanos();
        boolean recovered =
                world.runUntil(
                        () -> clients.stream().allMatch(c -> c.succeededAt() > quietSince),
                        RECOVERY_MAX.plusNanos(TRIES_MAX * thinkNanosMax));
        assertThat(recovered).as("every client gets on after the faults: %s", plan).isTrue();
        long goal = judge.highestIndex();
        assertThat(world.runUntil(() -> judge.allApplied(NODES, goal), RECOVERY_MAX))
                .as("every replica catches up after the faults: %s", plan)
                .isTrue();
        HaltJudge.judge(world, plan);
        judgeAcknowledged();
        judgeOrder();
        return new Outcome(
                world.traceHash(),
                world.steps(),
                world.nowNanos(),
                acknowledged().size(),
                faults.begun());
    }

    @Override
    public void close() {
        world.close();
    }

    private void judgeAcknowledged() {
        for (RegisterProtocol.Request change : acknowledged()) {
            assertThat(judge.wasApplied(change)).as("acknowledged: %s", change).isTrue();
        }
    }

    private void judgeOrder() {
        Map<Integer, List<Operation<RegisterAction>>> all = new TreeMap<>();
        for (RegisterClient client : clients) {
            client.history()
                    .forEach((key, operations) ->
                            all.computeIfAbsent(key, _ -> new ArrayList<>()).addAll(operations));
        }
        SortedMap<Integer, String> violations =
                LinearizabilityChecker.checkEach(RegisterAction.MODEL, all);
        assertThat(violations).isEmpty();
    }

    private List<RegisterProtocol.Request> acknowledged() {
        List<RegisterProtocol.Request> all = new ArrayList<>();
        clients.forEach(client -> all.addAll(client.acknowledged()));
        return all;
    }
}
