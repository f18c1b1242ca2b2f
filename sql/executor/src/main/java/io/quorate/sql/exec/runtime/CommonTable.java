package io.quorate.sql.exec.runtime;

import io.quorate.common.env.Cancellation;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.exec.spill.HeldRows;
import io.quorate.sql.exec.spill.RowSource;
import io.quorate.sql.plan.PhysicalPlan;
import io.quorate.sql.plan.PlanNode;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The rows of a WITH query: computed once, and only as far as its readers get.
///
/// The leading reader pulls rows from the plan and appends them to a buffer for the others. A spilled
/// buffer takes no more rows once it is read, so the buffer is a list of segments. Before a spilled segment
/// is read it is filled to the size of all earlier ones, which keeps the number of files logarithmic.
public final class CommonTable implements Frame.Resource {
    /// Names a common table, or the working table of a recursion, in a [Frame].
    public record Key(int id) {}

    /// Rows that no reader has asked for may fill such a part of `work_mem`. They stay, so the other
    /// operators need the rest.
    private static final int AHEAD_PARTS = 4;

    private final PlanNode plan;
    private final Frame frame;
    private final boolean modifiesData;
    private final List<HeldRows> segments = new ArrayList<>();
    private @Nullable HeldRows tail;
    private @Nullable Operator source;
    private @Nullable QuorateException failure;

    /// An error of the buffer, which may have lost rows by it. A speculative reader may discard the
    /// error, so every later read raises it again.
    private @Nullable QuorateException bufferFailure;

    /// The row after the buffer's last, if [#tryComplete] computed it and found no memory for it.
    private @Nullable Object @Nullable [] pending;

    private long size;
    private boolean isComplete;

    public CommonTable(PlanNode.CommonPlan table, Frame frame) {
        this(table.plan(), frame, table.changes());
    }

    /// For a plan that only reads.
    public CommonTable(PlanNode plan, Frame frame) {
        this(plan, frame, false);
    }

    private CommonTable(PlanNode plan, Frame frame, boolean modifiesData) {
        this.plan = plan;
        this.frame = frame;
        this.modifiesData = modifiesData;
    }

    public RowSource read() {
        if (modifiesData) {
            complete();
        }
        return new Reader();
    }

    public void complete() {
        while (!isComplete) {
            pull();
        }
    }

    private @Nullable Object @Nullable [] pull() {
        requireBuffer();
        @Nullable Object[] row = isComplete ? null : compute();
        if (row == null) {
            return null;
        }
        try {
            tail().add(row);
            size++;
        } catch (QuorateException error) {
            bufferFailure = error;
            throw error;
        }
        return row;
    }

    private HeldRows tail() {
        HeldRows last = tail;
        if (last == null) {
            last = frame.run().workspace().holdRows();
            tail = last;
            segments.add(last);
        }
        return last;
    }

    private void requireBuffer() {
        if (bufferFailure != null) {
            throw bufferFailure;
        }
    }

    /// Computes the remaining rows as far as they fit in memory, if that locks no row and calls no
    /// volatile function. Returns whether the table is complete.
    boolean tryComplete() {
        if (isComplete || frame.run().evaluators().callsVolatileFunction() || !isPlain(plan)) {
            return isComplete;
        }
        for (@Nullable Object[] row = compute(); row != null; row = compute()) {
            if (!tail().tryAddInMemory(row, frame.run().workspace().quotaBytes() / AHEAD_PARTS)) {
                pending = row;
                return false;
            }
            size++;
        }
        return true;
    }

    /// Whether a plan has no locks and no recursion, and reads no common table that may hide them.
    private static boolean isPlain(PlanNode node) {
        return switch (node) {
            case PlanNode.LockRows _, PlanNode.Recursive _, PlanNode.CommonScan _ -> false;
            default -> PhysicalPlan.partsOf(node).stream().allMatch(CommonTable::isPlain);
        };
    }

    private @Nullable Object @Nullable [] compute() {
        if (failure != null) {
            throw failure;
        }
        @Nullable Object[] row = pending;
        if (row != null) {
            pending = null;
            return row;
        }
        Cancellation.step();
        try {
            Operator running = source;
            if (running == null) {
                running = frame.operator(plan);
                source = running;
                running.open();
            }
            row = running.next();
        } catch (QuorateException error) {
            // A speculative reader may discard the error; the next one must not skip the row.
            failure = error;
            throw error;
        }
        if (row == null) {
            isComplete = true;
            closeSource();
        }
        return row;
    }

    private void sealIfSpilled() {
        HeldRows last = tail;
        if (last != null && last.isOnDisk()) {
            while (!isComplete && 2 * last.size() < size) {
                pull();
            }
            tail = null;
        }
    }

    private void closeSource() {
        Operator running = source;
        source = null;
        if (running != null) {
            running.close();
        }
    }

    @Override
    public void close() {
        closeSource();
        segments.forEach(HeldRows::close);
    }

    private final class Reader implements RowSource {
        private long position;
        private int segment;
        private long segmentStart;

        @Override
        public @Nullable Object @Nullable [] next() {
            requireBuffer();
            if (position == size) {
                @Nullable Object[] row = pull();
                position = size;
                return row;
            }
            while (position - segmentStart >= segments.get(segment).size()) {
                segmentStart += segments.get(segment++).size();
            }
            if (segment == segments.size() - 1) {
                sealIfSpilled();
            }
            try {
                return segments.get(segment).get(position++ - segmentStart);
            } catch (QuorateException error) {
                bufferFailure = error; // the first read writes the file's last block
                throw error;
            }
        }

        @Override
        public void close() {}
    }
}
