package io.quorate.txn.protocol;

import static io.quorate.txn.protocol.ProtocolWorld.SERIALIZABLE;
import static io.quorate.txn.protocol.Scenarios.readAndWrite;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.Promise;
import io.quorate.region.api.RegionClient.SendResult;
import io.quorate.region.api.RegionRequest;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.protocol.ProtocolWorld.Gateway;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A SERIALIZABLE commit whose validation takes longer than readers wait before they push it.
class SlowValidationTest {
    private static final long VALIDATION_MILLIS = 300;

    private int validations;

    @Test
    void aPollingReaderCostsItOneMoreValidation() {
        try (ProtocolWorld world = new ProtocolWorld(1)) {
            Gateway gateway = slowGateway(world);
            world.run(() -> {
                Promise<Object> commit =
                        gateway.begin(SERIALIZABLE, readAndWrite("m0", "a0")).startCommit();
                List<String> seen = new ArrayList<>();
                while (!commit.isDone()) {
                    seen.addAll(world.observer.read("a0"));
                }
                assertThat(commit.peek()).isInstanceOf(Timestamp.class);
                assertThat(validations).isEqualTo(2);
                assertThat(seen).isSorted().startsWith("0");
                assertThat(world.observer.read("a0")).containsExactly("1");
            });
        }
    }

    @Test
    void readersGoOnIfItsCoordinatorDiesInTheSecondValidation() {
        try (ProtocolWorld world = new ProtocolWorld(1)) {
            Gateway gateway = slowGateway(world);
            world.run(() -> {
                gateway.begin(SERIALIZABLE, readAndWrite("m0", "a0")).startCommit();
                world.sleep(100);
                assertThat(world.observer.read("a0")).containsExactly("0");
                world.sleep(VALIDATION_MILLIS);
                assertThat(validations).isEqualTo(2);
                gateway.tap = (_, _) -> new Promise<SendResult>().await();
                assertThat(world.observer.read("a0")).containsExactly("0");
            });
        }
    }

    private Gateway slowGateway(ProtocolWorld world) {
        Gateway gateway = world.gateway();
        gateway.tap =
                (request, onward) -> {
                    if (request instanceof RegionRequest.Validate) {
                        validations++;
                        gateway.env.tasks().sleepNanos(VALIDATION_MILLIS * ProtocolWorld.MILLI);
                    }
                    return onward.apply(request);
                };
        return gateway;
    }
}
