package io.quorate.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.MachineEnv;
import io.quorate.common.env.Network;
import io.quorate.common.env.Network.CallResult;
import io.quorate.common.env.Network.Topic;
import io.quorate.common.env.NodeId;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

final class LocalHubTest {
    private static final Topic<Long> NEWS = new Topic<>("news", Echo.LONGS);
    private static final NodeId HALTED = new NodeId(1);
    private static final NodeId OTHER = new NodeId(2);

    private final LocalHub hub = new LocalHub();
    private final List<Long> heard = new ArrayList<>();

    @Test
    void nodeThatLeftReachesNobodyAndIsReachedByNobody() {
        Network halted = join(HALTED);
        Network other = join(OTHER);
        assertThat(call(halted, OTHER)).isInstanceOf(CallResult.Answered.class);
        halted.send(OTHER, NEWS, 1L);
        hub.leave(HALTED);
        assertThat(call(halted, OTHER)).isInstanceOf(CallResult.NotSent.class);
        assertThat(call(halted, HALTED)).isInstanceOf(CallResult.NotSent.class);
        assertThat(call(other, HALTED)).isInstanceOf(CallResult.NotSent.class);
        halted.send(OTHER, NEWS, 2L);
        other.send(HALTED, NEWS, 3L);
        assertThat(heard).containsExactly(1L);
    }

    @Test
    void aCancelledHandlerIsNotLoggedAsFailed(@TempDir Path directory) {
        Network network = hub.join(OTHER);
        Env env =
                MachineEnv.of(
                        OTHER,
                        directory,
                        network,
                        (_, reason, cause) -> {
                            throw new AssertionError(reason, cause);
                        });
        Cancellation cancellation = new Cancellation();
        network.serve(
                Echo.SERVICE,
                (_, _) -> {
                    cancellation.cancel("enough");
                    Cancellation.check();
                    throw new IllegalStateException("a bug");
                });
        Logger logger = (Logger) LoggerFactory.getLogger(LocalHub.class);
        ListAppender<ILoggingEvent> logged = new ListAppender<>();
        logged.start();
        logger.addAppender(logged);
        try {
            assertThat(cancellation.call(env, () -> call(network, OTHER)))
                    .isInstanceOf(CallResult.NoAnswer.class);
            assertThat(call(network, OTHER)).isInstanceOf(CallResult.NoAnswer.class);
        } finally {
            logger.detachAppender(logged);
        }
        assertThat(logged.list)
                .extracting(event -> event.getThrowableProxy().getMessage())
                .containsExactly("a bug");
    }

    private static CallResult<Long> call(Network from, NodeId to) {
        return from.call(to, Echo.SERVICE, 7L, 1);
    }

    private Network join(NodeId node) {
        Network network = hub.join(node);
        network.serve(Echo.SERVICE, (_, request) -> request);
        network.listen(NEWS, (_, news) -> heard.add(news));
        return network;
    }
}
