package io.quorate.txn.protocol;

import static io.quorate.txn.protocol.ProtocolWorld.AUTOCOMMIT;
import static io.quorate.txn.protocol.ProtocolWorld.SERIALIZABLE;
import static io.quorate.txn.protocol.ProtocolWorld.SNAPSHOT;
import static io.quorate.txn.protocol.ProtocolWorld.key;
import static io.quorate.txn.protocol.Scenarios.readAndWrite;
import static io.quorate.txn.protocol.Scenarios.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.Promise;
import io.quorate.region.api.CommitProtocol;
import io.quorate.region.api.KeyError;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.LockInfo;
import io.quorate.region.api.RegionClient.SendResult;
import io.quorate.region.api.RegionFaults.Rule;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.RegionRequest.CheckSecondaryLocks;
import io.quorate.region.api.RegionRequest.CheckTxnStatus;
import io.quorate.region.api.RegionRequest.Commit;
import io.quorate.region.api.RegionRequest.PessimisticLock;
import io.quorate.region.api.RegionRequest.Prewrite;
import io.quorate.region.api.RegionRequest.Validate;
import io.quorate.region.api.RowLock;
import io.quorate.region.api.TxnStatus;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.api.LockMode;
import io.quorate.txn.api.TransactionOptions;
import io.quorate.txn.api.WaitPolicy;
import io.quorate.txn.internal.Transaction;
import io.quorate.txn.protocol.ProtocolWorld.Gateway;
import io.quorate.txn.protocol.ProtocolWorld.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Each rule that serializability rests on, in a scenario that is aimed at it: no anomaly with the rule, and one without.
/// A rule is switched off by altering requests or answers. [RegionRulesTest] has those that are internal to a region.
class ProtocolRulesTest {
    private static final SendResult VALID =
            new SendResult.Answered(new RegionReply.Validated(null, null));
    private static final Tap NO_VALIDATION =
            (request, onward) -> request instanceof Validate ? VALID : onward.apply(request);

    /// The asker takes the transaction for pushed past its timestamp, and nothing is pushed.
    private static final Tap PUSH_IS_FORGOTTEN =
            (request, onward) ->
                    request instanceof CheckTxnStatus
                            ? new SendResult.Answered(
                                    new RegionReply.Status(null, new TxnStatus.Missing()))
                            : onward.apply(request);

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
    void aReadOfAnAbsentKeyIsValidated() {
        assertNeeded(
                NO_VALIDATION,
                (world, breach) -> {
                    Gateway gateway = tapped(world, breach);
                    Session one = gateway.begin(SERIALIZABLE, readAndWrite("m1", "a1"));
                    Session other = gateway.begin(SERIALIZABLE, readAndWrite("a1", "m1"));
                    return one.commits() && other.commits();
                });
    }

    @Test
    void readsPastTheBudgetAreWidenedAndNotDropped() {
        List<String> keys =
                IntStream.range(0, 1_100)
                        .mapToObj(i -> "m%04d".formatted(i) + "x".repeat(2_000))
                        .toList();
        Tap widenedAreDropped =
                (request, onward) -> {
                    if (!(request instanceof Validate validate)) {
                        return onward.apply(request);
                    }
                    List<KeyRange> points =
                            validate.spans().stream()
                                    .filter(span -> span.start().successor().equals(span.end()))
                                    .toList();
                    return points.isEmpty()
                            ? VALID
                            : onward.apply(Tap.with(request, "spans", points));
                };
        assertNeeded(
                widenedAreDropped,
                (world, breach) -> {
                    Session reader =
                            tapped(world, breach)
                                    .begin(
                                            SERIALIZABLE,
                                            transaction -> {
                                                transaction
                                                        .statement()
                                                        .get(
                                                                keys.stream()
                                                                        .map(ProtocolWorld::key)
                                                                        .toList());
                                                transaction.statement().put(key("a0"), key("1"));
                                            });
                    return world.observer
                                    .begin(SERIALIZABLE, readAndWrite("a0", keys.get(5)))
                                    .commits()
                            && reader.commits();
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
        assertNeeded(
                PUSH_IS_FORGOTTEN, (world, breach) -> skewBeforeCommit(world, Tap.NONE, breach));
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
    void validationResolvesAnAsyncLockAndDoesNotPushIt() {
        Tap commitIsLost =
                (request, onward) ->
                        request instanceof Commit
                                ? new Promise<SendResult>().await()
                                : onward.apply(request);
        assertNeeded(
                PUSH_IS_FORGOTTEN,
                (world, breach) -> {
                    Session reader =
                            tapped(world, breach).begin(SERIALIZABLE, readAndWrite("m0", "a0"));
                    assertThat(
                                    tapped(world, commitIsLost)
                                            .begin(AUTOCOMMIT, write("m0", "t0"))
                                            .commits())
                            .isTrue();
                    return reader.commits();
                });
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
                                                            transaction
                                                                    .statement()
                                                                    .put(key("m0"), key("1"))));
                    return world.observer.begin(options, readAndWrite("m0", "a0")).commits()
                            && other.commits();
                });
    }

    @Test
    void aWriteThatIsRolledBackCoversNoRead() {
        assertNeeded(
                NO_VALIDATION,
                (world, breach) -> {
                    Session other =
                            tapped(world, breach)
                                    .begin(
                                            SERIALIZABLE,
                                            transaction -> {
                                                readAndWrite("a0", "m0").accept(transaction);
                                                int savepoint = transaction.savepoint();
                                                transaction.statement().put(key("a0"), key("1"));
                                                transaction.rollbackTo(savepoint);
                                            });
                    return world.observer.begin(SERIALIZABLE, readAndWrite("m0", "a0")).commits()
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
                    collectAll(world);
                    Session stale =
                            tapped(world, breach).begin(SERIALIZABLE, readAndWrite("m0", "a0"));
                    safePoint[0] = deleteAndCollect(world, "m0");
                    return stale.commits();
                });
    }

    @Test
    void aPrewriteChecksTheSafePoint() {
        Timestamp[] safePoint = {Timestamp.ZERO};
        assertNeeded(
                Tap.setting(Prewrite.class, "start", _ -> safePoint[0]),
                (world, breach) -> {
                    collectAll(world);
                    Session stale =
                            tapped(world, breach).begin(SERIALIZABLE, readAndWrite("m0", "m0"));
                    safePoint[0] = deleteAndCollect(world, "m0");
                    return stale.commits();
                });
    }

    @Test
    void aLockRequestChecksTheSafePoint() {
        Timestamp[] safePoint = {Timestamp.ZERO};
        assertNeeded(
                Tap.setting(PessimisticLock.class, "start", _ -> safePoint[0]),
                (world, breach) -> {
                    collectAll(world);
                    Session stale =
                            tapped(world, breach)
                                    .begin(
                                            SNAPSHOT,
                                            transaction -> transaction.statement().get(key("m0")));
                    safePoint[0] = deleteAndCollect(world, "m0");
                    String outcome = stale.run(lock("m0", RowLock.UPDATE));
                    assertThat(outcome).isIn("ok", "40001");
                    return outcome.equals("ok");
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
                                                transaction
                                                        .statement()
                                                        .lock(
                                                                List.of(key("a0")),
                                                                RowLock.SHARE,
                                                                WaitPolicy.WAIT);
                                                transaction.statement().put(key("m0"), key("1"));
                                            });
                    world.stores.losePower(world.stores.leaderOf(key("a0")));
                    world.observer.put("a0", "2");
                    now[0] = world.stores.oracle().next();
                    return holder.commits();
                });
    }

    @Test
    void aStrongerLockChecksTheLostWeakerOne() {
        TransactionOptions readCommitted =
                new TransactionOptions(
                        Isolation.READ_COMMITTED, LockMode.PESSIMISTIC, false, false, 0);
        assertNeeded(
                Tap.setting(PessimisticLock.class, "upgraded", _ -> null),
                (world, breach) -> {
                    world.awaitLocksInMemory();
                    Session holder =
                            tapped(world, breach).begin(readCommitted, lock("a0", RowLock.SHARE));
                    world.stores.losePower(world.stores.leaderOf(key("a0")));
                    world.observer.put("a0", "2");
                    String outcome =
                            holder.run(lock("a0", RowLock.UPDATE).andThen(write("a0", "m0")));
                    assertThat(outcome).isIn("ok", "40001");
                    return outcome.equals("ok") && holder.commits();
                });
    }

    @Test
    void aLockOfTheNewestVersionChecksTheLostOne() {
        TransactionOptions readCommitted =
                new TransactionOptions(
                        Isolation.READ_COMMITTED, LockMode.PESSIMISTIC, false, false, 0);
        assertNeeded(
                Tap.setting(PessimisticLock.class, "upgraded", _ -> null),
                (world, breach) -> {
                    world.observer.put("a0", "1");
                    world.awaitLocksInMemory();
                    Session holder =
                            tapped(world, breach).begin(readCommitted, lock("a0", RowLock.UPDATE));
                    world.stores.losePower(world.stores.leaderOf(key("a0")));
                    world.observer.put("a0", "2");
                    String outcome =
                            holder.run(
                                    each -> each.statement().lockNewest(key("a0"), RowLock.UPDATE));
                    assertThat(outcome).isIn("ok", "40001");
                    return outcome.equals("ok");
                });
    }

    @Test
    void aComputedCommitDoesNotRaiseTheNewestRead() {
        Tap raising =
                (request, onward) -> {
                    SendResult sent = onward.apply(request);
                    if (request instanceof Prewrite prewrite
                            && sent instanceof SendResult.Answered(RegionReply.Prewritten done)) {
                        var _ =
                                onward.apply(
                                        new RegionRequest.Get(
                                                prewrite.header(),
                                                List.of(prewrite.primary()),
                                                1,
                                                done.committedAt(),
                                                List.of(),
                                                List.of()));
                    }
                    return sent;
                };
        assertNeeded(
                raising,
                (world, breach) -> {
                    world.stopClock();
                    Gateway gateway = tapped(world, breach);
                    List<Session> writers =
                            Stream.of("a1", "a2", "a3")
                                    .map(each -> gateway.begin(AUTOCOMMIT, write(each, each)))
                                    .toList();
                    world.observer.read("a0");
                    assertThat(writers).allMatch(Session::commits);
                    return world.observer.read("a1", "a2", "a3").contains("-");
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
                                    SNAPSHOT,
                                    transaction -> transaction.statement().get(key("m0")));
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
    void aYoungerValidatorDoesNotPushAnOlderOne() {
        Tap pushing =
                (request, onward) -> {
                    SendResult sent = onward.apply(request);
                    if (sent
                            instanceof
                            SendResult.Answered(
                                    RegionReply.Validated(KeyError.Locked(LockInfo lock), _))) {
                        LockInfo plain = Tap.with(lock, "protocol", CommitProtocol.TWO_PHASE);
                        return new SendResult.Answered(
                                new RegionReply.Validated(new KeyError.Locked(plain), null));
                    }
                    return sent;
                };
        assertNeeded(
                pushing,
                (world, breach) -> {
                    Gateway gateway = world.gateway();
                    Session older = gateway.begin(SERIALIZABLE, readAndWrite("m0", "a0"));
                    Session younger =
                            tapped(world, breach).begin(SERIALIZABLE, readAndWrite("a0", "m0"));
                    gateway.tap = Tap.before(Commit.class::isInstance, younger::commits);
                    return !older.commits();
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

    /// Leaves no trace of the key, not even of its deletion. Returns the safe point.
    private static Timestamp deleteAndCollect(ProtocolWorld world, String key) {
        assertThat(
                        world.observer
                                .begin(
                                        AUTOCOMMIT,
                                        transaction -> transaction.statement().delete(key(key)))
                                .commits())
                .isTrue();
        Timestamp safePoint = world.stores.oracle().next();
        world.send(key, header -> new RegionRequest.Collect(header, safePoint, true));
        world.sleep(2_000);
        assertThat(world.stores.counted("quorate_region_swept_versions_total")).isPositive();
        // The leader's row cache still has the deletion.
        world.moveLeader(key);
        return safePoint;
    }

    /// Collects all regions up to now, so that they keep no later history of their stores.
    private static void collectAll(ProtocolWorld world) {
        Timestamp safePoint = world.stores.oracle().next();
        for (String region : List.of("", "m", "t")) {
            world.send(region, header -> new RegionRequest.Collect(header, safePoint, true));
        }
    }

    private static Consumer<Transaction> lock(String key, RowLock mode) {
        return transaction ->
                transaction.statement().lock(List.of(key(key)), mode, WaitPolicy.WAIT);
    }

    private static Consumer<Transaction> lockAndRelease(String key) {
        return transaction -> {
            int savepoint = transaction.savepoint();
            transaction.statement().lock(List.of(key(key)), RowLock.UPDATE, WaitPolicy.WAIT);
            transaction.rollbackTo(savepoint);
        };
    }

    private static Consumer<Transaction> countAndInsert(String inserted) {
        return transaction -> {
            assertThat(
                            transaction
                                    .statement()
                                    .scan(
                                            List.of(KeyRange.prefix(key("a"))),
                                            10,
                                            Transaction.SCAN_EACH_BYTES_MAX)
                                    .getFirst())
                    .hasSize(1);
            transaction.statement().put(key(inserted), key("1"));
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
    private static void assertNeeded(Tap breach, BiPredicate<ProtocolWorld, Tap> scenario) {
        Set<Rule> quiet = Set.of(Rule.FOLLOWER_READ_RAISES_NEWEST_READ);
        assertThat(Scenarios.hasAnomaly(quiet, world -> scenario.test(world, Tap.NONE)))
                .as("anomaly with the rule")
                .isFalse();
        assertThat(Scenarios.hasAnomaly(quiet, world -> scenario.test(world, breach)))
                .as("anomaly without it")
                .isTrue();
    }
}
