package io.quorate.sql.stored;

import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.catalog.AvailableExtension;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.reference.BoundSql;
import io.quorate.sql.parse.ast.Condition;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Expression.BinaryOperator;
import io.quorate.sql.parse.ast.Expression.FunctionCall;
import io.quorate.sql.parse.ast.Node;
import io.quorate.sql.parse.ast.OperatorName;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.type.ExtensionTypes;
import io.quorate.sql.type.SqlType;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Qualifies calls whose extension bound SQL does not name, for a reader whose search path lacks its schema, as that of
/// `pg_dump` does: the operators and functions of `citext`, the aggregates of `vector`, and all operators in IN and BETWEEN.
/// PostgreSQL would otherwise compare `citext` as `text`, with case, and find no operator for `hstore`.
final class ExtensionNames {
    /// The oids of the functions, operators and aggregates of `citext` follow that of its array type, up to this one.
    private static final int LAST_OID = 13_799;

    private static final Set<String> RANGE_OPERATORS = Set.of("<", "<=", ">", ">=");
    private static final Set<String> AGGREGATES = Set.of("min", "max");

    private final Schema schema;
    private final List<String> searchPath;
    private final Resolution resolution;

    ExtensionNames(Schema schema, List<String> searchPath, Resolution resolution) {
        this.schema = schema;
        this.searchPath = searchPath;
        this.resolution = resolution;
    }

    /// @param shown what the deparser has made of `stored`
    Node qualified(Node stored, Node shown) {
        TypeDescriptor type =
                BoundSql.read(stored) instanceof BoundSql.UserOperator
                        ? null
                        : extensionType(stored);
        if (type == null || searchPath.contains(type.schema())) {
            return shown;
        }
        List<String> namespace = List.of(type.schema());
        return switch (shown) {
            case BinaryOperator binary ->
                    new BinaryOperator(
                            new OperatorName(namespace, binary.operator().symbol(), 0),
                            binary.left(),
                            binary.right(),
                            0);
            case Condition.QuantifiedArray any ->
                    new Condition.QuantifiedArray(
                            any.left(),
                            new OperatorName(namespace, any.operator().symbol(), 0),
                            any.quantifier(),
                            any.array(),
                            0);
            case Condition.QuantifiedQuery any ->
                    new Condition.QuantifiedQuery(
                            any.left(),
                            new OperatorName(namespace, any.operator().symbol(), 0),
                            any.quantifier(),
                            any.query(),
                            0);
            case Condition.InQuery in -> {
                Expression any =
                        new Condition.QuantifiedQuery(
                                in.operand(),
                                new OperatorName(namespace, "=", 0),
                                Condition.Quantifier.ANY,
                                in.query(),
                                0);
                yield in.negated() ? new Condition.Not(any, 0) : any;
            }
            case FunctionCall call ->
                    BoundSqlWriter.renamed(
                            call, new QualifiedName(List.of(type.schema(), call.name().last()), 0));
            default -> shown;
        };
    }

    private @Nullable TypeDescriptor extensionType(Node stored) {
        Callee comparison = comparisonOf(stored);
        if (comparison == null ? callsCitext(stored) : isCitext(comparison)) {
            return schema.type(SqlType.CITEXT.oid());
        }
        if (stored instanceof BinaryOperator binary
                && isHalfOfBetween(binary, ExtensionTypes.LTREE)) {
            return schema.type(ExtensionTypes.LTREE.oid());
        }
        if (callsVector(stored, ExtensionTypes.VECTOR)
                || callsVector(stored, ExtensionTypes.HALFVEC)) {
            return schema.type(ExtensionTypes.VECTOR.oid());
        }
        return switch (comparison == null ? null : AvailableExtension.owning(comparison.oid())) {
            case HSTORE -> schema.type(ExtensionTypes.HSTORE.oid());
            case LTREE -> schema.type(ExtensionTypes.LTREE.oid());
            case VECTOR -> schema.type(ExtensionTypes.VECTOR.oid());
            case null, default -> null;
        };
    }

    /// The one operator of IN, ANY or ALL; null for any other node.
    private @Nullable Callee comparisonOf(Node stored) {
        Expr value = resolution.values.get(stored);
        if (stored instanceof Condition.InQuery && value instanceof Expr.Not not) {
            value = not.operand();
        }
        return switch (value) {
            case Expr.InList list -> list.equality();
            case Expr.QuantifiedArray any -> any.operator();
            case Expr.Subquery query when query.comparisons().size() == 1 ->
                    query.comparisons().getFirst();
            case null, default -> null;
        };
    }

    private boolean callsCitext(Node stored) {
        if (stored instanceof FunctionCall call
                && AGGREGATES.contains(call.name().last())
                && call.arguments().size() == 1) {
            return hasType(call.arguments().getFirst().value(), SqlType.CITEXT);
        }
        return switch (resolution.values.get(stored)) {
            case Expr.Call call -> isCitext(call.callee()) && BoundSql.read(stored) == null;
            case null, default ->
                    stored instanceof BinaryOperator binary
                            && isHalfOfBetween(binary, SqlType.CITEXT);
        };
    }

    private boolean callsVector(Node stored, SqlType type) {
        return switch (stored) {
            case FunctionCall call ->
                    AvailableExtension.VECTOR_OVERLOADS.contains(call.name().last())
                            && call.arguments().size() == 1
                            && hasType(call.arguments().getFirst().value(), type);
            case BinaryOperator binary -> isHalfOfBetween(binary, type);
            default -> false;
        };
    }

    private static boolean isCitext(Callee callee) {
        return callee.oid() > SqlType.CITEXT.arrayOid() && callee.oid() <= LAST_OID;
    }

    /// The halves of BETWEEN were not bound as calls.
    private boolean isHalfOfBetween(BinaryOperator binary, SqlType type) {
        return RANGE_OPERATORS.contains(binary.operator().symbol())
                && hasType(binary.left(), type)
                && hasType(binary.right(), type);
    }

    private boolean hasType(Expression operand, SqlType type) {
        Expr value = resolution.values.get(operand);
        return value != null && value.type().sameTypeAs(type);
    }
}
