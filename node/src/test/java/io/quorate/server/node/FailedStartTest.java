package io.quorate.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.common.env.MachineEnv;
import io.quorate.common.env.Network;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Turns;
import io.quorate.server.net.LocalHub;
import io.quorate.testing.DefaultTier;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A node whose start fails releases its directory, so that the same process can open it again.
@DefaultTier
class FailedStartTest {
    private static final NodeId ID = new NodeId(1);

    private final Turns turns = Turns.withScheduler();
    private final List<String> halts = new CopyOnWriteArrayList<>();

    /// Every layer registers services as it starts. A start is broken off at every eighth of them.
    @Test
    void aNodeStartsAgainAfterAFailureInAnyLayer(@TempDir Path data) {
        List<String> services = new CopyOnWriteArrayList<>();
        open(data, services::add).close();
        assertThat(services).hasSizeGreaterThan(20);

        for (int i = services.size() - 1; i >= 0; i -= 8) {
            String broken = services.get(i);
            RuntimeException failure = new IllegalStateException(broken);
            Consumer<String> fault =
                    service -> {
                        if (service.equals(broken)) {
                            throw failure;
                        }
                    };
            assertThatThrownBy(() -> open(data, fault))
                    .isSameAs(failure)
                    .hasNoSuppressedExceptions();
        }

        try (QuorateNode node = open(data, _ -> {})) {
            node.prepareLogins();
        }
        assertThat(halts).isEmpty();
    }

    private QuorateNode open(Path data, Consumer<String> beforeServe) {
        Network network = new Observed(new LocalHub().join(ID), beforeServe);
        MachineEnv env =
                MachineEnv.of(
                        ID,
                        data,
                        network,
                        turns,
                        (_, reason, cause) -> halts.add(reason + ": " + cause));
        return new QuorateNode(env, 1, List.of(ID), NodeFaults.NONE, SharedHeap.of(1));
    }

    private record Observed(Network inner, Consumer<String> beforeServe) implements Network {
        @Override
        public <Q, R> void serve(Service<Q, R> service, Handler<Q, R> handler) {
            beforeServe.accept(service.name());
            inner.serve(service, handler);
        }

        @Override
        public <M> void listen(Topic<M> topic, Receiver<M> receiver) {
            inner.listen(topic, receiver);
        }

        @Override
        public <Q, R> CallResult<R> call(
                NodeId to, Service<Q, R> service, Q request, long timeoutNanos) {
            return inner.call(to, service, request, timeoutNanos);
        }

        @Override
        public <M> void send(NodeId to, Topic<M> topic, M message) {
            inner.send(to, topic, message);
        }
    }
}
