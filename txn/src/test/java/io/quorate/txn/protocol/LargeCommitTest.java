package io.quorate.txn.protocol;

import static io.quorate.txn.protocol.ProtocolWorld.AUTOCOMMIT;
import static io.quorate.txn.protocol.ProtocolWorld.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.RegionClient.SendResult;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.RegionRequest.Commit;
import io.quorate.region.api.RegionRequest.Prewrite;
import io.quorate.txn.protocol.ProtocolWorld.Gateway;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/// The requests of a transaction of many keys. One of several batches commits in one request where it lies in one region.
class LargeCommitTest {
    private static final int ROWS = 300;

    /// With [#ROWS], three batches.
    private static final int VALUE_BYTES = 4_000;

    @Test
    void takesOneRequestInOneRegion() {
        assertThat(commit(VALUE_BYTES, "b", _ -> Tap.NONE))
                .singleElement()
                .matches(LargeCommitTest::isOnePhase);
    }

    @Test
    void takesTwoPhasesOverTwoRegions() {
        assertThat(commit(VALUE_BYTES, "n", _ -> Tap.NONE)).noneMatch(LargeCommitTest::isOnePhase);
    }

    @Test
    void takesTwoPhasesBeyondTheLimitOfAnEntry() {
        assertThat(commit(6_980, "b", _ -> Tap.NONE)).noneMatch(LargeCommitTest::isOnePhase);
    }

    @Test
    void fallsBackToTwoPhasesAfterASplit() {
        assertThat(
                        commit(
                                VALUE_BYTES,
                                "b",
                                world ->
                                        Tap.before(
                                                LargeCommitTest::isOnePhase,
                                                () -> world.split("a1200"))))
                .anyMatch(LargeCommitTest::isOnePhase)
                .anyMatch(Commit.class::isInstance);
    }

    @Test
    void findsItsCommitAfterALostAnswerAndASplit() {
        List<RegionRequest> sent =
                commit(
                        VALUE_BYTES,
                        "b",
                        world ->
                                (request, onward) -> {
                                    SendResult result = onward.apply(request);
                                    if (isOnePhase(request)
                                            && result instanceof SendResult.Answered) {
                                        world.split("a1200");
                                        return new SendResult.Unknown("the answer is lost");
                                    }
                                    return result;
                                });
        assertThat(sent).anyMatch(request -> request instanceof Prewrite && !isOnePhase(request));
    }

    @Test
    void aBatchedReadAsksForEachKeyOnceAndAnswersInTheGivenOrder() {
        try (ProtocolWorld world = new ProtocolWorld(1)) {
            world.run(() -> {
                Gateway gateway = world.gateway();
                List<ByteSlice> asked = new ArrayList<>();
                gateway.tap =
                        (request, onward) -> {
                            if (request instanceof RegionRequest.Get get) {
                                asked.addAll(get.keys());
                            }
                            return onward.apply(request);
                        };
                List<ByteSlice> keys =
                        List.of(key("t0"), key("a0"), key("t0"), key("b"), key("m0"), key("a0"));
                gateway.begin(
                        ProtocolWorld.SNAPSHOT,
                        transaction ->
                                assertThat(transaction.statement().get(keys).keySet())
                                        .containsExactly(key("t0"), key("a0"), key("m0")));
                assertThat(asked)
                        .containsExactlyInAnyOrder(key("a0"), key("b"), key("m0"), key("t0"));
            });
        }
    }

    private static boolean isOnePhase(RegionRequest request) {
        return request instanceof Prewrite prewrite && prewrite.onePhase();
    }

    /// Commits rows under "a" and one more key, checks that all are there, and returns the requests that it took.
    private static List<RegionRequest> commit(
            int valueBytes, String lastKey, Function<ProtocolWorld, Tap> fault) {
        List<RegionRequest> sent = new ArrayList<>();
        String value = "v".repeat(valueBytes);
        List<ByteSlice> keys = new ArrayList<>();
        for (int row = 0; row < ROWS; row++) {
            keys.add(key("a" + (1_000 + row)));
        }
        keys.add(key(lastKey));
        try (ProtocolWorld world = new ProtocolWorld(1)) {
            world.run(() -> {
                Gateway gateway = world.gateway();
                Tap recording =
                        (request, onward) -> {
                            sent.add(request);
                            return onward.apply(request);
                        };
                gateway.tap = recording.then(fault.apply(world));
                assertThat(
                                gateway.begin(
                                                AUTOCOMMIT,
                                                transaction ->
                                                        keys.forEach(key ->
                                                                transaction
                                                                        .statement()
                                                                        .put(key, key(value))))
                                        .commits())
                        .isTrue();
                world.observer.begin(
                        AUTOCOMMIT,
                        transaction ->
                                assertThat(transaction.statement().get(keys).values())
                                        .hasSize(keys.size())
                                        .containsOnly(key(value)));
            });
        }
        return sent;
    }
}
