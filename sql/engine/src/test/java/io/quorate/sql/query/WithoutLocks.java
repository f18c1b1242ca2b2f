package io.quorate.sql.query;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.RowLock;
import io.quorate.txn.api.Transaction;
import io.quorate.txn.internal.ConstraintTransaction;
import io.quorate.txn.internal.UpsertLocks;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The constraint checks of a transaction in memory, which has no other to wait for.
public interface WithoutLocks extends ConstraintTransaction, UpsertLocks {
    @Override
    default <T> T atLatest(Supplier<T> check) {
        return check.get();
    }

    @Override
    default void guard(List<ByteSlice> keys, RowLock mode) {}

    @Override
    default @Nullable ByteSlice getNewest(ByteSlice key) {
        return ((Transaction) this).get(key);
    }

    @Override
    default void requireUnchanged(ByteSlice key) {}

    @Override
    default boolean withoutWaiting(Runnable work) {
        work.run();
        return true;
    }

    @Override
    default void requireVisible(ByteSlice key) {}

    @Override
    default void awaitWriters(List<ByteSlice> keys) {}

    @Override
    default UpsertLocks upsertLocks(boolean updates) {
        return this;
    }

    @Override
    default Outcome decide(boolean isOneRow, Runnable lookup) {
        lookup.run();
        return Outcome.DECIDED;
    }

    @Override
    default void lockAbsent(List<ByteSlice> keys) {}
}
