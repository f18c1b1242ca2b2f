package io.quorate.sql.exec.replica;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.region.api.RowLock;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.exec.RepeatedInsert;
import io.quorate.sql.exec.constraint.ConstraintChecks;
import io.quorate.sql.exec.dml.AfterEvents;
import io.quorate.sql.exec.dml.ReplicaWriter;
import io.quorate.sql.exec.row.RowOperators;
import io.quorate.sql.exec.runtime.ExecutionContext;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.Operator;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.Scalar;
import io.quorate.sql.row.TableRows;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.encoding.RowTextReader;
import io.quorate.txn.api.WaitPolicy;
import io.quorate.txn.internal.StatementAccess;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Applies changes of one table in their order, as one run of a statement. The rows that they need are read together beforehand.
///
/// New rows come from the plans of two INSERTs, which check domains. That of an inserted row has the publisher's columns as its
/// parameters, and computes the defaults of the others. That of an updated row takes those others as further parameters.
public final class ChangeBatch {
    private final RemoteTable remote;
    private final TableDescriptor table;
    private final StatementAccess statement;
    private final SessionFormat format;
    private final @Nullable Object[] parameters;
    private final Input inserted;
    private final Input updated;
    private final ReplicaWriter writer;

    /// For each parameter its position in a row, and its number among the publisher's columns or -1.
    private final int[] positions;

    private final int[] numbers;
    private final int[] identityPositions;

    /// By the oid of the table or partition. Looked up by key only.
    private final Map<Long, RowFinder> finders = new HashMap<>();

    /// @param columns the parameters of `update`, which begin with those of `insert`
    public record Plans(
            RemoteTable remote,
            List<ColumnDescriptor> columns,
            CompiledPlan insert,
            CompiledPlan update) {
        /// @param planning plans an INSERT whose parameters are the values of some columns
        public static Plans of(
                RemoteTable remote,
                TableDescriptor table,
                Function<List<ColumnDescriptor>, CompiledPlan> planning) {
            List<ColumnDescriptor> sent = RemoteTable.assigned(remote.columns(), table);
            List<ColumnDescriptor> all =
                    Stream.concat(
                                    sent.stream(),
                                    table.visibleColumns().stream()
                                            .filter(column -> !column.isGenerated()))
                            .distinct()
                            .toList();
            CompiledPlan insert = planning.apply(sent);
            return new Plans(remote, all, insert, all.equals(sent) ? insert : planning.apply(all));
        }
    }

    /// Makes a row from the parameters.
    private record Input(CompiledPlan plan, ExecutionContext context, ConstraintChecks checks) {
        PlanNode.Insert node() {
            return (PlanNode.Insert) plan.physical().root();
        }

        Frame newFrame() {
            return RepeatedInsert.frame(plan, context, checks);
        }

        @Nullable Object[] row() {
            Operator values = newFrame().operator(node().input());
            values.open();
            try {
                return Check.present(values.next(), "VALUES has a row").clone();
            } finally {
                values.close();
            }
        }

        /// Makes a row that takes some values from an old one, without reading the long ones.
        @Nullable Object[] row(@Nullable Object[] oldRow, BitSet kept) {
            List<Scalar> cells = ((PlanNode.Values) node().input()).tuples().getFirst();
            Frame frame = newFrame();
            @Nullable Object[] row = new Object[cells.size()];
            for (int i = 0; i < row.length; i++) {
                row[i] =
                        kept.get(i)
                                ? oldRow[i]
                                : RowOperators.ValuesOperator.valueOf(cells.get(i), frame);
            }
            return row;
        }
    }

    /// @param context has room for the parameters of both plans
    public ChangeBatch(Plans plans, ExecutionContext context) {
        remote = plans.remote();
        statement = context.statement();
        format = context.call().format();
        parameters = context.parameters();
        ConstraintChecks checks = new ConstraintChecks(context.deferred());
        inserted = new Input(plans.insert(), context, checks);
        updated = new Input(plans.update(), context, checks);
        table = inserted.node().table().rows().table();
        writer = new ReplicaWriter(inserted.node().table(), inserted.newFrame());
        positions =
                plans.columns().stream()
                        .mapToInt(column -> table.positionOf(column.id()))
                        .toArray();
        numbers =
                plans.columns().stream()
                        .mapToInt(column -> remote.columns().indexOf(column.name()))
                        .toArray();
        identityPositions =
                remote.identity().stream()
                        .mapToInt(number ->
                                table.positionOf(
                                        RemoteTable.columnIn(table, remote.columns().get(number))
                                                .id()))
                        .toArray();
    }

    /// Returns how many changes took effect. An UPDATE or DELETE whose row is missing does not.
    public long apply(List<RowChange> changes) {
        List<RowFinder.Search> searches = new ArrayList<>();
        List<RowTextReader> readers = new ArrayList<>(changes.size());
        for (RowChange change : changes) {
            readers.add(new RowTextReader(format));
            if (change.identity() != null) {
                searches.add(searchOf(change.identity(), readers.getLast()));
            }
        }
        Set<ByteSlice> locked = prefetch(searches);
        Iterator<RowFinder.Search> next = searches.iterator();
        long missing = 0;
        for (int i = 0; i < changes.size(); i++) {
            Cancellation.step();
            RowChange change = changes.get(i);
            if (change.identity() == null) {
                bind(change, readers.get(i));
                writer.insert(inserted.row());
            } else if (!change(next.next().find(statement), change, readers.get(i), locked)) {
                missing++;
            }
        }
        AfterEvents.endStatement(inserted.newFrame());
        return changes.size() - missing;
    }

    private RowFinder.Search searchOf(List<@Nullable SentValue> identity, RowTextReader reader) {
        Cancellation.step();
        @Nullable Object[] row = new Object[table.columns().size()];
        @Nullable Object[] values = new Object[identityPositions.length];
        for (int i = 0; i < values.length; i++) {
            values[i] =
                    decode(identityPositions[i], identity.get(remote.identity().get(i)), reader);
            row[identityPositions[i]] = values[i];
        }
        if (finders.isEmpty()) {
            requirePartitionKeys();
        }
        TableRows holder = writer.holderOf(row);
        return finders.computeIfAbsent(holder.table().oid(), _ -> new RowFinder(holder, remote))
                .search(values);
    }

    /// Without its partition key, a row would be looked for in the wrong partition and count as missing.
    private void requirePartitionKeys() {
        PlanNode.Members members = inserted.node().table().members();
        if (members == null) {
            return;
        }
        BitSet lacking = new BitSet();
        members.keys().forEach(key -> lacking.or(Exprs.slots(key.expr())));
        Arrays.stream(identityPositions).forEach(lacking::clear);
        if (!lacking.isEmpty()) {
            throw new QuorateException(
                    ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                    "the publisher's replica identity lacks the partition key of \"%s.%s\""
                            .formatted(table.schema(), table.name()));
        }
    }

    /// Reads the rows that have unique keys. A pessimistic transaction also locks them, and gets their keys.
    private Set<ByteSlice> prefetch(List<RowFinder.Search> searches) {
        Map<ByteSlice, RowFinder.Search> byKey = new LinkedHashMap<>();
        for (RowFinder.Search search : searches) {
            ByteSlice key = search.key();
            if (key != null) {
                byKey.put(key, search);
            }
        }
        List<KeyValue> entries =
                byKey.size() < 2 ? null : statement.prefetch(List.copyOf(byKey.keySet()));
        if (entries == null) {
            return new HashSet<>();
        }
        List<ByteSlice> rowKeys =
                entries.stream()
                        .map(entry ->
                                Check.present(byKey.get(entry.key()), "it was asked for")
                                        .rowKeyOf(entry))
                        .toList();
        List<ByteSlice> unread = rowKeys.stream().filter(key -> !byKey.containsKey(key)).toList();
        List<KeyValue> rows = unread.isEmpty() ? entries : statement.prefetch(unread);
        if (rows != null) {
            writer.expect(rows);
        }
        if (statement.isOptimistic()) {
            return new HashSet<>();
        }
        statement.lock(rowKeys, RowLock.NO_KEY_UPDATE, WaitPolicy.WAIT);
        return new HashSet<>(rowKeys);
    }

    private boolean change(
            @Nullable KeyValue stored,
            RowChange change,
            RowTextReader reader,
            Set<ByteSlice> locked) {
        if (stored == null) {
            return false;
        }
        if (!statement.isOptimistic() && locked.add(stored.key())) {
            statement.lock(List.of(stored.key()), RowLock.NO_KEY_UPDATE, WaitPolicy.WAIT);
        }
        @Nullable Object[] oldRow = writer.decode(stored);
        if (change.values() == null) {
            writer.delete(stored.key(), oldRow);
        } else {
            BitSet kept = bind(change, reader);
            writer.update(stored.key(), oldRow, updated.row(oldRow, kept));
        }
        return true;
    }

    /// Sets the parameters to the values that a change sends. Returns the positions of the other
    /// columns, whose values an UPDATE keeps.
    private BitSet bind(RowChange change, RowTextReader reader) {
        BitSet kept = new BitSet(0);
        Arrays.fill(parameters, null);
        List<@Nullable SentValue> values = Check.present(change.values(), "it has a new row");
        for (int i = 0; i < positions.length; i++) {
            if (numbers[i] >= 0 && !change.unchanged().get(numbers[i])) {
                parameters[i] = decode(positions[i], values.get(numbers[i]), reader);
            } else if (change.identity() != null) {
                kept.set(positions[i]);
            } else if (numbers[i] >= 0) {
                throw new QuorateException(
                                ErrorCode.DATA_EXCEPTION,
                                "the publisher sent a new row without the value of column \""
                                        + remote.columns().get(numbers[i])
                                        + "\"")
                        .withDetail(
                                "An UPDATE that moves a row into a row filter omits large values, unless the table has REPLICA IDENTITY FULL.");
            }
        }
        return kept;
    }

    private @Nullable Object decode(int position, @Nullable SentValue text, RowTextReader reader) {
        return text == null ? null : text.read(table.columns().get(position).type(), reader);
    }
}
