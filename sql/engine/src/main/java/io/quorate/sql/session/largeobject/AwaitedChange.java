package io.quorate.sql.session.largeobject;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.largeobject.LargeObjectStore;
import io.quorate.txn.internal.Transaction;
import java.util.ArrayList;
import java.util.List;

/// What other transactions have committed to a large object while this one waited for the object's lock.
///
/// @param before the view when the lock was requested
/// @param after the view when it was granted
record AwaitedChange(long oid, Transaction.View before, Transaction.View after) {
    /// Throws SERIALIZATION_FAILURE if the change has touched a page of a range of bytes.
    void requireUntouched(LargeObjectStore store, long position, long length) {
        List<ByteSlice> digests = new ArrayList<>(2);
        for (Transaction.View view : List.of(before, after)) {
            view.read(() -> digests.add(store.data(oid).digest(position, length)));
        }
        if (!digests.getFirst().equals(digests.getLast())) {
            throw new QuorateException(
                            ErrorCode.SERIALIZATION_FAILURE,
                            "could not serialize access due to a concurrent change of large object "
                                    + oid)
                    .withHint("Run the transaction again.");
        }
    }
}
