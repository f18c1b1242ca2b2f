package io.quorate.sql.ddl.alter;

import static io.quorate.sql.ddl.alter.Alteration.invalid;

import io.quorate.common.codec.ByteWriter;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.ViewDescriptor.ViewColumn;
import io.quorate.sql.catalog.part.CheckDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor.Identity;
import io.quorate.sql.catalog.part.CommentTarget;
import io.quorate.sql.ddl.drop.Cascade;
import io.quorate.sql.ddl.hierarchy.ParentRules;
import io.quorate.sql.ddl.schema.DdlLock;
import io.quorate.sql.ddl.schema.StoredCodeSession.Author;
import io.quorate.sql.ddl.schema.StoredExpressions;
import io.quorate.sql.ddl.table.ColumnChanges;
import io.quorate.sql.ddl.table.DeclaredNotNulls;
import io.quorate.sql.ddl.table.PartitionKeys;
import io.quorate.sql.ddl.table.TableBuilder;
import io.quorate.sql.ddl.table.TableWork;
import io.quorate.sql.ddl.table.TypeChanges;
import io.quorate.sql.parse.ast.AlterAction;
import io.quorate.sql.parse.ast.Constraint;
import io.quorate.sql.parse.ast.TableStatement.ColumnDefinition;
import io.quorate.sql.row.Keys;
import io.quorate.sql.row.LongValueReader;
import io.quorate.sql.row.TableRows;
import io.quorate.sql.type.encoding.ValueEncoding;
import io.quorate.txn.internal.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The actions that add, drop, rename and retype columns.
sealed interface ColumnAction extends TableAction {
    /// Adds a column with its keys. Its checks and foreign keys become actions of a later pass.
    record AddColumn(AlterAction.AddColumn syntax, Alteration run) implements ColumnAction {
        @Override
        public Traits traits() {
            return new Traits(Pass.NEW_COLUMNS, DdlLock.ALTER, Reach.TREE, "ADD COLUMN");
        }

        @Override
        public boolean prepare(TableDescriptor table) {
            if (table.inheritance().isPartition()) {
                throw ParentRules.wrongType("cannot add column to a partition");
            }
            String name = syntax.column().name().text();
            if (table.column(name) != null) {
                run.skipOrThrow(
                        syntax.ifNotExists(),
                        "42701",
                        ColumnChanges.error(
                                        ErrorCode.DUPLICATE_COLUMN, name, table, "already exists")
                                .withPosition(syntax.column().position()));
            }
            return table.column(name) == null;
        }

        @Override
        public List<TableWork> change(TableDescriptor table) {
            TableBuilder builder = run.builder(table);
            builder.column(postponeConstraints(syntax.column()));
            builder.sequences().forEach(run.changes::put);
            ColumnDescriptor column = builder.columns().getFirst();
            column = StoredExpressions.bound(column, with(column, table), run.session);
            List<TableWork> work = new ArrayList<>(fill(column, table, with(column, table)));
            builder.keys()
                    .forEach(key -> work.add(NewConstraintAction.build(key, builder, table, run)));
            return work;
        }

        /// Schedules the checks and foreign keys of the column, and returns it without them.
        private ColumnDefinition postponeConstraints(ColumnDefinition column) {
            List<Constraint> kept = new ArrayList<>();
            for (Constraint constraint : column.constraints()) {
                switch (constraint) {
                    case Constraint.Check check ->
                            postpone(new AlterAction.AddCheck(check, check.position()));
                    case Constraint.ForeignKey key ->
                            postpone(
                                    new AlterAction.AddForeignKey(
                                            key.on(column.name()), key.position()));
                    default -> kept.add(constraint);
                }
            }
            return new ColumnDefinition(
                    column.name(), column.type(), column.collation(), kept, column.position());
        }

        private void postpone(AlterAction action) {
            run.schedule(ActionBinder.bind(action, run), Pass.COLUMN_CONSTRAINTS);
        }

        /// A child may have the column already, so [#finish] visits the children.
        @Override
        public boolean follows(TableDescriptor child) {
            return false;
        }

        @Override
        public void finish(TableDescriptor before) {
            ColumnDescriptor column =
                    ColumnChanges.columnOf(run.current(before), syntax.column().name().text());
            if (run.leavesChildrenOut(before)) {
                throw invalid("column must be added to child tables too");
            }
            if (column.identity() != Identity.NONE
                    && !before.isPartitioned()
                    && !run.childrenOf(before).isEmpty()) {
                throw invalid(
                        "cannot recursively add identity column to table that has child tables");
            }
            DeclaredNotNulls notNulls = new DeclaredNotNulls().add(syntax.column());
            ColumnDescriptor inherited =
                    notNulls.noInheritColumns().contains(column.name())
                            ? column.withNotNull(false)
                            : column;
            run.childrenOf(before).forEach(child -> inherit(inherited, run.current(child)));
            run.parts.handDown(before);
            notNulls.applyTo(before, run.session);
        }

        /// Gives a child its parent's column. An identity fills the rows, and stays with the parent.
        private void inherit(ColumnDescriptor above, TableDescriptor child) {
            ColumnDescriptor own = child.column(above.name());
            if (own != null) {
                ParentRules.requireAlike(own, above, child, run.changes.known());
                ColumnChanges.requireSameGeneration(above, child, run.session.definitions());
                run.session.notice(
                        "00000",
                        "merging definition of column \"%s\" for child \"%s\""
                                .formatted(above.name(), child.name()));
                return;
            }
            ColumnDescriptor column = above.withId(child.nextColumnId()).withMissing(null);
            TableDescriptor marked =
                    with(column, child)
                            .withInheritance(child.inheritance().withColumn(column.id(), true));
            run.carryOut(fill(column, child, marked), child);
            if (column.identity() != Identity.NONE) {
                TableDescriptor filled = run.current(child);
                ColumnDescriptor stored = ColumnChanges.columnOf(filled, column.name());
                run.changes.put(
                        filled.withColumn(stored.withIdentity(Identity.NONE).withDefault(null)));
            }
            run.childrenOf(child).forEach(below -> inherit(above, run.current(below)));
        }

        private static TableDescriptor with(ColumnDescriptor column, TableDescriptor table) {
            List<ColumnDescriptor> columns = new ArrayList<>(table.columns());
            columns.add(table.visibleColumns().size(), column);
            return table.withColumns(columns, column.id() + 1);
        }

        /// Gives the existing rows their value of a new column. A value that is the same for all is
        /// stored once, in the descriptor. Any other is written into each row.
        private List<TableWork> fill(
                ColumnDescriptor column, TableDescriptor before, TableDescriptor after) {
            @Nullable Object[] first = firstRow(before, run.changes.transaction());
            if (first == null) {
                return TableWork.store(after);
            }
            if (column.isGenerated()
                    || column.domain() != 0
                    || run.session.definitions().isVolatile(column)) {
                return List.of(new TableWork.Rewrite(before, after, Map.of()));
            }
            Object value =
                    run.session.conversion(before, after, Map.of(), Author.CALLER)
                            .apply(first)[after.positionOf(column.id())];
            if (value == null) {
                return TableWork.store(after);
            }
            ByteWriter out = new ByteWriter(16);
            ValueEncoding.encode(column.type(), value, out);
            return TableWork.store(after.withColumn(column.withMissing(out.toSlice())));
        }

        private static @Nullable Object @Nullable [] firstRow(
                TableDescriptor table, Transaction transaction) {
            // A new snapshot: an earlier step may have written the rows in transactions of their
            // own.
            transaction.beginStatement();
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
    }

    record DropColumn(AlterAction.DropColumn syntax, Alteration run) implements ColumnAction {
        @Override
        public Traits traits() {
            return new Traits(Pass.DROPS, DdlLock.ALTER, Reach.TREE, "DROP COLUMN");
        }

        @Override
        public boolean prepare(TableDescriptor table) {
            String name = syntax.column().text();
            if (table.column(name) == null) {
                run.skipOrThrow(
                        syntax.ifExists(),
                        "00000",
                        ColumnChanges.error(
                                ErrorCode.UNDEFINED_COLUMN, name, table, "does not exist"));
                return false;
            }
            refuseInherited("drop", name, table, run);
            if (table.isPartitioned() && run.leavesChildrenOut(table)) {
                throw ParentRules.notOnly(
                        "cannot drop column from only the partitioned table when partitions exist");
            }
            // ONLY changes the children too: the column becomes their own.
            run.changes.lock(DdlLock.ALTER, run.tree(table));
            return true;
        }

        @Override
        public List<TableWork> change(TableDescriptor table) {
            String name = syntax.column().text();
            PartitionKeys.refuseChange(table, name, "drop column");
            int id = ColumnChanges.columnOf(table, name).id();
            Cascade.drop(
                    new CommentTarget(CommentTarget.RELATION, table.oid(), id),
                    syntax.cascade(),
                    run.session);
            return List.of();
        }

        /// A child keeps a column that it defines itself, or has from another parent too.
        @Override
        public boolean follows(TableDescriptor child) {
            ColumnDescriptor column = child.column(syntax.column().text());
            return column != null
                    && child.inheritance().inheritedColumns().contains(column.id())
                    && Hierarchy.parentsWithColumn(column.name(), child, run.changes.known()) == 0;
        }

        @Override
        public void finish(TableDescriptor before) {
            for (TableDescriptor child : run.childrenOf(before)) {
                ColumnDescriptor column = child.column(syntax.column().text());
                if (run.only() && column != null) {
                    run.changes.put(
                            child.withInheritance(
                                    child.inheritance().withColumn(column.id(), false)));
                }
            }
        }
    }

    /// Changes types. The first such action of a statement does all of them, in one rewrite.
    final class AlterType implements ColumnAction {
        private final Alteration run;
        private final List<AlterAction.AlterType> all;
        private final boolean isFirst;
        private final TypeChanges types;

        AlterType(AlterAction.AlterType syntax, Alteration run) {
            this.run = run;
            all = run.statement.actions(AlterAction.AlterType.class);
            isFirst = all.getFirst().position() == syntax.position();
            types = new TypeChanges(all, run.session);
        }

        @Override
        public Alteration run() {
            return run;
        }

        @Override
        public Traits traits() {
            return new Traits(
                    Pass.TYPES, DdlLock.ALTER, Reach.TREE, "ALTER COLUMN ... SET DATA TYPE");
        }

        @Override
        public boolean prepare(TableDescriptor table) {
            for (AlterAction.AlterType each : all) {
                String name = each.column().text();
                refuseInherited("alter", name, table, run);
                if (run.leavesChildrenOut(table)) {
                    throw invalid(
                            "type of inherited column \"%s\" must be changed in child tables too"
                                    .formatted(ColumnChanges.columnOf(table, name).name()));
                }
                refuseOtherParents("alter", name, table, run);
            }
            return isFirst;
        }

        @Override
        public List<TableWork> change(TableDescriptor table) {
            return types.change(table, run.original(table), run.childrenOf(run.table()).isEmpty());
        }

        @Override
        public void finish(TableDescriptor before) {
            types.checkForeignKeys(run.tree(run.current(before)));
        }
    }

    record RenameColumn(AlterAction.RenameColumn syntax, Alteration run) implements ColumnAction {
        @Override
        public Traits traits() {
            return new Traits(Pass.ALONE, DdlLock.ALTER, Reach.TREE);
        }

        @Override
        public boolean execute() {
            if (!(run.relation() instanceof ViewDescriptor view)) {
                return run.onTable(this);
            }
            List<ViewColumn> columns = new ArrayList<>(view.columns());
            int index = indexIn(columns.stream().map(ViewColumn::name).toList(), view);
            ViewColumn old = columns.get(index);
            columns.set(
                    index,
                    new ViewColumn(
                            syntax.to().text(),
                            old.type(),
                            old.updatable(),
                            old.collation(),
                            old.domain()));
            run.changes.put(view.withColumns(columns));
            return true;
        }

        @Override
        public boolean prepare(TableDescriptor table) {
            String name = syntax.from().text();
            if (run.leavesChildrenOut(table)) {
                throw invalid(
                        "inherited column \"%s\" must be renamed in child tables too"
                                .formatted(name));
            }
            refuseInherited("rename", name, table, run);
            refuseOtherParents("rename", name, table, run);
            return true;
        }

        /// Checks, generated columns and the partition key follow, since they name columns.
        @Override
        public List<TableWork> change(TableDescriptor table) {
            int index =
                    indexIn(
                            table.visibleColumns().stream().map(ColumnDescriptor::name).toList(),
                            table);
            String to = syntax.to().text();
            UnaryOperator<String> rename =
                    sql -> StoredExpressions.withColumnRenamed(sql, syntax.from().text(), to);
            List<CheckDescriptor> checks = new ArrayList<>(table.checks());
            checks.replaceAll(check -> check.withExpression(rename.apply(check.expressionSql())));
            List<ColumnDescriptor> columns = new ArrayList<>(table.columns());
            columns.replaceAll(each ->
                    each.isGenerated() && each.expressionSql() != null
                            ? each.withDefault(rename.apply(each.expressionSql()))
                            : each);
            columns.set(index, columns.get(index).withName(to));
            return TableWork.store(
                    table.withInheritance(table.inheritance().mapKeys(rename))
                            .withChecks(checks)
                            .withColumns(columns, table.nextColumnId()));
        }

        /// Finds the old name among a relation's columns, and checks that the new one is free.
        private int indexIn(List<String> names, Relation relation) {
            String from = syntax.from().text();
            if (!names.contains(from)) {
                throw new QuorateException(
                        ErrorCode.UNDEFINED_COLUMN, "column \"" + from + "\" does not exist");
            }
            if (names.contains(syntax.to().text())) {
                throw ColumnChanges.error(
                        ErrorCode.DUPLICATE_COLUMN, syntax.to().text(), relation, "already exists");
            }
            return names.indexOf(from);
        }
    }

    private static void refuseInherited(
            String verb, String column, TableDescriptor table, Alteration run) {
        if (Hierarchy.parentsWithColumn(column, table, run.changes.known()) > 0) {
            throw invalid("cannot %s inherited column \"%s\"".formatted(verb, column));
        }
    }

    /// Refuses a column that a table of the tree has from a parent outside the tree.
    private static void refuseOtherParents(
            String verb, String column, TableDescriptor table, Alteration run) {
        List<TableDescriptor> tree = run.tree(table);
        Set<Long> reached = tree.stream().map(TableDescriptor::oid).collect(Collectors.toSet());
        for (TableDescriptor each : tree) {
            if (Hierarchy.parents(each, run.changes.known()).stream()
                    .anyMatch(parent ->
                            !reached.contains(parent.oid()) && parent.column(column) != null)) {
                throw invalid(
                        "cannot %s inherited column \"%s\"".formatted(verb, column)
                                + (verb.equals("alter")
                                        ? " of relation \"" + each.name() + "\""
                                        : ""));
            }
        }
    }
}
