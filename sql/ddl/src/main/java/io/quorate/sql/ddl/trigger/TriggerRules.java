package io.quorate.sql.ddl.trigger;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.Principal;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.TriggerDescriptor;
import io.quorate.sql.catalog.part.TriggerDescriptor.Event;
import io.quorate.sql.catalog.part.TriggerDescriptor.Timing;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.ObjectStatement.CreateTrigger;
import io.quorate.sql.parse.ast.ObjectStatement.Transition;
import io.quorate.sql.parse.ast.build.Trees;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// What CREATE TRIGGER refuses, with PostgreSQL's errors.
final class TriggerRules {
    private TriggerRules() {}

    static Timing timingOf(CreateTrigger create) {
        return Timing.valueOf(create.timing().toUpperCase(Locale.ROOT));
    }

    static List<Event> eventsOf(CreateTrigger create) {
        return create.events().stream()
                .map(each -> Event.valueOf(each.toUpperCase(Locale.ROOT)))
                .sorted()
                .toList();
    }

    /// Throws unless a relation of this kind can have such a trigger.
    static void requireSuited(Relation relation, CreateTrigger create) {
        boolean isInstead = timingOf(create) == Timing.INSTEAD_OF;
        if (relation instanceof SystemView) {
            throw Principal.refusal(
                    "permission denied: \"" + relation.name() + "\" is a system catalog");
        }
        if (relation instanceof ViewDescriptor) {
            if (!isInstead && create.isForEachRow()) {
                throw wrongKind(relation, "Views cannot have row-level BEFORE or AFTER triggers.");
            }
            if (eventsOf(create).contains(Event.TRUNCATE)) {
                throw wrongKind(relation, "Views cannot have TRUNCATE triggers.");
            }
            if (!create.transitions().isEmpty()) {
                throw wrongKind(relation, "Triggers on views cannot have transition tables.");
            }
            return;
        }
        TableDescriptor table = (TableDescriptor) relation;
        if (table.query() != null) {
            throw new QuorateException(
                            ErrorCode.WRONG_OBJECT_TYPE,
                            "relation \"" + table.name() + "\" cannot have triggers")
                    .withDetail("This operation is not supported for materialized views.");
        }
        if (isInstead) {
            throw wrongKind(table, "Tables cannot have INSTEAD OF triggers.");
        }
        if (create.isForEachRow() && !create.transitions().isEmpty()) {
            if (table.isPartitioned()) {
                throw unsupported("\"" + table.name() + "\" is a partitioned table")
                        .withDetail(
                                "ROW triggers with transition tables are not supported on partitioned tables.");
            }
            if (!table.inheritance().parents().isEmpty()) {
                throw unsupported(
                        "ROW triggers with transition tables are not supported on "
                                + (table.inheritance().isPartition()
                                        ? "partitions"
                                        : "inheritance children"));
            }
        }
    }

    /// Throws if its clauses do not go together.
    static void requireConsistent(CreateTrigger create) {
        if (create.orReplace() && create.constraint() != null) {
            throw unsupported("CREATE OR REPLACE CONSTRAINT TRIGGER is not supported");
        }
        if (create.isForEachRow() && eventsOf(create).contains(Event.TRUNCATE)) {
            throw unsupported("TRUNCATE FOR EACH ROW triggers are not supported");
        }
        if (timingOf(create) == Timing.INSTEAD_OF) {
            if (!create.isForEachRow()) {
                throw unsupported("INSTEAD OF triggers must be FOR EACH ROW");
            }
            if (create.when() != null) {
                throw unsupported("INSTEAD OF triggers cannot have WHEN conditions");
            }
            if (!create.columns().isEmpty()) {
                throw unsupported("INSTEAD OF triggers cannot have column lists");
            }
        }
        create.transitions().forEach(transition -> requireAllowed(transition, create));
        String oldTable = transitionTable(create, false);
        if (oldTable != null && oldTable.equals(transitionTable(create, true))) {
            throw invalid("OLD TABLE name and NEW TABLE name cannot be the same");
        }
    }

    private static void requireAllowed(Transition transition, CreateTrigger create) {
        List<Event> events = eventsOf(create);
        if (!transition.isTable()) {
            throw unsupported("ROW variable naming in the REFERENCING clause is not supported")
                    .withHint("Use OLD TABLE or NEW TABLE for naming transition tables.");
        }
        if (timingOf(create) != Timing.AFTER) {
            throw invalid("transition table name can only be specified for an AFTER trigger");
        }
        if (events.contains(Event.TRUNCATE)) {
            throw unsupported("TRUNCATE triggers with transition tables are not supported");
        }
        if (events.size() > 1) {
            throw unsupported(
                    "transition tables cannot be specified for triggers with more than one event");
        }
        if (!create.columns().isEmpty()) {
            throw unsupported(
                    "transition tables cannot be specified for triggers with column lists");
        }
        if (events.contains(transition.isNew() ? Event.DELETE : Event.INSERT)) {
            throw invalid(
                    transition.isNew()
                            ? "NEW TABLE can only be specified for an INSERT or UPDATE trigger"
                            : "OLD TABLE can only be specified for a DELETE or UPDATE trigger");
        }
    }

    /// The name of the new or the old one; null for none.
    static @Nullable String transitionTable(CreateTrigger create, boolean isNew) {
        List<Transition> found =
                create.transitions().stream().filter(each -> each.isNew() == isNew).toList();
        if (found.size() > 1) {
            throw invalid((isNew ? "NEW" : "OLD") + " TABLE cannot be specified multiple times");
        }
        return found.isEmpty() ? null : found.getFirst().name().text();
    }

    /// @param byParent whether the new trigger is a clone
    static void requireReplaceable(
            TriggerDescriptor old, TableDescriptor table, boolean orReplace, boolean byParent) {
        if (!orReplace) {
            throw taken(old.name(), table, "already exists");
        }
        if (old.isClone() && !byParent) {
            throw taken(old.name(), table, "is an internal or a child trigger");
        }
        if (old.constraint() != null) {
            throw taken(old.name(), table, "is a constraint trigger");
        }
    }

    static QuorateException taken(String name, TableDescriptor table, String reason) {
        return new QuorateException(
                ErrorCode.DUPLICATE_OBJECT,
                "trigger \"%s\" for relation \"%s\" %s".formatted(name, table.name(), reason));
    }

    static List<Integer> columnIds(List<Name> names, TableDescriptor table) {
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

    /// Throws if WHEN names a row that the trigger does not have.
    static void requireVisible(Expression when, CreateTrigger create, TableDescriptor table) {
        List<Event> events = eventsOf(create);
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
    }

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
                    && create.timing().equals("before")
                    && column.isGenerated()
                    && (name.size() == 1 || name.getLast().equals(column.name()))) {
                throw invalid(
                                "BEFORE trigger's WHEN condition cannot reference NEW generated columns")
                        .withDetail("Column \"" + column.name() + "\" is a generated column.");
            }
        }
    }

    private static QuorateException wrongKind(Relation relation, String detail) {
        return new QuorateException(
                        ErrorCode.WRONG_OBJECT_TYPE,
                        "\"" + relation.name() + "\" is a " + relation.kind())
                .withDetail(detail);
    }

    private static QuorateException unsupported(String message) {
        return new QuorateException(ErrorCode.FEATURE_NOT_SUPPORTED, message);
    }

    static QuorateException invalid(String message) {
        return new QuorateException(ErrorCode.INVALID_OBJECT_DEFINITION, message);
    }
}
