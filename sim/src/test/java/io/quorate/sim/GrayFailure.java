package io.quorate.sim;

import io.quorate.common.env.NodeId;
import java.time.Duration;
import java.util.List;

/// A fault that leaves every node running. Its severity is drawn at random.
public enum GrayFailure {
    /// Every sync of the victim takes 0.1 to 2 s.
    SLOW_DISK,

    /// No sync of the victim returns.
    STALLED_DISK,

    /// The victim stops for 0.1 to 1.5 s and runs for 10 to 100 ms, in turns.
    SLOW_NODE,

    /// One link of the victim, or each, takes 50 to 400 ms each way.
    SLOW_LINK,

    /// One link of the victim, or each, carries messages in one direction only.
    ONE_WAY_PARTITION,

    /// The victim and one peer lose each other, while both reach the rest.
    PARTIAL_PARTITION;

    /// A fault that is in effect.
    ///
    /// @param isSingleLink whether it affects only one link, so that the victim is as healthy as the peer at the other end
    /// @param repair ends it; for a fault of links, also all other faults of links
    public record Injected(String description, boolean isSingleLink, Runnable repair) {}

    /// @param peers the other nodes; at least one
    public Injected inject(SimWorld world, NodeId victim, List<NodeId> peers, SimRandom random) {
        SimMachine machine = world.machine(victim);
        SimNetwork network = world.network();
        boolean isSingleLink = this == PARTIAL_PARTITION || random.chance(0.3);
        List<NodeId> ends = isSingleLink ? List.of(peers.get(random.nextInt(peers.size()))) : peers;
        return switch (this) {
            case SLOW_DISK -> {
                long millis = random.between(100, 2_000);
                machine.diskSpeed(DiskSpeed.syncing(Duration.ofMillis(millis)));
                yield new Injected(
                        victim + " syncs in " + millis + " ms",
                        false,
                        () -> machine.diskSpeed(DiskSpeed.FAST));
            }
            case STALLED_DISK -> {
                machine.stallDisk();
                yield new Injected(victim + " has a stalled disk", false, machine::resumeDisk);
            }
            case SLOW_NODE -> {
                long stopped = random.between(100, 1_500);
                long running = random.between(10, 100);
                machine.throttle(Duration.ofMillis(stopped), Duration.ofMillis(running));
                yield new Injected(
                        victim + " stops for " + stopped + " ms and runs for " + running + " ms",
                        false,
                        machine::unthrottle);
            }
            case SLOW_LINK -> {
                long millis = random.between(50, 400);
                ends.forEach(peer -> network.delay(victim, peer, Duration.ofMillis(millis)));
                yield new Injected(
                        victim + " is " + millis + " ms from " + ends, isSingleLink, network::heal);
            }
            case ONE_WAY_PARTITION -> {
                boolean isOutbound = random.chance(0.5);
                ends.forEach(peer ->
                        network.cut(isOutbound ? victim : peer, isOutbound ? peer : victim));
                yield new Injected(
                        victim + (isOutbound ? " cannot send to " : " cannot receive from ") + ends,
                        isSingleLink,
                        network::heal);
            }
            case PARTIAL_PARTITION -> {
                network.partition(List.of(victim), ends);
                yield new Injected(victim + " is cut off from " + ends, true, network::heal);
            }
        };
    }
}
