package io.quorate.txn.api;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.LoadPage;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.tso.api.Timestamp;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Commits sorted rows without a transaction's work for each. A page is not atomic; what a call has written when it returns
/// is durable, and visible to every later snapshot. For any thread.
public interface PageLoader {
    /// Inserts rows among keys that nobody else writes or locks meanwhile. Stops at the first row whose key exists, and
    /// returns it; null if all were written.
    @Nullable KeyValue load(LoadPage page);

    /// As [#load(LoadPage)], for a page that may be loaded several times, even after others have begun to write its keys.
    /// A row that was loaded with the same `start` is no duplicate, and is never written again.
    ///
    /// @param start a timestamp of no transaction, drawn after the start of one that runs until the page is loaded
    @Nullable KeyValue load(LoadPage page, Timestamp start);

    /// Inserts the rows whose keys are absent, unlocked and unchanged since a snapshot, while transactions write among
    /// them. Returns the rows that may be missing afterwards.
    ///
    /// @param snapshot the start of a running transaction that writes nothing
    List<KeyValue> backfill(LoadPage page, Timestamp snapshot);

    /// The size above which a region is split.
    long regionBytesMax();

    /// Tries to begin a region at a key. Failing to split is no error.
    void splitAhead(ByteSlice key);
}
