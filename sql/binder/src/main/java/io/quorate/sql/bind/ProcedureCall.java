package io.quorate.sql.bind;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.BoundStatement;
import io.quorate.sql.algebra.DeclaredType;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.bind.query.ExpressionBinder;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.bind.scope.Closure;
import io.quorate.sql.bind.scope.Place;
import io.quorate.sql.bind.scope.Scope;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.UtilityStatement;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Binds CALL as a query of one row, which tells the procedure and computes its arguments.
public final class ProcedureCall {
    /// The column with the procedure's oid.
    public static final int OID = 0;

    /// The column that is a NULL of the procedure's result type, and has the collation of the call.
    public static final int RESULT = 1;

    /// The column of the first input parameter.
    public static final int ARGUMENTS = 2;

    private ProcedureCall() {}

    static BoundStatement bind(Binding binding, UtilityStatement.Call statement) {
        Expr.Call call;
        try {
            call =
                    (Expr.Call)
                            new ExpressionBinder(
                                            binding,
                                            Scope.empty(new Closure(), List.of()),
                                            Place.CALL)
                                    .bind(statement.call());
        } catch (QuorateException error) {
            throw error.position() == statement.call().position()
                            && (error.code() == ErrorCode.UNDEFINED_FUNCTION
                                    || error.code() == ErrorCode.AMBIGUOUS_FUNCTION)
                    ? aboutProcedure(error)
                    : error;
        }
        List<Expr> row =
                new ArrayList<>(
                        List.of(
                                new Expr.Constant((long) call.callee().oid(), SqlType.OID),
                                Expr.Constant.nullOf(call.type())));
        row.addAll(call.children());
        List<SqlType> types = new ArrayList<>(List.of(SqlType.OID, call.type()));
        types.addAll(call.callee().argumentTypes());
        List<OutputColumn> columns = new ArrayList<>();
        types.forEach(type -> columns.add(OutputColumn.computed("", type)));
        columns.set(
                RESULT,
                columns.get(RESULT).withDeclared(DeclaredType.of(0, call.callee().collation())));
        for (int i = ARGUMENTS; i < columns.size(); i++) {
            long domain = call.callee().domains().get(i - ARGUMENTS);
            boolean isOpaque =
                    call.callee().hidesLocales() && DeclaredType.isAnonymous(columns.get(i).type());
            columns.set(
                    i,
                    columns.get(i)
                            .withDeclared(
                                    isOpaque
                                            ? DeclaredType.OPAQUE
                                            : DeclaredType.of(domain, null)));
        }
        return new BoundStatement.BoundQuery(
                new Rel.Values(types, List.of(row)),
                List.copyOf(columns),
                binding.parameters().finished(),
                false);
    }

    /// For each output parameter its argument; null where there is none.
    public static List<@Nullable Expression> outputArguments(
            UtilityStatement.Call statement, BoundStatement bound, Schema schema) {
        Rel.Values row = (Rel.Values) ((BoundStatement.BoundQuery) bound).rel();
        Object oid = ((Expr.Constant) row.rows().getFirst().get(OID)).value();
        List<RoutineDescriptor.Parameter> parameters =
                Check.present(
                                schema.routine((Long) Check.present(oid, "it is a constant")),
                                "it was found")
                        .parameters();
        List<Expression.Argument> arguments = statement.call().arguments();
        List<@Nullable Expression> outputs = new ArrayList<>();
        for (int i = 0; i < parameters.size(); i++) {
            Expression found = null;
            for (int j = 0; j < arguments.size(); j++) {
                String name = arguments.get(j).name();
                if (name == null ? i == j : name.equals(parameters.get(i).name())) {
                    found = arguments.get(j).value();
                }
            }
            if (parameters.get(i).mode().isOutput()) {
                outputs.add(found);
            }
        }
        return outputs;
    }

    /// Resolution words its errors for functions.
    private static QuorateException aboutProcedure(QuorateException error) {
        QuorateException reworded =
                new QuorateException(
                                error.code(), error.message().replaceFirst("function", "procedure"))
                        .withPosition(error.position());
        String hint = error.hint();
        return hint == null
                ? reworded
                : reworded.withHint(hint.replaceFirst("function", "procedure"));
    }
}
