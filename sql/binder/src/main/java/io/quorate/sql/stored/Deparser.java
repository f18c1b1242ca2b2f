package io.quorate.sql.stored;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.catalog.AvailableExtension;
import io.quorate.sql.catalog.CollationDescriptor;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.OperatorDescriptor;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.RoutineTypes;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.builtin.LaterBuiltIns;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.StoredQuery;
import io.quorate.sql.catalog.reference.BoundSql;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.ast.Compound;
import io.quorate.sql.parse.ast.Condition;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Expression.FunctionCall;
import io.quorate.sql.parse.ast.Node;
import io.quorate.sql.parse.ast.OperatorName;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.Statement;
import io.quorate.sql.parse.ast.TableExpression;
import io.quorate.sql.parse.ast.TypeName;
import io.quorate.sql.parse.ast.build.Trees;
import io.quorate.sql.parse.print.AstPrinter;
import io.quorate.sql.parse.print.Identifiers;
import io.quorate.sql.type.ExtensionTypes;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.Types;
import io.quorate.sql.type.encoding.TypeText;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Turns bound SQL back into the SQL that PostgreSQL would show: current names, qualified as the reader's
/// search path requires, constants in the reader's formats with their types, and implicit casts.
public final class Deparser {
    private final Schema schema;
    private final List<String> searchPath;
    private final SessionFormat format;
    private final Resolution resolution;
    private final ExtensionNames extensionNames;
    private @Nullable QueryDeparser queries;
    private @Nullable TableDescriptor ownTable;

    /// @param resolution of the tree to be deparsed; an expression may have an empty one, and is then shown
    ///     without implicit casts
    public Deparser(
            Schema schema, List<String> searchPath, SessionFormat format, Resolution resolution) {
        this.schema = schema;
        this.searchPath = searchPath;
        this.format = format;
        this.resolution = resolution;
        extensionNames = new ExtensionNames(schema, searchPath, resolution);
    }

    /// @param table that the expression belongs to; null for one of a domain
    public Expression expression(Expression expression, @Nullable TableDescriptor table) {
        ownTable = table;
        return shown(expression);
    }

    /// @param names for the output columns
    public Query query(Query query, List<StoredQuery.Source> sources, List<String> names) {
        queries =
                new QueryDeparser(
                        this,
                        resolution,
                        new ColumnAliases(query, sources, resolution, schema),
                        query,
                        null);
        return QueryDeparser.withOutputNames((Query) visit(query), names);
    }

    /// A statement of a routine's body.
    public Statement statement(
            Statement statement, List<StoredQuery.Source> sources, RoutineDescriptor routine) {
        queries =
                new QueryDeparser(
                        this,
                        resolution,
                        new ColumnAliases(statement, sources, resolution, schema),
                        statement,
                        routine);
        return statement(statement);
    }

    /// Deparses a statement that has no range table.
    public Statement statement(Statement statement) {
        return (Statement) unqualified(visit(statement));
    }

    /// Removes the `pg_catalog` before a built-in function, unless a user's routine has its name too.
    private Node unqualified(Node node) {
        Node shown = Trees.mapChildren(node, this::unqualified);
        return shown instanceof Expression.FunctionCall call
                        && call.syntax() == Expression.FunctionCall.Syntax.CALL
                        && call.name().qualifier().equals(List.of(Schema.PG_CATALOG))
                        && schema.findRoutines(null, call.name().last(), searchPath).isEmpty()
                ? BoundSqlWriter.renamed(call, new QualifiedName(List.of(call.name().last()), 0))
                : shown;
    }

    /// An element of an index as error messages show it.
    public static String label(
            ColumnDescriptor column,
            TableDescriptor table,
            Schema schema,
            List<String> searchPath,
            SessionFormat format) {
        String sql = column.expressionSql();
        if (!column.isHidden() || sql == null) {
            return column.name();
        }
        return element(
                new Deparser(schema, searchPath, format, new Resolution())
                        .expression(Parser.parseExpression(sql), table),
                true);
    }

    /// An element of an index or partition key: in parentheses unless it is a column or looks like a call.
    public static String element(Expression expression, boolean pretty) {
        if (expression instanceof Expression.Collate collate) {
            return element(collate.operand(), pretty)
                    + " COLLATE "
                    + Identifiers.quote(collate.collation().parts());
        }
        String text = AstPrinter.definition(expression, pretty);
        return switch (expression) {
            case FunctionCall _,
                    Expression.ColumnReference _,
                    Compound.Coalesce _,
                    Compound.Json _,
                    Compound.NullIf _,
                    Compound.Greatest _,
                    Compound.Least _ ->
                    text;
            default -> "(" + text + ")";
        };
    }

    /// A type by a name that the search path resolves to it.
    public static TypeName typeName(SqlType type, Schema schema, List<String> searchPath) {
        if (Types.builtIn(type.oid()) != null) {
            // Without quotes, bit means bit(1).
            return BuiltInNames.qualified(
                    Parser.parseType(type.format().replaceFirst("^bit(?=$|\\[)", "\"bit\"")));
        }
        TypeDescriptor element = schema.typeOfElements(type.oid());
        long oid = element == null ? type.oid() : element.oid();
        TypeName name = userType(oid, element != null, schema, searchPath);
        return ExtensionTypes.takesModifier(oid) && type.typmod() >= 0
                ? withModifiers(
                        name,
                        List.of(new Expression.NumberLiteral(Integer.toString(type.typmod()), 0)))
                : name;
    }

    private static TypeName withModifiers(TypeName type, List<Expression> modifiers) {
        return new TypeName(type.name(), modifiers, type.arrayBounds(), null, false, 0);
    }

    /// A user's type or domain, or an array of it, likewise.
    public static TypeName userType(
            long oid, boolean isArray, Schema schema, List<String> searchPath) {
        TypeDescriptor type = schema.typeOrRowType(oid);
        QualifiedName name = BoundSql.name(oid);
        if (type != null) {
            name =
                    name(
                            type.schema(),
                            type.name(),
                            type.equals(schema.findTypeOrRowType(null, type.name(), searchPath))
                                    && !LaterBuiltIns.meansBuiltInType(
                                            type.name(), schema, searchPath));
        }
        return new TypeName(
                name, List.of(), isArray ? List.of(TypeName.UNBOUNDED) : List.of(), null, false, 0);
    }

    QualifiedName relationName(Relation relation, boolean isShadowed) {
        return name(
                relation.schema(),
                relation.name(),
                !isShadowed && schema.find(null, relation.name(), searchPath) == relation);
    }

    private static QualifiedName name(String schema, String name, boolean isVisible) {
        return new QualifiedName(isVisible ? List.of(name) : List.of(schema, name), 0);
    }

    Expression shown(Expression expression) {
        return (Expression) visit(expression);
    }

    Node visit(Node node) {
        return extensionNames.qualified(node, rewritten(node));
    }

    private Node rewritten(Node node) {
        Node ofQuery = queries == null ? null : queries.visit(node);
        if (ofQuery != null) {
            return ofQuery;
        }
        Expr.Constant constant = constantOf(node);
        if (constant != null) {
            return constant(constant);
        }
        Compound.Json json = resolution.jsonCalls.get(node);
        if (json != null) {
            return Trees.mapChildren(
                    json,
                    part ->
                            part instanceof TypeName type && BoundSql.id(type.name()) < 0
                                    ? BuiltInNames.shown(type, schema, searchPath)
                                    : visit(part));
        }
        Expr value = resolution.values.get(node);
        return switch (node) {
            case FunctionCall call -> call(call);
            case Expression.Cast cast -> cast(cast);
            // A constant is no function, so its cast stays.
            case TableExpression.TableFunction function
                    when function.call() instanceof Expression.Cast cast ->
                    Trees.mapChildren(
                            function,
                            part -> {
                                Node shown = visit(part);
                                return part == cast && !(shown instanceof Expression.Cast)
                                        ? castTo((Expression) shown, resolution.typeOf(cast))
                                        : shown;
                            });
            case QualifiedName name when BoundSql.collationOid(name) >= 0 -> {
                CollationDescriptor collation = schema.collation(BoundSql.collationOid(name));
                yield collation == null
                        ? name
                        : CollationNames.shown(collation, schema, searchPath);
            }
            case TypeName type when BoundSql.id(type.name()) >= 0 ->
                    withModifiers(
                            userType(BoundSql.id(type.name()), type.isArray(), schema, searchPath),
                            type.modifiers());
            // In a row, t.* would be expanded.
            case Compound.Row row ->
                    Trees.mapChildren(
                            row,
                            element -> {
                                Node shown = visit(element);
                                return shown instanceof Expression.Star whole
                                        ? new Expression.ColumnReference(whole.qualifier(), 0)
                                        : shown;
                            });
            case Expression.NumberLiteral number
                    when number.text().startsWith("-") && value instanceof Expr.Constant negative ->
                    constant(negative);
            case Expression.Accessor.Field field -> {
                BoundSql.FieldId id = BoundSql.FieldId.parse(field.name());
                yield id == null
                        ? field
                        : new Expression.Accessor.Field(BoundForms.fieldName(id, schema), 0);
            }
            case Expression.BinaryOperator binary ->
                    new Expression.BinaryOperator(
                            operatorName(binary.operator()),
                            operand(binary.left(), binary, 0),
                            operand(binary.right(), binary, 1),
                            0);
            case OperatorName name when BoundForms.extensionOf(name, schema) != null ->
                    operatorName(name);
            case Condition.Like like
                    when like.escape() == null && like.kind() != Condition.Like.Kind.SIMILAR_TO ->
                    Normalizer.operator(
                            (like.negated() ? "!" : "")
                                    + (like.kind() == Condition.Like.Kind.LIKE ? "~~" : "~~*"),
                            operand(like.operand(), like, 0),
                            operand(like.pattern(), like, 1));
            case Condition.Between between -> visit(Normalizer.comparisons(between));
            case Condition.InList list when hasOneOperator(list, value) -> inList(list);
            case Compound.Case branches
                    when branches.otherwise() == null
                            && value != null
                            && isScalar(value.type()) -> {
                Compound.Case shown = (Compound.Case) Trees.mapChildren(branches, this::visit);
                yield new Compound.Case(
                        shown.operand(),
                        shown.branches(),
                        constant(Expr.Constant.nullOf(value.type().withTypmod(-1))),
                        0);
            }
            default -> Trees.mapChildren(node, this::visit);
        };
    }

    private Expr.@Nullable Constant constantOf(Node node) {
        return BoundSql.read(node) instanceof BoundSql.Value value
                ? BoundForms.constant(value, schema)
                : resolution.literals.get(node);
    }

    private Expression constant(Expr.Constant constant) {
        SqlType type = constant.type();
        Object value = constant.value();
        if (value == null) {
            return castTo(new Expression.NullLiteral(0), type);
        }
        if (value instanceof Boolean truth) {
            return new Expression.BooleanLiteral(truth, 0);
        }
        String text = TypeText.encode(type, value, format);
        boolean readsAsItsType =
                (type.equals(SqlType.INT4) && !text.startsWith("-"))
                        || (type.equals(SqlType.NUMERIC) && text.matches("\\d+\\.\\d+"));
        return readsAsItsType
                ? new Expression.NumberLiteral(text, 0)
                : castTo(new Expression.StringLiteral(text, 0), type);
    }

    Expression castTo(Expression operand, SqlType type) {
        TypeName name = typeName(type, schema, searchPath);
        return new Expression.Cast(
                operand,
                Types.builtIn(type.oid()) == null
                        ? name
                        : BuiltInNames.shown(name, schema, searchPath),
                0);
    }

    private Expression cast(Expression.Cast cast) {
        Expression operand = shown(cast.operand());
        int oid = BoundSql.id(cast.type().name());
        if (BoundSql.read(cast.operand()) instanceof BoundSql.UserCast
                && schema.domain(oid) == null) {
            return operand;
        }
        Expr value = resolution.values.get(cast);
        Expr.Constant constant = constantOf(cast.operand());
        if (constant != null
                && schema.domain(oid) == null
                && (value == null || value.type().equals(constant.type()))) {
            return operand;
        }
        if (oid >= 0) {
            return new Expression.Cast(operand, (TypeName) rewritten(cast.type()), 0);
        }
        return value == null
                ? new Expression.Cast(
                        operand, BuiltInNames.shown(cast.type(), schema, searchPath), 0)
                : castTo(
                        operand,
                        cast.type().modifiers().isEmpty() && cast.type().intervalFields() == null
                                ? value.type().withTypmod(-1)
                                : value.type());
    }

    private Node call(FunctionCall call) {
        return switch (BoundSql.read(call)) {
            case BoundSql.Value value -> constant(BoundForms.constant(value, schema));
            case BoundSql.UserOperator use ->
                    OperatorSyntax.named(
                            shown(use.use()), operatorName(BoundForms.operator(use, schema)));
            case BoundSql.UserCast(BoundSql.Conversion conversion, Expression operand) ->
                    castTo(
                            shown(operand),
                            RoutineTypes.of(conversion.typeOid(), schema)
                                    .withTypmod(conversion.typmod()));
            case BoundSql.CompositeRow row -> visit(BoundForms.row(row, schema));
            case BoundSql.OwnRow _ ->
                    new Expression.Star(List.of(ownTable == null ? "" : ownTable.name()), 0);
            case BoundSql.Expansion expansion -> visit(expansion.call());
            case BoundSql.PartitionValue value -> new Expression.StringLiteral(value.text(), 0);
            case BoundSql.RoutineCall routine ->
                    BoundSqlWriter.renamed(
                            withArgumentsShown(routine.call()), routineName(routine));
            case null -> qualified(withArgumentsShown(call));
        };
    }

    private FunctionCall withArgumentsShown(FunctionCall call) {
        return (FunctionCall)
                Trees.mapChildren(
                        call,
                        part ->
                                part instanceof Expression.Argument argument
                                        ? argument(call, argument)
                                        : visit(part));
    }

    private QualifiedName routineName(BoundSql.RoutineCall call) {
        RoutineDescriptor routine = schema.routine(call.oid());
        return routine == null
                ? call.call().name()
                : name(
                        routine.schema(),
                        routine.name(),
                        RoutineTypes.isVisible(routine, schema, searchPath));
    }

    private OperatorName operatorName(OperatorDescriptor operator) {
        boolean isVisible =
                operator.isVisible(schema, searchPath)
                        && !resolution.operatorsWithTwins.contains(operator.oid());
        return new OperatorName(
                isVisible ? List.of() : List.of(operator.schema()), operator.name(), 0);
    }

    /// The operators of an extension are in its schema.
    private OperatorName operatorName(OperatorName name) {
        DatabaseDescriptor.Extension extension = BoundForms.extensionOf(name, schema);
        String namespace =
                extension == null
                        ? Schema.PG_CATALOG
                        : AvailableExtension.schemaOf(extension, schema);
        boolean isVisible = namespace.equals(Schema.PG_CATALOG) || searchPath.contains(namespace);
        return new OperatorName(isVisible ? List.of() : List.of(namespace), name.symbol(), 0);
    }

    /// The functions of an extension are in its schema. One that is hidden keeps the name that [BuiltInNames] gave it.
    private Node qualified(FunctionCall call) {
        DatabaseDescriptor.Extension extension =
                AvailableExtension.providing(call.name().parts(), schema);
        if (extension == null || call.name().qualifier().equals(List.of(Schema.PG_CATALOG))) {
            return call;
        }
        String namespace = AvailableExtension.schemaOf(extension, schema);
        return BoundSqlWriter.renamed(
                call, name(namespace, call.name().last(), searchPath.contains(namespace)));
    }

    private Node argument(FunctionCall call, Expression.Argument argument) {
        return BoundSqlWriter.isKeyword(call, argument)
                ? argument
                : new Expression.Argument(
                        argument.name(),
                        operand(argument.value(), call, call.arguments().indexOf(argument)),
                        argument.variadic(),
                        0);
    }

    /// An operand with the implicit cast that its operator or function applies to it.
    private Expression operand(Expression operand, Expression parent, int index) {
        Expr bound = resolution.values.get(parent);
        // A parameter becomes a wider integer without a cast.
        if (bound != null
                && index < bound.children().size()
                && bound.children().get(index) instanceof Expr.Parameter taken
                && resolution.values.get(operand) instanceof Expr.Parameter given
                && taken.index() == given.index()
                && !taken.type().equals(given.type())) {
            return castTo(shown(operand), taken.type());
        }
        return bound != null
                        && index < bound.children().size()
                        && bound.children().get(index) instanceof Expr.Cast cast
                        && !cast.explicit()
                        && cast.operand() == resolution.values.get(operand)
                        && isScalar(cast.type())
                ? castTo(shown(operand), cast.type())
                : resolution.hasUserOperator(parent) && resolution.domainArguments.contains(operand)
                        ? shown(operand)
                        : asBaseType(operand);
    }

    /// Operators and functions take a column of a domain as its base type.
    private Expression asBaseType(Expression operand) {
        ColumnDescriptor column =
                ownTable != null && operand instanceof Expression.ColumnReference reference
                        ? ownTable.column(reference.last())
                        : null;
        return column == null || column.domain() == 0
                ? shown(operand)
                : castTo(shown(operand), column.type().withTypmod(-1));
    }

    private Expression inList(Condition.InList list) {
        String symbol = list.negated() ? "<>" : "=";
        Expression left = operand(list.operand(), list, 0);
        List<Expression> values = new ArrayList<>();
        for (Expression value : list.values()) {
            values.add(operand(value, list, values.size() + 1));
        }
        return values.size() == 1
                ? Normalizer.operator(symbol, left, values.getFirst())
                : new Condition.QuantifiedArray(
                        left,
                        new OperatorName(symbol, 0),
                        list.negated() ? Condition.Quantifier.ALL : Condition.Quantifier.ANY,
                        new Compound.ArrayConstructor(values, 0),
                        0);
    }

    /// Whether the list is bound as one built-in comparison of a scalar with all values.
    private boolean hasOneOperator(Condition.InList list, @Nullable Expr bound) {
        boolean isSingle =
                bound instanceof Expr.Call
                        && !(list.operand() instanceof Compound.Row)
                        && !resolution.hasUserOperator(list);
        return bound != null
                && (bound instanceof Expr.InList || isSingle)
                && isScalar(bound.children().getFirst().type());
    }

    private static boolean isScalar(SqlType type) {
        return type.arrayOid() != 0 && !type.isArray() && type.kind() != TypeKind.RECORD;
    }
}
