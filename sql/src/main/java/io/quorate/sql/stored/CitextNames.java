package io.quorate.sql.stored;

import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.parse.ast.Condition;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Expression.BinaryOperator;
import io.quorate.sql.parse.ast.Expression.FunctionCall;
import io.quorate.sql.parse.ast.Node;
import io.quorate.sql.parse.ast.OperatorName;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import java.util.List;
import java.util.Set;

/// Qualifies the operators and functions of `citext` for a reader whose search path lacks their schema, as that of `pg_dump`
/// does. PostgreSQL would otherwise take those of `text`, which compare with case.
final class CitextNames {
    /// The oids of its functions, operators and aggregates follow that of its array type, up to this one.
    private static final int LAST_OID = 13_799;

    private static final Set<String> RANGE_OPERATORS = Set.of("<", "<=", ">", ">=");
    private static final Set<String> AGGREGATES = Set.of("min", "max");

    private final Schema schema;
    private final List<String> searchPath;
    private final Resolution resolution;

    CitextNames(Schema schema, List<String> searchPath, Resolution resolution) {
        this.schema = schema;
        this.searchPath = searchPath;
        this.resolution = resolution;
    }

    /// @param shown what the deparser has made of `stored`
    Node qualified(Node stored, Node shown) {
        TypeDescriptor citext = callsCitext(stored) ? schema.type(SqlType.CITEXT.oid()) : null;
        if (citext == null || searchPath.contains(citext.schema())) {
            return shown;
        }
        List<String> namespace = List.of(citext.schema());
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
            case FunctionCall call ->
                    BoundSqlWriter.renamed(
                            call,
                            new QualifiedName(List.of(citext.schema(), call.name().last()), 0));
            default -> shown;
        };
    }

    private boolean callsCitext(Node stored) {
        if (stored instanceof FunctionCall call
                && AGGREGATES.contains(call.name().last())
                && call.arguments().size() == 1) {
            return isCitext(call.arguments().getFirst().value());
        }
        return switch (resolution.values.get(stored)) {
            case Expr.Call call -> isCitext(call.callee()) && BoundSql.read(stored) == null;
            case Expr.InList list -> isCitext(list.equality());
            case Expr.QuantifiedArray any -> isCitext(any.operator());
            // The halves of BETWEEN were not bound as such.
            case null, default ->
                    stored instanceof BinaryOperator binary
                            && RANGE_OPERATORS.contains(binary.operator().symbol())
                            && isCitext(binary.left())
                            && isCitext(binary.right());
        };
    }

    private static boolean isCitext(Callee callee) {
        return callee.oid() > SqlType.CITEXT.arrayOid() && callee.oid() <= LAST_OID;
    }

    private boolean isCitext(Expression operand) {
        Expr value = resolution.values.get(operand);
        return value != null && value.type().kind() == TypeKind.CITEXT;
    }
}
