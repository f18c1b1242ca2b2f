package io.quorate.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.MachineEnv;
import io.quorate.common.env.Network.CallResult;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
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
        TcpNetwork network =
                new TcpNetwork(
                        node,
                        cluster,
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        others);
        Env env =
                MachineEnv.of(
                        node,
                        directory.resolve(node.toString()),
                        network,
                        (halted, reason, cause) -> {
                            throw new AssertionError(halted + ": " + reason, cause);
                        });
        network.attach(env);
        networks.add(network);
        envs.add(env);
        return network;
    }
}
