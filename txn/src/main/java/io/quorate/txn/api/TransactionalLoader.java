package io.quorate.txn.api;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.LoadPage;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A [PageLoader] made of ordinary transactions, for a store without regions.
record TransactionalLoader(OldTransactionManager transactions) implements PageLoader {
    private static final TransactionOptions OPTIONS =
            new TransactionOptions(Isolation.READ_COMMITTED, LockMode.OPTIMISTIC, false, false, 0);

    @Override
    public @Nullable KeyValue load(LoadPage page) {
        OldTransaction transaction = transactions.begin(OPTIONS);
        try {
            for (LoadPage.Cursor rows = page.cursor(); rows.next(); ) {
                if (transaction.get(rows.key()) != null) {
                    return new KeyValue(rows.key(), rows.value());
                }
                transaction.put(rows.key(), rows.value());
            }
            transaction.commit(Timestamp.MAX);
            return null;
        } finally {
            transaction.rollback();
        }
    }

    /// Leaves all rows to the caller's own transactions.
    @Override
    public List<KeyValue> backfill(LoadPage page, Timestamp snapshot) {
        List<KeyValue> missing = new ArrayList<>();
        for (LoadPage.Cursor rows = page.cursor(); rows.next(); ) {
            missing.add(new KeyValue(rows.key(), rows.value()));
        }
        return missing;
    }

    @Override
    public long regionBytesMax() {
        return Long.MAX_VALUE;
    }

    @Override
    public void splitAhead(ByteSlice key) {}
}
