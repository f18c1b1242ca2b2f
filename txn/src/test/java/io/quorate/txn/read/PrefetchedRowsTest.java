package io.quorate.txn.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.tso.api.Timestamp;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class PrefetchedRowsTest {
    @Test
    void aRowDoesNotRetainTheReplyThatItCameIn() {
        byte[] reply = {1, 2, 3, 4};
        KeyRange range = KeyRange.prefix(ByteSlice.of(1));
        PrefetchedRows rows = new PrefetchedRows(Timestamp.ZERO);

        rows.put(
                range,
                List.of(new KeyValue(ByteSlice.wrap(reply, 0, 1), ByteSlice.wrap(reply, 1, 1))));
        Arrays.fill(reply, (byte) 0);

        assertThat(rows.get(range)).containsExactly(new KeyValue(ByteSlice.of(1), ByteSlice.of(2)));
    }
}
