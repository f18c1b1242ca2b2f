package io.quorate.region;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.NodeId;
import io.quorate.region.api.KeyError;
import io.quorate.region.api.Mutation;
import io.quorate.region.api.RegionHeader;
import io.quorate.region.api.RegionId;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.RowLock;
import io.quorate.testing.DefaultTier;
import io.quorate.tso.api.Timestamp;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// A row lock that is under way survives a split, a merge and a leader transfer.
@DefaultTier
class LocksInReshapeTest extends ReshapedStores {
    /// The lock of a key with this suffix goes through the log, and is granted before it is applied.
    private static final String LONG = "-".repeat(1_100);

    @Test
    void aSplitKeepsALockThatIsNotInMemoryYet() {
        start();
        lockAheadOfTheLog("x");

        split("m", SOURCE);

        assertLocked("x");
    }

    @Test
    void aTransferKeepsALockThatIsNotInMemoryYet() {
        start();
        lockAheadOfTheLog("x");

        send(key("x"), header -> new RegionRequest.TransferLeader(header, TWO));
        await(() -> TWO.equals(cluster.leaderOf(key("x"))));

        assertLocked("x");
    }

    @Test
    void theTargetOfAMergeGrantsNoLockWhoseEntryIsVoid() {
        twoRegions();
        leadFromOneOverSlowLinks("a");
        awaitFrozen(List.of(ONE));

        lockUntil("a", () -> regionsOn(ONE).size() == 1).forEach(this::assertLocked);
    }

    @Test
    void aBoundaryThatBecomesManualVoidsNoGrantedLock() {
        start();
        List<Mutation> load =
                IntStream.range(0, 20)
                        .mapToObj(i -> put("k%03d".formatted(i), "x".repeat(400)))
                        .toList();
        cluster.world().run(env(), () -> cluster.node(ONE).router().prepareCommit(load, 8_000));
        await(() -> regionsOn(ONE).size() > 1);
        leadFromOneOverSlowLinks("x");
        ByteSlice boundary = regionsOn(ONE).getLast().range().start();
        long version = regionsOn(ONE).getLast().epoch().version();

        Runnable splitAt =
                () ->
                        answer(
                                boundary,
                                header ->
                                        new RegionRequest.Split(
                                                header,
                                                List.of(boundary),
                                                List.of(new RegionId(101))));
        env().tasks().start("split-at", splitAt);

        lockUntil("x", () -> regionsOn(ONE).getLast().epoch().version() > version)
                .forEach(this::assertLocked);
    }

    private void leadFromOneOverSlowLinks(String key) {
        cluster.awaitLeader(key(key));
        if (!ONE.equals(cluster.leaderOf(key(key)))) {
            send(key(key), header -> new RegionRequest.TransferLeader(header, ONE));
            await(() -> ONE.equals(cluster.leaderOf(key(key))));
        }
        for (NodeId other : List.of(TWO, THREE)) {
            cluster.world().network().delay(ONE, other, Duration.ofMillis(10));
        }
        cluster.world().runFor(Duration.ofMillis(100));
    }

    /// Locks a key together with a long one, so that the leader's memory gets the lock only when the entry is applied.
    private void lockAheadOfTheLog(String key) {
        leadFromOneOverSlowLinks(key);
        Timestamp start = cluster.oracle().next();
        List<ByteSlice> keys = List.of(key(key), key(key + LONG));
        assertThat(send(key(key), header -> lockAll(header, keys, start)).error()).isNull();
    }

    private static RegionRequest lockAll(
            RegionHeader header, List<ByteSlice> keys, Timestamp start) {
        return new RegionRequest.PessimisticLock(
                header,
                keys,
                keys.getFirst(),
                start,
                start,
                20_000,
                0,
                false,
                false,
                false,
                RowLock.UPDATE,
                null);
    }

    /// Locks a new long key every five milliseconds, and returns those keys.
    private List<String> lockUntil(String prefix, BooleanSupplier isDone) {
        List<String> keys = new ArrayList<>();
        while (!isDone.getAsBoolean()) {
            assertThat(keys).hasSizeLessThan(100);
            String key = prefix + keys.size() + LONG;
            Timestamp start = cluster.oracle().next();
            assertThat(send(key(key), header -> lock(header, key, start)).error()).isNull();
            keys.add(key);
            cluster.world().runFor(Duration.ofMillis(5));
        }
        assertThat(keys).isNotEmpty();
        return keys;
    }

    private void assertLocked(String key) {
        Timestamp start = cluster.oracle().next();
        assertThat(send(key(key), header -> lock(header, key, start)).error())
                .as(key.replace(LONG, ""))
                .isInstanceOf(KeyError.Locked.class);
    }
}
