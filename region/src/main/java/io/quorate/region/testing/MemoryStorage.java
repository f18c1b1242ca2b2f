package io.quorate.region.testing;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.internal.PersistentTreeMap;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.StorageEngine.Family;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.locks.ReentrantLock;

/// What a [MemoryEngine] leaves behind when its node crashes: everything up to its last flush, of all
/// families at one moment, and the files ingested since. It outlives the incarnations of a node; each opens an engine of its own on
/// it, and only the newest of them can still flush.
public final class MemoryStorage {
    private final ReentrantLock lock = new ReentrantLock();
    private Map<Family, PersistentTreeMap<ByteSlice, ByteSlice>> durable =
            new EnumMap<>(Family.class);
    private long incarnation;

    public MemoryStorage() {
        for (Family family : Family.values()) {
            durable.put(family, PersistentTreeMap.empty());
        }
    }

    /// What is durable now, as a copy of the disk would hold it.
    public MemoryStorage copy() {
        MemoryStorage copy = new MemoryStorage();
        lock.lock();
        try {
            copy.durable.putAll(durable);
        } finally {
            lock.unlock();
        }
        return copy;
    }

    /// The contents to start from, and the number to flush by.
    long open(Map<Family, PersistentTreeMap<ByteSlice, ByteSlice>> target) {
        lock.lock();
        try {
            target.putAll(durable);
            return ++incarnation;
        } finally {
            lock.unlock();
        }
    }

    void flush(long byIncarnation, Map<Family, PersistentTreeMap<ByteSlice, ByteSlice>> contents) {
        lock.lock();
        try {
            if (byIncarnation == incarnation) {
                durable = new EnumMap<>(contents);
            }
        } finally {
            lock.unlock();
        }
    }

    /// Keeps the puts of a batch, without what was written before it.
    void ingest(long byIncarnation, EngineBatch batch) {
        lock.lock();
        try {
            if (byIncarnation == incarnation) {
                for (EngineBatch.Write write : batch.writes()) {
                    PersistentTreeMap<ByteSlice, ByteSlice> keys = durable(write.family());
                    ByteSlice value = write.value();
                    durable.put(
                            write.family(),
                            value == null
                                    ? keys.without(write.key())
                                    : keys.with(write.key(), value));
                }
            }
        } finally {
            lock.unlock();
        }
    }

    PersistentTreeMap<ByteSlice, ByteSlice> durable(Family family) {
        lock.lock();
        try {
            return Objects.requireNonNull(durable.get(family));
        } finally {
            lock.unlock();
        }
    }
}
