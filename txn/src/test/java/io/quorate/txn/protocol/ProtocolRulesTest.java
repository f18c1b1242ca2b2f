package io.quorate.txn.protocol;

import static io.quorate.txn.protocol.ProtocolWorld.AUTOCOMMIT;
import static io.quorate.txn.protocol.ProtocolWorld.SERIALIZABLE;
import static io.quorate.txn.protocol.ProtocolWorld.SNAPSHOT;
import static io.quorate.txn.protocol.ProtocolWorld.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.Promise;
import io.quorate.region.api.KeyError;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionClient.SendResult;
import io.quorate.region.api.RegionFaults.Rule;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.RegionRequest.CheckSecondaryLocks;
import io.quorate.region.api.RegionRequest.CheckTxnStatus;
import io.quorate.region.api.RegionRequest.Commit;
import io.quorate.region.api.RegionRequest.Prewrite;
import io.quorate.region.api.RegionRequest.Validate;
import io.quorate.region.api.RowLock;
import io.quorate.region.api.TxnStatus;
import io.quorate.region.testing.RegionCluster;
import io.quorate.sim.DiskSpeed;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.api.LockMode;
import io.quorate.txn.api.Transaction;
import io.quorate.txn.api.TransactionOptions;
import io.quorate.txn.api.WaitPolicy;
import io.quorate.txn.protocol.ProtocolWorld.Gateway;
import io.quorate.txn.protocol.ProtocolWorld.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Each rule that serializability rests on, in a scenario that is aimed at it: no anomaly with the rule, and one without.
/// A rule is switched off by altering requests or answers, or by [RegionFaults] where it is internal to a region.
class ProtocolRulesTest {
    private static final SendResult VALID =
            new SendResult.Answered(new RegionReply.Validated(null, null));
    private static final Tap NO_VALIDATION =
            (request, onward) -> request instanceof Validate ? VALID : onward.apply(request);

    /// Returns whether it saw an anomaly.
    private interface Scenario {
        boolean run(ProtocolWorld world, Tap breach);
    }

    @Test
    void spansIncludeTheirGaps() {
        assertNeeded(
                Tap.setting(
                        Validate.class,
                        "spans",
                        _ -> List.of(new KeyRange(key("a0"), key("a0").successor()))),
                (world, breach) -> {
                    Gateway gateway = tapped(world, breach);
                    Session one = gateway.begin(SERIALIZABLE, countAndInsert("a1"));
                    Session other = gateway.begin(SERIALIZABLE, countAndInsert("a2"));
                    return one.commits() && other.commits();
                });
    }

    @Test
    void validationComesAfterThePrewrite() {
        List<RegionRequest> postponed = new ArrayList<>();
        Tap prewriteLast =
                (request, onward) -> {
                    if (request instanceof Prewrite) {
                        postponed.add(request);
                        return new SendResult.Answered(
                                new RegionReply.Prewritten(null, Timestamp.ZERO, null));
                    }
                    if (request instanceof Commit) {
                        postponed.forEach(each ->
                                assertThat(onward.apply(each))
                                        .isInstanceOf(SendResult.Answered.class));
                    }
                    return onward.apply(request);
                };
        assertNeeded(prewriteLast, (world, breach) -> skewBeforeCommit(world, breach, Tap.NONE));
    }

    @Test
    void aCommitObeysAPush() {
        Tap pushIsForgotten =
                (request, onward) ->
                        request instanceof CheckTxnStatus
                                ? new SendResult.Answered(
                                        new RegionReply.Status(null, new TxnStatus.Missing()))
                                : onward.apply(request);
        assertNeeded(pushIsForgotten, (world, breach) -> skewBeforeCommit(world, Tap.NONE, breach));
    }

    @Test
    void aPushedCommitIsValidatedAgain() {
        AtomicInteger validations = new AtomicInteger();
        Tap onlyOnce =
                (request, onward) ->
                        request instanceof Validate && validations.incrementAndGet() > 1
                                ? VALID
                                : onward.apply(request);
        assertNeeded(onlyOnce, (world, breach) -> skewBeforeCommit(world, breach, Tap.NONE));
    }

    @Test
    void validationSeesLocks() {
        Tap blind =
                (request, onward) -> {
                    SendResult sent = onward.apply(request);
                    return sent
                                    instanceof
                                    SendResult.Answered(RegionReply.Validated(KeyError.Locked _, _))
                            ? VALID
                            : sent;
                };
        assertNeeded(blind, (world, breach) -> skewBeforeCommit(world, Tap.NONE, breach));
    }

    @Test
    void aComputedCommitNeedsAllReadsCovered() {
        assertNeeded(
                Tap.setting(Prewrite.class, "onePhase", _ -> true),
                (world, breach) -> {
                    Gateway gateway = tapped(world, breach);
                    Session one = gateway.begin(SERIALIZABLE, readAndWrite("m0", "a0"));
                    Session other = gateway.begin(SERIALIZABLE, readAndWrite("a0", "m0"));
                    return one.commits() && other.commits();
                });
    }

    @ParameterizedTest
    @EnumSource(LockMode.class)
    void aReadUnderAReleasedLockIsValidated(LockMode mode) {
        TransactionOptions options =
                new TransactionOptions(Isolation.SERIALIZABLE, mode, false, false, 0);
        assertNeeded(
                NO_VALIDATION,
                (world, breach) -> {
                    Session other =
                            tapped(world, breach)
                                    .begin(
                                            options,
                                            lockAndRelease("a0")
                                                    .andThen(transaction ->
                                                            transaction.put(key("m0"), key("1"))));
                    return world.observer.begin(options, readAndWrite("m0", "a0")).commits()
                            && other.commits();
                });
    }

    @Test
    void aResolverRollsBackWithARecord() {
        Tap noRecord =
                (request, onward) ->
                        request instanceof CheckTxnStatus
                                ? new SendResult.Answered(
                                        new RegionReply.Status(null, new TxnStatus.RolledBack()))
                                : onward.apply(request);
        assertNeeded(
                noRecord,
                (world, breach) -> {
                    Gateway reader = tapped(world, breach);
                    Gateway writer =
                            tapped(
                                    world,
                                    Tap.before(
                                            isPrewriteOf("a0"),
                                            () -> {
                                                world.sleep(4_000);
                                                reader.read("m0");
                                            }));
                    boolean committed =
                            writer.begin(AUTOCOMMIT, write("a0", "m0")).commit()
                                    instanceof Timestamp;
                    return !world.observer
                            .read("a0", "m0")
                            .equals(committed ? List.of("1", "1") : List.of("0", "0"));
                });
    }

    @Test
    void validationChecksTheSafePoint() {
        Timestamp[] safePoint = {Timestamp.ZERO};
        assertNeeded(
                Tap.setting(Validate.class, "snapshot", _ -> safePoint[0]),
                (world, breach) -> {
                    Session stale =
                            tapped(world, breach).begin(SERIALIZABLE, readAndWrite("m0", "a0"));
                    assertThat(
                                    world.observer
                                            .begin(
                                                    AUTOCOMMIT,
                                                    transaction -> transaction.delete(key("m0")))
                                            .commits())
                            .isTrue();
                    safePoint[0] = world.stores.oracle().next();
                    world.send(
                            "m", header -> new RegionRequest.Collect(header, safePoint[0], true));
                    world.sleep(2_000);
                    assertThat(world.stores.counted("quorate_region_swept_versions_total"))
                            .isPositive();
                    return stale.commits();
                });
    }

    @Test
    void aPrewriteChecksALostLockAgain() {
        Timestamp[] now = {Timestamp.ZERO};
        assertNeeded(
                Tap.setting(
                        Prewrite.class,
                        "mutations",
                        prewrite ->
                                prewrite.mutations().stream()
                                        .map(each -> Tap.with(each, "conflictFloor", now[0]))
                                        .toList()),
                (world, breach) -> {
                    world.awaitLocksInMemory();
                    Session holder =
                            tapped(world, breach)
                                    .begin(
                                            SNAPSHOT,
                                            transaction -> {
                                                transaction.lock(
                                                        List.of(key("a0")),
                                                        RowLock.SHARE,
                                                        WaitPolicy.WAIT);
                                                transaction.put(key("m0"), key("1"));
                                            });
                    world.stores.losePower(world.stores.leaderOf(key("a0")));
                    world.observer.put("a0", "2");
                    now[0] = world.stores.oracle().next();
                    return holder.commits();
                });
    }

    @ParameterizedTest
    @ValueSource(strings = {"a1", "t1"})
    void aComputedCommitLiesAfterAFreshTimestamp(String second) {
        assertNeeded(
                Tap.setting(Prewrite.class, "forUpdate", Prewrite::start),
                (world, breach) -> {
                    Session writer = tapped(world, breach).begin(SNAPSHOT, write("a0", second));
                    Session reader =
                            world.observer.begin(
                                    SNAPSHOT, transaction -> transaction.get(key("m0")));
                    return writer.commits() && reader.get("a0").equals("1");
                });
    }

    @Test
    void aMissingSecondaryCommitsAfterTheReader() {
        assertNeeded(
                Tap.setting(CheckSecondaryLocks.class, "caller", _ -> Timestamp.ZERO),
                (world, breach) -> readsHalf(world, breach, "a0", "m0"));
    }

    @Test
    void aMissingPrimaryCommitsAfterTheReader() {
        assertNeeded(
                Tap.setting(CheckTxnStatus.class, "caller", _ -> Timestamp.ZERO),
                (world, breach) -> readsHalf(world, breach, "m0", "a0"));
    }

    @Test
    void aReadOnTheLeaderRaisesTheNewestRead() {
        assertNeeded(
                Rule.LEADER_READ_RAISES_NEWEST_READ,
                (world, _) -> rereadDiffers(world, world.observer, () -> {}));
    }

    @Test
    void aReadOnAFollowerRaisesTheNewestRead() {
        Scenario scenario = (world, _) -> rereadDiffers(world, world.followerOf("m0"), () -> {});
        assertThat(hasAnomaly(Set.of(), Tap.NONE, scenario)).isFalse();
        assertThat(hasAnomaly(Set.of(Rule.FOLLOWER_READ_RAISES_NEWEST_READ), Tap.NONE, scenario))
                .isTrue();
    }

    @Test
    void aNewLeaderRaisesTheNewestRead() {
        assertNeeded(
                Rule.NEW_LEADER_RAISES_NEWEST_READ,
                (world, _) -> rereadDiffers(world, world.observer, () -> world.moveLeader("m0")));
    }

    @Test
    void aValidationRaisesTheNewestRead() {
        assertNeeded(
                Rule.VALIDATION_RAISES_NEWEST_READ,
                (world, _) -> {
                    Session reader = world.observer.begin(SERIALIZABLE, readAndWrite("m0", "a0"));
                    Session overwriter = world.observer.begin(AUTOCOMMIT, write("m0", "t0"));
                    Timestamp readerCommit = (Timestamp) reader.commit();
                    return ((Timestamp) overwriter.commit()).isBefore(readerCommit);
                });
    }

    @Test
    void aReadWaitsForAPrewriteThatIsNotAppliedYet() {
        assertNeeded(
                Rule.READ_WAITS_FOR_PREWRITE,
                (world, _) -> {
                    RegionCluster.NODES.forEach(node ->
                            world.world
                                    .machine(node)
                                    .diskSpeed(
                                            new DiskSpeed(
                                                    30 * ProtocolWorld.MILLI,
                                                    30 * ProtocolWorld.MILLI,
                                                    0)));
                    Promise<Object> commit =
                            world.observer.begin(AUTOCOMMIT, write("m0", "t0")).startCommit();
                    world.sleep(10);
                    Session reader = world.observer.begin(SNAPSHOT, _ -> {});
                    String first = reader.get("m0");
                    commit.await();
                    return !reader.get("m0").equals(first);
                });
    }

    @Test
    void ofTwoValidatorsInEachOthersWayTheOlderCommits() {
        try (ProtocolWorld world = new ProtocolWorld(1)) {
            world.run(() -> {
                Session older =
                        tapped(world, Tap.before(Validate.class::isInstance, () -> world.sleep(20)))
                                .begin(SERIALIZABLE, readAndWrite("m0", "a0"));
                Gateway younger =
                        tapped(
                                world,
                                Tap.before(Validate.class::isInstance, () -> world.sleep(10))
                                        .then((request, onward) -> {
                                            if (request instanceof CheckTxnStatus check) {
                                                assertThat(check.caller())
                                                        .as("the younger one's push")
                                                        .isEqualTo(Timestamp.ZERO);
                                            }
                                            return onward.apply(request);
                                        }));
                Session second = younger.begin(SERIALIZABLE, readAndWrite("a0", "m0"));
                Promise<Object> first = older.startCommit();
                world.sleep(5);
                assertThat(second.commits()).isFalse();
                assertThat(first.await()).isInstanceOf(Timestamp.class);
            });
        }
    }

    /// Write skew in which an older transaction commits between a younger one's validation and its commit.
    private static boolean skewBeforeCommit(ProtocolWorld world, Tap onYounger, Tap onOlder) {
        Session older = tapped(world, onOlder).begin(SERIALIZABLE, readAndWrite("a0", "m0"));
        AtomicBoolean olderCommitted = new AtomicBoolean();
        Tap interleaving =
                Tap.before(Commit.class::isInstance, () -> olderCommitted.set(older.commits()));
        boolean committed =
                tapped(world, interleaving.then(onYounger))
                        .begin(SERIALIZABLE, readAndWrite("m0", "a0"))
                        .commits();
        assertThat(olderCommitted).isTrue();
        return committed;
    }

    /// A reader passes over the lock of an async commit on one key before the other key is prewritten.
    private static boolean readsHalf(ProtocolWorld world, Tap breach, String early, String late) {
        Gateway gateway = tapped(world, breach);
        List<Session> readers = new ArrayList<>();
        Gateway writer =
                tapped(
                        world,
                        Tap.before(
                                isPrewriteOf(late),
                                () -> {
                                    world.sleep(20);
                                    readers.add(gateway.begin(SNAPSHOT, _ -> {}));
                                    assertThat(readers.getFirst().get(early)).isEqualTo("0");
                                }));
        assertThat(writer.begin(AUTOCOMMIT, write(early, late)).commits()).isTrue();
        world.sleep(20);
        return readers.getFirst().get(late).equals("1");
    }

    /// A writer that began before a reader commits between two of its reads.
    private static boolean rereadDiffers(ProtocolWorld world, Gateway gateway, Runnable between) {
        Session writer = world.observer.begin(AUTOCOMMIT, write("m0", "t0"));
        Session reader = gateway.begin(SNAPSHOT, transaction -> transaction.setFollowerReads(true));
        String first = reader.get("m0");
        between.run();
        assertThat(writer.commits()).isTrue();
        world.sleep(20);
        return !reader.get("m0").equals(first);
    }

    private static Consumer<Transaction> lockAndRelease(String key) {
        return transaction -> {
            int savepoint = transaction.savepoint();
            transaction.lock(List.of(key(key)), RowLock.UPDATE, WaitPolicy.WAIT);
            transaction.rollbackTo(savepoint);
        };
    }

    private static Consumer<Transaction> readAndWrite(String read, String written) {
        return transaction -> {
            transaction.get(key(read));
            transaction.put(key(written), key("1"));
        };
    }

    private static Consumer<Transaction> write(String first, String second) {
        return transaction ->
                List.of(first, second).forEach(each -> transaction.put(key(each), key("1")));
    }

    private static Consumer<Transaction> countAndInsert(String inserted) {
        return transaction -> {
            assertThat(transaction.scanEach(List.of(KeyRange.prefix(key("a"))), 10).getFirst())
                    .hasSize(1);
            transaction.put(key(inserted), key("1"));
        };
    }

    private static Predicate<RegionRequest> isPrewriteOf(String key) {
        return request ->
                request instanceof Prewrite prewrite
                        && prewrite.mutations().getFirst().key().equals(key(key));
    }

    private static Gateway tapped(ProtocolWorld world, Tap tap) {
        Gateway gateway = world.gateway();
        gateway.tap = tap;
        return gateway;
    }

    /// Closed timestamps count as follower reads, and would hide the other rules at times.
    private static void assertNeeded(Tap breach, Scenario scenario) {
        Set<Rule> quiet = Set.of(Rule.FOLLOWER_READ_RAISES_NEWEST_READ);
        assertThat(hasAnomaly(quiet, Tap.NONE, scenario)).as("anomaly with the rule").isFalse();
        assertThat(hasAnomaly(quiet, breach, scenario)).as("anomaly without it").isTrue();
    }

    private static void assertNeeded(Rule rule, Scenario scenario) {
        Rule quiet = Rule.FOLLOWER_READ_RAISES_NEWEST_READ;
        assertThat(hasAnomaly(Set.of(quiet), Tap.NONE, scenario))
                .as("anomaly with the rule")
                .isFalse();
        assertThat(hasAnomaly(Set.of(quiet, rule), Tap.NONE, scenario))
                .as("anomaly without it")
                .isTrue();
    }

    private static boolean hasAnomaly(Set<Rule> disabled, Tap breach, Scenario scenario) {
        try (ProtocolWorld world = new ProtocolWorld(1, disabled)) {
            AtomicBoolean found = new AtomicBoolean();
            world.run(() -> found.set(scenario.run(world, breach)));
            return found.get();
        }
    }
}
