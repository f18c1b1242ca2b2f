package io.quorate.sql.exec.aggregate;

import io.quorate.common.env.Cancellation;
import io.quorate.sql.algebra.GroupingSets;
import io.quorate.sql.exec.runtime.Evaluator;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.GroupKey;
import io.quorate.sql.exec.runtime.Groups;
import io.quorate.sql.exec.runtime.RowArrays;
import io.quorate.sql.exec.spill.Account;
import io.quorate.sql.exec.spill.Partitions;
import io.quorate.sql.function.Accumulator;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.value.HeapSize;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The groups of one grouping set, as many as memory has room for. First all rows, then [#finish], then
/// the groups.
final class GroupTable {
    /// A count, a sum or the like.
    private static final int ACCUMULATOR_BYTES = 56;

    private final PlanNode.Aggregate node;
    private final List<Integer> set;
    private final int level;
    private final SqlType[] types;
    private final CallInput[] inputs;
    private final @Nullable GatheredCall[] gathered;
    private final Account memory;
    private final Account files;
    private final long groupBytes;
    private final boolean keepsValues;
    private final Groups groups;

    /// The next one to give away, and how many there are; 0 until all rows came.
    private int next;

    private int end;
    private @Nullable Partitions others;

    /// @param level how often the rows were parted
    /// @param files for the rows of other groups
    GroupTable(PlanNode.Aggregate node, List<Integer> set, int level, Account files, Frame frame) {
        this(node, set, level, CallInput.allOf(node, frame), files, frame);
    }

    GroupTable(
            PlanNode.Aggregate node,
            List<Integer> set,
            int level,
            CallInput[] inputs,
            Account files,
            Frame frame) {
        this.inputs = inputs;
        this.node = node;
        this.set = set;
        this.level = level;
        this.files = files;
        this.types = new SqlType[node.groups().size()];
        for (int i = 0; i < types.length; i++) {
            types[i] = node.groups().get(i).expr().type();
        }
        this.memory = frame.run().workspace().spillable();
        int count = node.calls().size();

        gathered = new GatheredCall[count];
        boolean keeps = false;
        for (int i = 0; i < count; i++) {

            gathered[i] = GatheredCall.of(inputs[i], frame);
            SqlType type = node.calls().get(i).call().type();
            keeps |= type.lengthBytes() < 0;
        }
        keepsValues = keeps;
        groups = new Groups(types, count);
        groupBytes = Groups.bytesOf(types.length, count) + (long) ACCUMULATOR_BYTES * count;
        if (set.isEmpty() && level == 0) {
            // There is one, whatever the input.
            @Nullable Object[] nothing = new Object[types.length];
            newGroup(GroupKey.hash(types, nothing), nothing);
        }
    }

    List<Integer> set() {
        return set;
    }

    int level() {
        return level;
    }

    /// Adds a row to its group. Returns the group's number, or -1 if the row went to disk.
    int add(@Nullable Object[] values, @Nullable Object[] row) {
        if (set.isEmpty() && level == 0) {
            addTo(0, row);
            return 0;
        }
        @Nullable Object[] own = ofSet(values);
        int hash = GroupKey.hash(types, own);
        int group = groups.find(hash, own);
        if (group < 0) {
            if (!hasRoomFor(own)) {
                Partitions parts = others == null ? new Partitions(files, level) : others;
                others = parts;
                parts.add(hash, RowArrays.joined(row, values));
                return -1;
            }
            group = newGroup(hash, own);
        }
        addTo(group, row);
        return group;
    }

    /// For the only group, of aggregates without arguments.
    void addEmptyRows(long count) {
        for (int i = 0; i < inputs.length; i++) {
            Accumulator accumulator = groups.accumulator(0, i);
            for (long row = 0; row < count; row++) {
                Cancellation.step();
                add(accumulator, Evaluator.NO_ROW);
            }
        }
    }

    void addTo(int group, @Nullable Object[] row) {
        for (int i = 0; i < inputs.length; i++) {
            CallInput call = inputs[i];
            if (!call.takes(row)) {
                continue;
            }
            GatheredCall gathering = gathered[i];
            Accumulator accumulator = groups.accumulator(group, i);
            if (gathering != null) {
                gathering.add((long) group, accumulator, row, memory);
            } else {
                add(accumulator, call.arguments(row));
            }
        }
    }

    private void add(Accumulator accumulator, @Nullable Object[] arguments) {
        if (!keepsValues) {
            accumulator.add(arguments);
            return;
        }
        Object before = accumulator.keptValue();
        accumulator.add(arguments);
        Object after = accumulator.keptValue();
        if (before != after) {
            memory.take(HeapSize.of(after));
            memory.release(HeapSize.of(before));
        }
    }

    private boolean hasRoomFor(@Nullable Object[] own) {
        if (others != null) {
            return false;
        }
        long bytes = groupBytes;
        for (Object value : own) {
            bytes += HeapSize.of(value);
        }
        if (memory.tryTake(bytes)) {
            return true;
        }
        if (groups.size() == 0) {
            // One at a time is always possible.
            memory.take(bytes);
            return true;
        }
        return false;
    }

    private int newGroup(int hash, @Nullable Object[] own) {
        Accumulator[] accumulators = new Accumulator[inputs.length];
        for (int i = 0; i < inputs.length; i++) {
            accumulators[i] = inputs[i].newAccumulator();
        }
        return groups.add(hash, own, accumulators);
    }

    private @Nullable Object[] ofSet(@Nullable Object[] values) {
        if (set.size() == values.length) {
            return values;
        }
        @Nullable Object[] own = new Object[values.length];
        for (int position : set) {
            own[position] = values[position];
        }
        return own;
    }

    /// No more rows come. Gives the rows of the groups for which there was no room.
    List<Partitions.Part> finish() {
        end = groups.size();
        for (GatheredCall call : gathered) {
            if (call != null) {
                call.finish();
            }
        }
        List<Partitions.Part> parts = new ArrayList<>();
        if (others != null) {
            for (Partitions.Part part : others.finish()) {
                if (part != null) {
                    parts.add(part);
                }
            }
        }
        return parts;
    }

    /// The next group's values, then what the calls give, then the answers to GROUPING; null after the
    /// last.
    @Nullable Object @Nullable [] next() {
        if (next == end) {
            return null;
        }
        Cancellation.step();
        int group = next++;
        List<List<Integer>> questions = node.sets().questions();
        int answers = types.length + inputs.length;
        @Nullable Object[] row = groups.values(group, answers + questions.size());
        for (int i = 0; i < inputs.length; i++) {
            GatheredCall gathering = gathered[i];
            Accumulator accumulator = groups.accumulator(group, i);
            row[types.length + i] =
                    gathering == null
                            ? accumulator.result()
                            : gathering.result((long) group, accumulator);
        }
        for (int i = 0; i < questions.size(); i++) {
            row[answers + i] = (long) GroupingSets.answer(questions.get(i), set);
        }
        return row;
    }

    long peakBytes() {
        long bytes = memory.peakBytes();
        for (GatheredCall call : gathered) {
            bytes += call == null ? 0 : call.peakBytes();
        }
        return bytes;
    }

    void close() {
        memory.close();
        for (GatheredCall call : gathered) {
            if (call != null) {
                call.close();
            }
        }
    }
}
