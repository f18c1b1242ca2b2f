package io.quorate.region.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.StorageEngine;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.cache.CachedRows;
import io.quorate.region.cache.ColumnCache;
import io.quorate.region.cache.ReplicaCache;
import io.quorate.region.cache.RowCache;
import io.quorate.region.format.VersionKey;
import io.quorate.region.format.WriteRecord;
import io.quorate.region.layout.Converted;
import io.quorate.region.layout.KeyedWrites;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Whoever finds rows in the cache gets those that he would have read.
class PointReadsTest {
    private static final int WRITES = 20_000;
    private static final long CACHE_BYTES = 2 << 20;

    private static ByteSlice key(int number) {
        return ByteSlice.utf8("key" + number);
    }

    private static void put(EngineBatch batch, ByteSlice key, long at, @Nullable ByteSlice value) {
        WriteRecord.Kind kind = value == null ? WriteRecord.Kind.DELETE : WriteRecord.Kind.PUT;
        batch.put(
                Family.WRITE,
                VersionKey.encode(key, new Timestamp(at)),
                new WriteRecord(kind, new Timestamp(at - 1), false, value).encode());
    }

    private static ReplicaCache known(RowCache cache) {
        return new ReplicaCache(new ColumnCache(new Ticks(), 0, 0), cache);
    }

    /// Threads that read while one writes find what was written when they began.
    @Test
    void nobodyFindsWhatWasChanged() throws InterruptedException {
        StorageEngine engine = Converted.inMemory();
        ReplicaCache known = known(new RowCache(CACHE_BYTES));
        List<ByteSlice> keys = List.of(key(1), key(2));
        AtomicLong written = new AtomicLong();
        AtomicLong cached = new AtomicLong();
        AtomicLong reads = new AtomicLong();
        List<String> wrong = new ArrayList<>();
        Runnable reader =
                () -> {
                    for (long last = 0; last < WRITES; reads.incrementAndGet()) {
                        last = written.get();
                        Timestamp read = new Timestamp(2 * last);
                        CachedRows.Reader look = known.rows().reader();
                        ByteSlice before = look.get(keys.getFirst());
                        cached.addAndGet(before == null ? 0 : 1);
                        try (EngineSnapshot snapshot = engine.snapshot()) {
                            ReadView view = new ReadView(read, List.of());
                            List<@Nullable ByteSlice> found =
                                    PointReads.read(snapshot, KeyRange.ALL, keys, 1_000, view, look)
                                            .values();
                            ByteSlice value = last == 0 ? null : ByteSlice.utf8("value" + last);
                            boolean isRight =
                                    found.stream().allMatch(each -> Objects.equals(each, value));
                            if (!isRight) {
                                synchronized (wrong) {
                                    wrong.add(found + " instead of " + last);
                                }
                            }
                        }
                    }
                };
        List<Thread> readers = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            readers.add(Thread.ofPlatform().start(reader));
        }
        for (long number = 1; number <= WRITES; number++) {
            while (reads.get() < 3 * number) {
                Thread.onSpinWait();
            }
            EngineBatch batch = new EngineBatch();
            for (ByteSlice key : keys) {
                put(batch, key, 2 * number, ByteSlice.utf8("value" + number));
            }
            known.beginWrite(() -> keys);
            engine.write(batch);
            known.endWrite(() -> HeadUpdates.of(KeyedWrites.of(batch)));
            written.set(number);
        }
        for (Thread each : readers) {
            each.join();
        }
        assertThat(wrong).isEmpty();
        assertThat(cached.get()).isPositive();
    }

    @Test
    void theOldestRowsMakeRoom() {
        ReplicaCache known = known(new RowCache(8 * CACHE_BYTES));
        CachedRows rows = known.rows();
        int count = 500_000;
        for (int i = 0; i < count; i++) {
            rows.reader().keep(key(i), key(i));
        }
        int newest = 0;
        for (int i = 0; i < count; i++) {
            ByteSlice value = rows.reader().get(key(i));
            assertThat(value == null || value.equals(key(i))).isTrue();
            newest += value != null && i >= count - 10_000 ? 1 : 0;
        }
        assertThat(newest).isGreaterThan(9_000);
        assertThat(rows.reader().get(key(1))).isNull();
    }
}
