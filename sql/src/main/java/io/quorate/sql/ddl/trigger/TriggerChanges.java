package io.quorate.sql.ddl.trigger;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.Principal;
import io.quorate.sql.access.Securable;
import io.quorate.sql.catalog.ColumnDescriptor;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.RightsDescriptor.Right;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TriggerDescriptor;
import io.quorate.sql.catalog.TriggerDescriptor.Event;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.resolve.Relations;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.parse.ast.AlterAction;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.ObjectKind;
import io.quorate.sql.parse.ast.ObjectStatement;
import io.quorate.sql.parse.ast.ObjectStatement.CreateTrigger;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.RoutineCommand;
import io.quorate.sql.parse.ast.Trees;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Changes the triggers of a table. Like any change of a table it first waits for its writers, so no committed write misses
/// a trigger.
public final class TriggerChanges {
    private final DdlSession session;
    private final SchemaTransaction changes;

    public TriggerChanges(DdlSession session) {
        this.session = session;
        changes = session.changes();
    }

    public void create(CreateTrigger create) {
        TableDescriptor found = tableForTriggers(create.table());
        session.principal().require(Right.TRIGGER, Securable.of(found));
        RoutineDescriptor function = functionOf(create.function(), found);
        TableDescriptor table = takeOver(found);
        List<Event> events =
                create.events().stream()
                        .map(each -> Event.valueOf(each.toUpperCase(Locale.ROOT)))
                        .sorted()
                        .toList();
        if (create.isForEachRow() && events.contains(Event.TRUNCATE)) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "TRUNCATE FOR EACH ROW triggers are not supported");
        }
        String name = create.name().text();
        TriggerDescriptor old = table.trigger(name);
        if (old != null && !create.orReplace()) {
            throw duplicate(name, table);
        }
        changes.put(
                table.withTrigger(
                        new TriggerDescriptor(
                                old == null ? changes.newId() : old.oid(),
                                name,
                                function.oid(),
                                create.isBefore(),
                                create.isForEachRow(),
                                events,
                                columnIds(create.columns(), table),
                                conditionOf(create, events, table),
                                create.arguments(),
                                TriggerDescriptor.State.ENABLED)));
    }

    private TableDescriptor tableForTriggers(QualifiedName name) {
        Relation relation = requireRelation(name);
        if (relation instanceof SystemView) {
            throw Principal.refusal(
                    "permission denied: \"" + relation.name() + "\" is a system catalog");
        }
        if (!(relation instanceof TableDescriptor table) || isPartitioned(table)) {
            throw DdlErrors.unsupported(
                    relation instanceof ViewDescriptor
                            ? "a trigger on a view"
                            : "a trigger on a partitioned table",
                    name.position());
        }
        if (table.query() != null) {
            throw new QuorateException(
                            ErrorCode.WRONG_OBJECT_TYPE,
                            "relation \"" + table.name() + "\" cannot have triggers")
                    .withDetail("This operation is not supported for materialized views.");
        }
        return table;
    }

    private static boolean isPartitioned(TableDescriptor table) {
        return table.partitioning() != null || table.isPartitioned();
    }

    private Relation requireRelation(QualifiedName name) {
        Relation relation = Relations.find(name, session);
        if (relation == null) {
            throw new QuorateException(
                    ErrorCode.UNDEFINED_TABLE,
                    "relation \"" + String.join(".", name.parts()) + "\" does not exist");
        }
        session.principal().requireOnSchema(Right.USAGE, relation.schema());
        return relation;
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
            throw invalid(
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

    private static List<Integer> columnIds(List<Name> names, TableDescriptor table) {
        List<Integer> ids = new ArrayList<>();
        for (Name name : names) {
            ColumnDescriptor column = table.column(name.text());
            if (column == null) {
                throw new QuorateException(
                        ErrorCode.UNDEFINED_COLUMN,
                        "column \""
                                + name.text()
                                + "\" of relation \""
                                + table.name()
                                + "\" does not exist");
            }
            if (ids.contains(column.id())) {
                throw new QuorateException(
                        ErrorCode.DUPLICATE_COLUMN,
                        "column \"" + name.text() + "\" specified more than once");
            }
            ids.add(column.id());
        }
        return ids;
    }

    private @Nullable String conditionOf(
            CreateTrigger create, List<Event> events, TableDescriptor table) {
        Expression when = create.when();
        if (when == null) {
            return null;
        }
        Trees.walk(
                when,
                node -> {
                    if (node instanceof Expression.ColumnReference reference) {
                        requireVisible(reference.parts(), create, events, table);
                    } else if (node instanceof Expression.Star star
                            && !star.qualifier().isEmpty()) {
                        requireVisible(star.qualifier(), create, events, table);
                    }
                });
        return session.definitions().triggerCondition(when, table);
    }

    /// Throws for a name in WHEN whose row the trigger does not have.
    private static void requireVisible(
            List<String> name, CreateTrigger create, List<Event> events, TableDescriptor table) {
        boolean isNew = name.getFirst().equals("new");
        if (!isNew && !name.getFirst().equals("old")) {
            if (name.size() == 1 && table.column(name.getFirst()) != null) {
                throw new QuorateException(
                        ErrorCode.AMBIGUOUS_COLUMN,
                        "column reference \"" + name.getFirst() + "\" is ambiguous");
            }
            return;
        }
        if (!create.isForEachRow()) {
            throw invalid("statement trigger's WHEN condition cannot reference column values");
        }
        if (events.contains(isNew ? Event.DELETE : Event.INSERT)) {
            throw invalid(
                    isNew
                            ? "DELETE trigger's WHEN condition cannot reference NEW values"
                            : "INSERT trigger's WHEN condition cannot reference OLD values");
        }
        for (ColumnDescriptor column : table.visibleColumns()) {
            if (isNew
                    && create.isBefore()
                    && column.isGenerated()
                    && (name.size() == 1 || name.getLast().equals(column.name()))) {
                throw invalid(
                                "BEFORE trigger's WHEN condition cannot reference NEW generated columns")
                        .withDetail("Column \"" + column.name() + "\" is a generated column.");
            }
        }
    }

    /// Its names are those of a table and a trigger.
    public void drop(ObjectStatement.Drop drop) {
        QualifiedName name = drop.names().getFirst();
        QualifiedName tableName = new QualifiedName(name.qualifier(), name.position());
        Relation relation = Relations.find(tableName, session);
        if (drop.ifExists()
                && !(relation instanceof TableDescriptor table
                        && table.trigger(name.last()) != null)) {
            String shown =
                    "relation \""
                            + String.join(".", tableName.parts())
                            + "\" does not exist, skipping";
            session.notice(
                    "00000",
                    relation == null ? shown : "trigger \"" + name.last() + "\" for " + shown);
            return;
        }
        TableDescriptor table = takeOver(ownedTable(tableName, name.last()));
        changes.put(table.withoutTrigger(require(name.last(), table).oid()));
    }

    public void rename(ObjectStatement.RenameTrigger rename) {
        TableDescriptor table = takeOver(ownedTable(rename.table(), rename.name().text()));
        TriggerDescriptor trigger = require(rename.name().text(), table);
        String name = rename.newName().text();
        if (!name.equals(trigger.name()) && table.trigger(name) != null) {
            throw duplicate(name, table);
        }
        changes.put(table.withTrigger(trigger.withName(name)));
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

    public void setState(AlterAction.SetTriggers action, TableDescriptor found) {
        TriggerDescriptor.State state =
                TriggerDescriptor.State.valueOf(action.state().toUpperCase(Locale.ROOT));
        if (action.isAll()
                && state == TriggerDescriptor.State.DISABLED
                && !(found.foreignKeys().isEmpty()
                        && changes.known().referencesTo(found).isEmpty())) {
            throw DdlErrors.unsupported(
                            "DISABLE TRIGGER ALL on a table with foreign keys", action.position())
                    .withHint("DISABLE TRIGGER USER leaves the foreign keys in force.");
        }
        if (action.name() == null && found.triggers().isEmpty()) {
            return;
        }
        TableDescriptor table = takeOver(found);
        Name name = action.name();
        for (TriggerDescriptor trigger :
                name == null ? table.triggers() : List.of(require(name.text(), table))) {
            table = table.withTrigger(trigger.withState(state));
        }
        changes.put(table);
    }

    private TableDescriptor ownedTable(QualifiedName name, String trigger) {
        Relation relation = requireRelation(name);
        if (!(relation instanceof TableDescriptor table)) {
            throw missing(trigger, relation);
        }
        require(trigger, table);
        session.principal().requireOwner(Securable.of(table));
        return table;
    }

    private TableDescriptor takeOver(TableDescriptor table) {
        changes.blockWrites(List.of(table));
        return Check.present(changes.known().table(table.oid()), "it is locked");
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

    private static QuorateException duplicate(String name, TableDescriptor table) {
        return new QuorateException(
                ErrorCode.DUPLICATE_OBJECT,
                "trigger \"" + name + "\" for relation \"" + table.name() + "\" already exists");
    }

    private static QuorateException invalid(String message) {
        return new QuorateException(ErrorCode.INVALID_OBJECT_DEFINITION, message);
    }
}
