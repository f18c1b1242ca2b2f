package io.quorate.region;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.RowLock;
import io.quorate.testing.DefaultTier;
import io.quorate.tso.api.Timestamp;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A row that a released lock has left with the leader does not enter the history once it is outdated.
@DefaultTier
class KeptRowsTest extends ReshapedStores {
    @Test
    void aDestroyedRowDoesNotReturn() {
        start();
        keepRows();
        send(key("x"), header -> new RegionRequest.Destroy(header, KeyRange.ALL));
        Timestamp before = cluster.oracle().next();

        commit("x", "new");

        assertThat(valuesAt(before)).containsOnlyNulls();
    }

    @Test
    void aChangeInARegionThatMergesBackIsNotLost() {
        start();
        keepRows();
        split("m", SOURCE);
        send(key("x"), header -> new RegionRequest.TransferLeader(header, TWO));
        await(() -> TWO.equals(cluster.leaderOf(key("x"))));
        commit("x", "between");
        Timestamp before = cluster.oracle().next();
        awaitMerged(List.of(ONE));

        commit("x", "new");

        assertThat(valuesAt(before)).containsExactly(key("between"));
    }

    private void keepRows() {
        commit("x", "old");
        commit("y", "old");
        List<ByteSlice> keys = List.of(key("x"), key("y"));
        Timestamp start = cluster.oracle().next();
        RegionReply.Answer locked =
                send(
                        key("x"),
                        header ->
                                new RegionRequest.PessimisticLock(
                                        header,
                                        keys,
                                        key("x"),
                                        start,
                                        start,
                                        20_000,
                                        0,
                                        false,
                                        false,
                                        true,
                                        RowLock.UPDATE,
                                        null));
        assertThat(((RegionReply.Locked) locked).values()).containsExactly(key("old"), key("old"));
        send(
                key("x"),
                header -> new RegionRequest.PessimisticRollback(header, keys, start, start, null));
    }

    private List<ByteSlice> valuesAt(Timestamp read) {
        return ((RegionReply.Values) send(key("x"), header -> get(header, "x", read))).values();
    }
}
