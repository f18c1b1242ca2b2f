package io.quorate.sql.ddl.alter;

import io.quorate.sql.access.Securable;
import io.quorate.sql.access.StatementPrivileges;
import io.quorate.sql.ddl.hierarchy.TreeIndexes;
import io.quorate.sql.ddl.parameter.ParameterChanges;
import io.quorate.sql.ddl.schema.DdlLock;
import io.quorate.sql.parse.ast.AlterAction;
import io.quorate.sql.parse.ast.kind.ObjectKind;

/// The actions that find their relation themselves, because it may be of any kind.
sealed interface RelationAction extends BoundAction {
    record RenameTo(AlterAction.RenameTo syntax, Alteration run) implements RelationAction {
        @Override
        public Traits traits() {
            return new Traits(Pass.ALONE, DdlLock.MAY_ALTER, Reach.RELATION);
        }

        @Override
        public void authorize(StatementPrivileges privileges, Securable relation) {
            privileges.alter(relation, syntax);
        }

        @Override
        public boolean execute() {
            return Renames.rename(run.statement.kind(), run.statement.name(), syntax, run.session);
        }
    }

    record SetSchema(AlterAction.SetSchema syntax, Alteration run) implements RelationAction {
        @Override
        public Traits traits() {
            return new Traits(Pass.ALONE, DdlLock.MAY_ALTER, Reach.RELATION);
        }

        @Override
        public void authorize(StatementPrivileges privileges, Securable relation) {
            privileges.alter(relation, syntax);
        }

        @Override
        public boolean execute() {
            return Renames.move(
                    run.statement.kind(), run.statement.name(), syntax.schema(), run.session);
        }
    }

    /// Each parameter states its own lock, and whether partitions get a copy.
    record SetStorage(AlterAction.SetStorage syntax, Alteration run) implements RelationAction {
        @Override
        public Traits traits() {
            return new Traits(Pass.OTHERS, null, Reach.COPIES);
        }

        @Override
        public boolean execute() {
            return new ParameterChanges(syntax.options(), syntax.resets(), run.meta, run.session)
                    .applyTo(run.statement);
        }
    }

    record AttachIndex(AlterAction.AttachIndex syntax, Alteration run) implements RelationAction {
        @Override
        public Traits traits() {
            return new Traits(Pass.ALONE, null, Reach.RELATION);
        }

        @Override
        public void authorize(StatementPrivileges privileges, Securable relation) {
            privileges.requireOwner(ObjectKind.INDEX, syntax.index());
        }

        @Override
        public boolean execute() {
            new TreeIndexes(run.indexes, run.session).attach(run.statement.name(), syntax.index());
            return true;
        }
    }
}
