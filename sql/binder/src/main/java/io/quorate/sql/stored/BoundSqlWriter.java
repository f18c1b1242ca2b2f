package io.quorate.sql.stored;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.catalog.AvailableExtension;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.part.StoredQuery;
import io.quorate.sql.catalog.part.StoredQuery.Source;
import io.quorate.sql.catalog.part.StoredQuery.SourceColumn;
import io.quorate.sql.catalog.reference.BoundSql;
import io.quorate.sql.parse.ast.Compound;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.Node;
import io.quorate.sql.parse.ast.OperatorName;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.Statement;
import io.quorate.sql.parse.ast.TableExpression;
import io.quorate.sql.parse.ast.TableExpression.FunctionTable;
import io.quorate.sql.parse.ast.TableExpression.TableFunction;
import io.quorate.sql.parse.ast.TableExpression.TableReference;
import io.quorate.sql.parse.ast.TypeName;
import io.quorate.sql.parse.ast.build.Trees;
import io.quorate.sql.parse.print.AstPrinter;
import io.quorate.sql.type.ExtensionTypes;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Turns a normalized, resolved syntax tree into bound SQL. Parts that are bound already stay as they are.
public final class BoundSqlWriter {
    private final Resolution resolution;
    private final boolean inQuery;

    /// The oid of the routine whose body is written, or 0. A temporary routine may call itself.
    private long ownRoutine;

    private final List<Source> sources = new ArrayList<>();

    private BoundSqlWriter(Resolution resolution, boolean inQuery) {
        this.resolution = resolution;
        this.inQuery = inQuery;
    }

    /// An expression over at most one table. That table's columns keep their bare names: they are in the
    /// same descriptor as the expression, and RENAME COLUMN changes both together.
    public static String expression(Expression expression, Resolution resolution) {
        return AstPrinter.expression(
                (Expression) new BoundSqlWriter(resolution, false).visit(expression));
    }

    public static StoredQuery query(Query query, Resolution resolution) {
        return statement(query, resolution, 0);
    }

    /// A query or a change of rows in the body of the routine with that oid.
    public static StoredQuery statement(Statement statement, Resolution resolution, long routine) {
        BoundSqlWriter writer = new BoundSqlWriter(resolution, true);
        writer.ownRoutine = routine;
        String sql = AstPrinter.statement((Statement) writer.visit(statement));
        return new StoredQuery(sql, writer.sources, List.of());
    }

    private Node visit(Node node) {
        // A stored operator is noted for the inner node, which is wrapped again.
        Node bound =
                BoundSql.read(node) instanceof BoundSql.UserOperator stored
                        ? visit(stored.use())
                        : withIds(node);
        if (resolution.hasUserOperator(node)) {
            Set<Long> oids = resolution.operators.getOrDefault(node, Set.of());
            if (oids.size() > 1) {
                throw new QuorateException(
                                ErrorCode.FEATURE_NOT_SUPPORTED,
                                "a definition cannot mix a user-defined operator with others in one construct")
                        .withHint("Write each comparison out.");
            }
            bound =
                    BoundSql.write(
                            new BoundSql.UserOperator(
                                    oids.iterator().next().intValue(), (Expression) bound));
        }
        BoundSql.Conversion conversion = resolution.casts.get(node);
        return conversion == null
                ? bound
                : BoundSql.write(new BoundSql.UserCast(conversion, (Expression) bound));
    }

    private Node withIds(Node node) {
        Expr known = resolution.literals.get(node);
        if (known == null && BoundSql.read(node) instanceof BoundSql.PartitionValue) {
            known = resolution.values.get(node);
        }
        if (known instanceof Expr.Constant constant && constant.value() != null) {
            return BoundSql.write(BoundSql.Value.of(constant.type(), constant.value()));
        }
        if (!inQuery && resolution.wholeRows.containsKey(node)) {
            return BoundSql.write(new BoundSql.OwnRow());
        }
        Resolution.Parameter parameter = resolution.parameters.get(node);
        if (parameter != null) {
            return parameter(parameter);
        }
        IndexDescriptor constraint = resolution.constraints.get(node);
        if (constraint != null) {
            return BoundSql.constraintName(constraint.oid());
        }
        Long collation = resolution.collations.get(node);
        if (collation != null) {
            return CollationNames.bound((QualifiedName) node, collation);
        }
        Long oid = resolution.userTypes.get(node);
        BoundSql.FieldId id = resolution.fields.get(node);
        SqlType rowType = resolution.rowTypes.get(node);
        Relation relation = resolution.relations.get(node);
        RoutineDescriptor routine = resolution.routines.get(node);
        return switch (node) {
            case Expression.ColumnReference column when !inQuery ->
                    new Expression.ColumnReference(List.of(column.last()), 0);
            case TypeName type when oid != null -> typeById(type, oid);
            case Expression.Accessor.Field field when id != null ->
                    new Expression.Accessor.Field(id.text(), 0);
            case Compound.Row row when rowType != null -> composite(row, rowType);
            case Expression.FunctionCall call
                    when BoundSql.read(call) instanceof BoundSql.RoutineCall bound ->
                    routine(bound.oid(), bound.call());
            case Expression.FunctionCall call when routine != null -> {
                if (Schema.isTemporary(routine.schema()) && routine.oid() != ownRoutine) {
                    throw new QuorateException(
                                    ErrorCode.FEATURE_NOT_SUPPORTED,
                                    "a definition cannot call a temporary function")
                            .withPosition(call.position());
                }
                yield routine((int) routine.oid(), call);
            }
            case Expression.FunctionCall call ->
                    Trees.mapChildren(
                            withoutExtensionSchema(call),
                            part -> isKeyword(call, part) ? part : visit(part));
            case Query.SelectItem item -> item(item);
            case TableReference reference when relation != null -> relation(reference, relation);
            case QualifiedName target when relation != null -> source(target, relation);
            case FunctionTable table ->
                    Trees.mapChildren(
                            table,
                            part ->
                                    part instanceof TableFunction function
                                            ? function(function, resolution.entryOf(table))
                                            : part);
            default ->
                    Trees.mapChildren(
                            node,
                            part ->
                                    part instanceof OperatorName name
                                            ? operator(name, resolution.values.get(node))
                                            : visit(part));
        };
    }

    /// Replaces the name of a user's or extension's type with its oid.
    static TypeName typeById(TypeName type, long oid) {
        List<Expression> modifiers =
                ExtensionTypes.takesModifier(oid) ? type.modifiers() : List.of();
        return new TypeName(BoundSql.name(oid), modifiers, type.arrayBounds(), null, false, 0);
    }

    /// Without the schema of an extension, which may be renamed.
    private static OperatorName operator(OperatorName name, @Nullable Expr bound) {
        Callee callee =
                switch (bound) {
                    case Expr.Call call -> call.callee();
                    case Expr.QuantifiedArray quantified -> quantified.operator();
                    case Expr.Subquery subquery when !subquery.comparisons().isEmpty() ->
                            subquery.comparisons().getFirst();
                    case null, default -> null;
                };
        AvailableExtension extension =
                callee == null ? null : AvailableExtension.owning(callee.oid());
        if (extension != null) {
            return BoundSql.operator(extension.sqlName(), name.symbol());
        }
        return name.schema().equals(List.of(Schema.PG_CATALOG))
                ? name
                : new OperatorName(List.of(), name.symbol(), name.position());
    }

    private Expression routine(int oid, Expression.FunctionCall call) {
        return BoundSql.write(
                new BoundSql.RoutineCall(
                        oid, (Expression.FunctionCall) Trees.mapChildren(call, this::visit)));
    }

    /// That schema may be renamed.
    private static Expression.FunctionCall withoutExtensionSchema(Expression.FunctionCall call) {
        return AvailableExtension.neededBy(call.name().parts()) == null
                        && AvailableExtension.overloading(call.name().parts()) == null
                ? call
                : renamed(call, new QualifiedName(List.of(call.name().last()), 0));
    }

    static Expression.FunctionCall renamed(Expression.FunctionCall call, QualifiedName name) {
        return new Expression.FunctionCall(
                name,
                call.arguments(),
                call.distinct(),
                call.star(),
                call.orderBy(),
                call.withinGroup(),
                call.filter(),
                call.over(),
                call.syntax(),
                0);
    }

    /// Whether an argument is a word of the grammar, such as the field of EXTRACT, and not an expression.
    static boolean isKeyword(Expression.FunctionCall call, Node argument) {
        int index =
                switch (call.name().last()) {
                    case "extract" -> 0;
                    case "normalize" -> 1;
                    default -> -1;
                };
        return call.syntax() == Expression.FunctionCall.Syntax.SPECIAL
                && index >= 0
                && index < call.arguments().size()
                && call.arguments().get(index) == argument;
    }

    private Expression composite(Compound.Row row, SqlType type) {
        Map<Integer, Expression> fields = new TreeMap<>();
        for (int i = 0; i < row.elements().size(); i++) {
            fields.put(type.fields().get(i).number(), (Expression) visit(row.elements().get(i)));
        }
        return BoundSql.write(new BoundSql.CompositeRow(type.oid(), fields));
    }

    /// The name of an output may come from a type or field name that is replaced by an id.
    private Query.SelectItem item(Query.SelectItem item) {
        Expression bound = (Expression) visit(item.expression());
        String name = resolution.outputNames.get(item);
        return bound == item.expression()
                ? item
                : new Query.SelectItem(bound, name == null ? null : new Name(name, 0), 0);
    }

    private static Expression parameter(Resolution.Parameter parameter) {
        Expression whole = new Expression.Parameter(parameter.number(), 0);
        return parameter.field() == null
                ? whole
                : new Expression.Indirection(
                        whole,
                        List.of(new Expression.Accessor.Field(parameter.field().text(), 0)),
                        0);
    }

    /// Adds an entry to the range table, and returns its name.
    private QualifiedName source(Node reference, Relation relation) {
        sources.add(
                new Source(
                        relation.oid(),
                        relation.schema(),
                        relation.name(),
                        Sources.columns(relation, resolution.entryOf(reference)::isUsed)));
        return BoundSql.name(sources.size() - 1);
    }

    private TableReference relation(TableReference reference, Relation relation) {
        return new TableReference(
                source(reference, relation),
                reference.only(),
                reference.alias(),
                reference.sample() == null
                        ? null
                        : (TableExpression.TableSample) visit(reference.sample()),
                0);
    }

    private TableFunction function(TableFunction function, RangeEntry entry) {
        Expression call = (Expression) visit(function.call());
        SqlType type = resolution.typeOf(function.call());
        if (type.hasKnownFields() && !type.sameTypeAs(SqlType.RECORD)) {
            int first = resolution.firstColumns.getOrDefault(function.call(), 0);
            List<SourceColumn> columns = new ArrayList<>();
            for (SqlType.Field field : type.fields()) {
                columns.add(
                        new SourceColumn(
                                field.number(),
                                field.name(),
                                entry.isUsed(first + columns.size())));
            }
            sources.add(new Source(type.oid(), "", type.name(), columns));
            call = BoundSql.write(new BoundSql.Expansion(sources.size() - 1, call));
        }
        return new TableFunction(
                call,
                function.columns().stream()
                        .map(column -> (TableExpression.ColumnType) visit(column))
                        .toList(),
                0);
    }
}
