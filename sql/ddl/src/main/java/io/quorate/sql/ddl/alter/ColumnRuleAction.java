package io.quorate.sql.ddl.alter;

import static io.quorate.sql.ddl.alter.Alteration.invalid;
import static io.quorate.sql.ddl.table.ColumnChanges.columnOf;
import static io.quorate.sql.ddl.table.ColumnChanges.error;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.dialect.Difference;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor.Generation;
import io.quorate.sql.catalog.part.ColumnDescriptor.Identity;
import io.quorate.sql.catalog.part.NotNullDescriptor;
import io.quorate.sql.ddl.drop.Cascade;
import io.quorate.sql.ddl.hierarchy.ParentRules;
import io.quorate.sql.ddl.schema.DdlLock;
import io.quorate.sql.ddl.schema.StoredExpressions;
import io.quorate.sql.ddl.table.DeclaredNotNulls;
import io.quorate.sql.ddl.table.SequenceChanges;
import io.quorate.sql.ddl.table.TableBuilder;
import io.quorate.sql.ddl.table.TableWork;
import io.quorate.sql.parse.ast.AlterAction;
import io.quorate.sql.parse.ast.Name;
import java.util.List;

/// The actions on a column's default, NOT NULL, identity and generation. Stored values stay.
sealed interface ColumnRuleAction extends TableAction {
    record SetDefault(AlterAction.SetDefault syntax, Alteration run) implements ColumnRuleAction {
        @Override
        public Traits traits() {
            Pass pass = syntax.value() == null ? Pass.DROPS : Pass.DEFAULTS;
            return new Traits(pass, DdlLock.ALTER, Reach.TREE, "ALTER COLUMN ... SET DEFAULT");
        }

        @Override
        public List<TableWork> change(TableDescriptor table) {
            ColumnDescriptor column = columnOf(table, syntax.column().text());
            boolean drops = syntax.value() == null;
            String hint = "Use ALTER TABLE ... ALTER COLUMN ... %s instead.";
            if (column.isGenerated()) {
                QuorateException refusal =
                        error(
                                ErrorCode.SYNTAX_ERROR,
                                column.name(),
                                table,
                                "is a generated column");
                throw drops ? refusal.withHint(hint.formatted("DROP EXPRESSION")) : refusal;
            }
            if (column.identity() != Identity.NONE) {
                throw error(ErrorCode.SYNTAX_ERROR, column.name(), table, "is an identity column")
                        .withHint(hint.formatted(drops ? "DROP IDENTITY" : "SET GENERATED"));
            }
            return store(
                    table,
                    StoredExpressions.withExpression(column, syntax.value(), table, run.session));
        }
    }

    record SetNotNull(AlterAction.SetNotNull syntax, Alteration run) implements ColumnRuleAction {
        /// Returns the action for a constraint that implies it.
        static SetNotNull of(Name column, Alteration run) {
            return new SetNotNull(new AlterAction.SetNotNull(column, column.position()), run);
        }

        @Override
        public Traits traits() {
            return new Traits(
                    Pass.NOT_NULL, DdlLock.ALTER, Reach.TREE, "ALTER COLUMN ... SET NOT NULL");
        }

        @Override
        public boolean prepare(TableDescriptor table) {
            String name = syntax.column().text();
            for (TableDescriptor child : run.childrenOf(table)) {
                if (run.only() && table.isPartitioned() && !columnOf(child, name).notNull()) {
                    throw ParentRules.notOnly(ParentRules.ADD_TO_CHILDREN)
                            .withDetail(
                                    "Column \"%s\" of relation \"%s\" is not already NOT NULL."
                                            .formatted(name, child.name()));
                }
            }
            return true;
        }

        @Override
        public List<TableWork> change(TableDescriptor table) {
            ColumnDescriptor column = columnOf(table, syntax.column().text());
            return column.notNull()
                    ? List.of()
                    : List.of(
                            new TableWork.ValidateNotNull(column),
                            new TableWork.Store(table.withColumn(column.withNotNull(true))));
        }

        /// Names the constraint, unless ONLY has found one that is NO INHERIT.
        @Override
        public void finish(TableDescriptor before) {
            NotNullDescriptor known = before.notNullOn(syntax.column().text());
            if (!(run.only() && known != null && known.noInherit() && known.validated())) {
                new DeclaredNotNulls()
                        .add(syntax.column(), null, false)
                        .applyTo(before, run.session);
            }
        }
    }

    /// Where NOT NULL is a named constraint, a child keeps one that it declares itself, or has from
    /// another parent too. Elsewhere it is a flag, which every child loses.
    record DropNotNull(AlterAction.DropNotNull syntax, Alteration run) implements ColumnRuleAction {
        @Override
        public Traits traits() {
            return new Traits(
                    Pass.DROPS, DdlLock.ALTER, Reach.TREE, "ALTER COLUMN ... DROP NOT NULL");
        }

        @Override
        public boolean prepare(TableDescriptor table) {
            String name = syntax.column().text();
            if (isNamed()) {
                NotNullDescriptor notNull = table.notNullOn(name);
                if (notNull != null
                        && ParentRules.inheritsNotNull(name, table, run.changes.known())) {
                    throw ParentRules.droppedInherited(notNull.name(), table);
                }
                // ONLY changes the children too: the constraint becomes their own.
                run.changes.lock(DdlLock.ALTER, run.tree(table));
                return true;
            }
            if (table.isPartitioned() && run.leavesChildrenOut(table)) {
                throw ParentRules.notOnly(ParentRules.REMOVE_FROM_PARTITIONS);
            }
            TableDescriptor parent = Hierarchy.partitionedParent(table, run.changes.known());
            if (parent != null && columnOf(parent, columnOf(table, name).name()).notNull()) {
                throw invalid("column \"" + name + "\" is marked NOT NULL in parent table");
            }
            return true;
        }

        @Override
        public List<TableWork> change(TableDescriptor table) {
            ColumnDescriptor column = columnOf(table, syntax.column().text());
            if (column.identity() != Identity.NONE) {
                throw error(ErrorCode.SYNTAX_ERROR, column.name(), table, "is an identity column");
            }
            if (table.primaryKeyColumnIds().contains(column.id())) {
                throw invalid("column \"" + column.name() + "\" is in a primary key");
            }
            List<NotNullDescriptor> kept =
                    table.notNulls().stream()
                            .filter(each -> each.columnId() != column.id())
                            .toList();
            return store(table.withNotNulls(kept), column.withNotNull(false));
        }

        @Override
        public boolean follows(TableDescriptor child) {
            NotNullDescriptor own = child.notNullOn(syntax.column().text());
            return !isNamed()
                    || (own != null
                            && !own.isLocal()
                            && !ParentRules.inheritsNotNull(
                                    syntax.column().text(), child, run.changes.known()));
        }

        @Override
        public void finish(TableDescriptor before) {
            for (TableDescriptor child : run.childrenOf(before)) {
                NotNullDescriptor own = child.notNullOn(syntax.column().text());
                if (run.only() && isNamed() && own != null && follows(child)) {
                    run.changes.put(child.withNotNull(own.withLocal(true)));
                }
            }
        }

        private boolean isNamed() {
            return run.changes.known().has(Difference.NAMED_NOT_NULL);
        }
    }

    /// Makes a generated column an ordinary one, which keeps what was computed.
    record DropExpression(AlterAction.DropExpression syntax, Alteration run)
            implements ColumnRuleAction {
        @Override
        public Traits traits() {
            return new Traits(Pass.DROPS, DdlLock.ALTER, Reach.TREE);
        }

        @Override
        public boolean prepare(TableDescriptor table) {
            if (run.leavesChildrenOut(table)) {
                throw new QuorateException(
                        ErrorCode.FEATURE_NOT_SUPPORTED,
                        "ALTER TABLE / DROP EXPRESSION must be applied to child tables too");
            }
            if (Hierarchy.parentsWithColumn(syntax.column().text(), table, run.changes.known())
                    > 0) {
                throw invalid("cannot drop generation expression from inherited column");
            }
            return !run.childrenOf(table).isEmpty() || requireGenerated(table);
        }

        @Override
        public List<TableWork> change(TableDescriptor table) {
            ColumnDescriptor column = columnOf(table, syntax.column().text());
            return requireGenerated(table)
                    ? store(table, column.generated(Generation.NONE, null))
                    : List.of();
        }

        private boolean requireGenerated(TableDescriptor table) {
            ColumnDescriptor column = columnOf(table, syntax.column().text());
            if (!column.isGenerated()) {
                run.skipOrThrow(
                        syntax.ifExists(),
                        "00000",
                        wrong(column, table, "is not a stored generated column"));
            }
            return column.isGenerated();
        }
    }

    record AddIdentity(AlterAction.AddIdentity syntax, Alteration run) implements ColumnRuleAction {
        @Override
        public Traits traits() {
            return new Traits(Pass.DEFAULTS, DdlLock.ALTER, Reach.TABLE);
        }

        @Override
        public List<TableWork> change(TableDescriptor table) {
            ColumnDescriptor column = columnOf(table, syntax.column().text());
            if (!column.notNull()) {
                throw wrong(
                        column, table, "must be declared NOT NULL before identity can be added");
            }
            if (column.identity() != Identity.NONE) {
                throw wrong(column, table, "is already an identity column");
            }
            if (column.expressionSql() != null) {
                throw wrong(column, table, "already has a default value");
            }
            TableBuilder builder = run.builder(table);
            ColumnDescriptor changed = builder.identity(column, syntax.identity());
            builder.sequences().forEach(run.changes::put);
            return store(table, changed);
        }
    }

    record SetIdentity(AlterAction.SetIdentity syntax, Alteration run) implements ColumnRuleAction {
        @Override
        public Traits traits() {
            return new Traits(
                    Pass.OTHERS,
                    syntax.always() == null ? DdlLock.MAY_ALTER : DdlLock.ALTER,
                    Reach.TABLE);
        }

        @Override
        public List<TableWork> change(TableDescriptor table) {
            ColumnDescriptor column = columnOf(table, syntax.column().text());
            if (column.identity() == Identity.NONE) {
                throw wrong(column, table, "is not an identity column");
            }
            if (!syntax.options().isEmpty()) {
                SequenceChanges.ownedBy(column, table, run.changes.known())
                        .forEach(each ->
                                new SequenceChanges(run.session).alter(each, syntax.options()));
            }
            Boolean always = syntax.always();
            return always == null
                    ? List.of()
                    : store(
                            run.current(table),
                            column.withIdentity(always ? Identity.ALWAYS : Identity.BY_DEFAULT));
        }
    }

    record DropIdentity(AlterAction.DropIdentity syntax, Alteration run)
            implements ColumnRuleAction {
        @Override
        public Traits traits() {
            return new Traits(Pass.DROPS, DdlLock.ALTER, Reach.TABLE);
        }

        @Override
        public boolean prepare(TableDescriptor table) {
            ColumnDescriptor column = columnOf(table, syntax.column().text());
            if (column.identity() == Identity.NONE) {
                run.skipOrThrow(
                        syntax.ifExists(),
                        "00000",
                        wrong(column, table, "is not an identity column"));
            }
            return column.identity() != Identity.NONE;
        }

        @Override
        public List<TableWork> change(TableDescriptor table) {
            return store(
                    table,
                    columnOf(table, syntax.column().text())
                            .withIdentity(Identity.NONE)
                            .withDefault(null));
        }

        /// Drops the column's sequence.
        @Override
        public void finish(TableDescriptor before) {
            SequenceChanges.ownedBy(
                            columnOf(before, syntax.column().text()), before, run.changes.known())
                    .forEach(each -> Cascade.drop(each.address(), false, run.session));
        }
    }

    private static List<TableWork> store(TableDescriptor table, ColumnDescriptor changed) {
        return TableWork.store(table.withColumn(changed));
    }

    private static QuorateException wrong(
            ColumnDescriptor column, TableDescriptor table, String why) {
        return error(ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE, column.name(), table, why);
    }
}
