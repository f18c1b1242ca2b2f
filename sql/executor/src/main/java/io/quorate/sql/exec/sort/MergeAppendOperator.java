package io.quorate.sql.exec.sort;

import io.quorate.common.env.Cancellation;
import io.quorate.common.memory.StatementMemory;
import io.quorate.sql.exec.runtime.Evaluator;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.Operator;
import io.quorate.sql.exec.runtime.RowOrder;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.type.ValueSize;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.PriorityQueue;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Merges ordered inputs. Of equal rows, those of the earlier input come first.
public final class MergeAppendOperator implements Operator {
    /// Each open input is taken to buffer as much as it has returned, up to a page of this size.
    private static final long PAGE_BYTES = 1 << 20;

    private static final class Branch {
        final int number;
        final boolean isRanked;
        final Operator operator;
        @Nullable Object[] head = Evaluator.NO_ROW;
        long bufferedBytes;

        Branch(int number, boolean isRanked, Operator operator) {
            this.isRanked = isRanked;
            this.number = number;
            this.operator = operator;
        }
    }

    private final List<Branch> branches = new ArrayList<>();
    private final PriorityQueue<Branch> heap;

    /// The branches that are not open yet, by rank.
    private final NavigableMap<Integer, List<Branch>> waiting = new TreeMap<>();

    /// The number of open branches that have a rank.
    private int openRanked;

    private long bufferedBytes;

    /// The branch of the last row. It advances only when another row is asked for.
    private @Nullable Branch last;

    public MergeAppendOperator(PlanNode.MergeAppend node, Frame frame) {
        for (PlanNode input : node.inputs()) {
            int rank = node.ranks().get(branches.size());
            branches.add(
                    new Branch(
                            branches.size(),
                            rank != PlanNode.MergeAppend.UNRANKED,
                            frame.operator(input)));
            waiting.computeIfAbsent(rank, _ -> new ArrayList<>()).add(branches.getLast());
        }
        RowOrder order = new RowOrder(node.keys());
        heap =
                new PriorityQueue<>((left, right) -> {
                    int byKeys = order.compare(left.head, right.head);
                    return byKeys != 0 ? byKeys : Integer.compare(left.number, right.number);
                });
    }

    /// Each branch begins with twice its share among the branches of its rank.
    @Override
    public void expect(int rows) {
        for (List<Branch> together : waiting.values()) {
            int each = Math.clamp(Math.ceilDiv(2L * rows, together.size()), 1, rows);
            together.forEach(branch -> branch.operator.expect(each));
        }
    }

    @Override
    public void open() {}

    @Override
    public @Nullable Object @Nullable [] next() {
        if (last != null) {
            advance(last);
        }
        // The branches without a rank come first in the map.
        while (openRanked == 0 && !waiting.isEmpty()) {
            for (Branch branch : waiting.pollFirstEntry().getValue()) {
                openRanked += branch.isRanked ? 1 : 0;
                branch.operator.open();
                advance(branch);
            }
        }
        last = heap.poll();
        return last == null ? null : last.head;
    }

    private void advance(Branch branch) {
        Cancellation.step();
        @Nullable Object[] row = branch.operator.next();
        if (row == null) {
            bufferedBytes -= branch.bufferedBytes;
            openRanked -= branch.isRanked ? 1 : 0;
            return;
        }
        if (branch.bufferedBytes < PAGE_BYTES) {
            long bytes = ValueSize.ofRow(row);
            branch.bufferedBytes += bytes;
            bufferedBytes += bytes;
            StatementMemory.need(bufferedBytes);
        }
        branch.head = row;
        heap.add(branch);
    }

    @Override
    public void close() {
        heap.clear();
        branches.forEach(branch -> branch.operator.close());
    }
}
