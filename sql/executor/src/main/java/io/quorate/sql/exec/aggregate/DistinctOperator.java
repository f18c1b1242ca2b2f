package io.quorate.sql.exec.aggregate;

import io.quorate.common.env.Cancellation;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.GroupKey;
import io.quorate.sql.exec.runtime.Operator;
import io.quorate.sql.exec.spill.Account;
import io.quorate.sql.exec.spill.Partitions;
import io.quorate.sql.exec.spill.RowSource;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.value.HeapSize;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The first of the rows that are equal in some slots.
///
/// Where the input is sorted by those slots, equal rows are neighbours and the order stays. Otherwise the
/// keys that were given are remembered; once there is no memory for more, rows with other keys go to disk,
/// parted by hash, and are looked at part by part after the others.
public final class DistinctOperator implements Operator {
    private record Rest(Partitions.Part rows, int level) {}

    private final Operator input;
    private final int[] slots;
    private final SqlType[] types;
    private final boolean isSorted;
    private final Frame frame;
    private final Set<GroupKey> seen = new HashSet<>();
    private final Deque<Rest> rests = new ArrayDeque<>();
    private @Nullable GroupKey last;
    private @Nullable Account memory;
    private @Nullable Account files;

    /// For which there is no memory.
    private @Nullable Partitions others;

    private int level;

    /// What is read now; null for the input.
    private @Nullable Rest rest;

    private @Nullable RowSource restRows;

    public DistinctOperator(Operator input, PlanNode.Distinct node, Frame frame) {
        this.input = input;
        this.slots = node.slots().stream().mapToInt(Integer::intValue).toArray();
        this.types = GroupKey.types(node.types());
        this.isSorted = node.sorted();
        this.frame = frame;
    }

    @Override
    public void expect(int rows) {
        input.expect(rows);
    }

    @Override
    public void open() {
        memory = frame.run().workspace().spillable();
        files = frame.run().workspace().spillable();
        input.open();
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        while (true) {
            @Nullable Object[] row = restRows == null ? input.next() : restRows.next();
            if (row == null) {
                if (!beginRest()) {
                    return null;
                }
                continue;
            }
            Cancellation.step();
            @Nullable Object[] values = new Object[slots.length];
            for (int i = 0; i < slots.length; i++) {
                values[i] = row[slots[i]];
            }
            if (isNew(new GroupKey(types, values), row)) {
                return row;
            }
        }
    }

    private boolean isNew(GroupKey key, @Nullable Object[] row) {
        if (isSorted) {
            boolean differs = !key.equals(last);
            last = key;
            return differs;
        }
        Account keys = memory;
        Account parts = files;
        if (seen.contains(key) || keys == null || parts == null) {
            return false;
        }
        long bytes = key.heapBytes() + HeapSize.MAP_ENTRY;
        if (others == null) {
            boolean isTaken = keys.tryTake(bytes);
            if (!isTaken && seen.isEmpty()) {
                keys.take(bytes);
                isTaken = true;
            }
            if (isTaken) {
                return seen.add(key);
            }
            others = new Partitions(parts, level);
        }
        others.add(key.hashCode(), row);
        return false;
    }

    /// Goes on with the next rows for which there was no memory, if any are left.
    private boolean beginRest() {
        if (others != null) {
            for (Partitions.Part part : others.finish()) {
                if (part != null) {
                    rests.add(new Rest(part, level + 1));
                }
            }
        }
        others = null;
        seen.clear();
        if (memory != null) {
            memory.release(memory.heldBytes());
        }
        if (restRows != null) {
            restRows.close();
        }
        if (rest != null) {
            rest.rows().close();
        }
        restRows = null;
        rest = rests.poll();
        if (rest == null) {
            return false;
        }
        level = rest.level();
        restRows = rest.rows().read();
        return true;
    }

    @Override
    public void close() {
        input.close();
        seen.clear();
        rests.clear();
        if (memory != null) {
            memory.close();
        }
        if (files != null) {
            files.close();
        }
    }
}
