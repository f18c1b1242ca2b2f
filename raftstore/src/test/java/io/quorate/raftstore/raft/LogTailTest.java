package io.quorate.raftstore.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.raftstore.raft.message.Entry;
import io.quorate.raftstore.raft.message.EntryKind;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class LogTailTest {
    @Test
    void behavesAsAListUnderOverwritesAndReleases() {
        SplittableRandom random = new SplittableRandom(3);
        LogTail tail = new LogTail(0);
        TreeMap<Long, Entry> model = new TreeMap<>();
        for (int term = 1; term < 5_000; term++) {
            long index = Math.max(1, tail.end() - (random.nextBoolean() ? 0 : random.nextInt(7)));
            model.tailMap(index).clear();
            for (long each = index + random.nextInt(4); each >= index; each--) {
                model.put(each, new Entry(term, each, EntryKind.NORMAL, ByteSlice.EMPTY));
            }
            tail.put(List.copyOf(model.tailMap(index).values()));
            if (random.nextInt(4) == 0) {
                long durable = tail.end() - 1 - random.nextInt(8);
                tail.release(durable);
                model.headMap(durable, true).clear();
            }
            assertThat(tail.read(tail.first(), tail.end())).isEqualTo(List.copyOf(model.values()));
            long low = random.nextLong(tail.first(), tail.end() + 1);
            long high = random.nextLong(low, tail.end() + 1);
            assertThat(tail.read(low, high))
                    .isEqualTo(List.copyOf(model.subMap(low, high).values()));
            model.forEach((at, entry) -> assertThat(tail.term(at)).isEqualTo(entry.term()));
        }
    }
}
