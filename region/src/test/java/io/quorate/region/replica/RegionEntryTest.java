package io.quorate.region.replica;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.RegionEpoch;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.tso.api.Timestamp;
import java.lang.management.ManagementFactory;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RegionEntryTest {
    /// Release 0.4.0 wrote type 12 for some prewrites.
    @ParameterizedTest
    @ValueSource(bytes = {3, 12})
    void bothTypesOfPrewriteAreRead(byte type) {
        EngineBatch batch = new EngineBatch();
        batch.put(Family.LOCK, ByteSlice.utf8("key"), ByteSlice.utf8("lock"));
        ByteSlice bytes =
                new RegionEntry.Write(new RegionEpoch(1, 1), new Timestamp(2), batch, List.of())
                        .encode();
        assertThat((int) bytes.get(1)).isEqualTo(3);
        byte[] stored = bytes.toByteArray();
        stored[1] = type;
        assertThat(RegionEntry.decode(ByteSlice.wrap(stored)).encode()).isEqualTo(bytes);
    }

    @Test
    void aLargeEntryIsEncodedWithoutACopy() {
        EngineBatch batch = new EngineBatch();
        for (int i = 0; i < 1_000; i++) {
            batch.put(Family.WRITE, ByteSlice.utf8("key " + i), ByteSlice.wrap(new byte[i]));
            batch.delete(Family.LOCK, ByteSlice.utf8("key " + i));
        }
        RegionEntry entry =
                new RegionEntry.Write(new RegionEpoch(1, 1), new Timestamp(2), batch, List.of());
        ByteSlice bytes = entry.encode();
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        ByteSlice again = entry.encode();
        long allocated = threads.getCurrentThreadAllocatedBytes() - before;
        assertThat(allocated).isLessThan(bytes.length() * 11L / 10);
        assertThat(((RegionEntry.Write) RegionEntry.decode(again)).writes().writes())
                .isEqualTo(batch.writes());
    }
}
