package io.quorate.sql.system.pgcatalog;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.sql.access.Principal;
import io.quorate.sql.access.Securable;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.RoutineTypes;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.builtin.BuiltInTrigger;
import io.quorate.sql.catalog.part.Deferral;
import io.quorate.sql.catalog.part.RightsDescriptor;
import io.quorate.sql.catalog.part.RightsDescriptor.Right;
import io.quorate.sql.catalog.part.TriggerDescriptor;
import io.quorate.sql.catalog.part.TriggerDescriptor.Event;
import io.quorate.sql.parse.print.AstPrinter;
import io.quorate.sql.parse.print.Identifiers;
import io.quorate.sql.system.view.RowSet;
import io.quorate.sql.system.view.Subjects;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// `pg_trigger`, `information_schema.triggers`, `triggered_update_columns` and `pg_get_triggerdef`.
public final class TriggerFamily {
    // The bits of `tgtype`.
    private static final int ROW = 1;
    private static final int BEFORE = 2;
    private static final int FIRST_EVENT = 4;
    private static final int INSTEAD = 64;

    private static final List<Event> EVENTS = List.of(Event.values());

    private TriggerFamily() {}

    /// @param definitions for a schema and a search path
    public static void register(
            Contents contents, BiFunction<Schema, List<String>, Definitions> definitions) {
        contents.ofSchema(Schema.PG_CATALOG, "pg_trigger", TriggerFamily::triggers);
        contents.ofSchema(
                "information_schema", "triggered_update_columns", TriggerFamily::updateColumns);
        contents.ofSession(
                "information_schema",
                "triggers",
                (context, rows) ->
                        listed(
                                context,
                                definitions.apply(context.schema(), context.searchPath().get()),
                                rows));
    }

    static List<TableDescriptor> withTriggers(Subjects subjects) {
        return Stream.concat(
                        subjects.tables().stream().filter(table -> !table.triggers().isEmpty()),
                        subjects.views().stream()
                                .filter(view -> !view.triggers().isEmpty())
                                .map(ViewDescriptor::asTable))
                .toList();
    }

    private static void triggers(Schema schema, RowSet rows) {
        for (TableDescriptor table : withTriggers(rows.subjects())) {
            for (TriggerDescriptor trigger : table.triggers()) {
                int type =
                        (trigger.isForEachRow() ? ROW : 0)
                                | switch (trigger.timing()) {
                                    case AFTER -> 0;
                                    case BEFORE -> BEFORE;
                                    case INSTEAD_OF -> INSTEAD;
                                };
                for (Event event : trigger.events()) {
                    type |= FIRST_EVENT << EVENTS.indexOf(event);
                }
                rows.row()
                        .set("oid", trigger.oid())
                        .set("tgrelid", table.oid())
                        .set("tgparentid", trigger.origin())
                        .set("tgconstrrelid", trigger.referencedTable())
                        .set("tgconstraint", trigger.constraint() == null ? 0 : trigger.oid())
                        .set("tgdeferrable", trigger.deferral().isDeferrable())
                        .set("tginitdeferred", trigger.deferral() == Deferral.INITIALLY_DEFERRED)
                        .set("tgoldtable", trigger.oldTable())
                        .set("tgnewtable", trigger.newTable())
                        .set("tgname", trigger.name())
                        .set("tgfoid", trigger.functionOid())
                        .set("tgtype", type)
                        .set("tgenabled", letterOf(trigger.state()))
                        .set("tgnargs", trigger.arguments().size())
                        .set(
                                "tgattr",
                                SqlArray.vector(
                                        SqlType.INT2,
                                        trigger.columnIds().stream().map(Long::valueOf).toArray()))
                        .set(
                                "tgargs",
                                ByteSlice.utf8(
                                        trigger.arguments().stream()
                                                .map(each -> each + '\0')
                                                .collect(Collectors.joining())))
                        .set("tgqual", trigger.expressionSql());
            }
        }
    }

    /// Lists the columns of UPDATE OF, for those who may change or refer to them.
    private static void updateColumns(Schema schema, RowSet rows) {
        for (TableDescriptor table : withTriggers(rows.subjects())) {
            Securable object = Securable.of(table);
            for (TriggerDescriptor trigger : table.triggers()) {
                for (int id : trigger.columnIds()) {
                    rows.row()
                            .visibleTo(reader ->
                                    reader.owns(object)
                                            || Stream.of(
                                                            Right.INSERT,
                                                            Right.UPDATE,
                                                            Right.REFERENCES)
                                                    .anyMatch(right ->
                                                            reader.hasOnColumn(right, object, id)))
                            .setDatabase("trigger_catalog")
                            .set("trigger_schema", table.schema())
                            .set("trigger_name", trigger.name())
                            .setDatabase("event_object_catalog")
                            .set("event_object_schema", table.schema())
                            .set("event_object_table", table.name())
                            .set(
                                    "event_object_column",
                                    table.columns().get(table.positionOf(id)).name());
                }
            }
        }
    }

    private static String letterOf(TriggerDescriptor.State state) {
        return switch (state) {
            case ENABLED -> "O";
            case DISABLED -> "D";
            case REPLICA -> "R";
            case ALWAYS -> "A";
        };
    }

    private static void listed(
            SystemView.SystemContext context, Definitions definitions, RowSet rows) {
        Principal reader = Principal.of(context);
        String database = context.schema().database().name();
        for (TableDescriptor table : withTriggers(rows.subjects())) {
            if (!mayChange(reader, Securable.of(table))) {
                continue;
            }
            Map<String, Integer> orders = new HashMap<>();
            for (TriggerDescriptor trigger : table.triggers()) {
                for (Event event : trigger.events()) {
                    if (event == Event.TRUNCATE) {
                        continue;
                    }
                    rows.row()
                            .set("trigger_catalog", database)
                            .set("trigger_schema", table.schema())
                            .set("trigger_name", trigger.name())
                            .set("event_manipulation", event.name())
                            .set("event_object_catalog", database)
                            .set("event_object_schema", table.schema())
                            .set("event_object_table", table.name())
                            .set(
                                    "action_order",
                                    orders.merge(
                                                    event
                                                            + trigger.timing().sql()
                                                            + trigger.level(),
                                                    1,
                                                    Integer::sum)
                                            .intValue())
                            .set(
                                    "action_condition",
                                    reader.owns(Securable.of(table))
                                            ? condition(definitions, table, trigger, false)
                                            : null)
                            .set("action_statement", action(definitions, trigger))
                            .set("action_orientation", trigger.level())
                            .set("action_timing", trigger.timing().sql())
                            .set("action_reference_old_table", trigger.oldTable())
                            .set("action_reference_new_table", trigger.newTable());
                }
            }
        }
    }

    private static boolean mayChange(Principal reader, Securable table) {
        return reader.owns(table)
                || RightsDescriptor.Kind.TABLE.rights().stream()
                        .anyMatch(right ->
                                right != RightsDescriptor.Right.SELECT && reader.has(right, table));
    }

    /// Its CREATE TRIGGER; null for an oid of none.
    public static @Nullable String definition(Definitions definitions, long oid, boolean pretty) {
        for (TableDescriptor table :
                withTriggers(Subjects.holderOf(definitions.names().schema(), oid))) {
            for (TriggerDescriptor trigger : table.triggers()) {
                if (trigger.oid() == oid) {
                    String condition = condition(definitions, table, trigger, pretty);
                    return "CREATE %sTRIGGER %s %s %s ON %s %s%sFOR EACH %s %s%s"
                            .formatted(
                                    trigger.constraint() == null ? "" : "CONSTRAINT ",
                                    Identifiers.quote(trigger.name()),
                                    trigger.timing().sql(),
                                    trigger.events().stream()
                                            .map(event -> event(event, trigger, table))
                                            .collect(Collectors.joining(" OR ")),
                                    definitions.tableName(table, pretty),
                                    constraint(definitions, trigger),
                                    referencing(trigger),
                                    trigger.level(),
                                    condition == null ? "" : "WHEN (" + condition + ") ",
                                    action(definitions, trigger));
                }
            }
        }
        return null;
    }

    private static String constraint(Definitions definitions, TriggerDescriptor trigger) {
        if (trigger.constraint() == null) {
            return "";
        }
        Relation from = definitions.names().schema().relation(trigger.referencedTable());
        TableDescriptor table =
                from instanceof ViewDescriptor view
                        ? view.asTable()
                        : from instanceof TableDescriptor stored ? stored : null;
        return (table == null ? "" : "FROM " + definitions.tableName(table, true) + " ")
                + (trigger.deferral().isDeferrable() ? "" : "NOT ")
                + "DEFERRABLE INITIALLY "
                + (trigger.deferral() == Deferral.INITIALLY_DEFERRED ? "DEFERRED " : "IMMEDIATE ");
    }

    private static String referencing(TriggerDescriptor trigger) {
        return trigger.hasTransitionTables()
                ? "REFERENCING "
                        + transition("OLD", trigger.oldTable())
                        + transition("NEW", trigger.newTable())
                : "";
    }

    private static String transition(String kind, @Nullable String name) {
        return name == null ? "" : kind + " TABLE AS " + Identifiers.quote(name) + " ";
    }

    private static String event(Event event, TriggerDescriptor trigger, TableDescriptor table) {
        return event != Event.UPDATE || trigger.columnIds().isEmpty()
                ? event.name()
                : trigger.columnIds().stream()
                        .map(id ->
                                Identifiers.quote(table.columns().get(table.positionOf(id)).name()))
                        .collect(Collectors.joining(", ", "UPDATE OF ", ""));
    }

    private static @Nullable String condition(
            Definitions definitions,
            TableDescriptor table,
            TriggerDescriptor trigger,
            boolean pretty) {
        String stored = trigger.expressionSql();
        return stored == null
                ? null
                : AstPrinter.definition(
                        definitions.stored().deparseTriggerCondition(stored, table), pretty);
    }

    private static String action(Definitions definitions, TriggerDescriptor trigger) {
        Schema schema = definitions.names().schema();
        RoutineDescriptor function = schema.routine(trigger.functionOid());
        BuiltInTrigger builtIn = BuiltInTrigger.of(trigger);
        String signature =
                function == null
                        ? (builtIn == null
                                        ? "???"
                                        : definitions
                                                .names()
                                                .nameOf(SqlType.REGPROC, builtIn.oid()))
                                + "()"
                        : RoutineTypes.signature(
                                function, schema, definitions.names().searchPath());
        return trigger.arguments().stream()
                .map(each -> "'" + each.replace("'", "''") + "'")
                .collect(
                        Collectors.joining(
                                ", ",
                                "EXECUTE FUNCTION "
                                        + signature.substring(0, signature.length() - 1),
                                ")"));
    }
}
