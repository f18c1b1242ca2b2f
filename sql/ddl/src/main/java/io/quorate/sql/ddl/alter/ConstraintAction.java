package io.quorate.sql.ddl.alter;

import static io.quorate.sql.ddl.alter.Alteration.invalid;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.CheckDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.CommentTarget;
import io.quorate.sql.catalog.part.ForeignKeyDescriptor;
import io.quorate.sql.catalog.part.NotNullDescriptor;
import io.quorate.sql.catalog.part.Validity;
import io.quorate.sql.ddl.drop.Cascade;
import io.quorate.sql.ddl.hierarchy.InheritedParts;
import io.quorate.sql.ddl.hierarchy.ParentRules;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.schema.DdlLock;
import io.quorate.sql.ddl.schema.StoredCodeSession.Author;
import io.quorate.sql.ddl.table.ColumnChanges;
import io.quorate.sql.ddl.table.ConstraintChanges;
import io.quorate.sql.ddl.table.ForeignKeys;
import io.quorate.sql.ddl.table.TableBuilder;
import io.quorate.sql.ddl.table.TableWork;
import io.quorate.sql.ddl.trigger.TriggerChanges;
import io.quorate.sql.parse.ast.AlterAction;
import io.quorate.sql.parse.ast.Constraint;
import io.quorate.sql.parse.ast.Name;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// The actions on a constraint that exists.
sealed interface ConstraintAction extends TableAction {
    record Drop(AlterAction.DropConstraint syntax, Alteration run) implements ConstraintAction {
        @Override
        public Traits traits() {
            String name = syntax.name().text();
            Reach reach =
                    run.tableIs(table ->
                            table.notNullNamed(name) != null || isHandedDownCheck(name, table))
                            ? Reach.TREE
                            : Reach.COPIES;
            return new Traits(Pass.DROPS, DdlLock.MAY_ALTER, reach, "DROP CONSTRAINT");
        }

        /// Dropping a NOT NULL constraint is DROP NOT NULL.
        @Override
        public boolean execute() {
            if (run.relation() instanceof TableDescriptor table) {
                NotNullDescriptor notNull = table.notNullNamed(syntax.name().text());
                if (notNull != null) {
                    Name column = new Name(table.columnOf(notNull).name(), 0);
                    return ActionBinder.bind(new AlterAction.DropNotNull(column, 0), run).execute();
                }
            }
            return run.onTable(this);
        }

        @Override
        public boolean prepare(TableDescriptor table) {
            String name = syntax.name().text();
            if (table.hasConstraint(name) && isInherited(name, table, run)) {
                throw ParentRules.droppedInherited(name, table);
            }
            boolean isCheck = isHandedDownCheck(name, table);
            // PostgreSQL 18 allows this, and only that version has NOT ENFORCED.
            if (isCheck
                    && !table.hasNotEnforced(name)
                    && table.isPartitioned()
                    && run.leavesChildrenOut(table)) {
                throw ParentRules.notOnly(ParentRules.REMOVE_FROM_PARTITIONS);
            }
            new TriggerChanges(run.session).refuseDropConstraint(name, table);
            if (!table.hasConstraint(name)) {
                run.skipOrThrow(syntax.ifExists(), "00000", missing(name, table));
                return false;
            }
            // The children change even with ONLY.
            if (isCheck || table.isPartitioned()) {
                run.lock(DdlLock.ALTER, run.tree(table));
            }
            return true;
        }

        @Override
        public List<TableWork> change(TableDescriptor table) {
            long oid = ConstraintChanges.oidOf(syntax.name().text(), table);
            Cascade.drop(
                    new CommentTarget(CommentTarget.CONSTRAINT, oid, 0),
                    syntax.cascade(),
                    run.session);
            return List.of();
        }

        /// A child keeps a check that it declares itself, or has from another parent too.
        @Override
        public boolean follows(TableDescriptor child) {
            CheckDescriptor check = InheritedParts.checkNamed(syntax.name().text(), child);
            return check != null
                    && child.inheritance().originOf(check.oid()) != 0
                    && !inheritsCheck(check.name(), child, run);
        }

        /// With ONLY, a check becomes the children's own.
        @Override
        public void finish(TableDescriptor before) {
            for (TableDescriptor child : run.childrenOf(before)) {
                CheckDescriptor check = InheritedParts.checkNamed(syntax.name().text(), child);
                if (run.only() && check != null && isHandedDownCheck(check.name(), before)) {
                    run.parts.link(child, check.oid(), 0);
                }
            }
        }
    }

    /// Renames a constraint, and the index behind a key.
    record Rename(AlterAction.RenameConstraint syntax, Alteration run) implements ConstraintAction {
        @Override
        public Traits traits() {
            return new Traits(
                    Pass.ALONE,
                    DdlLock.ALTER,
                    run.tableIs(this::isHandedDown) ? Reach.TREE : Reach.TABLE);
        }

        @Override
        public boolean prepare(TableDescriptor table) {
            String from = syntax.from().text();
            if (!table.hasConstraint(from)) {
                throw new QuorateException(
                        ErrorCode.UNDEFINED_OBJECT,
                        "constraint \"%s\" for table \"%s\" does not exist"
                                .formatted(from, table.name()));
            }
            if (isHandedDown(table) && run.leavesChildrenOut(table)) {
                throw invalid(
                        "inherited constraint \"%s\" must be renamed in child tables too"
                                .formatted(from));
            }
            return true;
        }

        @Override
        public List<TableWork> change(TableDescriptor table) {
            String from = syntax.from().text();
            String to = syntax.to().text();
            TableDescriptor named = run.original(run.table());
            NotNullDescriptor notNull = table.notNullNamed(from);
            // A child's NOT NULL may have a name of its own, and older children may lack a check.
            if (table.oid() != named.oid()
                    && (named.notNullNamed(from) != null
                            ? notNull == null
                            : InheritedParts.checkNamed(from, table) == null)) {
                return List.of();
            }
            boolean isKey = ConstraintChanges.hasIndex(from, table);
            if (isKey && run.changes.known().isTaken(table.schema(), to)) {
                throw DdlErrors.relationExists(to);
            }
            ConstraintChanges.refuseTaken(table, to);
            if (notNull != null) {
                return TableWork.store(table.withNotNull(notNull.withName(to)));
            }
            // Older tables can have several constraints of one name, and only one is renamed.
            long oid = ConstraintChanges.oidOf(from, table);
            List<CheckDescriptor> checks = new ArrayList<>(table.checks());
            checks.replaceAll(check -> check.oid() == oid ? check.withName(to) : check);
            List<ForeignKeyDescriptor> keys = new ArrayList<>(table.foreignKeys());
            keys.replaceAll(key -> key.oid() == oid ? key.withName(to) : key);
            TableDescriptor renamed =
                    isKey ? ConstraintChanges.renamedIndex(table, from, to) : table;
            return TableWork.store(renamed.withChecks(checks).withForeignKeys(keys));
        }

        /// Refuses a constraint that a parent outside the tree still has under the old name.
        @Override
        public void finish(TableDescriptor before) {
            String from = syntax.from().text();
            NotNullDescriptor notNull = before.notNullNamed(from);
            boolean inheritsNotNull =
                    notNull != null
                            && ParentRules.inheritsNotNull(
                                    before.columnOf(notNull).name(), before, run.changes.known());
            if (isHandedDown(before)
                    && (inheritsNotNull
                            || run.tree(before).stream()
                                    .anyMatch(each -> inheritsCheck(from, each, run)))) {
                throw invalid("cannot rename inherited constraint \"" + from + "\"");
            }
        }

        private boolean isHandedDown(TableDescriptor table) {
            NotNullDescriptor notNull = table.notNullNamed(syntax.from().text());
            return notNull == null
                    ? isHandedDownCheck(syntax.from().text(), table)
                    : !notNull.noInherit();
        }
    }

    /// Writers have obeyed the constraint since it was added, so they go on while one snapshot is checked.
    record Validate(AlterAction.ValidateConstraint syntax, Alteration run)
            implements ConstraintAction {
        @Override
        public Traits traits() {
            Reach below =
                    run.tableIs(TableDescriptor::isPartitioned) ? Reach.PARTITIONS : Reach.TREE;
            return new Traits(
                    Pass.OTHERS,
                    DdlLock.ONLINE,
                    run.tableIs(this::reachesChildren) ? below : Reach.TABLE);
        }

        private boolean reachesChildren(TableDescriptor table) {
            String name = syntax.name().text();
            NotNullDescriptor notNull = table.notNullNamed(name);
            CheckDescriptor check = InheritedParts.checkNamed(name, table);
            return (notNull != null && !notNull.validated() && !notNull.noInherit())
                    || (check != null
                            && check.isEnforced()
                            && !check.validated()
                            && isHandedDownCheck(name, table));
        }

        @Override
        public boolean prepare(TableDescriptor table) {
            if (reachesChildren(table) && run.leavesChildrenOut(table)) {
                throw invalid("constraint must be validated on child tables too");
            }
            return true;
        }

        @Override
        public List<TableWork> change(TableDescriptor table) {
            String name = syntax.name().text();
            // A child's NOT NULL may have a name of its own.
            NotNullDescriptor notNull = run.table().notNullNamed(name);
            if (notNull != null) {
                ColumnDescriptor column =
                        ColumnChanges.columnOf(table, run.table().columnOf(notNull).name());
                TableDescriptor valid = table.withColumn(column.withNotNull(true));
                return column.notNull()
                        ? List.of()
                        : List.of(
                                new TableWork.ValidateNotNull(column),
                                new TableWork.Store(valid.compatibleWith(table)));
            }
            if (!table.hasConstraint(name)) {
                throw missing(name, table);
            }
            if (ConstraintChanges.hasIndex(name, table)) {
                throw ParentRules.wrongType(
                        shown(name, table) + " is not a foreign key or check constraint");
            }
            if (table.hasNotEnforced(name)) {
                throw new QuorateException(
                        ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                        "cannot validate NOT ENFORCED constraint");
            }
            List<TableWork> work = new ArrayList<>();
            List<CheckDescriptor> checks = new ArrayList<>(table.checks());
            for (CheckDescriptor check : table.checks()) {
                if (!check.validated() && check.name().equals(name)) {
                    work.add(new TableWork.ValidateCheck(check, Author.OWNER));
                    checks.set(checks.indexOf(check), check.withValidated(true));
                }
            }
            List<ForeignKeyDescriptor> keys = new ArrayList<>(table.foreignKeys());
            for (ForeignKeyDescriptor key : table.foreignKeys()) {
                if (!key.validated() && key.name().equals(name)) {
                    work.add(new TableWork.ValidateForeignKey(key));
                    keys.set(keys.indexOf(key), key.withValidated(true));
                }
            }
            if (!work.isEmpty()) {
                work.add(
                        new TableWork.Store(
                                table.withChecks(checks)
                                        .withForeignKeys(keys)
                                        .compatibleWith(table)));
            }
            return work;
        }
    }

    /// Changes when a foreign key is checked, or whether it is.
    record Alter(AlterAction.AlterConstraint syntax, Alteration run) implements ConstraintAction {
        @Override
        public Traits traits() {
            return new Traits(Pass.OTHERS, DdlLock.ALTER, Reach.COPIES);
        }

        @Override
        public boolean prepare(TableDescriptor table) {
            String name = syntax.name().text();
            if (!table.hasConstraint(name)) {
                throw missing(name, table);
            }
            if (table.notNullNamed(name) != null) {
                throw DdlErrors.unsupported("altering a NOT NULL constraint", syntax.position());
            }
            if (table.foreignKeys().stream().noneMatch(key -> key.name().equals(name))) {
                throw ParentRules.wrongType(
                        syntax.enforced() != null && syntax.deferral() == null
                                ? "cannot alter enforceability of " + shown(name, table)
                                : shown(name, table) + " is not a foreign key constraint");
            }
            if (isInherited(name, table, run)) {
                throw new QuorateException(
                                ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                                "cannot alter constraint \"%s\" on relation \"%s\""
                                        .formatted(name, table.name()))
                        .withHint("You may alter the constraint it derives from, instead.");
            }
            // The copies change even with ONLY.
            run.lock(DdlLock.ALTER, Hierarchy.withPartitions(table, run.changes.known()));
            return true;
        }

        @Override
        public List<TableWork> change(TableDescriptor table) {
            return alter(key -> key.name().equals(syntax.name().text()), table);
        }

        @Override
        public void finish(TableDescriptor before) {
            alterCopies(ConstraintChanges.oidOf(syntax.name().text(), before), before);
        }

        private void alterCopies(long origin, TableDescriptor table) {
            for (TableDescriptor child : run.childrenOf(table)) {
                for (ForeignKeyDescriptor copy : child.foreignKeys()) {
                    if (child.inheritance().originOf(copy.oid()) == origin) {
                        run.carryOut(alter(copy::equals, run.current(child)), child);
                        alterCopies(copy.oid(), child);
                    }
                }
            }
        }

        /// Alters the chosen keys. One that becomes enforced is checked against all rows.
        private List<TableWork> alter(
                Predicate<ForeignKeyDescriptor> isChosen, TableDescriptor table) {
            List<TableWork> work = new ArrayList<>();
            List<ForeignKeyDescriptor> keys = new ArrayList<>(table.foreignKeys());
            keys.replaceAll(key -> isChosen.test(key) ? altered(key, table, work) : key);
            work.add(new TableWork.Store(run.current(table).withForeignKeys(keys)));
            return work;
        }

        private ForeignKeyDescriptor altered(
                ForeignKeyDescriptor old, TableDescriptor table, List<TableWork> work) {
            Constraint.Deferral deferral = syntax.deferral();
            ForeignKeyDescriptor key =
                    deferral == null ? old : old.withDeferral(TableBuilder.deferral(deferral));
            Boolean enforced = syntax.enforced();
            if (enforced == null || enforced == key.isEnforced()) {
                return key;
            }
            List<TableDescriptor> referenced = ForeignKeys.referencedTree(key, run.changes.known());
            run.changes.lock(DdlLock.EXTEND, referenced);
            if (!enforced) {
                referenced.forEach(each -> run.session.refusePending(each, "ALTER TABLE"));
                return key.withValidity(Validity.NOT_ENFORCED);
            }
            ForeignKeyDescriptor valid = key.withValidity(Validity.VALID);
            ForeignKeys.checkTypes(valid, table, ForeignKeys.referenced(key, run.changes.known()));
            work.add(new TableWork.ValidateForeignKey(valid));
            return valid;
        }
    }

    /// Whether a parent requires the constraint of the table.
    private static boolean isInherited(String name, TableDescriptor table, Alteration run) {
        return inheritsCheck(name, table, run)
                || table.inheritance().originOf(ConstraintChanges.oidOf(name, table)) != 0;
    }

    private static boolean inheritsCheck(String name, TableDescriptor table, Alteration run) {
        return Hierarchy.parentsWithCheck(name, table, run.changes.known()) > 0;
    }

    private static boolean isHandedDownCheck(String name, TableDescriptor table) {
        return Hierarchy.inheritableChecks(table).stream()
                .anyMatch(check -> check.name().equals(name));
    }

    private static QuorateException missing(String name, TableDescriptor table) {
        return new QuorateException(
                ErrorCode.UNDEFINED_OBJECT, shown(name, table) + " does not exist");
    }

    private static String shown(String name, TableDescriptor table) {
        return "constraint \"" + name + "\" of relation \"" + table.name() + "\"";
    }
}
