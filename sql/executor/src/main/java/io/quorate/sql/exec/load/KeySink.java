package io.quorate.sql.exec.load;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.LoadPage;
import io.quorate.txn.api.DuplicateError;
import io.quorate.txn.internal.Transaction;
import org.jspecify.annotations.Nullable;

/// Takes the new keys of a load, in runs: each ascends strictly and belongs to one index. For one thread.
public interface KeySink {
    /// @param duplicate the error if the key exists; null if it cannot
    void add(ByteSlice key, ByteSlice value, @Nullable DuplicateError duplicate);

    /// Sends what was added if that is enough. May throw the error of any earlier key.
    default void sendIfFull() {}

    /// Takes back the keys that were not sent yet; null if there are none.
    default @Nullable LoadPage takeUnsent() {
        return null;
    }

    /// The next key begins another run.
    default void endRun() {}

    /// Ends the load. The transaction that it belongs to sees all keys afterwards.
    default void finish() {}

    /// Writes into a transaction's own buffer.
    static KeySink in(Transaction transaction) {
        return (key, value, duplicate) -> {
            if (duplicate == null) {
                transaction.statement().put(key, value);
            } else {
                transaction.statement().insert(key, value, duplicate);
            }
        };
    }
}
