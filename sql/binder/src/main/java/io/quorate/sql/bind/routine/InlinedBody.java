package io.quorate.sql.bind.routine;

import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.bind.resolve.Coercer;
import io.quorate.sql.bind.resolve.FieldAccess;
import io.quorate.sql.bind.scope.BindContext;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.bind.scope.ParameterTypes;
import io.quorate.sql.bind.scope.SetFunctions;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.function.RoutineImplementation;
import io.quorate.sql.nested.Variables;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.source.ParsedStatement;
import io.quorate.sql.routine.ParameterVariables;
import io.quorate.sql.routine.SqlBodies;
import io.quorate.sql.routine.TypedRoutine;
import io.quorate.sql.type.CastContext;
import io.quorate.sql.type.RowTypes;
import io.quorate.sql.type.TypeKind;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The query of a SQL function while it is bound in place of one call. Its references to the function's parameters are
/// bound as [Expr.Parameter]s, which the caller replaces by [#argument].
final class InlinedBody {
    private static final int BODY_LENGTH_MAX = 10_000;
    private static final int DEPTH_MAX = 8;

    /// Nothing is inlined into a statement with more expressions, which bounds the growth by nested calls.
    private static final int STATEMENT_EXPRESSIONS_MAX = 20_000;

    private final TypedRoutine routine;
    private final Query query;
    private final Binding binding;
    private final List<Variables.Variable> used = new ArrayList<>();

    private InlinedBody(TypedRoutine routine, Query query, Binding caller) {
        this.routine = routine;
        this.query = query;
        this.binding =
                caller.ofInlined(
                        routine.descriptor(),
                        ParameterTypes.of(new ParameterVariables(routine, new Object[0]), used));
    }

    /// The result of `binder`; null if the call has to stay.
    static <T> @Nullable T bind(
            RoutineDescriptor routine,
            Expr.Call call,
            Binding caller,
            Function<InlinedBody, @Nullable T> binder) {
        if (!isCandidate(routine, call, caller)
                || !(call.callee().implementation() instanceof RoutineImplementation called)) {
            return null;
        }
        BindContext context = caller.context();
        try {
            List<ParsedStatement> statements = SqlBodies.parse(routine);
            if (statements.size() != 1
                    || !(statements.getFirst().statement() instanceof Query query)) {
                return null;
            }
            InlinedBody body =
                    new InlinedBody(
                            new TypedRoutine(
                                    routine,
                                    called.signature(),
                                    context.schema(),
                                    context.searchPath()),
                            query,
                            caller);
            T bound = body.routine.result().domain() == 0 ? binder.apply(body) : null;
            if (body.binding.mayLackSystemColumn()) {
                // Only a call binds the body with system columns.
                return null;
            }
            return body.binding.literals().typed().stream()
                            .allMatch(literal -> literal.isFixed(context.format()))
                    ? bound
                    : null;
        } catch (QuorateException error) {
            if (!error.code().isDeterministic()) {
                throw error;
            }
            // The body does not fit here, or has an error that the call reports with its context.
            return null;
        }
    }

    private static boolean isCandidate(RoutineDescriptor routine, Expr.Call call, Binding caller) {
        return routine.language().equals(RoutineDescriptor.SQL)
                && routine.kind() == RoutineDescriptor.Kind.FUNCTION
                && !routine.attributes().isSecurityDefiner()
                && routine.attributes().settings().isEmpty()
                && SqlBodies.length(routine) <= BODY_LENGTH_MAX
                && call.type().kind() != TypeKind.VOID
                && caller.resolution() == null
                && caller.inlined().size() < DEPTH_MAX
                && !caller.inlined().contains(routine.oid())
                && caller.expressions() < STATEMENT_EXPRESSIONS_MAX
                && call.children().stream().noneMatch(SetFunctions::occurIn);
    }

    TypedRoutine routine() {
        return routine;
    }

    Query query() {
        return query;
    }

    Binding binding() {
        return binding;
    }

    /// The argument, or field of one, that a parameter of the bound body stands for.
    Expr argument(Expr.Parameter parameter, List<Expr> arguments) {
        Variables.Variable variable = used.get(parameter.index());
        Expr value = arguments.get(variable.slot());
        if (variable.field() != Variables.Variable.WHOLE) {
            String name =
                    routine.inputs()
                            .get(variable.slot())
                            .type()
                            .fields()
                            .get(variable.field())
                            .name();
            value =
                    FieldAccess.field(
                            value, variable.field(), new RowTypes.Field(name, variable.type()));
        }
        // The binder widens a parameter without a cast.
        return parameter.type().sameTypeAs(variable.type())
                ? value
                : new Coercer(binding).to(value, parameter.type(), CastContext.IMPLICIT, 0);
    }
}
