package io.quorate.sql.stored;

import io.quorate.sql.catalog.AvailableExtension;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TablePart;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.part.CheckDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.PolicyDescriptor;
import io.quorate.sql.catalog.part.StoredQuery;
import io.quorate.sql.catalog.part.TriggerDescriptor;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Node;
import io.quorate.sql.parse.ast.OperatorName;
import io.quorate.sql.parse.ast.TypeName;
import io.quorate.sql.parse.ast.build.Trees;
import io.quorate.sql.type.SqlType;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The objects that a stored expression or query depends on, read from the ids in its bound form.
/// Unbound text depends on nothing, so a broken definition from an older release blocks no
/// statement.
public final class Dependencies {
    static final Set<Integer> OBJECT_TYPES =
            Set.of(
                    SqlType.REGCLASS.oid(),
                    SqlType.REGTYPE.oid(),
                    SqlType.REGNAMESPACE.oid(),
                    SqlType.REGCONFIG.oid());

    private static final Pattern NUMBER = Pattern.compile("\\d{1,9}");

    private final Schema schema;
    private final Set<Target> targets = new LinkedHashSet<>();

    /// The call inside the last [BoundSql.RoutineCall]. It may have the name of an extension's function.
    private Expression.@Nullable FunctionCall routineCall;

    /// @param oid of a relation, sequence, index, type, routine or schema
    /// @param column the number of a column or attribute; 0 for the object itself
    public record Target(long oid, int column) {}

    private Dependencies(Schema schema) {
        this.schema = schema;
    }

    /// Without the columns of the expression's own table.
    public static Set<Target> of(@Nullable String expression, Schema schema) {
        Dependencies found = new Dependencies(schema);
        if (expression != null
                && (expression.contains(BoundSql.SCHEMA)
                        || AvailableExtension.mayBeCalledIn(expression))) {
            Trees.walk(Parser.parseExpression(expression), found::visit);
        }
        return found.targets;
    }

    public static Set<Target> of(StoredQuery query, Schema schema) {
        return of(query, schema, query.isBound());
    }

    /// Whether a default, check, generated column or index of a table calls a user's function.
    public static boolean callRoutine(TableDescriptor table, Schema schema) {
        return Stream.concat(
                        table.columns().stream().map(ColumnDescriptor::defaultSql),
                        table.checks().stream().map(CheckDescriptor::expressionSql))
                .flatMap(expression -> of(expression, schema).stream())
                .anyMatch(target -> schema.routine(target.oid()) != null);
    }

    /// Its function, the columns of `UPDATE OF`, and what its condition uses.
    public static Set<Target> of(TriggerDescriptor trigger, TableDescriptor table, Schema schema) {
        Set<Target> targets = new LinkedHashSet<>(of(trigger.expressionSql(), schema));
        targets.add(new Target(trigger.functionOid(), 0));
        trigger.columnIds().forEach(column -> targets.add(new Target(table.oid(), column)));
        return targets;
    }

    /// What its conditions use, the columns of its own table included.
    public static Set<Target> of(PolicyDescriptor policy, Schema schema) {
        Set<Target> targets = new LinkedHashSet<>();
        policy.conditions().forEach(condition -> targets.addAll(of(condition, schema)));
        return targets;
    }

    /// Names in a body that is a string are no dependencies.
    public static Set<Target> of(RoutineDescriptor routine, Schema schema) {
        Dependencies found = new Dependencies(schema);
        routine.referencedOids().stream().filter(oid -> oid != 0).forEach(found::add);
        routine.parameters()
                .forEach(parameter -> found.targets.addAll(of(parameter.defaultSql(), schema)));
        if (routine.body() instanceof RoutineDescriptor.Standard body) {
            body.uses().forEach(use -> found.targets.add(new Target(use.object(), use.column())));
        }
        return found.targets;
    }

    /// A bound body with statements whose range tables have changed.
    ///
    /// @param replaced a relation that they may no longer read, or 0
    public static RoutineDescriptor.Standard withStatements(
            RoutineDescriptor.Standard body,
            List<StoredQuery> statements,
            long replaced,
            Schema schema) {
        Set<RoutineDescriptor.Use> uses = new LinkedHashSet<>(body.uses());
        uses.removeIf(use -> use.object() == replaced);
        for (StoredQuery statement : statements) {
            of(statement, schema, false)
                    .forEach(target ->
                            uses.add(new RoutineDescriptor.Use(target.oid(), target.column())));
        }
        return new RoutineDescriptor.Standard(body.isReturn(), true, statements, List.copyOf(uses));
    }

    /// Whether the query depends on the target. DROP asks this of every view, so the text is parsed only if
    /// it could name the target.
    public static boolean include(StoredQuery query, Target target, Schema schema) {
        boolean parses =
                query.isBound()
                        && (mayName(query.sql(), target.oid(), schema)
                                || schema.database().extensions().stream()
                                        .anyMatch(each -> each.oid() == target.oid()));
        return of(query, schema, parses).contains(target);
    }

    /// Bound SQL has each id in decimal, except in constants of the [#OBJECT_TYPES].
    private static boolean mayName(String sql, long oid, Schema schema) {
        for (Matcher number = NUMBER.matcher(sql); number.find(); ) {
            int id = Integer.parseInt(number.group());
            TypeDescriptor element = schema.typeOfElements(id);
            if (id == oid
                    || OBJECT_TYPES.contains(id)
                    || (element != null && element.oid() == oid)) {
                return true;
            }
        }
        return false;
    }

    private static Set<Target> of(StoredQuery query, Schema schema, boolean parses) {
        Dependencies found = new Dependencies(schema);
        for (StoredQuery.Source source : query.sources()) {
            found.add(source.oid());
            long owner =
                    schema.relation(source.oid()) instanceof TablePart part
                            ? part.table().oid()
                            : source.oid();
            for (StoredQuery.SourceColumn column : source.columns()) {
                if (column.used()) {
                    found.targets.add(new Target(owner, column.id()));
                }
            }
        }
        if (parses) {
            Trees.walk(Parser.parseStatement(query.sql()), found::visit);
        }
        return found.targets;
    }

    private void visit(Node node) {
        BoundSql.Form form = BoundSql.read(node);
        if (form instanceof BoundSql.Value value) {
            add(value.typeOid());
            if (OBJECT_TYPES.contains(value.typeOid())
                    && value.decode(schema).value() instanceof Long oid) {
                add(oid);
            }
            if (value.typeOid() == SqlType.REGDICTIONARY.oid()
                    && value.decode(schema).value() instanceof Long oid) {
                AvailableExtension owner = AvailableExtension.owning(oid.intValue());
                add(owner == null ? null : schema.database().extension(owner.sqlName()));
            }
        } else if (form instanceof BoundSql.CompositeRow row) {
            add(row.typeOid());
        } else if (form instanceof BoundSql.RoutineCall call) {
            add(call.oid());
            routineCall = call.call();
        } else if (node instanceof Expression.FunctionCall call) {
            if (call != routineCall) {
                add(AvailableExtension.providing(call.name().parts(), schema));
            }
        } else if (node instanceof OperatorName name) {
            add(BoundSql.extensionOf(name, schema));
        } else if (node instanceof TypeName type && BoundSql.id(type.name()) >= 0) {
            add(BoundSql.id(type.name()));
        } else if (CollationNames.oidOf(node) >= 0) {
            add(CollationNames.oidOf(node));
        } else if (node instanceof Expression.Accessor.Field field) {
            BoundSql.FieldId id = BoundSql.FieldId.parse(field.name());
            if (id != null) {
                add(id.typeOid());
                targets.add(new Target(id.typeOid(), id.number()));
            }
        }
    }

    private void add(DatabaseDescriptor.@Nullable Extension extension) {
        if (extension != null) {
            add(extension.oid());
        }
    }

    private void add(long oid) {
        TypeDescriptor element = schema.typeOfElements(oid);
        targets.add(new Target(element == null ? oid : element.oid(), 0));
    }
}
