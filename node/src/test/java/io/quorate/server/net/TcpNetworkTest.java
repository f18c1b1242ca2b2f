package io.quorate.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.MachineEnv;
import io.quorate.common.env.Network;
import io.quorate.common.env.Network.CallResult;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Priority;
import io.quorate.common.env.Promise;
import io.quorate.common.env.Tasks;
import io.quorate.common.env.Trace;
import io.quorate.common.env.Turns;
import io.quorate.common.trace.SpanBuffer;
import io.quorate.common.trace.TraceLevel;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Two nodes on loopback.
final class TcpNetworkTest {
    private static final long CLUSTER = 7;
    private static final NodeId CALLER = new NodeId(1);
    private static final NodeId CALLED = new NodeId(2);
    private static final long PATIENCE_NANOS = 20_000_000_000L;

    private final List<TcpNetwork> networks = new ArrayList<>();
    private final List<Env> envs = new ArrayList<>();

    private Dialer.Resolver resolver = InetAddress::getByName;
    private Duration heartbeat = Heartbeat.INTERVAL;

    @TempDir private Path directory;

    @AfterEach
    void close() {
        networks.forEach(TcpNetwork::close);
    }

    @Test
    void whatIsAskedIsAnsweredUntilTheNetworkIsClosed() {
        TcpNetwork called = open(CALLED, CLUSTER, Map.of());
        TcpNetwork caller = open(CALLER, CLUSTER, Map.of(CALLED, at(called)));
        called.serve(Echo.SERVICE, (from, request) -> request + from.value());
        assertThat(call(caller)).isEqualTo(new CallResult.Answered<>(8L));
        caller.close();
        assertThat(call(caller)).isInstanceOf(CallResult.NotSent.class);
    }

    @Test
    void aHandlerRunsAtItsCallersPriority() throws IOException {
        TcpNetwork called = open(CALLED, CLUSTER, Map.of());
        TcpNetwork caller = open(CALLER, CLUSTER, Map.of(CALLED, at(called)));
        List<Priority> seen = new CopyOnWriteArrayList<>();
        called.serve(
                Echo.SERVICE,
                (_, request) -> {
                    seen.add(Priority.current());
                    return request;
                });

        for (Priority priority : Priority.values()) {
            priority.run(() -> call(caller));
        }

        assertThat(seen).containsExactly(Priority.SYSTEM, Priority.FOREGROUND, Priority.BULK);
    }

    @Test
    void aStalledBulkConnectionDelaysNoOtherCall() throws IOException {
        try (ServerSocket peer = new ServerSocket(0, 3, InetAddress.getLoopbackAddress())) {
            peer.setSoTimeout(20_000);
            TcpNetwork caller =
                    open(
                            CALLER,
                            CLUSTER,
                            Map.of(CALLED, (InetSocketAddress) peer.getLocalSocketAddress()));
            var blobs = new Network.Service<>("blobs", Codecs.of(ByteSlice.class), Echo.LONGS);
            Tasks tasks = envs.getFirst().tasks();
            Priority.BULK.start(
                    tasks,
                    "bulk",
                    () ->
                            caller.call(
                                    CALLED,
                                    blobs,
                                    ByteSlice.wrap(new byte[16 << 20]),
                                    PATIENCE_NANOS));
            try (Socket stalled = peer.accept()) {
                assertThat(((Frame.Hello) read(stalled)).priority()).isEqualTo(Priority.BULK);
                for (Priority priority : List.of(Priority.SYSTEM, Priority.FOREGROUND)) {
                    priority.start(tasks, "small", () -> call(caller));
                    try (Socket socket = peer.accept()) {
                        assertThat(((Frame.Hello) read(socket)).priority()).isEqualTo(priority);
                        assertThat(read(socket)).isInstanceOf(Frame.Call.class);
                    }
                }
            }
        }
    }

    @Test
    void callsGoBothWaysOverTheSharedConnection() {
        TcpNetwork higher = open(CALLED, CLUSTER, Map.of());
        TcpNetwork lower = open(CALLER, CLUSTER, Map.of(CALLED, at(higher)));
        higher.setPeers(Map.of(CALLER, at(lower)));
        higher.serve(Echo.SERVICE, (from, request) -> request + from.value());
        lower.serve(Echo.SERVICE, (from, request) -> request + from.value());
        for (int round = 0; round < 3; round++) {
            assertThat(call(lower)).isEqualTo(new CallResult.Answered<>(8L));
            assertThat(higher.call(CALLER, Echo.SERVICE, 7L, PATIENCE_NANOS))
                    .isEqualTo(new CallResult.Answered<>(9L));
        }

        Promise<Long> late = new Promise<>();
        // This closes only the connection that the lower node has opened.
        lower.serve(
                Echo.SERVICE,
                (_, request) -> {
                    lower.setPeers(Map.of());
                    return late.await();
                });
        assertThat(higher.call(CALLER, Echo.SERVICE, 7L, PATIENCE_NANOS))
                .isEqualTo(new CallResult.NoAnswer<>("connection to n1 broke"));
        late.complete(0L);

        lower.serve(Echo.SERVICE, (_, request) -> request);
        assertThat(higher.call(CALLER, Echo.SERVICE, 7L, PATIENCE_NANOS))
                .isEqualTo(new CallResult.Answered<>(7L));
    }

    @Test
    void afterALargeReplyEachNodeUsesItsOwnConnection() {
        TcpNetwork higher = open(CALLED, CLUSTER, Map.of());
        TcpNetwork lower = open(CALLER, CLUSTER, Map.of(CALLED, at(higher)));
        higher.setPeers(Map.of(CALLER, at(lower)));
        var blobs = new Network.Service<>("blobs", Echo.LONGS, Codecs.of(ByteSlice.class));
        higher.serve(blobs, (_, _) -> ByteSlice.wrap(new byte[Peer.LARGE_REPLY_BYTES]));
        assertThat(higher.call(CALLER, Echo.SERVICE, 7L, PATIENCE_NANOS).toString())
                .contains("does not serve");
        assertThat(lower.call(CALLED, blobs, 0L, PATIENCE_NANOS))
                .isInstanceOf(CallResult.Answered.class);

        lower.serve(
                Echo.SERVICE,
                (_, request) -> {
                    lower.setPeers(Map.of());
                    return request;
                });

        assertThat(higher.call(CALLER, Echo.SERVICE, 7L, PATIENCE_NANOS))
                .isEqualTo(new CallResult.Answered<>(7L));
    }

    @Test
    void aStaleCopyOfANodeGetsNoneOfItsCalls() {
        TcpNetwork higher = open(CALLED, CLUSTER, Map.of());
        TcpNetwork lower = open(CALLER, CLUSTER, Map.of(CALLED, at(higher)));
        TcpNetwork copy = open(CALLER, CLUSTER, Map.of(CALLED, at(higher)));
        higher.setPeers(Map.of(CALLER, at(lower)));
        higher.serve(Echo.SERVICE, (_, request) -> request);
        lower.serve(Echo.SERVICE, (_, request) -> request);
        for (TcpNetwork caller : List.of(lower, copy, copy)) {
            assertThat(call(caller)).isEqualTo(new CallResult.Answered<>(7L));
            assertThat(higher.call(CALLER, Echo.SERVICE, 7L, PATIENCE_NANOS))
                    .isEqualTo(new CallResult.Answered<>(7L));
        }
    }

    private static Frame read(Socket socket) throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        return Frame.read(ByteSlice.wrap(in.readNBytes(in.readInt())));
    }

    @Test
    void aNodeOfAnotherClusterIsNotAnswered() {
        TcpNetwork called = open(CALLED, CLUSTER, Map.of());
        TcpNetwork caller = open(CALLER, CLUSTER + 1, Map.of(CALLED, at(called)));
        called.serve(Echo.SERVICE, (_, request) -> request);
        assertThat(call(caller)).isInstanceOf(CallResult.NoAnswer.class);
    }

    @Test
    void aNodeThatClosesItsNetworkLeavesNobodyWaiting() throws InterruptedException {
        TcpNetwork called = open(CALLED, CLUSTER, Map.of());
        TcpNetwork caller = open(CALLER, CLUSTER, Map.of(CALLED, at(called)));
        CountDownLatch asked = new CountDownLatch(1);
        CountDownLatch tested = new CountDownLatch(1);
        called.serve(
                Echo.SERVICE,
                (_, request) -> {
                    asked.countDown();
                    awaitQuietly(tested);
                    return request;
                });
        CompletableFuture<CallResult<Long>> result =
                CompletableFuture.supplyAsync(() -> call(caller));
        asked.await();
        called.close();
        assertThat(result.join()).isEqualTo(new CallResult.NoAnswer<>("connection to n2 broke"));
        tested.countDown();
    }

    @Test
    void aCancelEndsTheCallAndItsHandler() {
        TcpNetwork called = open(CALLED, CLUSTER, Map.of());
        TcpNetwork caller = open(CALLER, CLUSTER, Map.of(CALLED, at(called)));
        Env env = envs.getFirst();
        Cancellation cancellation = new Cancellation();
        Promise<Boolean> handlerWasCancelled = new Promise<>();
        Promise<Boolean> tested = new Promise<>();
        called.serve(
                Echo.SERVICE,
                (_, request) -> {
                    cancellation.cancel("enough");
                    Cancellation.sleep(env, PATIENCE_NANOS);
                    handlerWasCancelled.complete(Cancellation.isWanted());
                    tested.await();
                    return request;
                });

        assertThat(cancellation.call(env, () -> call(caller)))
                .isInstanceOf(CallResult.NoAnswer.class);
        assertThat(handlerWasCancelled.await()).isTrue();
        tested.complete(true);
    }

    @Test
    void anOversizedOrUnreadablePayloadFailsAlone() {
        TcpNetwork called = open(CALLED, CLUSTER, Map.of());
        TcpNetwork caller = open(CALLER, CLUSTER, Map.of(CALLED, at(called)));
        Codec<Integer> zeros =
                new Codec<>() {
                    @Override
                    public void write(Integer length, ByteWriter out) {
                        out.putBytes(ByteSlice.wrap(new byte[length]));
                    }

                    @Override
                    public Integer read(ByteReader in) {
                        return in.getBytes().length();
                    }
                };
        var blobs = new Network.Service<>("blobs", zeros, zeros);
        called.serve(blobs, (_, length) -> length << 20);
        called.listen(new Network.Topic<>("topic", Echo.LONGS), (_, _) -> {});
        Promise<Boolean> asked = new Promise<>();
        Promise<Long> answer = new Promise<>();
        called.serve(
                Echo.SERVICE,
                (_, _) -> {
                    asked.complete(true);
                    return answer.await();
                });
        var bystander = CompletableFuture.supplyAsync(() -> call(caller));
        asked.await();

        assertThat(caller.call(CALLED, blobs, 64, PATIENCE_NANOS))
                .isEqualTo(new CallResult.NoAnswer<>(Network.OVERSIZED))
                .matches(CallResult::isOversized);
        assertThat(caller.call(CALLED, blobs, 64 << 20, PATIENCE_NANOS))
                .isEqualTo(new CallResult.NotSent<>(Network.OVERSIZED))
                .matches(CallResult::isOversized);
        caller.send(CALLED, new Network.Topic<>("topic", zeros), 64 << 20);
        caller.send(CALLED, new Network.Topic<>("topic", zeros), 0);
        assertThat(
                        caller.call(
                                CALLED,
                                new Network.Service<>("blobs", zeros, Echo.LONGS),
                                0,
                                PATIENCE_NANOS))
                .isInstanceOf(CallResult.NoAnswer.class);

        answer.complete(9L);
        assertThat(bystander.join()).isEqualTo(new CallResult.Answered<>(9L));
    }

    @Test
    void aNameIsResolvedForEveryConnectionAttempt() {
        TcpNetwork called = open(CALLED, CLUSTER, Map.of());
        called.serve(Echo.SERVICE, (_, request) -> request);
        AtomicBoolean registered = new AtomicBoolean();
        resolver =
                host -> {
                    if (!registered.get()) {
                        throw new UnknownHostException(host);
                    }
                    return InetAddress.getLoopbackAddress();
                };
        TcpNetwork caller =
                open(
                        CALLER,
                        CLUSTER,
                        Map.of(CALLED, InetSocketAddress.createUnresolved("two", called.port())));
        assertThat(call(caller).toString()).contains("unknown host two");
        registered.set(true);
        assertThat(call(caller)).isEqualTo(new CallResult.Answered<>(7L));
        called.close();
        registered.set(false);
        assertThat(call(caller)).isNotInstanceOf(CallResult.Answered.class);
        assertThat(call(caller).toString()).contains("unknown host two");
    }

    @Test
    void aNodeThatTookOverAnAddressDoesNotAnswerForItsFormerOwner() {
        TcpNetwork other = open(new NodeId(3), CLUSTER, Map.of());
        other.serve(Echo.SERVICE, (_, request) -> request);
        assertThat(call(open(CALLER, CLUSTER, Map.of(CALLED, at(other)))))
                .isInstanceOf(CallResult.NoAnswer.class);
    }

    @Test
    void aSilentConnectionIsClosedAtBothEndsAndReplaced() throws IOException {
        heartbeat = Duration.ofMillis(10);
        try (ServerSocket silent = new ServerSocket(0, 2, InetAddress.getLoopbackAddress())) {
            silent.setSoTimeout(20_000);
            TcpNetwork caller =
                    open(
                            CALLER,
                            CLUSTER,
                            Map.of(CALLED, (InetSocketAddress) silent.getLocalSocketAddress()));
            for (int connection = 0; connection < 2; connection++) {
                assertThat(call(caller).toString())
                        .containsPattern("connection to n2 (broke|closed)");
                silent.accept().close();
            }
            try (Socket mute = new Socket(InetAddress.getLoopbackAddress(), caller.port())) {
                mute.setSoTimeout(20_000);
                assertThat(mute.getInputStream().readNBytes(1_000)).hasSizeBetween(1, 999);
            }
        }
    }

    @Test
    void peersNeedACommonClusterVersion() throws IOException {
        TcpNetwork called = open(CALLED, CLUSTER, Map.of());
        called.serve(Echo.SERVICE, (_, request) -> request);
        int newest = VersionRange.SUPPORTED.newest();

        assertThat(answerTo(called, newest, newest + 1)).isInstanceOf(Frame.Reply.class);
        assertThat(answerTo(called, newest + 1, newest + 2).toString())
                .contains("Refused", "upgrade the older node");
        assertThat(answerTo(called, 2, 4).toString()).contains("Refused", "stop all nodes");
        assertThat(answerTo(called, 1, 1).toString()).contains("Refused", "stop all nodes");
    }

    @Test
    void aReplyCarriesItsHandlersRoundTrips() throws IOException {
        TcpNetwork called = open(CALLED, CLUSTER, Map.of());
        TcpNetwork caller = open(CALLER, CLUSTER, Map.of(CALLED, at(called)));
        called.serve(
                Echo.SERVICE,
                (_, request) -> {
                    Trace.current().addRoundTrips(3);
                    return request;
                });

        Trace waited = new Trace(TraceLevel.ROUND_TRIPS);
        assertThat(waited.call(() -> call(caller))).isEqualTo(new CallResult.Answered<>(7L));
        assertThat(waited.roundTrips()).isEqualTo(3);
    }

    @Test
    void aReplyCarriesAsMuchOfItsHandlersTraceAsTheCallerCollects() throws IOException {
        TcpNetwork called = open(CALLED, CLUSTER, Map.of());
        TcpNetwork caller = open(CALLER, CLUSTER, Map.of(CALLED, at(called)));
        called.serve(
                Echo.SERVICE,
                (_, request) -> {
                    Trace.current().addRoundTrips(1);
                    Trace.current().addKeysRead(Trace.current().recordsSpans() ? 50 : 5);
                    return request;
                });
        Trace trace = new Trace(TraceLevel.BREAKDOWN);

        trace.call(() -> call(caller));
        assertThat(trace.take().keysRead()).isEqualTo(5);
        trace.recordInto(new SpanBuffer());
        trace.call(() -> call(caller));
        assertThat(trace.take().keysRead()).isEqualTo(50);
        assertThat(trace.roundTrips()).isEqualTo(2);

        Trace untimed = new Trace(TraceLevel.ROUND_TRIPS);
        untimed.call(() -> call(caller));
        assertThat(untimed.keysRead()).isZero();
        assertThat(untimed.roundTrips()).isEqualTo(1);
    }

    /// Sends the hello of another release and a call.
    private static Frame answerTo(TcpNetwork called, int oldest, int newest) throws IOException {
        ByteWriter out = new ByteWriter();
        out.putInt(0);
        out.putByte(0);
        out.putInt(Frame.MAGIC);
        out.putByte(newest);
        out.putLong(CLUSTER);
        out.putInt(CALLER.value());
        if (newest > 1) {
            out.putInt(CALLED.value());
            out.putByte(oldest);
        }
        if (newest > 3) {
            out.putByte(0);
            out.putLong(Frame.NO_PROCESS);
            out.putString("a field of a later release");
        }
        out.setInt(0, out.length() - 4);
        Frame call = new Frame.Call(1, Echo.SERVICE.name(), ByteSlice.wrap(new byte[8]));
        out.putRaw(call.head());
        out.putRaw(call.body());
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), called.port())) {
            socket.getOutputStream().write(out.backingArray(), 0, out.length());
            while (true) {
                Frame frame = read(socket);
                if (!(frame instanceof Frame.Reply reply && reply.id() == Frame.NO_CALL)) {
                    return frame;
                }
            }
        }
    }

    private static void awaitQuietly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static CallResult<Long> call(TcpNetwork caller) {
        return caller.call(CALLED, Echo.SERVICE, 7L, PATIENCE_NANOS);
    }

    private static InetSocketAddress at(TcpNetwork network) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), network.port());
    }

    private TcpNetwork open(NodeId node, long cluster, Map<NodeId, InetSocketAddress> others) {
        // One end has a scheduler and the other a thread, so that both kinds of event loop are
        // tested.
        Turns turns = node.value() % 2 == 1 ? Turns.withScheduler() : Turns.ofThisProcess();
        TcpNetwork network =
                new TcpNetwork(
                        node,
                        cluster,
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        others,
                        PeerTls.NONE,
                        turns.scheduler(),
                        resolver,
                        heartbeat);
        Env env =
                MachineEnv.of(
                        node,
                        directory.resolve(node.toString()),
                        network,
                        turns,
                        (halted, reason, cause) -> {
                            throw new AssertionError(halted + ": " + reason, cause);
                        });
        network.attach(env);
        networks.add(network);
        envs.add(env);
        return network;
    }
}
