package io.quorate.txn;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.read.SnapshotReader;
import org.jspecify.annotations.Nullable;

/// The read view of the running statement: which committed versions its reads see. [Snapshots] makes all transitions.
///
/// | From | To | When |
/// |---|---|---|
/// | `Initial`, `Unchosen` | `Newest` | a READ COMMITTED statement reads one key and nothing else |
/// | any other | `Snapshot` | something needs a timestamp; the first statement begins |
/// | any | `Unchosen` | at READ COMMITTED, a later statement begins, one restarts, or it locks a newer version before it has read |
sealed interface StatementView {
    StatementView INITIAL = new Initial();
    StatementView UNCHOSEN = new Unchosen();

    /// The transaction has not had a view yet.
    record Initial() implements StatementView {}

    /// Not chosen yet: the next read draws a timestamp.
    record Unchosen() implements StatementView {}

    /// The newest version of one key. There is no timestamp, and so no hold on garbage collection.
    ///
    /// @param value null if the key has none
    record Newest(ByteSlice key, @Nullable ByteSlice value) implements StatementView {}

    /// All keys as of a timestamp.
    record Snapshot(Timestamp timestamp, SnapshotReader reader) implements StatementView {}
}
