package io.quorate.sql.backfill;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.exec.load.KeySink;
import io.quorate.sql.exec.spill.Workspace;
import io.quorate.sql.internal.job.JobPart;
import io.quorate.sql.internal.job.JobSpec;
import io.quorate.txn.internal.Transaction;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The schema change that a build works for. Only the thread that runs the build calls it.
public sealed interface BuildOwner {
    /// Asked only for a large table. Null if only the session can compute the rows.
    @Nullable BuildPlan plan();

    /// @param row has at least the index's columns
    QuorateException duplicate(IndexDescriptor index, @Nullable Object[] row);

    /// A transaction that keeps writers out, and whose commit publishes the keys.
    non-sealed interface Exclusive extends BuildOwner {
        /// Describes the job that a large build becomes.
        JobSpec spec();

        /// Sees the rows of the source.
        Transaction reader();

        /// Takes the keys that the coordinator computes. Until it is finished, garbage collection spares the target.
        KeySink newSink(Workspace workspace);
    }

    /// The build of an index that all writers maintain meanwhile.
    non-sealed interface Concurrent extends BuildOwner {
        /// @param reader a running transaction that writes nothing
        /// @param from the first row that lies after the stored checkpoint
        record Round(Transaction reader, ByteSlice from) {}

        /// The build's part of the job, which began with the wait for older writers.
        JobPart job();

        /// Takes a new snapshot, and releases the one before.
        Round beginRound();

        /// Stores that the rows below a key have their entries.
        void checkpoint(ByteSlice next);

        /// Runs work that evaluates the [RowMapping].
        void inSession(Runnable work);

        /// Counts further rows of the round. Throws if the build must stop.
        void scanned(long rows);

        /// Adds the entries that regions have refused, as far as their rows still need them. Throws if the build must stop.
        void repair(List<KeyValue> refused);
    }
}
