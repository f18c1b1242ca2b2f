package io.quorate.region.api;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.StorageEngine.Family;

/// An engine's sorted files, as bytes that travel through the Raft log: the leader builds a file once, and each replica
/// adds it to its engine without looking at the keys.
public interface SstFormat {
    /// Fewer bytes of keys and values are better written as a batch.
    long bytesMin();

    /// Of a transaction's prewrite or commit, fewer keys are better written as a batch.
    int transactionKeysMin();

    /// Close it.
    Writer newWriter(Family family);

    /// Makes the file's keys visible to later snapshots. Unlike a batch they are durable at once, so a crash may keep them
    /// and lose earlier writes. But if the file sets a lock on a key whose last change in LOCK is not durable, the engine
    /// flushes all families first.
    void ingest(Family family, ByteSlice file);

    /// Builds one file. For one thread.
    interface Writer extends AutoCloseable {
        /// Keys ascend strictly. The value is valid only during the call.
        void put(ByteSlice key, ByteSlice value);

        /// As [#put], for a key that the file removes.
        void delete(ByteSlice key);

        /// The file, after one key at least.
        ByteSlice finish();

        @Override
        void close();
    }
}
