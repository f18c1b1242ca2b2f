package io.quorate.sql.ddl.alter;

import io.quorate.sql.access.Securable;
import io.quorate.sql.access.StatementPrivileges;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.ddl.hierarchy.Parentage;
import io.quorate.sql.ddl.policy.PolicyChanges;
import io.quorate.sql.ddl.publication.ReplicaIdentities;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.resolve.Relations;
import io.quorate.sql.ddl.role.Ownership;
import io.quorate.sql.ddl.schema.DdlLock;
import io.quorate.sql.ddl.table.ColumnChanges;
import io.quorate.sql.ddl.table.StorageHints;
import io.quorate.sql.ddl.table.TableWork;
import io.quorate.sql.ddl.table.UnloggedRelations;
import io.quorate.sql.ddl.trigger.TriggerChanges;
import io.quorate.sql.parse.ast.AlterAction;
import io.quorate.sql.parse.ast.kind.ObjectKind;
import java.util.List;

/// The actions on a table as a whole: its owner, parents, partitions, triggers and hints. Each
/// calls code that other statements share, and that stores the result itself.
sealed interface PropertyAction extends TableAction {
    void apply(TableDescriptor table);

    @Override
    default List<TableWork> change(TableDescriptor table) {
        apply(table);
        return List.of();
    }

    record OwnerTo(AlterAction.OwnerTo syntax, Alteration run) implements PropertyAction {
        @Override
        public Traits traits() {
            return new Traits(Pass.OTHERS, null, Reach.RELATION);
        }

        @Override
        public void authorize(StatementPrivileges privileges, Securable relation) {
            privileges.alter(relation, syntax);
        }

        @Override
        public boolean execute() {
            if (run.statement.actions().size() > 1 || run.statement.ifExists()) {
                return run.onTable(this);
            }
            Ownership.change(
                    run.statement.kind(), run.statement.name(), syntax.owner(), run.session);
            return true;
        }

        @Override
        public void apply(TableDescriptor table) {
            Ownership.change(table.oid(), syntax.owner(), run.session);
        }
    }

    record AttachPartition(AlterAction.AttachPartition syntax, Alteration run)
            implements PropertyAction {
        @Override
        public Traits traits() {
            return new Traits(Pass.ALONE, DdlLock.PARTITIONS, Reach.TABLE);
        }

        @Override
        public void authorize(StatementPrivileges privileges, Securable relation) {
            privileges.requireOwner(ObjectKind.TABLE, syntax.table());
        }

        /// The lock does not wait for a plain table's writers, so its block would fail them.
        @Override
        public boolean prepare(TableDescriptor table) {
            Parentage.requirePartitioned(table);
            return true;
        }

        @Override
        public void apply(TableDescriptor table) {
            new Parentage(run.session).attach(table, syntax);
        }
    }

    record DetachPartition(AlterAction.DetachPartition syntax, Alteration run)
            implements PropertyAction {
        @Override
        public Traits traits() {
            return new Traits(Pass.ALONE, DdlLock.PARTITIONS_EXCLUSIVELY, Reach.TABLE);
        }

        @Override
        public void apply(TableDescriptor table) {
            new Parentage(run.session).detach(table, syntax);
        }
    }

    /// The parent is locked before the table.
    record Inherit(AlterAction.Inherit syntax, Alteration run) implements PropertyAction {
        @Override
        public Traits traits() {
            return new Traits(Pass.OTHERS, null, Reach.RELATION, "INHERIT");
        }

        @Override
        public void authorize(StatementPrivileges privileges, Securable relation) {
            privileges.requireOwner(ObjectKind.TABLE, syntax.parent());
        }

        @Override
        public void apply(TableDescriptor table) {
            new Parentage(run.session).inherit(table, syntax);
        }
    }

    /// The parent is locked before the table.
    record NoInherit(AlterAction.NoInherit syntax, Alteration run) implements PropertyAction {
        @Override
        public Traits traits() {
            return new Traits(Pass.OTHERS, null, Reach.RELATION, "NO INHERIT");
        }

        @Override
        public void apply(TableDescriptor table) {
            new Parentage(run.session).disinherit(table, syntax);
        }
    }

    record SetTriggers(AlterAction.SetTriggers syntax, Alteration run) implements PropertyAction {
        @Override
        public Traits traits() {
            return new Traits(Pass.OTHERS, null, Reach.COPIES);
        }

        @Override
        public void apply(TableDescriptor table) {
            new TriggerChanges(run.session).setState(syntax, table, run.only());
        }
    }

    record SetRowSecurity(AlterAction.SetRowSecurity syntax, Alteration run)
            implements PropertyAction {
        @Override
        public Traits traits() {
            return new Traits(Pass.OTHERS, DdlLock.MAY_ALTER, Reach.RELATION, syntax.words());
        }

        @Override
        public void apply(TableDescriptor table) {
            new PolicyChanges(run.session).set(syntax, table);
        }
    }

    record SetReplicaIdentity(AlterAction.SetReplicaIdentity syntax, Alteration run)
            implements PropertyAction {
        @Override
        public Traits traits() {
            return new Traits(Pass.OTHERS, DdlLock.MAY_ALTER, Reach.RELATION);
        }

        @Override
        public void apply(TableDescriptor table) {
            ReplicaIdentities.set(syntax, table, run.session);
        }
    }

    record SetLogged(AlterAction.SetLogged syntax, Alteration run) implements PropertyAction {
        @Override
        public Traits traits() {
            return new Traits(
                    Pass.OTHERS,
                    DdlLock.MAY_ALTER,
                    Reach.TABLE,
                    syntax.logged() ? "SET LOGGED" : "SET UNLOGGED");
        }

        @Override
        public boolean execute() {
            SequenceDescriptor sequence = Relations.findSequence(run.statement.name(), run.session);
            if (sequence == null || run.relation() != null) {
                return run.onTable(this);
            }
            UnloggedRelations.set(syntax, sequence, run.session);
            return true;
        }

        @Override
        public void apply(TableDescriptor table) {
            UnloggedRelations.set(syntax, table, run.session);
        }
    }

    record SetTablespace(AlterAction.SetTablespace syntax, Alteration run)
            implements PropertyAction {
        @Override
        public Traits traits() {
            return new Traits(Pass.OTHERS, DdlLock.MAY_ALTER, Reach.TABLE);
        }

        @Override
        public boolean execute() {
            if (run.index() == null) {
                return run.onTable(this);
            }
            StorageHints.acceptTablespace(syntax.tablespace(), run.session);
            return true;
        }

        @Override
        public void apply(TableDescriptor table) {
            StorageHints.acceptTablespace(syntax.tablespace(), run.session);
        }
    }

    record ColumnHint(AlterAction.ColumnHint syntax, Alteration run) implements PropertyAction {
        @Override
        public Traits traits() {
            return new Traits(Pass.OTHERS, null, Reach.TREE);
        }

        @Override
        public boolean execute() {
            if (run.index() == null) {
                return run.onTable(this);
            }
            run.session.notice("01000", "\"" + syntax.hint() + "\" has no effect");
            return true;
        }

        @Override
        public void apply(TableDescriptor table) {
            ColumnChanges.columnOf(table, syntax.column().text());
        }

        @Override
        public void finish(TableDescriptor before) {
            StorageHints.acceptOfColumn(syntax.hint(), run.session);
        }
    }

    record ClusterOn(AlterAction.ClusterOn syntax, Alteration run) implements PropertyAction {
        @Override
        public Traits traits() {
            return new Traits(Pass.OTHERS, null, Reach.TABLE);
        }

        @Override
        public void apply(TableDescriptor table) {
            StorageHints.requireIndex(syntax.index(), table);
            run.session.notice("01000", "CLUSTER ON has no effect");
        }
    }

    record Unsupported(AlterAction.Unsupported syntax, Alteration run) implements PropertyAction {
        @Override
        public Traits traits() {
            return new Traits(Pass.OTHERS, null, Reach.TABLE);
        }

        @Override
        public void apply(TableDescriptor table) {
            throw DdlErrors.unsupported("this form of ALTER TABLE", syntax.position());
        }
    }
}
