package io.quorate.sql.query;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.RowLock;
import io.quorate.txn.api.OldTransaction;
import io.quorate.txn.internal.AdaptedTransaction;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Adds exclusion constraints to a transaction in memory, which has no other to wait for.
public class WithoutLocks extends AdaptedTransaction {
    public WithoutLocks(OldTransaction transaction) {
        super(transaction);
    }

    @Override
    public <T extends @Nullable Object> T atLatest(Supplier<T> check) {
        return check.get();
    }

    @Override
    public void guard(List<ByteSlice> keys, RowLock mode) {}

    @Override
    public void requireVisible(ByteSlice key) {}

    @Override
    public void lockAbsent(List<ByteSlice> keys) {}
}
