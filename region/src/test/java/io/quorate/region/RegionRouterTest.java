package io.quorate.region;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.region.api.CommitProtocol;
import io.quorate.region.api.KeyError;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.LockInfo;
import io.quorate.region.api.LockKind;
import io.quorate.region.api.RegionCall;
import io.quorate.region.api.RegionClient.SendResult;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.region.api.RegionEpoch;
import io.quorate.region.api.RegionError;
import io.quorate.region.api.RegionHeader;
import io.quorate.region.api.RegionId;
import io.quorate.region.api.RegionLocation;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.RowLock;
import io.quorate.region.api.StaleSnapshot;
import io.quorate.region.codec.CommitNotice;
import io.quorate.region.internal.LargeReplies;
import io.quorate.region.route.LocalRegions;
import io.quorate.sim.SimWorld;
import io.quorate.tso.api.Timestamp;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class RegionRouterTest {
    private static final NodeId NODE = new NodeId(1);
    private static final ByteSlice KEY = ByteSlice.utf8("a");
    private static final Timestamp START = new Timestamp(2);
    private static final LockInfo LOCK =
            new LockInfo(
                    KEY,
                    LockKind.PESSIMISTIC,
                    START,
                    KEY,
                    1,
                    START,
                    START,
                    RowLock.of(LockKind.PESSIMISTIC),
                    CommitProtocol.TWO_PHASE,
                    List.of());
    private static final RegionDescriptor REGION =
            new RegionDescriptor(
                    new RegionId(2), new RegionEpoch(1, 1), KeyRange.ALL, List.of(NODE));
    private static final RegionRequest ONE_PHASE = prewrite(true, CommitProtocol.TWO_PHASE);
    private static final RegionRequest ASYNC = prewrite(false, CommitProtocol.ASYNC);

    /// Those that an earlier try need not meet, because it ran before them or arrives after they are gone.
    static List<KeyError> passingRefusals() {
        return List.of(
                new KeyError.Locked(LOCK),
                new KeyError.PessimisticLockNotFound(KEY),
                new KeyError.AlreadyExists(KEY),
                new KeyError.TooOld(START));
    }

    @ParameterizedTest
    @MethodSource("passingRefusals")
    void aRefusalDoesNotTellWhatBecomesOfAnUnansweredCommit(KeyError refusal) {
        for (RegionRequest commit : List.of(ONE_PHASE, ASYNC)) {
            assertThat(send(commit, refused(refusal))).isInstanceOf(SendResult.Answered.class);
            assertThat(send(commit, new RegionError.Undetermined(), refused(refusal)))
                    .isInstanceOf(SendResult.Unknown.class);
        }
    }

    @ParameterizedTest
    @MethodSource("passingRefusals")
    void aPrewriteThatCommitsNothingIsRefusedWhateverAnEarlierTryDid(KeyError refusal) {
        RegionRequest plain = prewrite(false, CommitProtocol.TWO_PHASE);
        assertThat(send(plain, new RegionError.Undetermined(), refused(refusal)))
                .isInstanceOf(SendResult.Answered.class);
    }

    @Test
    void aLastingRefusalHoldsForAnUnansweredCommitToo() {
        for (KeyError refusal :
                List.of(
                        new KeyError.WriteConflict(KEY, START, START),
                        new KeyError.RolledBack(KEY))) {
            assertThat(send(ONE_PHASE, new RegionError.Undetermined(), refused(refusal)))
                    .isInstanceOf(SendResult.Answered.class);
        }
    }

    @Test
    void readsOfLargeValuesEndInTheOrderOfTheirArrival() {
        try (SimWorld world = new SimWorld(1)) {
            world.machine(NODE).start();
            Env env = world.machine(NODE).env();
            Replying region =
                    new Replying(call -> {
                        if (call.declinesLargeReply()) {
                            return LargeReplies.DECLINED;
                        }
                        env.tasks().sleepNanos(200_000_000L);
                        return new RegionReply.Values(null, List.of(KEY));
                    });
            RegionRouter router = new RegionRouter(env, region, () -> List.of(NODE));
            List<Integer> answered = new ArrayList<>();
            for (int i = 0; i < 30; i++) {
                int reader = i;
                env.tasks()
                        .start(
                                "reader",
                                () -> {
                                    // The last ones wait for longer than this timeout.
                                    if (router.send(KEY, 1_000_000_000L, RegionRouterTest::get)
                                            instanceof SendResult.Answered) {
                                        answered.add(reader);
                                    }
                                });
                world.runFor(Duration.ofMillis(5));
            }
            world.runFor(Duration.ofSeconds(10));
            assertThat(answered).hasSize(30).isSorted();
        }
    }

    /// Two other reads hold the early permits, so each try takes a queued one.
    @ParameterizedTest
    @ValueSource(ints = {1, 8})
    void declinedReadsTimeOutAtARegionThatStaysBusy(int readers) {
        try (SimWorld world = new SimWorld(1)) {
            world.machine(NODE).start();
            Env env = world.machine(NODE).env();
            Promise<RegionReply> never = new Promise<>();
            AtomicInteger calls = new AtomicInteger();
            Replying region =
                    new Replying(call -> {
                        if (calls.incrementAndGet() <= 2) {
                            return never.await();
                        }
                        if (call.declinesLargeReply()) {
                            return LargeReplies.DECLINED;
                        }
                        env.tasks().sleepNanos(200_000_000L);
                        return new RegionError.ServerBusy("it has no majority");
                    });
            RegionRouter router = new RegionRouter(env, region, () -> List.of(NODE));
            List<SendResult> results = new ArrayList<>();
            for (int i = 0; i < 2 + readers; i++) {
                env.tasks()
                        .start(
                                "reader",
                                () ->
                                        results.add(
                                                router.send(
                                                        KEY,
                                                        1_000_000_000L,
                                                        RegionRouterTest::get)));
            }
            world.runFor(Duration.ofSeconds(10));
            assertThat(results)
                    .hasSize(readers)
                    .hasOnlyElementsOfType(SendResult.Unavailable.class);
        }
    }

    private static RegionRequest get(RegionHeader header) {
        return new RegionRequest.Get(header, List.of(KEY), 1 << 20, START, List.of(), List.of());
    }

    private static RegionRequest prewrite(boolean onePhase, CommitProtocol protocol) {
        RegionHeader header = new RegionHeader(REGION.id(), REGION.epoch());
        return new RegionRequest.Prewrite(
                header,
                List.of(),
                KEY,
                START,
                START,
                1,
                onePhase,
                Timestamp.MAX,
                protocol,
                List.of(),
                0);
    }

    private static RegionReply refused(KeyError error) {
        return new RegionReply.Prewritten(error, Timestamp.ZERO, null);
    }

    private static SendResult send(RegionRequest request, RegionReply... replies) {
        try (SimWorld world = new SimWorld(1)) {
            world.machine(NODE).start();
            Env env = world.machine(NODE).env();
            Iterator<RegionReply> each = List.of(replies).iterator();
            RegionRouter router =
                    new RegionRouter(env, new Replying(_ -> each.next()), () -> List.of(NODE));
            return world.call(env, () -> router.send(KEY, 1_000_000_000L, _ -> request));
        }
    }

    /// One region, with a reply for each try.
    private record Replying(Function<RegionCall, RegionReply> replies) implements LocalRegions {
        @Override
        public RegionReply execute(RegionCall call, long timeoutNanos) {
            return replies.apply(call);
        }

        @Override
        public List<RegionReply> executeAll(List<RegionCall> calls, long timeoutNanos) {
            return calls.stream().map(call -> execute(call, timeoutNanos)).toList();
        }

        @Override
        public void receive(CommitNotice notice) {}

        @Override
        public boolean readsSlowly() {
            return false;
        }

        @Override
        public @Nullable RegionReply readHere(
                ByteSlice key, Function<RegionHeader, RegionRequest> request, long timeoutNanos) {
            return null;
        }

        @Override
        public @Nullable StaleSnapshot staleSnapshot() {
            return null;
        }

        @Override
        public List<RegionLocation> locate(KeyRange range) {
            return List.of(new RegionLocation(REGION, NODE));
        }
    }
}
