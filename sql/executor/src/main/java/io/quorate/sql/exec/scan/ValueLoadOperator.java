package io.quorate.sql.exec.scan;

import io.quorate.common.env.Cancellation;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.JoinKeys;
import io.quorate.sql.exec.runtime.Operator;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.row.LongValue;
import io.quorate.sql.row.LongValueReader;
import io.quorate.sql.row.NeededValues;
import io.quorate.sql.type.ValueSize;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Loads the needed long values in the rows of an operator that has left them unread.
///
/// If computing the operator's rows early changes nothing, the values of several rows are fetched
/// together. An error that is met in a later row is thrown when that row's turn has come.
public final class ValueLoadOperator
        implements Operator, LongValuePrefetch.Rows<@Nullable Object[]> {
    private final Operator input;
    private final PlanNode node;
    private final NeededValues needed;
    private final Frame frame;

    /// Null until a row has a long value.
    private @Nullable LongValuePrefetch<@Nullable Object[]> prefetch;

    private @Nullable QuorateException failure;

    /// How many of the expected rows are still to come; 0 or less if unknown.
    private long wantedRows;

    /// @param node what `input` runs
    public ValueLoadOperator(Operator input, PlanNode node, NeededValues needed, Frame frame) {
        this.input = input;
        this.node = node;
        this.needed = needed;
        this.frame = frame;
        // A query that has a limit of its own wants all rows within it.
        boolean isLimited = node instanceof PlanNode.TopRows || node instanceof PlanNode.Limit;
        wantedRows = isLimited ? Long.MAX_VALUE : 0;
    }

    @Override
    public void restrict(int slot, JoinKeys keys) {
        input.restrict(slot, keys);
    }

    @Override
    public void expect(int rows) {
        wantedRows = rows;
        input.expect(rows);
    }

    @Override
    public void reuseRows() {
        input.reuseRows();
    }

    @Override
    public void cutOff(int slot, Predicate<@Nullable Object> isWanted) {
        input.cutOff(slot, isWanted);
    }

    @Override
    public void open() {
        input.open();
    }

    @Override
    public long skip(long rows) {
        wantedRows -= rows;
        return input.skip(rows);
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        @Nullable Object[] row;
        if (prefetch != null && prefetch.hasReadAhead()) {
            row = prefetch.poll();
            if (row == null && failure != null) {
                throw failure;
            }
        } else {
            row = input.next();
            if (row == null || !needed.areUnreadIn(row)) {
                wantedRows--;
                return row;
            }
            // The input may keep its row, or reuse it.
            row = row.clone();
            prefetchFrom(row);
        }
        wantedRows--;
        if (row != null) {
            frame.run().longValues().load(row, needed);
        }
        return row;
    }

    private void prefetchFrom(@Nullable Object[] row) {
        boolean areRowsComputed = node instanceof PlanNode.Sort || node instanceof PlanNode.TopRows;
        if (areRowsComputed
                || frame.run().batching().loadsAhead(node, frame.run().mayStopEarly())) {
            if (prefetch == null) {
                prefetch = new LongValuePrefetch<>(this, frame.run().longValues());
            }
            prefetch.fetchFrom(row, this::readAhead, wantedRows);
        }
    }

    private @Nullable Object @Nullable [] readAhead() {
        try {
            @Nullable Object[] row = input.next();
            return row == null ? null : row.clone();
        } catch (QuorateException error) {
            Cancellation.check();
            failure = error;
            return null;
        }
    }

    @Override
    public List<LongValue> expectedValues(@Nullable Object[] row) {
        return LongValueReader.neededIn(row, needed);
    }

    @Override
    public long bytesOf(@Nullable Object[] row) {
        return ValueSize.ofRow(row);
    }

    @Override
    public void close() {
        prefetch = null;
        input.close();
    }
}
