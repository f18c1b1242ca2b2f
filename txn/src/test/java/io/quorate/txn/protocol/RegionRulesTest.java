package io.quorate.txn.protocol;

import static io.quorate.txn.protocol.ProtocolWorld.AUTOCOMMIT;
import static io.quorate.txn.protocol.ProtocolWorld.MILLI;
import static io.quorate.txn.protocol.ProtocolWorld.SERIALIZABLE;
import static io.quorate.txn.protocol.ProtocolWorld.SNAPSHOT;
import static io.quorate.txn.protocol.ProtocolWorld.key;
import static io.quorate.txn.protocol.Scenarios.hasAnomaly;
import static io.quorate.txn.protocol.Scenarios.readAndWrite;
import static io.quorate.txn.protocol.Scenarios.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.region.api.RegionClient.SendResult;
import io.quorate.region.api.RegionFaults;
import io.quorate.region.api.RegionFaults.Rule;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionRequest.Validate;
import io.quorate.region.testing.RegionCluster;
import io.quorate.sim.DiskSpeed;
import io.quorate.sim.LinkQuality;
import io.quorate.sim.SimNetwork;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.protocol.ProtocolWorld.Gateway;
import io.quorate.txn.protocol.ProtocolWorld.Session;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// As [ProtocolRulesTest], for the rules that are internal to a region and that [RegionFaults] switches off.
class RegionRulesTest {
    /// Closed timestamps count as follower reads, and would hide the other rules at times.
    private static final Rule CLOSING = Rule.FOLLOWER_READ_RAISES_NEWEST_READ;

    /// A store offers a closed timestamp two rounds after it drew it.
    private static final long CLOSING_MILLIS = 3_100;

    @Test
    void aReadOnTheLeaderRaisesTheNewestRead() {
        assertNeeded(
                Rule.LEADER_READ_RAISES_NEWEST_READ,
                world -> rereadDiffers(world, world.observer, () -> {}),
                CLOSING);
    }

    @Test
    void aReadOnAFollowerRaisesTheNewestRead() {
        assertNeeded(
                Rule.FOLLOWER_READ_RAISES_NEWEST_READ,
                world -> rereadDiffers(world, world.followerOf("m0"), () -> {}));
    }

    @Test
    void aClosedTimestampRaisesTheNewestRead() {
        assertNeeded(
                CLOSING,
                world -> {
                    Session writer = world.observer.begin(AUTOCOMMIT, write("m0", "t0"));
                    world.sleep(CLOSING_MILLIS);
                    return rereadDiffers(
                            world, world.followerOf("m0").beginStale(), writer, () -> {});
                });
    }

    @Test
    void aValidationRaisesTheNewestRead() {
        assertNeeded(
                Rule.VALIDATION_RAISES_NEWEST_READ,
                world -> {
                    Session reader = world.observer.begin(SERIALIZABLE, readAndWrite("m0", "a0"));
                    Session overwriter = world.observer.begin(AUTOCOMMIT, write("m0", "t0"));
                    Timestamp readerCommit = (Timestamp) reader.commit();
                    return ((Timestamp) overwriter.commit()).isBefore(readerCommit);
                },
                CLOSING);
    }

    @Test
    void aNewLeaderRaisesTheNewestRead() {
        assertNeeded(
                Rule.NEW_LEADER_RAISES_NEWEST_READ,
                world -> rereadDiffers(world, world.observer, () -> world.moveLeader("m0")),
                CLOSING);
    }

    @Test
    void aNewLeaderComputesNoCommitBeforeItHasATimestamp() {
        assertNeeded(
                Rule.COMPUTED_COMMIT_WAITS_FOR_NEWEST_READ,
                world ->
                        rereadDiffers(
                                world,
                                world.observer,
                                () -> {
                                    world.stallOracle(1_000);
                                    world.moveLeader("m0");
                                }),
                CLOSING);
    }

    /// The timestamp that the new region's first leader draws would be enough as well.
    @Test
    void aSplitPassesTheNewestReadOn() {
        assertNeeded(
                Rule.SPLIT_COPIES_NEWEST_READ,
                world -> rereadDiffers(world, world.observer, () -> world.split("m0")),
                CLOSING,
                Rule.NEW_LEADER_RAISES_NEWEST_READ);
    }

    @Test
    void aNewRegionThatIsLedOnAnotherStoreRaisesTheNewestRead() {
        assertNeeded(
                Rule.NEW_LEADER_RAISES_NEWEST_READ,
                world ->
                        rereadDiffers(
                                world,
                                world.observer,
                                () -> {
                                    NodeId leader = world.stores.leaderOf(key("m0"));
                                    world.split("m0");
                                    world.stores.losePower(leader);
                                }),
                CLOSING);
    }

    @Test
    void aMergeRaisesTheNewestRead() {
        assertNeeded(
                Rule.MERGE_RAISES_NEWEST_READ,
                world -> rereadDiffers(world, world.observer, () -> world.merge("m")),
                CLOSING);
    }

    /// The source's leader does not hear of the merge, and keeps its lease through the third store.
    @Test
    void aFrozenRegionServesNoRead() {
        assertNeeded(
                Rule.FROZEN_REGION_REFUSES_READS,
                world -> {
                    world.moveLeader("m0");
                    NodeId target = world.stores.leaderOf(key("a0"));
                    NodeId source = world.stores.leaderOf(key("m0"));
                    Gateway reader = world.gateway();
                    reader.read("m0");
                    SimNetwork network = world.world.network();
                    network.quality(
                            target, source, new LinkQuality(10 * MILLI, 10 * MILLI, 0, 0, 0, 0));
                    world.merge("m");
                    network.cut(target, source);
                    // This corrects the writer's route.
                    world.observer.read("a0");
                    world.observer.put("m0", "1");
                    world.world.after(Duration.ofMillis(100), network::heal);
                    return reader.read("m0").equals(List.of("0"));
                });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReadWaitsForAPrewriteThatIsNotAppliedYet(boolean isOnFollower) {
        assertNeeded(
                Rule.READ_WAITS_FOR_PREWRITE,
                world -> {
                    Gateway gateway = isOnFollower ? world.followerOf("m0") : world.observer;
                    RegionCluster.NODES.forEach(node ->
                            world.world
                                    .machine(node)
                                    .diskSpeed(new DiskSpeed(30 * MILLI, 30 * MILLI, 0)));
                    Promise<Object> commit =
                            world.observer.begin(AUTOCOMMIT, write("m0", "t0")).startCommit();
                    world.sleep(10);
                    Session reader = beginNearby(gateway);
                    String first = reader.get("m0");
                    commit.await();
                    world.sleep(100);
                    return !reader.get("m0").equals(first);
                },
                isOnFollower ? new Rule[0] : new Rule[] {CLOSING});
    }

    @Test
    void aFollowerReadsOnlyWhenItHasCaughtUp() {
        assertNeeded(
                Rule.FOLLOWER_WAITS_FOR_READ_INDEX,
                world -> {
                    world.stopApplying(world.followerNodeOf("m0"));
                    world.observer.put("m0", "1");
                    return beginNearby(world.followerOf("m0")).get("m0").equals("0");
                });
    }

    @Test
    void aTimestampIsClosedOnlyWhenTheFollowerHasCaughtUp() {
        assertNeeded(
                Rule.FOLLOWER_WAITS_FOR_READ_INDEX,
                world -> {
                    world.sleep(CLOSING_MILLIS);
                    world.stopApplying(world.followerNodeOf("m0"));
                    Timestamp commit =
                            (Timestamp)
                                    world.observer.begin(AUTOCOMMIT, write("m0", "m1")).commit();
                    world.sleep(CLOSING_MILLIS);
                    Session reader = world.followerOf("m0").beginStale();
                    return reader.get("m0").equals("0")
                            && reader.transaction().statement().readTimestamp().isAfter(commit);
                });
    }

    /// The validation reaches a follower first, as after a change of leader.
    @Test
    void onlyTheLeaderValidates() {
        assertNeeded(
                Rule.VALIDATION_ON_LEADER,
                world -> {
                    NodeId lagging = world.followerNodeOf("m0");
                    world.stopApplying(lagging);
                    Gateway gateway = world.gateway();
                    gateway.tap =
                            (request, onward) ->
                                    request instanceof Validate
                                                    && world.handleAt(lagging, "m0", request)
                                                            instanceof RegionReply.Answer answer
                                            ? new SendResult.Answered(answer)
                                            : onward.apply(request);
                    Session reader = gateway.begin(SERIALIZABLE, readAndWrite("m0", "a0"));
                    return world.observer.begin(SERIALIZABLE, readAndWrite("a0", "m0")).commits()
                            && reader.commits();
                });
    }

    /// A writer that began before a reader commits between two of its reads.
    private static boolean rereadDiffers(ProtocolWorld world, Gateway gateway, Runnable between) {
        Session writer = world.observer.begin(AUTOCOMMIT, write("m0", "t0"));
        return rereadDiffers(world, beginNearby(gateway), writer, between);
    }

    private static boolean rereadDiffers(
            ProtocolWorld world, Session reader, Session writer, Runnable between) {
        String first = reader.get("m0");
        between.run();
        assertThat(writer.commits()).isTrue();
        // A follower may learn of the commit only with the next heartbeat.
        world.sleep(200);
        return !reader.get("m0").equals(first);
    }

    /// Reads the gateway's own replicas, if it has any.
    private static Session beginNearby(Gateway gateway) {
        return gateway.begin(SNAPSHOT, transaction -> transaction.setFollowerReads(true));
    }

    /// @param hiding rules that would hide this one, and are off in both runs
    private static void assertNeeded(Rule rule, Predicate<ProtocolWorld> scenario, Rule... hiding) {
        assertThat(hasAnomaly(Set.of(hiding), scenario)).as("anomaly with the rule").isFalse();
        assertThat(hasAnomaly(EnumSet.of(rule, hiding), scenario))
                .as("anomaly without it")
                .isTrue();
    }
}
