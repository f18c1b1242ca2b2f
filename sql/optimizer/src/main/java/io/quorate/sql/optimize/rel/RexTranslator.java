package io.quorate.sql.optimize.rel;

import io.quorate.common.check.Check;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import org.apache.calcite.plan.RelOptCluster;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rex.RexBuilder;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.jspecify.annotations.Nullable;

/// Converts expressions to Calcite's row expressions and back, for one query.
final class RexTranslator extends RexBuilder {
    private final ExprTypes types;
    private final Map<RexNode, Expr> converted = new IdentityHashMap<>();

    RexTranslator(ExprTypes types) {
        super(types);
        this.types = types;
    }

    static RexTranslator of(RelNode node) {
        return of(node.getCluster());
    }

    static RexTranslator of(RelOptCluster cluster) {
        return (RexTranslator) cluster.getRexBuilder();
    }

    ExprTypes types() {
        return types;
    }

    RexNode condition(Expr expr) {
        return Exprs.isTrue(expr) ? makeLiteral(true) : rex(expr);
    }

    /// A projected AND or OR is wrapped. Calcite requires flat conditions, and pushing a filter through the
    /// projection would nest it in another.
    RexNode column(Expr expr) {
        RexNode rex =
                expr instanceof Expr.And || expr instanceof Expr.Or
                        ? call(expr)
                        : overColumns(expr);
        return rex == null ? withoutColumns(expr) : rex;
    }

    RexNode rex(Expr expr) {
        RexNode rex = overColumns(expr);
        return rex == null ? withoutColumns(expr) : rex;
    }

    /// Null if the expression reads no column and is no conjunction.
    private @Nullable RexNode overColumns(Expr expr) {
        return switch (expr) {
            case Expr.ColumnRef column -> makeInputRef(types.of(column.type()), column.slot());
            case Expr.And and -> junction(SqlStdOperatorTable.AND, and.children());
            case Expr.Or or -> junction(SqlStdOperatorTable.OR, or.children());
            case Expr.Not not -> unary(SqlStdOperatorTable.NOT, not.operand());
            // A record of NULLs is null without being NULL.
            case Expr.IsNull test when test.operand().type().kind() != TypeKind.RECORD ->
                    unary(
                            test.negated()
                                    ? SqlStdOperatorTable.IS_NOT_NULL
                                    : SqlStdOperatorTable.IS_NULL,
                            test.operand());
            default -> call(expr);
        };
    }

    private RexNode junction(org.apache.calcite.sql.SqlOperator operator, List<Expr> operands) {
        List<RexNode> flat = RexUtil.flatten(operands.stream().map(this::rex).toList(), operator);
        return flat.size() == 1
                ? flat.getFirst()
                : makeCall(types.of(SqlType.BOOL), operator, flat);
    }

    private @Nullable RexNode unary(org.apache.calcite.sql.SqlOperator operator, Expr operand) {
        RexNode rex = overColumns(operand);
        return rex == null ? null : makeCall(types.of(SqlType.BOOL), operator, List.of(rex));
    }

    private @Nullable RexNode call(Expr expr) {
        List<Expr> children = expr.children();
        BitSet exposed = new BitSet();
        List<RexNode> operands = new ArrayList<>();
        for (int i = 0; i < children.size(); i++) {
            RexNode operand = overColumns(children.get(i));
            if (operand != null) {
                exposed.set(i);
                operands.add(operand);
            }
        }
        if (operands.isEmpty()) {
            return null;
        }
        RelDataType type = types.of(expr.type());
        return makeCall(type, ExprOperator.of(expr, exposed, type), operands);
    }

    private RexNode withoutColumns(Expr expr) {
        RelDataType type = types.of(expr.type());
        return makeCall(type, ExprOperator.of(expr, new BitSet(), type), List.of());
    }

    Expr expr(RexNode node) {
        Expr known = converted.get(node);
        if (known != null) {
            return known;
        }
        Expr expr =
                switch (node) {
                    case RexInputRef column ->
                            new Expr.ColumnRef(
                                    column.getIndex(), ExprTypes.sqlType(column.getType()));
                    case RexLiteral literal ->
                            new Expr.Constant(literal.getValueAs(Boolean.class), SqlType.BOOL);
                    case RexCall call -> expr(call);
                    default -> throw Check.unreachable("no rule produces " + node);
                };
        converted.put(node, expr);
        return expr;
    }

    private Expr expr(RexCall call) {
        List<Expr> operands = new ArrayList<>();
        for (RexNode operand : call.getOperands()) {
            operands.add(expr(operand));
        }
        if (call.getOperator() instanceof ExprOperator operator) {
            return operator.apply(operands);
        }
        return switch (call.getKind()) {
            case AND -> new Expr.And(operands);
            case OR -> new Expr.Or(operands);
            case NOT -> new Expr.Not(operands.getFirst());
            case IS_NULL -> new Expr.IsNull(operands.getFirst(), false);
            case IS_NOT_NULL -> new Expr.IsNull(operands.getFirst(), true);
            case IS_TRUE -> new Expr.IsTruth(operands.getFirst(), true, false);
            // Calcite casts only to change nullability.
            case CAST -> operands.getFirst();
            default -> throw Check.unreachable("no rule produces " + call);
        };
    }
}
