package io.quorate.sql.ddl.trigger;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.Principal;
import io.quorate.sql.access.Securable;
import io.quorate.sql.bind.routine.RoutineLookup;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.builtin.BuiltInTrigger;
import io.quorate.sql.catalog.part.Deferral;
import io.quorate.sql.catalog.part.ForeignKeyDescriptor;
import io.quorate.sql.catalog.part.RightsDescriptor.Right;
import io.quorate.sql.catalog.part.TriggerDescriptor;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.resolve.Relations;
import io.quorate.sql.ddl.schema.DdlLock;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.parse.ast.AlterAction;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.ObjectStatement;
import io.quorate.sql.parse.ast.ObjectStatement.CreateTrigger;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.RoutineCommand;
import io.quorate.sql.parse.ast.kind.ObjectKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The statements that create, change and drop the triggers of a table or view.
public final class TriggerChanges {
    private final DdlSession session;
    private final SchemaTransaction changes;
    private final TriggerStore store;
    private final TriggerClones clones;

    public TriggerChanges(DdlSession session) {
        this.session = session;
        changes = session.changes();
        store = new TriggerStore(session);
        clones = new TriggerClones(session);
    }

    public void create(CreateTrigger create) {
        Relation relation = Relations.requireUsable(create.table(), session);
        TriggerRules.requireSuited(relation, create);
        session.principal().require(Right.TRIGGER, Securable.of(relation));
        TriggerDescriptor.Constraint constraint = constraintOf(create);
        TriggerRules.requireConsistent(create);
        TableDescriptor found = Check.present(TriggerStore.tableOf(relation), "it is suited");
        BuiltInTrigger builtIn = builtInFunction(create.function());
        long function =
                builtIn != null ? builtIn.oid() : functionOf(create.function(), found).oid();
        if (create.isForEachRow() && found.isPartitioned()) {
            Hierarchy.withPartitions(found, changes.known())
                    .forEach(
                            each -> session.principal().require(Right.TRIGGER, Securable.of(each)));
        }
        TableDescriptor table = store.takeOver(found);
        String name = create.name().text();
        TriggerDescriptor old = table.trigger(name);
        if (old != null) {
            TriggerRules.requireReplaceable(old, table, create.orReplace(), false);
        }
        if (constraint != null && table.hasConstraint(name)) {
            throw new QuorateException(
                    ErrorCode.DUPLICATE_OBJECT,
                    "constraint \"%s\" for relation \"%s\" already exists"
                            .formatted(name, table.name()));
        }
        Expression when = create.when();
        if (when != null) {
            TriggerRules.requireVisible(when, create, table);
        }
        TriggerDescriptor trigger =
                new TriggerDescriptor(
                        old == null ? changes.newId() : old.oid(),
                        name,
                        function,
                        TriggerRules.timingOf(create),
                        create.isForEachRow(),
                        TriggerRules.eventsOf(create),
                        TriggerRules.columnIds(create.columns(), table),
                        when == null ? null : session.definitions().triggerCondition(when, table),
                        create.arguments(),
                        TriggerDescriptor.State.ENABLED,
                        TriggerRules.transitionTable(create, false),
                        TriggerRules.transitionTable(create, true),
                        constraint,
                        0);
        if (old != null && old.isForEachRow() && !trigger.isForEachRow()) {
            clones.remove(table, old);
        }
        store.put(table, trigger);
        if (trigger.isForEachRow()) {
            clones.handDown(trigger, store.current(table), create.orReplace());
        }
    }

    private TriggerDescriptor.@Nullable Constraint constraintOf(CreateTrigger create) {
        ObjectStatement.TriggerConstraint written = create.constraint();
        if (written == null) {
            return null;
        }
        QualifiedName from = written.from();
        Relation referenced = from == null ? null : Relations.requireUsable(from, session);
        if (referenced != null) {
            session.principal().require(Right.TRIGGER, Securable.of(referenced));
            if (Schema.isTemporary(referenced.schema())
                    && !Schema.isTemporary(
                            Relations.requireUsable(create.table(), session).schema())) {
                throw DdlErrors.unsupported(
                        "a temporary table in a trigger of a permanent table", written.position());
            }
        }
        return new TriggerDescriptor.Constraint(
                switch (written.deferral()) {
                    case NOT_DEFERRABLE -> Deferral.NOT_DEFERRABLE;
                    case DEFERRABLE -> Deferral.INITIALLY_IMMEDIATE;
                    case INITIALLY_DEFERRED -> Deferral.INITIALLY_DEFERRED;
                },
                referenced == null ? 0 : referenced.oid());
    }

    /// Returns null unless the name means a built-in trigger function.
    private @Nullable BuiltInTrigger builtInFunction(QualifiedName name) {
        BuiltInTrigger builtIn = BuiltInTrigger.named(name.parts());
        RoutineLookup lookup = session.definitions().routines();
        boolean isHidden =
                builtIn != null
                        && lookup.named(name).stream()
                                .filter(own -> own.inputs().isEmpty())
                                .limit(1)
                                .anyMatch(own -> lookup.hides(own, name, (int) builtIn.oid()));
        return isHidden ? null : builtIn;
    }

    private RoutineDescriptor functionOf(QualifiedName name, TableDescriptor table) {
        RoutineDescriptor function =
                session.definitions()
                        .routines()
                        .require(
                                ObjectKind.FUNCTION, new RoutineCommand.Signature(name, List.of()));
        session.principal().requireOnSchema(Right.USAGE, function.schema());
        session.principal().require(Right.EXECUTE, Securable.of(function));
        if (!function.returnsTrigger()) {
            throw TriggerRules.invalid(
                    "function " + String.join(".", name.parts()) + " must return type trigger");
        }
        if (function.returnsSet()) {
            throw DdlErrors.unsupported("a trigger function that returns a set", name.position());
        }
        if (Schema.isTemporary(function.schema()) && !Schema.isTemporary(table.schema())) {
            throw DdlErrors.unsupported(
                    "a temporary function in a trigger of a permanent table", name.position());
        }
        return function;
    }

    /// Its names are those of a table and a trigger.
    public void drop(ObjectStatement.Drop drop) {
        QualifiedName name = drop.names().getFirst();
        QualifiedName tableName = new QualifiedName(name.qualifier(), name.position());
        Relation relation = Relations.find(tableName, session);
        TableDescriptor found = TriggerStore.tableOf(relation);
        if (drop.ifExists() && (found == null || found.trigger(name.last()) == null)) {
            String shown =
                    "relation \""
                            + String.join(".", tableName.parts())
                            + "\" does not exist, skipping";
            session.notice(
                    "00000",
                    relation == null ? shown : "trigger \"" + name.last() + "\" for " + shown);
            return;
        }
        TableDescriptor table = store.takeOverExclusively(ownedTable(tableName, name.last()));
        TriggerDescriptor trigger = require(name.last(), table);
        if (trigger.isClone()) {
            String origin =
                    "trigger " + trigger.name() + " on " + session.described(parentOf(table));
            throw required("trigger " + trigger.name() + " on " + session.described(table), origin);
        }
        clones.remove(table, trigger);
    }

    /// For ALTER TABLE … DROP CONSTRAINT, which cannot drop the constraint of a trigger.
    public void refuseDropConstraint(String name, TableDescriptor table) {
        TriggerDescriptor trigger = table.trigger(name);
        if (trigger != null && trigger.constraint() != null && !table.hasConstraint(name)) {
            String suffix = name + " on " + session.described(table);
            throw required("constraint " + suffix, "trigger " + suffix);
        }
    }

    private static QuorateException required(String object, String by) {
        return new QuorateException(
                        ErrorCode.DEPENDENT_OBJECTS_STILL_EXIST,
                        "cannot drop " + object + " because " + by + " requires it")
                .withHint("You can drop " + by + " instead.");
    }

    private TableDescriptor parentOf(TableDescriptor partition) {
        return Check.present(
                Hierarchy.partitionedParent(partition, changes.known()),
                "only a partition has clones");
    }

    public void rename(ObjectStatement.RenameTrigger rename) {
        TableDescriptor table =
                store.takeOverExclusively(ownedTable(rename.table(), rename.name().text()));
        TriggerDescriptor trigger = require(rename.name().text(), table);
        if (trigger.isClone()) {
            throw new QuorateException(
                            ErrorCode.FEATURE_NOT_SUPPORTED,
                            "cannot rename trigger \"%s\" on table \"%s\""
                                    .formatted(trigger.name(), table.name()))
                    .withHint(
                            "Rename the trigger on the partitioned table \""
                                    + parentOf(table).name()
                                    + "\" instead.");
        }
        String name = rename.newName().text();
        clones.withClones(
                table,
                trigger,
                (each, clone) -> {
                    if (!name.equals(clone.name()) && each.trigger(name) != null) {
                        throw TriggerRules.taken(name, each, "already exists");
                    }
                    store.put(each, clone.withName(name));
                });
    }

    /// For COMMENT ON.
    ///
    /// @param name of a table and a trigger
    public long oidOf(QualifiedName name) {
        return require(
                        name.last(),
                        ownedTable(
                                new QualifiedName(name.qualifier(), name.position()), name.last()))
                .oid();
    }

    /// @param only whether the clones in partitions stay as they are
    public void setState(AlterAction.SetTriggers action, TableDescriptor found, boolean only) {
        TriggerDescriptor.State state =
                TriggerDescriptor.State.valueOf(action.state().toUpperCase(Locale.ROOT));
        if (action.isAll()) {
            for (TableDescriptor each :
                    only ? List.of(found) : Hierarchy.withPartitions(found, changes.known())) {
                setForeignKeys(each, state == TriggerDescriptor.State.DISABLED);
            }
        }
        if (action.name() == null && found.triggers().isEmpty()) {
            changes.lock(DdlLock.KEEP_ROWS, found);
            return;
        }
        TableDescriptor table = store.takeOver(found);
        Name name = action.name();
        for (TriggerDescriptor trigger :
                name == null ? table.triggers() : List.of(require(name.text(), table))) {
            if (only) {
                store.put(table, trigger.withState(state));
            } else {
                clones.withClones(
                        table, trigger, (each, clone) -> store.put(each, clone.withState(state)));
            }
        }
    }

    /// Switches the enforced foreign keys from and to a table, which are system triggers in PostgreSQL.
    private void setForeignKeys(TableDescriptor table, boolean disables) {
        Schema schema = changes.known();
        SortedSet<Long> disabled = new TreeSet<>();
        if (disables) {
            List<ForeignKeyDescriptor> keys = new ArrayList<>(table.foreignKeys());
            for (TableDescriptor above : Hierarchy.lineage(table, schema)) {
                schema.referencesTo(above).forEach(each -> keys.add(each.key()));
            }
            keys.stream()
                    .filter(ForeignKeyDescriptor::isEnforced)
                    .forEach(key -> disabled.add(key.oid()));
        }
        if (disabled.isEmpty() && table.disabledForeignKeys().isEmpty()) {
            return;
        }
        if (!session.principal().isSuperuser()) {
            throw Principal.refusal(
                            "permission denied: the foreign keys of \""
                                    + table.name()
                                    + "\" are system triggers")
                    .withHint(
                            "ENABLE or DISABLE TRIGGER USER leaves the foreign keys as they are.");
        }
        session.refusePending(table, "ALTER TABLE");
        store.takeOver(table);
        changes.put(
                store.current(table).change().disabledForeignKeys(List.copyOf(disabled)).build());
    }

    private TableDescriptor ownedTable(QualifiedName name, String trigger) {
        Relation relation = Relations.requireUsable(name, session);
        TableDescriptor table = TriggerStore.tableOf(relation);
        if (table == null) {
            throw missing(trigger, relation);
        }
        require(trigger, table);
        session.principal().requireOwner(Securable.of(relation));
        return table;
    }

    private static TriggerDescriptor require(String name, TableDescriptor table) {
        TriggerDescriptor trigger = table.trigger(name);
        if (trigger == null) {
            throw missing(name, table);
        }
        return trigger;
    }

    private static QuorateException missing(String name, Relation relation) {
        return new QuorateException(
                ErrorCode.UNDEFINED_OBJECT,
                "trigger \"" + name + "\" for table \"" + relation.name() + "\" does not exist");
    }
}
