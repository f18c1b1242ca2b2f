package io.quorate.sql.exec.distributed;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.Added;
import io.quorate.common.codec.Fixed;
import io.quorate.common.codec.Tag;
import io.quorate.region.api.KeyRange;
import io.quorate.tso.api.Timestamp;
import java.util.List;

/// What a node is asked for queries that are spread over the nodes. All of it may be asked again.
sealed interface StageRequest {
    long query();

    /// Carry out a task, or tell how far it is.
    @Tag(5)
    record Run(TaskId task, Assignment assignment) implements StageRequest {
        @Override
        public long query() {
            return task.query();
        }

        @Override
        public String toString() {
            return "Run "
                    + task
                    + (assignment.ranges().isEmpty() ? " on earlier outputs" : " on table rows");
        }
    }

    /// @param stage as [StageCodec] writes it
    /// @param snapshot at which tables are read
    /// @param ranges of the table's rows; empty where there are inputs
    /// @param inputs all outputs of each earlier stage
    /// @param part of each of these outputs
    /// @param parts of this task's own output
    /// @param memoryBytes what it may hold before it goes on from disk
    /// @param fileBytesMax `temp_file_limit`; -1 for none, which is the only value before cluster version 3
    /// @param isSpread whether the regions' scan replicas serve the ranges
    record Assignment(
            ByteSlice stage,
            Timestamp snapshot,
            List<KeyRange> ranges,
            List<List<Output>> inputs,
            int part,
            int parts,
            long memoryBytes,
            long fileBytesMax,
            @Added(1) boolean isSpread) {}

    /// Give rows of a part of a task's output, from a block on.
    @Tag(2)
    record Fetch(TaskId task, int part, int block) implements StageRequest {
        @Override
        public long query() {
            return task.query();
        }

        @Override
        public String toString() {
            return "Fetch part " + part + " of " + task;
        }
    }

    /// The gateway still wants what there is.
    @Tag(3)
    record Keep(@Fixed long query) implements StageRequest {}

    /// Nothing of the query is wanted any more.
    @Tag(4)
    record Forget(@Fixed long query) implements StageRequest {}
}
