package io.quorate.txn.lock;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.HeldLock;
import io.quorate.region.api.RowLock;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.WaitPolicy;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// How keys are to be locked.
///
/// @param waiter the transaction that deadlock detection sees waiting
/// @param forUpdate a key with a newer version is refused, unless `newest`
/// @param upgraded the weaker lock that the transaction has on every key; null where it has none
/// @param newest locks whatever version is there, and nothing where there is none; for a single key
/// @param rerunHelps whether the statement may run again on a newer snapshot after that
/// @param timeoutMillis for all waiting for others' locks together; 0 without end
/// @param ttlMillis the life of a lock taken now, counted from the start timestamp
/// @param duplicate the error for a key that exists; null where keys may exist
public record LockRequest(
        Timestamp start,
        Timestamp waiter,
        Timestamp forUpdate,
        RowLock mode,
        @Nullable HeldLock upgraded,
        boolean newest,
        boolean rerunHelps,
        WaitPolicy waitPolicy,
        long timeoutMillis,
        LongSupplier ttlMillis,
        @Nullable Function<ByteSlice, QuorateException> duplicate) {}
