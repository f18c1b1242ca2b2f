package io.quorate.txn.protocol;

import static io.quorate.txn.protocol.ProtocolWorld.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.Transaction;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/// A transaction commits after every version that it has read, also if its region chooses the timestamp.
class CommitOrderTest {
    private static final ByteSlice SOURCE = key("a0");
    private static final ByteSlice COPY = key("t0");

    @Test
    void aCommitFollowsTheReadOfANestedStatement() {
        requireOrder(copier -> {
            Runnable resume = copier.nest(Transaction.Nesting.OWN_VIEWS);
            copier.beginStatement();
            assertThat(copier.statement().get(SOURCE)).isEqualTo(key("1"));
            resume.run();
        });
    }

    @Test
    void aCommitFollowsTheReadOfAnEarlierStatement() {
        requireOrder(copier -> {
            copier.beginStatement();
            assertThat(copier.statement().get(SOURCE)).isEqualTo(key("1"));
            copier.beginStatement();
        });
    }

    private static void requireOrder(Consumer<Transaction> readSource) {
        try (ProtocolWorld world = new ProtocolWorld(1)) {
            world.run(() ->
                    world.observer.call(() -> {
                        Transaction copier =
                                world.observer.transactions.begin(ProtocolWorld.AUTOCOMMIT);
                        copier.beginStatement();
                        copier.statement().put(COPY, key("1"));
                        Transaction writer =
                                world.observer.transactions.begin(ProtocolWorld.AUTOCOMMIT);
                        writer.statement().put(SOURCE, key("1"));
                        Timestamp written = writer.commit(Timestamp.MAX);
                        readSource.accept(copier);
                        assertThat(copier.commit(Timestamp.MAX).value())
                                .isGreaterThan(written.value());
                        return true;
                    }));
        }
    }
}
