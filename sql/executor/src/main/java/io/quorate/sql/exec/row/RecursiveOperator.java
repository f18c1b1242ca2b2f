package io.quorate.sql.exec.row;

import io.quorate.common.env.Cancellation;
import io.quorate.sql.exec.runtime.CommonTable;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.GroupKey;
import io.quorate.sql.exec.runtime.Operator;
import io.quorate.sql.exec.spill.Account;
import io.quorate.sql.exec.spill.HeldRows;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.collation.ValueLocales;
import io.quorate.sql.type.value.HeapSize;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Streams the rows of the base, then those of each round of the step over the rows of the round before.
/// Each round has its own frame, so that nothing computed from a working table outlives it.
public final class RecursiveOperator implements Operator {
    private final PlanNode.Recursive node;
    private final Frame frame;
    private final SqlType[] types;
    private final Set<GroupKey> seen = new HashSet<>();
    private @Nullable Account seenAccount;
    private @Nullable Round round;

    /// @param output the working table of the next round
    private record Round(Operator source, Frame frame, HeldRows output) {
        void end() {
            source.close();
            frame.close();
        }
    }

    public RecursiveOperator(PlanNode.Recursive node, Frame frame) {
        this.node = node;
        this.frame = frame;
        List<SqlType> keyTypes = new ArrayList<>(node.types());
        for (int i = 0; i < node.locales().size(); i++) {
            if (!node.locales().get(i).isEmpty()) {
                keyTypes.set(i, ValueLocales.keyType(keyTypes.get(i)));
            }
        }
        this.types = GroupKey.types(keyTypes);
    }

    @Override
    public void open() {
        seenAccount = node.all() ? null : frame.run().workspace().fixed();
        begin(node.base(), frame.nextRound());
    }

    private void begin(PlanNode part, Frame own) {
        Operator source = own.operator(part);
        round = new Round(source, own, frame.run().workspace().holdRows());
        source.open();
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        for (Round current = round; current != null; current = round) {
            Cancellation.step();
            @Nullable Object[] row = current.source().next();
            if (row == null) {
                advance(current);
            } else if (isNew(row)) {
                current.output().add(row);
                return row;
            }
        }
        return null;
    }

    private void advance(Round finished) {
        round = null;
        finished.end();
        HeldRows workingTable = finished.output();
        if (workingTable.isEmpty()) {
            workingTable.close();
            return;
        }
        Frame own = frame.nextRound();
        own.put(new CommonTable.Key(node.id()), workingTable);
        own.onClose(workingTable::close);
        begin(node.step(), own);
    }

    /// Always true with UNION ALL.
    private boolean isNew(@Nullable Object[] row) {
        Account account = seenAccount;
        if (account == null) {
            return true;
        }
        @Nullable Object[] compared = node.locales().isEmpty() ? row : row.clone();
        for (int i = 0; i < node.locales().size(); i++) {
            Object value = row[i];
            if (value != null && !node.locales().get(i).isEmpty()) {
                compared[i] = node.locales().get(i).key(node.types().get(i), value);
            }
        }
        GroupKey key = new GroupKey(types, compared);
        if (!seen.add(key)) {
            return false;
        }
        account.take(key.heapBytes() + HeapSize.MAP_ENTRY);
        return true;
    }

    @Override
    public void close() {
        Round current = round;
        round = null;
        if (current != null) {
            current.end();
            current.output().close();
        }
        if (seenAccount != null) {
            seenAccount.close();
        }
        seen.clear();
    }
}
