package io.quorate.sql.ddl.alter;

import static io.quorate.sql.ddl.alter.Alteration.invalid;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.bind.DefinitionBinder;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.dialect.Difference;
import io.quorate.sql.catalog.part.CheckDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.ForeignKeyDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.part.Validity;
import io.quorate.sql.ddl.backfill.Backfill;
import io.quorate.sql.ddl.hierarchy.InheritedParts;
import io.quorate.sql.ddl.hierarchy.ParentRules;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.schema.DdlLock;
import io.quorate.sql.ddl.schema.StoredCodeSession.Author;
import io.quorate.sql.ddl.table.ColumnChanges;
import io.quorate.sql.ddl.table.ConstraintChanges;
import io.quorate.sql.ddl.table.DeclaredNotNulls;
import io.quorate.sql.ddl.table.ExclusionChanges;
import io.quorate.sql.ddl.table.ForeignKeys;
import io.quorate.sql.ddl.table.IndexAdoption;
import io.quorate.sql.ddl.table.IndexChanges;
import io.quorate.sql.ddl.table.PartitionKeys;
import io.quorate.sql.ddl.table.TableBuilder;
import io.quorate.sql.ddl.table.TableWork;
import io.quorate.sql.parse.ast.AlterAction;
import io.quorate.sql.parse.ast.Constraint;
import io.quorate.sql.parse.ast.Name;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The actions of ADD CONSTRAINT.
sealed interface NewConstraintAction extends TableAction {
    /// A child may have such a constraint already, so [InheritedParts#handDown] visits the children.
    @Override
    default boolean follows(TableDescriptor child) {
        return false;
    }

    @Override
    default void finish(TableDescriptor before) {
        if (!run().only()) {
            run().parts.handDown(before);
        }
    }

    record AddCheck(AlterAction.AddCheck syntax, Alteration run) implements NewConstraintAction {
        @Override
        public Traits traits() {
            Reach reach = syntax.check().noInherit() ? Reach.TABLE : Reach.TREE;
            return new Traits(Pass.TABLE_CONSTRAINTS, DdlLock.ALTER, reach, "ADD CONSTRAINT");
        }

        @Override
        public boolean prepare(TableDescriptor table) {
            if (!syntax.check().noInherit() && run.leavesChildrenOut(table)) {
                throw invalid(ParentRules.ADD_TO_CHILDREN);
            }
            return syntax.check().noInherit() || !mergeWithInherited(syntax.check(), table);
        }

        @Override
        public List<TableWork> change(TableDescriptor table) {
            TableBuilder builder = builderOf(syntax.check(), table, run);
            boolean validates = !syntax.check().notValid();
            List<CheckDescriptor> checks = new ArrayList<>(table.checks());
            List<TableWork> work = new ArrayList<>();
            for (CheckDescriptor check : builder.buildChecks(table)) {
                ConstraintChanges.refuseTaken(table, check.name());
                if (validates && check.isEnforced()) {
                    work.add(new TableWork.ValidateCheck(check, Author.CALLER));
                }
                checks.add(check.withValidated(validates));
            }
            work.add(new TableWork.Store(builder.withNoInherit(table.withChecks(checks))));
            return work;
        }

        /// Makes an inherited check the table's own, if the new one repeats it. Returns whether it does.
        private boolean mergeWithInherited(Constraint.Check check, TableDescriptor table) {
            CheckDescriptor known =
                    check.name() == null
                            ? null
                            : InheritedParts.checkNamed(check.name().text(), table);
            DefinitionBinder binder = run.session.definitions();
            if (known == null
                    || table.inheritance().isPartition()
                    || table.inheritance().originOf(known.oid()) == 0
                    || !binder.areSame(
                            known.expressionSql(), binder.check(check.condition(), table), table)) {
                return false;
            }
            if (check.notEnforced() && known.isEnforced()) {
                throw new QuorateException(
                        ErrorCode.INVALID_OBJECT_DEFINITION,
                        "constraint \"%s\" conflicts with NOT ENFORCED constraint on relation \"%s\""
                                .formatted(known.name(), table.name()));
            }
            run.session.notice(
                    "00000",
                    "merging constraint \"" + known.name() + "\" with inherited definition");
            run.parts.link(table, known.oid(), 0);
            if (!check.notEnforced() && !known.isEnforced()) {
                run.lock(DdlLock.ALTER, run.tree(table));
                run.tree(table).forEach(each -> enforce(known.name(), run.current(each)));
            }
            if (!check.notEnforced() && !check.notValid() && !known.validated()) {
                run.lock(DdlLock.ALTER, run.tree(table));
                var validate = new AlterAction.ValidateConstraint(new Name(known.name(), 0), 0);
                run.changeReached(new ConstraintAction.Validate(validate, run), table);
            }
            return true;
        }

        /// Makes a NOT ENFORCED check hold for new rows.
        private void enforce(String name, TableDescriptor table) {
            List<CheckDescriptor> checks = new ArrayList<>(table.checks());
            checks.replaceAll(check ->
                    check.name().equals(name) && !check.isEnforced()
                            ? new CheckDescriptor(
                                    check.oid(), name, check.expressionSql(), Validity.NOT_VALID)
                            : check);
            run.changes.put(table.withChecks(checks));
        }
    }

    record AddNotNull(AlterAction.AddNotNull syntax, Alteration run)
            implements NewConstraintAction {
        @Override
        public Traits traits() {
            Reach reach = run.tableIs(this::isInherited) ? Reach.TREE : Reach.TABLE;
            return new Traits(Pass.NOT_NULL, DdlLock.ALTER, reach, "ADD CONSTRAINT");
        }

        @Override
        public boolean prepare(TableDescriptor table) {
            ColumnChanges.columnOf(table, column().text());
            if (isInherited(table) && syntax.notNull().notValid() && run.leavesChildrenOut(table)) {
                throw invalid(ParentRules.ADD_TO_CHILDREN);
            }
            return !isInherited(table)
                    || ColumnRuleAction.SetNotNull.of(column(), run).prepare(table);
        }

        /// With NOT VALID only the version changes, to refuse writers that do not know the constraint.
        @Override
        public List<TableWork> change(TableDescriptor table) {
            return syntax.notNull().notValid()
                    ? TableWork.store(table.change().build())
                    : ColumnRuleAction.SetNotNull.of(column(), run).change(table);
        }

        @Override
        public boolean follows(TableDescriptor child) {
            return true;
        }

        /// Stores the constraint in each table.
        @Override
        public void finish(TableDescriptor before) {
            new DeclaredNotNulls()
                    .add(column(), syntax.notNull().name(), syntax.notNull().noInherit())
                    .applyTo(before, run.session);
        }

        private boolean isInherited(TableDescriptor table) {
            ColumnDescriptor column = table.column(column().text());
            return !syntax.notNull().noInherit()
                    || (column != null && table.handsDownNotNull(column));
        }

        private Name column() {
            return DeclaredNotNulls.columnOf(syntax.notNull());
        }
    }

    /// Adds a primary key or a unique constraint.
    record AddKey(AlterAction.AddKey syntax, Alteration run) implements NewConstraintAction {
        @Override
        public Traits traits() {
            return new Traits(
                    syntax.key().usingIndex() == null ? Pass.NEW_INDEXES : Pass.ADOPTED_INDEXES,
                    lockOfIndex(run),
                    run.tableIs(this::setsNotNull) ? Reach.TREE : Reach.COPIES,
                    "ADD CONSTRAINT");
        }

        private boolean setsNotNull(TableDescriptor table) {
            return syntax.key().primary()
                    && syntax.key().columns().stream()
                            .map(name -> table.column(name.text()))
                            .anyMatch(column -> column != null && !column.notNull());
        }

        /// The columns of a primary key become NOT NULL in the children too.
        @Override
        public boolean prepare(TableDescriptor table) {
            for (Name column : syntax.key().columns()) {
                if (syntax.key().primary()
                        && !run.childrenOf(table).isEmpty()
                        && table.column(column.text()) != null) {
                    TableAction set = ColumnRuleAction.SetNotNull.of(column, run);
                    set.prepare(table);
                    run.changeReached(set, table);
                }
            }
            return true;
        }

        @Override
        public List<TableWork> change(TableDescriptor table) {
            Constraint.Key key = syntax.key();
            if (key.usingIndex() != null) {
                IndexDescriptor index =
                        IndexAdoption.find(key, key.usingIndex(), table, run.session);
                return List.of(
                        new TableWork.Index(
                                () -> IndexChanges.adopt(key, index, table, run.session)));
            }
            if (key.primary()) {
                IndexChanges.refuseSecondPrimaryKey(table, key.position());
            }
            refuseTakenByIndex(key.name(), table);
            TableBuilder builder = builderOf(key, table, run);
            return builder.keys().stream().map(each -> build(each, builder, table, run)).toList();
        }
    }

    record AddExclusion(AlterAction.AddExclusion syntax, Alteration run)
            implements NewConstraintAction {
        @Override
        public Traits traits() {
            return new Traits(Pass.NEW_INDEXES, lockOfIndex(run), Reach.COPIES, "ADD CONSTRAINT");
        }

        @Override
        public List<TableWork> change(TableDescriptor table) {
            refuseTakenByIndex(syntax.exclude().name(), table);
            ExclusionChanges exclusions = new ExclusionChanges(run.session);
            return List.of(new TableWork.Index(() -> exclusions.add(syntax.exclude(), table)));
        }
    }

    record AddForeignKey(AlterAction.AddForeignKey syntax, Alteration run)
            implements NewConstraintAction {
        /// A table without partitions is locked in one request with the referenced table.
        @Override
        public Traits traits() {
            DdlLock lock = run.tableIs(TableDescriptor::isPartitioned) ? DdlLock.ALTER : null;
            return new Traits(Pass.TABLE_CONSTRAINTS, lock, Reach.COPIES, "ADD CONSTRAINT");
        }

        @Override
        public List<TableWork> change(TableDescriptor found) {
            Constraint.ForeignKey written = syntax.key();
            if (run.only() && found.isPartitioned()) {
                throw ParentRules.wrongType(
                        "cannot use ONLY for foreign key on partitioned table \"%s\" referencing relation \"%s\""
                                .formatted(found.name(), written.table().last()));
            }
            TableBuilder builder = builderOf(written, found, run);
            Schema schema = run.changes.known();
            TableDescriptor target = ForeignKeys.referenced(written, found, schema, run.session);
            if (written.notValid() && !written.notEnforced() && found.isPartitioned()) {
                throw new QuorateException(
                                schema.has(Difference.NEWER_FEATURES)
                                        ? ErrorCode.FEATURE_NOT_SUPPORTED
                                        : ErrorCode.WRONG_OBJECT_TYPE,
                                "cannot add NOT VALID foreign key on partitioned table \"%s\" referencing relation \"%s\""
                                        .formatted(found.name(), target.name()))
                        .withDetail("This feature is not yet supported on partitioned tables.");
            }
            run.changes.lock(
                    DdlLock.EXTEND,
                    Stream.concat(
                                    Stream.of(found),
                                    Hierarchy.withPartitions(target, schema).stream())
                            .toList());
            TableDescriptor table = run.current(found);
            List<ForeignKeyDescriptor> keys = new ArrayList<>(table.foreignKeys());
            List<TableWork> work = new ArrayList<>();
            for (ForeignKeyDescriptor key : builder.buildReferences(table, run.changes.known())) {
                if (!written.notValid() && Backfill.hasRows(table, run.changes)) {
                    work.add(new TableWork.ValidateForeignKey(key));
                }
                keys.add(key.withValidated(!written.notValid()));
            }
            work.add(new TableWork.Store(table.withForeignKeys(keys)));
            return work;
        }
    }

    /// Returns the work that adds one of a builder's keys to the table.
    static TableWork build(
            TableBuilder.Key key, TableBuilder builder, TableDescriptor table, Alteration run) {
        return new TableWork.Index(() -> {
            PartitionKeys.checkKey(table, key.primary(), key.columns());
            refuseTakenByIndex(key.name(), run.current(table));
            IndexChanges.addKey(builder, key, table, run.session);
        });
    }

    /// The build of an index takes its table over. Partitions are locked before, all at once.
    private static DdlLock lockOfIndex(Alteration run) {
        return run.tableIs(TableDescriptor::isPartitioned) ? DdlLock.ALTER : DdlLock.MAY_ALTER;
    }

    private static TableBuilder builderOf(
            Constraint constraint, TableDescriptor table, Alteration run) {
        if (constraint.name() != null) {
            ConstraintChanges.refuseTaken(table, constraint.name().text());
        }
        TableBuilder builder = run.builder(table);
        builder.constraint(constraint);
        return builder;
    }

    /// Checks the name of a constraint with an index. As in PostgreSQL, a clash of the index comes first.
    private static void refuseTakenByIndex(@Nullable Name name, TableDescriptor table) {
        if (name == null) {
            return;
        }
        if (ConstraintChanges.hasIndex(name.text(), table)) {
            throw DdlErrors.relationExists(name.text());
        }
        ConstraintChanges.refuseTaken(table, name.text());
    }
}
