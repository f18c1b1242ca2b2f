package io.quorate.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.RowLock;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.Transaction;
import io.quorate.txn.model.TxnWorld;
import java.util.List;
import org.junit.jupiter.api.Test;

class LockedRowReadsTest {
    @Test
    void aChangeOfARowThatIsLockedAlreadyReadsItOnce() {
        ByteSlice key = TxnWorld.key("a");
        ByteSlice value = TxnWorld.key("1");
        try (TxnWorld cluster = new TxnWorld(1, List.of())) {
            long reads =
                    cluster.on(
                            1,
                            () -> {
                                Transaction writer = cluster.node(1).begin(TxnWorld.OPTIMISTIC);
                                writer.beginStatement();
                                writer.statement().put(key, value);
                                writer.commit(() -> Timestamp.MAX);
                                Transaction locker = cluster.node(1).begin(TxnWorld.READ_COMMITTED);
                                locker.beginStatement();
                                locker.statement().lockNewest(key, RowLock.UPDATE);
                                locker.beginStatement();
                                long before = locker.keysRead();
                                assertThat(
                                                locker.statement()
                                                        .lockNewest(key, RowLock.NO_KEY_UPDATE))
                                        .isEqualTo(value);
                                return locker.keysRead() - before;
                            });
            assertThat(reads).isEqualTo(1);
        }
    }
}
