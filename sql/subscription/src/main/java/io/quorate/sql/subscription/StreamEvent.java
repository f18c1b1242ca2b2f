package io.quorate.sql.subscription;

import io.quorate.common.error.QuorateException;
import io.quorate.sql.exec.replica.RemoteTable;
import io.quorate.sql.exec.replica.RowChange;
import java.util.List;

/// What the [Receiver] passes to the [Applier].
sealed interface StreamEvent {
    /// @param lsn the position of the transaction's commit
    record Begin(long lsn) implements StreamEvent {}

    /// @param end the position after the commit
    /// @param micros the publisher's time of the commit, since 2000
    record Commit(long end, long micros) implements StreamEvent {}

    /// @param bytes about the memory that it takes, or would take outside a temporary file
    /// @param release deletes the temporary file of a large change, once it is applied or skipped
    record Row(RemoteTable table, RowChange change, long bytes, Runnable release)
            implements StreamEvent {}

    record Truncate(List<RemoteTable> tables, boolean restartsIdentity) implements StreamEvent {}

    /// The publisher had nothing more to send at a time of this node's clock.
    record Idle(long position, long micros) implements StreamEvent {}

    /// The last event.
    record Failure(QuorateException error) implements StreamEvent {}

    default long bytes() {
        return 64;
    }
}
