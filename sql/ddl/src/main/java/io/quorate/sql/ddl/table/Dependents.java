package io.quorate.sql.ddl.table;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.Derived;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.RoutineTypes;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.part.ForeignKeyDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.ddl.schema.ViewDependencies;
import io.quorate.sql.stored.Dependencies;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// What else goes when something is dropped, in the order in which it was found: refused under
/// RESTRICT, dropped and told of under CASCADE.
public final class Dependents {
    private final DdlSession session;
    private final List<String> descriptions = new ArrayList<>();
    private final List<String> reasons = new ArrayList<>();
    private final List<Schema.Reference> references = new ArrayList<>();
    private final List<Derived> views = new ArrayList<>();
    private final List<RoutineDescriptor> routines = new ArrayList<>();

    private final List<ExpressionUse> expressions = new ArrayList<>();
    private final Set<Dependencies.Target> targets = new LinkedHashSet<>();
    private final Set<Long> goingObjects = new HashSet<>();
    private final Map<Long, Set<String>> goingColumns = new HashMap<>();
    private final Schema schema;

    public Dependents(DdlSession session) {
        this.session = session;
        this.schema = session.changes().known();
    }

    /// An object that the caller drops, whose own definitions are therefore no dependents.
    public void going(long oid) {
        goingObjects.add(oid);
    }

    /// The same for a column.
    public void going(TableDescriptor table, String column) {
        goingColumns.computeIfAbsent(table.oid(), _ -> new HashSet<>()).add(column);
    }

    /// Adds the stored expressions, views and routines that use an object, and whatever uses those.
    ///
    /// @param column the number of a column or attribute; 0 for the object itself
    public void addUsers(long oid, int column, String on) {
        Dependencies.Target target = new Dependencies.Target(oid, column);
        targets.add(target);
        for (ExpressionUse use : ExpressionUse.of(target, schema, session)) {
            if (!isGoing(use)) {
                expressions.add(use);
                if (!use.isAutomatic()) {
                    note(use.description(), on);
                }
            }
        }
        ViewDependencies.readersOf(oid, column, schema).forEach(view -> add(view, on));
        for (RoutineDescriptor routine : routinesUsing(target, schema)) {
            add(routine, column == 0 ? typeIn(routine, oid, on) : on);
        }
    }

    /// The type by which a routine's signature uses an object, if it does.
    private String typeIn(RoutineDescriptor routine, long oid, String otherwise) {
        for (long used : routine.referencedOids()) {
            TypeDescriptor element = schema.typeOfElements(used);
            if (schema.routine(used) == null && (element == null ? used : element.oid()) == oid) {
                return "type " + RoutineTypes.format(used, schema, session.searchPath());
            }
        }
        return otherwise;
    }

    private static List<RoutineDescriptor> routinesUsing(
            Dependencies.Target target, Schema schema) {
        return schema.mentioning(target.oid(), RoutineDescriptor.class).stream()
                .filter(routine -> Dependencies.of(routine, schema).contains(target))
                .toList();
    }

    void add(ExpressionUse use, String on) {
        if (!isGoing(use)) {
            expressions.add(use);
            note(use.description(), on);
        }
    }

    public void add(RoutineDescriptor routine, String on) {
        if (goingObjects.add(routine.oid())) {
            routines.add(routine);
            note(session.described(routine), on);
            addUsers(routine.oid(), 0, session.described(routine));
        }
    }

    /// Adds the users of the sequences that a column owns; with 0, of those of all columns.
    public void addUsersOfSequences(TableDescriptor table, int column) {
        for (SequenceDescriptor sequence : schema.sequencesOf(table.oid())) {
            if (column == 0 || sequence.ownerColumn() == column) {
                addUsers(
                        sequence.oid(),
                        0,
                        "sequence " + session.shown(sequence.schema(), sequence.name()));
            }
        }
    }

    private boolean isGoing(ExpressionUse use) {
        return goingObjects.contains(use.owner())
                || !Collections.disjoint(
                        use.columns(), goingColumns.getOrDefault(use.owner(), Set.of()))
                || expressions.stream()
                        .anyMatch(each ->
                                each.owner() == use.owner()
                                        && each.description().equals(use.description()));
    }

    /// Dependents are looked for before the schema is locked, so another transaction may have added one.
    private void requireComplete(Schema now) {
        if (now.version() == schema.version()) {
            return;
        }
        boolean missed = false;
        for (Dependencies.Target target : targets) {
            missed |=
                    ExpressionUse.of(target, now, session).stream().anyMatch(use -> !isGoing(use));
            missed |=
                    ViewDependencies.readersOf(target.oid(), target.column(), now).stream()
                            .anyMatch(view -> !goingObjects.contains(view.oid()));
            missed |=
                    routinesUsing(target, now).stream()
                            .anyMatch(routine -> !goingObjects.contains(routine.oid()));
        }
        if (missed) {
            throw new QuorateException(
                            ErrorCode.SERIALIZATION_FAILURE,
                            "could not drop the object because a concurrent transaction made another depend on it")
                    .withHint("Run the transaction again.");
        }
    }

    /// Notes an object that whoever asks drops himself.
    ///
    /// @param description as messages call it: `table t`
    /// @param on as in [#add(Schema.Reference, String)]
    public void add(String description, String on) {
        note(description, on);
    }

    /// @param on what it needs, as messages call it: `table p`
    public void add(Schema.Reference reference, String on) {
        if (references.contains(reference)) {
            return;
        }
        references.add(reference);
        if (reference.table().inheritance().originOf(reference.key().oid()) != 0) {
            // It goes with its parent's.
            return;
        }
        note(
                "constraint "
                        + reference.key().name()
                        + " on table "
                        + session.shown(reference.table()),
                on);
    }

    public void add(Derived view, String on) {
        if (!goingObjects.add(view.oid())) {
            return;
        }
        views.add(view);
        note(session.described(view.relation()), on);
        addUsers(view.oid(), 0, session.described(view.relation()));
    }

    private void note(String description, String on) {
        descriptions.add(description);
        reasons.add(description + " depends on " + on);
    }

    /// The tables whose constraints go.
    public List<TableDescriptor> tables() {
        Map<Long, TableDescriptor> tables = new LinkedHashMap<>();
        references.forEach(each -> tables.put(each.table().oid(), each.table()));
        for (ExpressionUse use : expressions) {
            TableDescriptor table = schema.table(use.owner());
            if (table != null) {
                tables.put(table.oid(), table);
            }
        }
        return List.copyOf(tables.values());
    }

    /// Without CASCADE, 2BP01 if there is anything; with it, a notice.
    ///
    /// @param what is dropped: `table p`; empty for several objects
    public void judge(String what, boolean cascade) {
        if (descriptions.isEmpty()) {
            return;
        }
        if (!cascade) {
            throw new QuorateException(
                            ErrorCode.DEPENDENT_OBJECTS_STILL_EXIST,
                            what.isEmpty()
                                    ? "cannot drop desired object(s) because other objects depend"
                                            + " on them"
                                    : "cannot drop " + what + " because other objects depend on it")
                    .withDetail(String.join("\n", reasons))
                    .withHint("Use DROP ... CASCADE to drop the dependent objects too.");
        }
        if (descriptions.size() == 1) {
            session.notice("00000", "drop cascades to " + descriptions.getFirst());
            return;
        }
        List<String> lines = new ArrayList<>();
        descriptions.forEach(description -> lines.add("drop cascades to " + description));
        session.notice(
                "00000",
                "drop cascades to " + descriptions.size() + " other objects",
                String.join("\n", lines));
    }

    /// Drops them. The tables are to be taken over before.
    public void drop(SchemaTransaction changes) {
        requireComplete(changes.known());
        for (Schema.Reference reference : references) {
            TableDescriptor table = changes.known().table(reference.table().oid());
            if (table != null) {
                List<ForeignKeyDescriptor> keys = new ArrayList<>(table.foreignKeys());
                keys.removeIf(key -> key.oid() == reference.key().oid());
                changes.put(table.withForeignKeys(keys));
            }
        }
        views.forEach(view -> changes.remove((CatalogObject) view.relation()));
        expressions.forEach(use -> use.drop().run());
        routines.forEach(changes::remove);
    }

    /// Drops routines, and under CASCADE what depends on them.
    public void dropRoutines(List<RoutineDescriptor> named, boolean cascade) {
        named.forEach(routine -> going(routine.oid()));
        named.forEach(routine -> addUsers(routine.oid(), 0, session.described(routine)));
        judge(named.size() == 1 ? session.described(named.getFirst()) : "", cascade);
        SchemaTransaction changes = session.changes();
        changes.takeOver(tables());
        drop(changes);
        named.forEach(changes::remove);
    }

    /// The foreign keys that refer by an index.
    public static Dependents ofIndex(
            TableDescriptor table, IndexDescriptor index, Schema schema, DdlSession session) {
        Dependents found = new Dependents(session);
        for (Schema.Reference reference : schema.referencesTo(table)) {
            if (reference.key().referencedIndex() == index.oid()) {
                found.add(reference, "index " + session.shown(table.schema(), index.name()));
            }
        }
        if (index.constraint() != null) {
            String constraint =
                    "constraint " + index.constraint() + " on table " + session.shown(table);
            routinesUsing(new Dependencies.Target(index.oid(), 0), schema)
                    .forEach(routine -> found.add(routine, constraint));
        }
        found.addUsers(index.oid(), 0, "index " + session.shown(table.schema(), index.name()));
        return found;
    }
}
