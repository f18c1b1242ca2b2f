package io.quorate.txn.internal;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.tso.api.Timestamp;
import org.jspecify.annotations.Nullable;

/// The key and the format of one row of the cluster's own state, such as the progress of a job.
public record StoredRecord<V>(ByteSlice key, Codec<V> codec) {
    public @Nullable V read(Transaction transaction) {
        ByteSlice value = transaction.statement().get(key);
        return value == null ? null : Codecs.decode(codec, value);
    }

    public void write(Transaction transaction, V value) {
        transaction.statement().put(key, Codecs.encode(codec, value));
    }

    /// @param readAt the commit fails if the row has been written since
    public void overwrite(Transaction transaction, V value, Timestamp readAt) {
        transaction.statement().overwrite(key, Codecs.encode(codec, value), readAt);
    }

    public void delete(Transaction transaction) {
        transaction.statement().delete(key);
    }
}
