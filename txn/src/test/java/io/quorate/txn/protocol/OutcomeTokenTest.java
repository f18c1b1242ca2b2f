package io.quorate.txn.protocol;

import static io.quorate.txn.protocol.ProtocolWorld.AUTOCOMMIT;
import static io.quorate.txn.protocol.ProtocolWorld.SERIALIZABLE;
import static io.quorate.txn.protocol.ProtocolWorld.key;
import static io.quorate.txn.protocol.Scenarios.readAndWrite;
import static io.quorate.txn.protocol.Scenarios.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.TransactionManager.Outcome;
import io.quorate.txn.protocol.ProtocolWorld.Session;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

/// Asking for an outcome may leave a rollback record, so a token that no transaction gave must do no damage.
class OutcomeTokenTest {
    @Test
    void aTokenWithACommitTimestampLeavesThatVersionAlone() {
        try (ProtocolWorld world = new ProtocolWorld(1)) {
            world.run(() -> {
                Timestamp drawn =
                        (Timestamp)
                                world.observer
                                        .begin(SERIALIZABLE, readAndWrite("m0", "a0"))
                                        .commit();
                Timestamp computed =
                        (Timestamp) world.observer.begin(AUTOCOMMIT, write("t0", "t1")).commit();
                Object ofDrawn = outcome(world, drawn.value(), "a0");
                Object ofComputed = outcome(world, computed.value(), "t0");
                assertThat(world.observer.read("a0", "t0")).containsExactly("1", "1");
                assertThat(ofDrawn).isEqualTo(Outcome.ABORTED);
                assertThat(Session.text(ofComputed)).isEqualTo("22023");
            });
        }
    }

    @Test
    void aTokenWithATimestampThatTheOracleHasNotGivenIsRefused() {
        try (ProtocolWorld world = new ProtocolWorld(1)) {
            world.run(() -> {
                long future = world.stores.oracle().next().value() + Timestamp.of(1_000, 0).value();
                for (long start : new long[] {future, Timestamp.MAX.value(), 0, -2}) {
                    assertThat(Session.text(outcome(world, start, "a0")))
                            .as("start %s", start)
                            .isEqualTo("22023");
                }
            });
        }
    }

    /// The outcome, or the error.
    private static Object outcome(ProtocolWorld world, long start, String primary) {
        String token = HexFormat.of().toHexDigits(start) + key(primary);
        return world.observer
                .start(() -> world.observer.transactions.outcome(token, _ -> false))
                .await();
    }
}
