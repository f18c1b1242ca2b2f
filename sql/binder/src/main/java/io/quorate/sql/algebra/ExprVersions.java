package io.quorate.sql.algebra;

import io.quorate.sql.function.Routine;
import io.quorate.sql.function.SqlOperator;
import io.quorate.sql.version.BuiltIn;
import io.quorate.sql.version.RequiredVersion;

/// Finds the built-in functions, operators and types that expressions use.
public final class ExprVersions {
    private ExprVersions() {}

    /// Adds those of an expression and all its operands.
    public static void addTree(Expr expr, RequiredVersion required) {
        addNode(expr, required);
        expr.children().forEach(child -> addTree(child, required));
    }

    /// Adds those of the expression's root.
    public static void addNode(Expr expr, RequiredVersion required) {
        switch (expr) {
            case Expr.DomainValue domain -> addNode(domain.operand(), required);
            case Expr.Not not -> addNode(not.children().getFirst(), required);

            case Expr.PendingAggregate aggregate -> add(aggregate.call().function(), required);
            case Expr.PendingWindow window -> add(window.call().resolved().function(), required);
            default -> Exprs.callees(expr).forEach(each -> add(each, required));
        }
        required.add(expr.type());
    }

    public static void add(Routine function, RequiredVersion required) {
        required.add(BuiltIn.FUNCTION, function.oid(), function.name());
    }

    private static void add(Callee callee, RequiredVersion required) {
        SqlOperator operator = callee.operator();
        if (operator != null) {
            required.add(BuiltIn.OPERATOR, operator.oid(), operator.symbol());
        }
        required.add(BuiltIn.FUNCTION, callee.oid(), callee.name());
        callee.argumentTypes().forEach(required::add);
    }
}
