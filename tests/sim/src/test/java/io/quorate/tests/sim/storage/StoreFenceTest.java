package io.quorate.tests.sim.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network;
import io.quorate.common.env.Network.CallResult;
import io.quorate.common.env.NodeId;
import io.quorate.region.RegionStore;
import io.quorate.region.SplitConfig;
import io.quorate.region.api.CommitProtocol;
import io.quorate.region.api.KeyError;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.LockKind;
import io.quorate.region.api.Mutation;
import io.quorate.region.api.RegionClient.SendResult;
import io.quorate.region.api.RegionHeader;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.RowLock;
import io.quorate.region.internal.CollectionSurvey;
import io.quorate.sim.SimWorld;
import io.quorate.tests.sim.Cluster;
import io.quorate.tso.api.Timestamp;
import io.quorate.tso.api.TimestampOracle;
import io.quorate.tso.rpc.TsoRequest;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A region that its store has reported free of old locks has none, and never gets one.
final class StoreFenceTest {
    private static final ByteSlice KEY = ByteSlice.utf8("key");
    private static final long TIMEOUT_NANOS = 2_000_000_000L;

    private final SimWorld world = new SimWorld(1);
    private final Cluster cluster = new Cluster(world, SplitConfig.STANDARD, _ -> {});

    /// It leads the oracle, and at first the only region.
    private Cluster.Node first;

    private List<NodeId> others;
    private Timestamp start;
    private boolean losesTimestampRequests;

    enum Request {
        PREWRITE,
        ONE_PHASE_COMMIT,
        ROW_LOCK
    }

    @BeforeEach
    void open() {
        cluster.collectNoGarbage();
        cluster.wrapEnvs(env -> lossy(Env.class, env));
        assertThat(world.runUntil(cluster::isOpen, Duration.ofMinutes(1))).isTrue();
        world.runFor(Duration.ofSeconds(3));
        first = cluster.node(cluster.node(Cluster.NODES.getFirst()).tso().leader());
        others = Cluster.NODES.stream().filter(node -> !node.equals(first.id())).toList();
        lead(first.id());
        // A new leader logs its row locks for a while.
        world.runFor(Duration.ofSeconds(4));
        start = world.call(first.env(), first.tso().oracle()::next);
    }

    @AfterEach
    void close() {
        assertThat(world.halts()).isEmpty();
        world.close();
    }

    @ParameterizedTest
    @EnumSource
    void aLeaderThatMissedTheRoundRefusesAnOldTransaction(Request request) {
        losesTimestampRequests = true;
        assertThat(fence()).containsExactly(KeyRange.ALL);
        assertThat(errorOf(send(request))).isInstanceOf(KeyError.TooOld.class);

        NodeId next = others.getFirst();
        lead(next);

        assertThat(cluster.node(next).tso().oracle().knownSafePoint()).isLessThan(start);
        assertThat(send(request)).isNotInstanceOf(SendResult.Answered.class);
        losesTimestampRequests = false;
        world.runFor(Duration.ofSeconds(5));
        assertThat(errorOf(send(request))).isInstanceOf(KeyError.TooOld.class);
    }

    @Test
    void theSafePointOutlastsALossOfPower() {
        assertThat(fence()).containsExactly(KeyRange.ALL);
        // Long enough for the oracle to save its state.
        world.runFor(Duration.ofMinutes(2));

        Cluster.NODES.forEach(cluster::losePowerAndRestart);
        assertThat(world.runUntil(cluster::isOpen, Duration.ofMinutes(1))).isTrue();
        world.runFor(Duration.ofSeconds(5));
        first = cluster.node(first.id());

        assertThat(errorOf(send(Request.PREWRITE))).isInstanceOf(KeyError.TooOld.class);
    }

    @ParameterizedTest
    @EnumSource(names = {"PREWRITE", "ROW_LOCK"})
    void aRegionWithAnOldLockIsNotReported(Request request) {
        assertThat(errorOf(send(request))).isNull();

        assertThat(fence()).isEmpty();
    }

    @Test
    void aRegionWhoseLockIsOnItsWayThroughTheLogIsNotReported() {
        Timestamp safePoint = world.call(first.env(), first.tso().oracle()::next);
        world.network().partition(List.of(first.id()), others);
        first.env().tasks().start("prewrite", () -> sendNow(requestOf(Request.PREWRITE)));
        world.runFor(Duration.ofMillis(5));

        assertThat(first.raft().group(RegionStore.FIRST_REGION.group()).isReadable()).isTrue();
        assertThat(survey(safePoint)).isEmpty();
    }

    @Test
    void aLeaderWithoutItsLeaseReportsNothing() {
        world.network().partition(List.of(first.id()), others);
        world.runUntil(
                () -> !first.raft().group(RegionStore.FIRST_REGION.group()).isReadable(),
                Duration.ofSeconds(10));

        assertThat(survey(start)).isEmpty();
    }

    /// Stores a new safe point, tells only the first node, and returns its lock-free keys.
    private List<KeyRange> fence() {
        Timestamp safePoint = world.call(first.env(), first.tso().oracle()::next);
        TimestampOracle.Marks marks = new TimestampOracle.Marks(safePoint, Timestamp.ZERO);
        world.run(first.env(), () -> first.tso().oracle().raiseMarks(marks));
        return survey(safePoint);
    }

    private List<KeyRange> survey(Timestamp safePoint) {
        TimestampOracle.Marks marks = new TimestampOracle.Marks(safePoint, Timestamp.ZERO);
        CallResult<CollectionSurvey> result =
                world.call(
                        first.env(),
                        () ->
                                first.env()
                                        .network()
                                        .call(
                                                first.id(),
                                                CollectionSurvey.SERVICE,
                                                marks,
                                                TIMEOUT_NANOS));
        return switch (result) {
            case CallResult.Answered<CollectionSurvey>(CollectionSurvey survey) ->
                    survey.lockFree();
            default -> throw new AssertionError(result);
        };
    }

    private void lead(NodeId node) {
        world.call(
                first.env(),
                () -> sendNow(header -> new RegionRequest.TransferLeader(header, node)));
        world.runFor(Duration.ofSeconds(1));
        assertThat(first.raft().group(RegionStore.FIRST_REGION.group()).status().leader())
                .isEqualTo(node);
    }

    private Function<RegionHeader, RegionRequest> requestOf(Request request) {
        List<Mutation> put = List.of(new Mutation(LockKind.PUT, KEY, KEY, false, false, start));
        return header ->
                request == Request.ROW_LOCK
                        ? new RegionRequest.PessimisticLock(
                                header,
                                List.of(KEY),
                                KEY,
                                start,
                                start,
                                20_000,
                                0,
                                false,
                                false,
                                false,
                                RowLock.UPDATE,
                                null)
                        : new RegionRequest.Prewrite(
                                header,
                                put,
                                KEY,
                                start,
                                Timestamp.ZERO,
                                3_000,
                                request == Request.ONE_PHASE_COMMIT,
                                Timestamp.MAX,
                                CommitProtocol.TWO_PHASE,
                                List.of(),
                                0);
    }

    private SendResult send(Request request) {
        return world.call(first.env(), () -> sendNow(requestOf(request)));
    }

    private SendResult sendNow(Function<RegionHeader, RegionRequest> request) {
        return first.router().send(KEY, TIMEOUT_NANOS, request);
    }

    /// Wraps an environment or its network, so that requests for timestamps can be lost.
    private <T> T lossy(Class<T> type, T target) {
        InvocationHandler handler =
                (_, method, arguments) -> {
                    if (losesTimestampRequests
                            && method.getName().equals("call")
                            && arguments[2] instanceof TsoRequest.GetTimestamps) {
                        return new CallResult.NotSent<>("the request is lost");
                    }
                    try {
                        Object result = method.invoke(target, arguments);
                        return result instanceof Network network
                                ? lossy(Network.class, network)
                                : result;
                    } catch (InvocationTargetException thrown) {
                        throw thrown.getCause();
                    }
                };
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private static @Nullable KeyError errorOf(SendResult sent) {
        assertThat(sent).isInstanceOf(SendResult.Answered.class);
        return ((SendResult.Answered) sent).answer().error();
    }
}
