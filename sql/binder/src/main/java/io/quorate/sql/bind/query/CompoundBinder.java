package io.quorate.sql.bind.query;

import io.quorate.common.error.ErrorCode;
import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.DeclaredType;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Expr.SubqueryKind;
import io.quorate.sql.bind.json.JsonBinder;
import io.quorate.sql.bind.resolve.Coercer;
import io.quorate.sql.bind.resolve.OperatorBinder;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.bind.scope.Errors;
import io.quorate.sql.bind.scope.Grouping;
import io.quorate.sql.bind.scope.OpenLiterals;
import io.quorate.sql.function.resolve.CommonType;
import io.quorate.sql.parse.ast.Compound;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Node;
import io.quorate.sql.type.CastContext;
import io.quorate.sql.type.Coercion;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Binds CASE, COALESCE, ARRAY[…] and the like, whose parts share a type.
final class CompoundBinder {
    private final ExpressionBinder expressions;
    private final OperatorBinder operators;
    private final Coercer coercer;

    CompoundBinder(ExpressionBinder expressions, OperatorBinder operators, Coercer coercer) {
        this.expressions = expressions;
        this.operators = operators;
        this.coercer = coercer;
    }

    Expr bind(Compound compound) {
        Expr bound = byKind(compound);
        List<? extends Node> results = results(compound);
        if (!results.isEmpty()) {
            Binding binding = expressions.binding();
            binding.declare(
                    compound,
                    DeclaredType.common(
                            results.stream().map(binding::declaredType).toList(),
                            binding.context().schema()));
        }
        return bound;
    }

    /// The parts of which one becomes the value; empty if it is made otherwise.
    private static List<? extends Node> results(Compound compound) {
        return switch (compound) {
            case Compound.Case branches -> caseResults(branches);
            case Compound.Coalesce coalesce -> coalesce.arguments();
            case Compound.Greatest greatest -> greatest.arguments();
            case Compound.Least least -> least.arguments();
            case Compound.ScalarQuery query -> List.of(query.query());
            default -> List.of();
        };
    }

    private Expr byKind(Compound compound) {
        return switch (compound) {
            case Compound.Case branches -> branches(branches);
            case Compound.Coalesce coalesce -> {
                List<Expr> bound = expressions.bindAll(coalesce.arguments());
                OpenLiterals literals = expressions.binding().literals();
                // Only folding keeps an aggregate behind a constant from being computed.
                if (bound.getFirst() instanceof Expr.Parameter first
                        && literals.has(first)
                        && bound.stream().anyMatch(Grouping::hasAggregate)) {
                    literals.refuse();
                }
                List<Expr> children = common(bound, coalesce.arguments(), "COALESCE");
                yield new Expr.Coalesce(children, typeOf(children));
            }
            case Compound.Greatest greatest -> {
                List<Expr> children = common(greatest.arguments(), "GREATEST");
                yield new Expr.Extreme(true, children, typeOf(children));
            }
            case Compound.Least least -> {
                List<Expr> children = common(least.arguments(), "LEAST");
                yield new Expr.Extreme(false, children, typeOf(children));
            }
            case Compound.NullIf nullIf -> nullIf(nullIf);
            case Compound.Row row -> expressions.rows().constructor(row);
            case Compound.ArrayConstructor array -> array(array);
            case Compound.ArrayQuery query -> arrayQuery(query);
            case Compound.ScalarQuery query -> scalarQuery(query);
            case Compound.Grouping grouping -> grouping(grouping);
            case Compound.Json json -> JsonBinder.bind(json, json, expressions.json());
            case Compound.ValueFunction function -> valueFunction(function);
        };
    }

    private Expr grouping(Compound.Grouping grouping) {
        int position = grouping.position();

        if (grouping.arguments().size() > 31) {
            throw Errors.error(
                    ErrorCode.TOO_MANY_ARGUMENTS,
                    "GROUPING must have fewer than 32 arguments",
                    position);
        }
        List<Expr> arguments = new ArrayList<>();
        for (Expression argument : grouping.arguments()) {
            arguments.add(coercer.settled(expressions.bind(argument), argument.position()));
        }
        return expressions
                .scope()
                .closure()
                .placed(
                        new Expr.PendingGrouping(arguments),
                        expressions.scope(),
                        expressions.place(),
                        position);
    }

    /// The type of values that have been brought to a common one. Each may still have a modifier of its own.
    private static SqlType typeOf(List<Expr> children) {
        SqlType first = children.getFirst().type();
        return first.withTypmod(
                CommonType.typmod(children.stream().map(Expr::type).toList(), first));
    }

    private List<Expr> common(List<Expression> parts, String context) {
        return common(expressions.bindAll(parts), parts, context);
    }

    /// Brings all to their common type; the modifier stays if they share it.
    private List<Expr> common(List<Expr> bound, List<Expression> parts, String context) {
        int position = parts.getFirst().position();
        List<SqlType> types = bound.stream().map(Expr::type).toList();
        SqlType common = coercer.commonType(types, context, position);
        SqlType shared = common.withTypmod(CommonType.typmod(types, common));
        List<Expr> coerced = new ArrayList<>();
        for (int i = 0; i < bound.size(); i++) {
            coerced.add(coercer.toCommon(bound.get(i), shared, context, parts.get(i).position()));
        }
        return coerced;
    }

    /// As PostgreSQL does: first all conditions, then the results are brought to a common type.
    private Expr branches(Compound.Case expression) {
        Expression operand = expression.operand();
        return operand == null ? searched(expression) : branchesOf(expression, operand);
    }

    private Expr searched(Compound.Case expression) {
        List<Expr> conditions = new ArrayList<>();
        for (Compound.When branch : expression.branches()) {
            conditions.add(expressions.bindCondition(branch.condition(), "CASE/WHEN"));
        }
        List<Expr> results = common(caseResults(expression), "CASE");
        return new Expr.Case(alternating(conditions, results), typeOf(results));
    }

    private Expr branchesOf(Compound.Case expression, Expression operand) {
        Expr value = coercer.settled(expressions.bind(operand), operand.position());
        List<Callee> equalities = new ArrayList<>();
        List<@Nullable Coercion> coercions = new ArrayList<>();
        List<Expr> candidates = new ArrayList<>();
        for (Compound.When branch : expression.branches()) {
            Expression condition = branch.condition();
            int position = condition.position();
            Expr candidate = expressions.bind(condition);
            Callee equality = operators.equality(value, candidate, "CASE", position);
            equalities.add(equality);
            coercions.add(
                    OperatorBinder.operandCoercion(
                            value.type(), equality.argumentTypes().get(0), position));
            candidates.add(operators.argument(equality, 1, candidate, position));
        }
        List<Expr> results = common(caseResults(expression), "CASE");
        List<Expr> children = alternating(candidates, results);
        children.addFirst(operators.caseOperand(value, equalities, operand.position()));
        return new Expr.CaseOf(equalities, coercions, children, typeOf(results));
    }

    /// The ELSE, which speaks first about the type, then those of the branches.
    private static List<Expression> caseResults(Compound.Case expression) {
        Expression otherwise = expression.otherwise();
        List<Expression> results = new ArrayList<>();
        results.add(
                otherwise == null ? new Expression.NullLiteral(expression.position()) : otherwise);
        expression.branches().forEach(branch -> results.add(branch.result()));
        return results;
    }

    /// Each condition and its result in turn, then the ELSE.
    private static List<Expr> alternating(List<Expr> conditions, List<Expr> results) {
        List<Expr> children = new ArrayList<>();
        for (int i = 0; i < conditions.size(); i++) {
            children.add(conditions.get(i));
            children.add(results.get(i + 1));
        }
        children.add(results.getFirst());
        return children;
    }

    private Expr nullIf(Compound.NullIf nullIf) {
        Expr left = expressions.bind(nullIf.left());
        Expr right = expressions.bind(nullIf.right());
        int position = nullIf.position();
        Callee equality = operators.equality(left, right, "NULLIF", position);
        return new Expr.NullIf(
                equality,
                operators.argument(equality, 0, left, position),
                operators.argument(equality, 1, right, position));
    }

    private Expr array(Compound.ArrayConstructor array) {
        if (array.elements().isEmpty()) {
            throw Errors.error(
                            ErrorCode.INDETERMINATE_DATATYPE,
                            "cannot determine type of empty array",
                            array.position())
                    .withHint(
                            "Explicitly cast to the desired type, for example"
                                    + " ARRAY[]::integer[].");
        }
        List<Expr> elements = common(array.elements(), "ARRAY");
        new Domains(expressions.binding()).declareArray(array, array.elements(), coercer.rules());
        SqlType element = typeOf(elements);
        SqlType type = element.kind() == TypeKind.ARRAY ? element : SqlType.arrayOf(element);
        if (type == null) {
            throw Errors.error(
                    ErrorCode.UNDEFINED_OBJECT,
                    "could not find array type for data type " + element.format(),
                    array.position());
        }
        return new Expr.ArrayOf(elements, type);
    }

    private Expr arrayQuery(Compound.ArrayQuery query) {
        QueryBinder binder = expressions.subqueries(query.position());
        Expr.Subquery bound =
                binder.subquery(query.query(), expressions, SubqueryKind.ARRAY, SqlType.VOID);
        SqlType element = binder.onlyColumn(bound, query.position());
        Binding binding = expressions.binding();
        binding.declare(
                query,
                binding.declaredType(query.query())
                        .withoutStructure(element, binding.context().schema()));
        new Domains(binding).declareArray(query, List.of(query.query()), coercer.rules());
        SqlType type = element.kind() == TypeKind.ARRAY ? element : SqlType.arrayOf(element);
        if (type == null) {
            throw Errors.error(
                    ErrorCode.UNDEFINED_OBJECT,
                    "could not find array type for data type " + element.format(),
                    query.position());
        }
        return QueryBinder.typed(bound, type);
    }

    private Expr scalarQuery(Compound.ScalarQuery query) {
        QueryBinder binder = expressions.subqueries(query.position());
        Expr.Subquery bound =
                binder.subquery(query.query(), expressions, SubqueryKind.SCALAR, SqlType.VOID);
        return QueryBinder.typed(bound, binder.onlyColumn(bound, query.position()));
    }

    private Expr valueFunction(Compound.ValueFunction function) {
        int position = function.position();
        Integer precision = function.precision();
        int typmod = precision == null ? -1 : Math.min(precision, 6);
        return switch (function.kind()) {
            case CURRENT_DATE -> now(SqlType.DATE, position);
            case CURRENT_TIMESTAMP -> now(SqlType.TIMESTAMPTZ.withTypmod(typmod), position);
            case LOCALTIMESTAMP -> now(SqlType.TIMESTAMP.withTypmod(typmod), position);
            case LOCALTIME -> now(SqlType.TIME.withTypmod(typmod), position);
            case CURRENT_TIME -> now(SqlType.TIMETZ.withTypmod(typmod), position);
            case CURRENT_ROLE, CURRENT_USER, USER -> call("current_user", position);
            case SESSION_USER -> call("session_user", position);
            case CURRENT_CATALOG -> call("current_database", position);
            case CURRENT_SCHEMA -> call("current_schema", position);
        };
    }

    private Expr now(SqlType type, int position) {
        return coercer.to(call("now", position), type, CastContext.EXPLICIT, position);
    }

    private Expr call(String name, int position) {
        return expressions.bind(Expression.FunctionCall.special(name, List.of(), position));
    }
}
