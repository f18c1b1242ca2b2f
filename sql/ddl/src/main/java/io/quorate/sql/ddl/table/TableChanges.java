package io.quorate.sql.ddl.table;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.CommentTarget;
import io.quorate.sql.ddl.backfill.TableRewrites;
import io.quorate.sql.ddl.drop.Cascade;
import io.quorate.sql.ddl.policy.PolicyChanges;
import io.quorate.sql.ddl.publication.ReplicaIdentities;
import io.quorate.sql.ddl.region.ColocationGroup.Member;
import io.quorate.sql.ddl.region.RegionAdmin;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.resolve.IdBlock;
import io.quorate.sql.ddl.role.Ownership;
import io.quorate.sql.ddl.schema.DdlLock;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.DdlSession.Author;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.ddl.schema.StoredExpressions;
import io.quorate.sql.ddl.trigger.TriggerChanges;
import io.quorate.sql.parse.ast.AlterAction;
import io.quorate.sql.row.Keys;
import io.quorate.sql.row.LongValueReader;
import io.quorate.sql.row.TableRows;
import io.quorate.sql.type.encoding.ValueEncoding;
import io.quorate.tso.api.ClusterMeta;
import io.quorate.txn.internal.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The actions of ALTER TABLE, one at a time.
public final class TableChanges {
    private final ClusterMeta meta;

    private final ConstraintChanges constraints;
    private final RegionAdmin regions;

    public TableChanges(ClusterMeta meta, IndexChanges indexes, RegionAdmin regions) {
        this.meta = meta;
        this.constraints = new ConstraintChanges(indexes);
        this.regions = regions;
    }

    /// Carries out one step of a statement.
    ///
    /// @param original the table before the statement
    public void apply(
            List<AlterAction> step,
            TableDescriptor table,
            TableDescriptor original,
            DdlSession session) {
        AlterAction action = step.getFirst();
        switch (action) {
            case AlterAction.AddColumn add -> addColumn(add, table, session);
            case AlterAction.DropColumn drop -> dropColumn(drop, table, session);
            case AlterAction.AddConstraint add ->
                    constraints.add(
                            add, builder(session.changes(), table, session), table, session);
            case AlterAction.AlterConstraint alter ->
                    ConstraintChanges.alter(alter, table, session);
            case AlterAction.DropConstraint drop -> ConstraintChanges.drop(drop, table, session);
            case AlterAction.RenameConstraint rename ->
                    ConstraintChanges.rename(rename, table, session);
            case AlterAction.SetDefault set ->
                    ColumnChanges.changeDefault(set.column().text(), set.value(), table, session);
            case AlterAction.DropDefault drop ->
                    ColumnChanges.changeDefault(drop.column().text(), null, table, session);
            case AlterAction.SetNotNull set ->
                    ColumnChanges.setNotNull(set.column().text(), table, session);
            case AlterAction.DropNotNull drop ->
                    ColumnChanges.dropNotNull(drop.column().text(), table, session);
            case AlterAction.RenameColumn rename -> ColumnChanges.rename(rename, table, session);
            case AlterAction.RenameTo _, AlterAction.SetSchema _ ->
                    throw Check.unreachable("a renaming is none of a table alone");

            case AlterAction.SplitAt split -> split(List.of(table), split, session);

            case AlterAction.SplitAtBuckets _ -> regions.splitAtBuckets(table);
            case AlterAction.SplitAtRandom split -> regions.splitAtRandom(table, split, session);
            case AlterAction.Scatter _ -> scatter(List.of(table), session);
            case AlterAction.TransferLeader transfer -> transfer(List.of(table), transfer, session);
            case AlterAction.SetTablespace set ->
                    StorageHints.acceptTablespace(set.tablespace(), session);
            case AlterAction.SetTriggers set ->
                    new TriggerChanges(session).setState(set, table, false);
            case AlterAction.SetRowSecurity set -> new PolicyChanges(session).set(set, table);
            case AlterAction.SetReplicaIdentity set -> ReplicaIdentities.set(set, table, session);
            case AlterAction.SetLogged set -> UnloggedRelations.set(set, table, session);
            case AlterAction.ClusterOn cluster -> StorageHints.accept(cluster, table, session);
            case AlterAction.ColumnHint hint -> StorageHints.accept(hint, table, session);
            case AlterAction.OwnerTo change ->
                    Ownership.change(table.oid(), change.owner(), session);
            case AlterAction.AlterType _ ->
                    changeTypes(step, List.of(table), _ -> original, session);
            case AlterAction.DropExpression drop ->
                    IdentityChanges.dropExpression(drop, table, session);
            case AlterAction.AddIdentity add ->
                    IdentityChanges.add(
                            add, builder(session.changes(), table, session), table, session);
            case AlterAction.SetIdentity set -> IdentityChanges.set(set, table, session);
            case AlterAction.DropIdentity drop -> IdentityChanges.drop(drop, table, session);
            case AlterAction.ValidateConstraint validate ->
                    ConstraintChanges.validate(validate.name().text(), table, session);
            case AlterAction.AttachPartition _,
                    AlterAction.DetachPartition _,
                    AlterAction.AttachIndex _,
                    AlterAction.SetStorage _,
                    AlterAction.ResetStorage _,
                    AlterAction.Inherit _,
                    AlterAction.NoInherit _,
                    AlterAction.Unsupported _ ->
                    throw DdlErrors.unsupported("this form of ALTER TABLE", action.position());
        }
    }

    /// SPLIT AT for a table, or for all partitions of one.
    public void split(List<TableDescriptor> tables, AlterAction.SplitAt split, DdlSession session) {
        regions.split(
                tables.stream()
                        .map(table -> new Member(table, RegionAdmin.keyIndexOf(table)))
                        .toList(),
                split.keys(),
                session);
    }

    /// SCATTER for a table, or for all partitions of one.
    public void scatter(List<TableDescriptor> tables, DdlSession session) {
        regions.scatter(tables, session);
    }

    /// TRANSFER LEADER for a table, or for all partitions of one.
    public void transfer(
            List<TableDescriptor> tables, AlterAction.TransferLeader transfer, DdlSession session) {
        tables.forEach(table -> regions.transfer(table, transfer.key(), transfer.node(), session));
        if (transfer.key() == null && transfer.node() == null) {
            regions.releaseSlices(tables, session);
        }
    }

    /// The ALTER TYPE step for a table and those below it.
    ///
    /// @param originals gives a table as it was before the statement
    public static void changeTypes(
            List<AlterAction> step,
            List<TableDescriptor> tables,
            UnaryOperator<TableDescriptor> originals,
            DdlSession session) {
        TypeChanges.apply(
                step.stream().map(AlterAction.AlterType.class::cast).toList(),
                tables,
                originals,
                session);
    }

    /// Adds a column of a parent to a table that is taken over. An identity fills the rows, and stays with the parent.
    public static void inheritColumn(
            ColumnDescriptor above, TableDescriptor table, DdlSession session) {
        ColumnDescriptor column = above.withId(table.nextColumnId()).withMissing(null);
        List<ColumnDescriptor> columns = new ArrayList<>(table.columns());
        columns.add(table.visibleColumns().size(), column);
        fill(
                column,
                table,
                table.change()
                        .columns(columns)
                        .inheritance(table.inheritance().withColumn(column.id(), true))
                        .build(),
                session);
    }

    /// Adds a column with its keys. Its checks and foreign keys are steps of their own.
    private void addColumn(AlterAction.AddColumn add, TableDescriptor found, DdlSession session) {
        String name = add.column().name().text();
        if (found.column(name) != null) {
            String message =
                    "column \"" + name + "\" of relation \"" + found.name() + "\" already exists";
            if (add.ifNotExists()) {
                session.notice("42701", message + ", skipping");
                return;
            }
            throw new QuorateException(ErrorCode.DUPLICATE_COLUMN, message)
                    .withPosition(add.column().position());
        }
        SchemaTransaction changes = session.changes();
        changes.lock(DdlLock.ALTER, found);
        TableDescriptor table = current(changes, found);

        TableBuilder builder = builder(changes, table, session);
        builder.column(add.column());
        builder.sequences().forEach(changes::put);
        ColumnDescriptor column = builder.columns().getFirst();
        List<ColumnDescriptor> columns = new ArrayList<>(table.columns());
        columns.add(table.visibleColumns().size(), column);
        column =
                StoredExpressions.bound(
                        column, table.withColumns(columns, builder.nextColumnId()), session);
        columns.set(table.visibleColumns().size(), column);
        TableDescriptor changed = table.withColumns(columns, builder.nextColumnId());
        fill(column, table, changed, session);
        for (TableBuilder.Key key : builder.keys()) {
            PartitionKeys.checkKey(table, key.primary() ? "PRIMARY KEY" : "UNIQUE", key.columns());
            constraints.addKey(builder, key, current(changes, found), session);
        }
    }

    /// Gives the rows that are there their value of a new column: noted once where it is the same for all,
    /// otherwise written into each.
    private static void fill(
            ColumnDescriptor column,
            TableDescriptor before,
            TableDescriptor after,
            DdlSession session) {
        // A new snapshot: an earlier step may have written the rows in transactions of their own.
        session.changes().transaction().beginStatement();
        @Nullable Object[] first = firstRow(before, session.changes().transaction());
        if (first == null) {
            session.changes().put(after);
            return;
        }
        if (column.isGenerated() || column.domain() != 0 || session.isVolatile(column)) {
            TableRewrites.alter(before, after, Map.of(), session);
            return;
        }
        int position = after.positionOf(column.id());
        Object value =
                session.conversion(before, after, Map.of(), Author.CALLER).apply(first)[position];
        List<ColumnDescriptor> columns = new ArrayList<>(after.columns());
        columns.set(position, column.withMissing(encoded(column, value)));
        session.changes().put(after.withColumns(columns, after.nextColumnId()));
    }

    private static @Nullable ByteSlice encoded(ColumnDescriptor column, @Nullable Object value) {
        if (value == null) {
            return null;
        }
        ByteWriter out = new ByteWriter(16);
        ValueEncoding.encode(column.type(), value, out);
        return out.toSlice();
    }

    private static @Nullable Object @Nullable [] firstRow(
            TableDescriptor table, Transaction transaction) {
        try (Transaction.RowCursor cursor =
                transaction.statement().scan(Keys.ofIndex(table, table.primary()), false, 1)) {
            KeyValue row = cursor.next();
            return row == null
                    ? null
                    : new TableRows(table)
                            .decodeLazily(
                                    row.key(),
                                    row.value(),
                                    LongValueReader.of(transaction.statement()));
        }
    }

    private static void dropColumn(
            AlterAction.DropColumn drop, TableDescriptor found, DdlSession session) {
        String name = drop.column().text();
        if (found.column(name) == null) {
            String message =
                    "column \"" + name + "\" of relation \"" + found.name() + "\" does not exist";
            if (drop.ifExists()) {
                session.notice("00000", message + ", skipping");
                return;
            }
            throw new QuorateException(ErrorCode.UNDEFINED_COLUMN, message);
        }
        dropColumn(name, drop.cascade(), found, session);
    }

    public static void dropColumn(
            String name, boolean cascade, TableDescriptor found, DdlSession session) {
        PartitionKeys.refuseChange(found, name, "drop column");
        Cascade.drop(
                new CommentTarget(
                        CommentTarget.RELATION,
                        found.oid(),
                        IndexChanges.columnOf(found, name).id()),
                cascade,
                session);
    }

    private TableBuilder builder(
            SchemaTransaction changes, TableDescriptor table, DdlSession session) {
        return new TableBuilder(
                session,
                new IdBlock(meta, 1),
                changes.known(),
                table.schema(),
                table.name(),
                table.oid(),
                table.nextColumnId());
    }

    public static TableDescriptor current(SchemaTransaction changes, TableDescriptor found) {
        TableDescriptor table = changes.known().table(found.oid());
        if (table == null) {
            throw new QuorateException(
                    ErrorCode.UNDEFINED_TABLE, "relation \"" + found.name() + "\" does not exist");
        }
        return table;
    }
}
