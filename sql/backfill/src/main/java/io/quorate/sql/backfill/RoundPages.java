package io.quorate.sql.backfill;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.region.api.LoadPage;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.exec.load.KeySink;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.DuplicateError;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Loads pages one at a time, under the start timestamp of a round. The same keys always give the same pages.
final class RoundPages implements KeySink {
    private final BuildNode node;
    private final Timestamp start;
    private final boolean isShared;
    private final long pageBytes;
    private final Consumer<List<KeyValue>> refused;
    private final LoadPage.Builder page = new LoadPage.Builder();
    private long bytes;

    /// @param isShared whether transactions write among the keys
    /// @param refused told after each page: the entries that writers have touched, or else a duplicate
    RoundPages(
            BuildNode node,
            Timestamp start,
            boolean isShared,
            long pageBytes,
            Consumer<List<KeyValue>> refused) {
        this.node = node;
        this.start = start;
        this.isShared = isShared;
        this.pageBytes = pageBytes;
        this.refused = refused;
    }

    @Override
    public void add(ByteSlice key, ByteSlice value, @Nullable DuplicateError duplicate) {
        page.add(key, value);
        bytes += BuildSizes.storedBytes(key, value);
    }

    @Override
    public void sendIfFull() {
        if (bytes >= pageBytes) {
            endRun();
        }
    }

    @Override
    public void endRun() {
        LoadPage full = page.take();
        bytes = 0;
        if (full == null) {
            return;
        }
        Cancellation.check();
        if (isShared) {
            refused.accept(node.loader().backfill(full, start));
        } else {
            KeyValue duplicate = node.loader().load(full, start);
            refused.accept(duplicate == null ? List.of() : List.of(duplicate));
        }
        node.env().metrics().counter("quorate_sql_build_pages_total").increment();
    }

    @Override
    public void finish() {
        endRun();
    }
}
