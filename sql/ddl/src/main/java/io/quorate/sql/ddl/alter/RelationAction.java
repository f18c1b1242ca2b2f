package io.quorate.sql.ddl.alter;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.Securable;
import io.quorate.sql.access.StatementPrivileges;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.ddl.hierarchy.TreeIndexes;
import io.quorate.sql.ddl.parameter.ParameterChanges;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.resolve.ObjectNames;
import io.quorate.sql.ddl.resolve.Relations;
import io.quorate.sql.ddl.schema.DdlLock;
import io.quorate.sql.ddl.table.ConstraintChanges;
import io.quorate.sql.parse.ast.AlterAction;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.kind.ObjectKind;

/// The actions that find their relation themselves, because it may be of any kind.
sealed interface RelationAction extends BoundAction {
    /// As in PostgreSQL, ALTER TABLE renames any kind of relation, and ALTER INDEX a table.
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
            QualifiedName name = run.statement.name();
            String to = syntax.name().text();
            Relation relation = run.relation();
            Relations.NamedIndex index =
                    relation == null ? Relations.findIndex(name, run.session) : null;
            SequenceDescriptor sequence =
                    relation == null ? Relations.findSequence(name, run.session) : null;
            if (relation instanceof TableDescriptor found) {
                requireKind(Relations.kindOf(found), run);
                TableDescriptor table = run.changes.takeOver(found);
                requireFree(table.schema());
                run.changes.put(table.withName(to));
            } else if (relation instanceof ViewDescriptor view) {
                requireKind(ObjectKind.VIEW, run);
                requireFree(view.schema());
                run.changes.put(view.withName(view.schema(), to));
            } else if (index != null) {
                requireKind(ObjectKind.INDEX, run);
                requireFree(index.table().schema());
                TableDescriptor table = run.changes.takeOver(index.table());
                if (index.index().constraint() != null) {
                    ConstraintChanges.refuseTaken(table, to);
                }
                run.changes.put(ConstraintChanges.renamedIndex(table, name.last(), to));
            } else if (sequence != null) {
                requireKind(ObjectKind.SEQUENCE, run);
                requireFree(sequence.schema());
                run.changes.put(sequence.withName(to));
            } else {
                return false;
            }
            return true;
        }

        private void requireFree(String schema) {
            ObjectNames.isFree(schema, syntax.name().text(), false, run.session);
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
            Relation relation = run.relation();
            if (relation != null) {
                requireKind(Relations.kindOf(relation), run);
                move(relation);
                return true;
            }
            SequenceDescriptor sequence = Relations.findSequence(run.statement.name(), run.session);
            if (sequence == null) {
                return false;
            }
            requireKind(ObjectKind.SEQUENCE, run);
            if (sequence.ownerTable() != 0) {
                throw new QuorateException(
                        ErrorCode.FEATURE_NOT_SUPPORTED,
                        "cannot move an owned sequence into another schema");
            }
            if (leaves(sequence.schema())) {
                run.changes.put(sequence.withSchema(claim(sequence.name())));
            }
            return true;
        }

        /// A table's indexes and the sequences that it owns go with it.
        private void move(Relation relation) {
            if (!leaves(relation.schema())) {
                run.changes.lock(DdlLock.MAY_ALTER, relation);
            } else if (relation instanceof TableDescriptor found) {
                TableDescriptor table = run.changes.takeOver(found);
                String to = claim(table.name());
                table.indexes().forEach(index -> claim(index.name()));
                for (SequenceDescriptor sequence : run.changes.known().sequencesOf(table.oid())) {
                    run.changes.put(sequence.withSchema(claim(sequence.name())));
                }
                run.changes.put(table.withSchema(to));
            } else if (relation instanceof ViewDescriptor view) {
                run.changes.put(view.withName(claim(view.name()), view.name()));
            } else {
                throw DdlErrors.systemCatalog(relation);
            }
        }

        /// Checks that a relation can move out of a schema. Returns false if it stays there.
        private boolean leaves(String from) {
            String to = syntax.schema().text();
            if (Schema.isTemporary(from) || Schema.isTemporary(to)) {
                throw new QuorateException(
                        ErrorCode.FEATURE_NOT_SUPPORTED,
                        "cannot move objects into or out of temporary schemas");
            }
            DdlErrors.requireSchema(to, run.changes.known(), syntax.schema().position());
            return !from.equals(to);
        }

        /// Returns the new schema, which must still exist and have no relation of this name.
        private String claim(String name) {
            String to = syntax.schema().text();
            DdlErrors.requireSchema(to, run.changes.known(), syntax.schema().position());
            if (run.changes.known().isTaken(to, name)) {
                throw new QuorateException(
                        ErrorCode.DUPLICATE_TABLE,
                        "relation \"" + name + "\" already exists in schema \"" + to + "\"");
            }
            return to;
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
            new TreeIndexes(run.session).attach(run.statement.name(), syntax.index());
            return true;
        }
    }

    private static void requireKind(ObjectKind actual, Alteration run) {
        ObjectKind written = run.statement.kind();
        if (written != actual
                && written != ObjectKind.TABLE
                && !(written == ObjectKind.INDEX && actual == ObjectKind.TABLE)) {
            throw DdlErrors.notA(written, run.statement.name().last());
        }
    }
}
