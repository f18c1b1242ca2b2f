package io.quorate.sql.bind.query;

import io.quorate.common.error.ErrorCode;
import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.DeclaredType;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Expr.SubqueryKind;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.PolymorphicDomains;
import io.quorate.sql.bind.resolve.Coercer;
import io.quorate.sql.bind.resolve.CollatedComparisons;
import io.quorate.sql.bind.resolve.OperatorBinder;
import io.quorate.sql.bind.resolve.OperatorBinder.Operand;
import io.quorate.sql.bind.resolve.SavedTids;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.bind.scope.Errors;
import io.quorate.sql.function.ResolvedFunction;
import io.quorate.sql.function.ResolvedRoutine;
import io.quorate.sql.function.WrittenArguments;
import io.quorate.sql.function.resolve.CommonType;
import io.quorate.sql.parse.ast.Compound;
import io.quorate.sql.parse.ast.Condition;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.OperatorName;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.type.CastContext;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Binds logic and comparisons.
final class ConditionBinder {
    private final ExpressionBinder expressions;
    private final OperatorBinder operators;
    private final Coercer coercer;

    ConditionBinder(ExpressionBinder expressions, OperatorBinder operators, Coercer coercer) {
        this.expressions = expressions;
        this.operators = operators;
        this.coercer = coercer;
    }

    Expr bind(Condition condition) {
        return switch (condition) {
            case Condition.And and -> new Expr.And(booleans(and.operands(), "AND"));
            case Condition.Or or -> new Expr.Or(booleans(or.operands(), "OR"));
            case Condition.Not not -> new Expr.Not(expressions.bindCondition(not.operand(), "NOT"));
            case Condition.IsNull isNull ->
                    new Expr.IsNull(expressions.bind(isNull.operand()), isNull.negated());
            case Condition.IsTruth isTruth -> isTruth(isTruth);
            case Condition.IsDistinct distinct -> isDistinct(distinct);
            case Condition.IsDocument document ->
                    throw Errors.unsupported("IS DOCUMENT", document.position());
            case Condition.IsJson json -> isJson(json);
            case Condition.IsNormalized normalized -> isNormalized(normalized);
            case Condition.Like like -> like(like);
            case Condition.Between between -> between(between);
            case Condition.InList list -> inList(list);
            case Condition.InQuery query -> inQuery(query);
            case Condition.QuantifiedQuery query ->
                    quantified(
                            query.operator(),
                            query.quantifier() == Condition.Quantifier.ANY
                                    ? SubqueryKind.ANY
                                    : SubqueryKind.ALL,
                            query.left(),
                            query.query(),
                            query.position());
            case Condition.QuantifiedArray array -> quantifiedArray(array);
            case Condition.Exists exists ->
                    expressions
                            .subqueries(exists.position())
                            .subquery(
                                    exists.query(), expressions, SubqueryKind.EXISTS, SqlType.BOOL);
            case Condition.Overlaps overlaps ->
                    overlaps(overlaps.left(), overlaps.right(), overlaps.position());
        };
    }

    private List<Expr> booleans(List<Expression> operands, String name) {
        List<Expr> bound = new ArrayList<>(operands.size());
        operands.forEach(operand -> bound.add(expressions.bindCondition(operand, name)));
        return bound;
    }

    private Expr isTruth(Condition.IsTruth condition) {
        String name = "IS " + (condition.negated() ? "NOT " : "") + condition.truth();
        Expr operand = expressions.bindCondition(condition.operand(), name);
        return switch (condition.truth()) {
            case TRUE -> new Expr.IsTruth(operand, true, condition.negated());
            case FALSE -> new Expr.IsTruth(operand, false, condition.negated());
            case UNKNOWN -> new Expr.IsNull(operand, condition.negated());
        };
    }

    private Expr isDistinct(Condition.IsDistinct condition) {
        Expr left = expressions.bind(condition.left());
        Expr right = expressions.bind(condition.right());
        if (condition.right() instanceof Expression.NullLiteral && !isRecord(left)) {
            return new Expr.IsNull(left, !condition.negated());
        }
        if (condition.left() instanceof Expression.NullLiteral && !isRecord(right)) {
            return new Expr.IsNull(right, !condition.negated());
        }
        left = SavedTids.beside(right, left);
        right = SavedTids.beside(left, right);
        Callee equality = operators.equality(left, right, "IS DISTINCT FROM", condition.position());
        return new Expr.IsDistinct(
                equality,
                operators.argument(equality, 0, left, condition.position()),
                operators.argument(equality, 1, right, condition.position()),
                condition.negated());
    }

    private Expr isJson(Condition.IsJson condition) {
        int position = condition.position();
        Expr operand = expressions.bind(condition.operand());
        if (Coercer.isUnknown(operand) || operand.type().kind().isString()) {
            operand = coercer.to(operand, SqlType.TEXT, CastContext.EXPLICIT, position);
        }
        SqlType type = operand.type();
        if (!List.of(SqlType.TEXT, SqlType.JSON, SqlType.JSONB, SqlType.BYTEA).contains(type)) {
            throw Errors.error(
                    ErrorCode.DATATYPE_MISMATCH,
                    "cannot use type " + type.format() + " in IS JSON predicate",
                    position);
        }
        WrittenArguments types =
                new WrittenArguments(List.of(type, SqlType.TEXT, SqlType.BOOL), List.of(), false);
        Expr call =
                new Expr.Call(
                        Callee.of(
                                (ResolvedFunction)
                                        expressions
                                                .binding()
                                                .functions()
                                                .resolve("pg_is_json", types)),
                        List.of(
                                operand,
                                new Expr.Constant(condition.kind(), SqlType.TEXT),
                                new Expr.Constant(condition.uniqueKeys(), SqlType.BOOL)));
        return condition.negated() ? new Expr.Not(call) : call;
    }

    private Expr isNormalized(Condition.IsNormalized condition) {
        int position = condition.position();
        List<Expression> arguments = new ArrayList<>(List.of(condition.operand()));
        String form = condition.form();
        if (form != null) {
            arguments.add(new Expression.StringLiteral(form, position));
        }
        Expr call =
                expressions.bind(
                        Expression.FunctionCall.special("is_normalized", arguments, position));
        return condition.negated() ? new Expr.Not(call) : call;
    }

    private static boolean isRecord(Expr expr) {
        return expr.type().kind() == TypeKind.RECORD;
    }

    private Expr like(Condition.Like like) {
        int position = like.position();
        Expr operand = expressions.bind(like.operand());
        Expr pattern = expressions.bind(like.pattern());
        Expression escape = like.escape();
        String symbol =
                switch (like.kind()) {
                    case LIKE -> like.negated() ? "!~~" : "~~";
                    case ILIKE -> like.negated() ? "!~~*" : "~~*";
                    case SIMILAR_TO -> like.negated() ? "!~" : "~";
                };
        if (like.kind() == Condition.Like.Kind.SIMILAR_TO) {
            List<Expr> arguments = new ArrayList<>(List.of(pattern));
            if (escape != null) {
                arguments.add(expressions.bind(escape));
            }
            pattern = function("similar_to_escape", arguments, position);
        } else if (escape != null) {
            pattern = function("like_escape", List.of(pattern, expressions.bind(escape)), position);
        }
        return operators.infix(symbol, operand, pattern, position);
    }

    private Expr function(String name, List<Expr> arguments, int position) {
        ResolvedRoutine routine =
                Errors.at(
                        position,
                        () ->
                                expressions
                                        .binding()
                                        .functions()
                                        .resolve(
                                                name, arguments.stream().map(Expr::type).toList()));
        if (!(routine instanceof ResolvedFunction function)) {
            throw Errors.error(
                    ErrorCode.UNDEFINED_FUNCTION, "function " + name + " does not exist", position);
        }
        return new Expr.Call(
                Callee.of(function),
                coercer.toArguments(arguments, function.argumentTypes(), position));
    }

    private Expr between(Condition.Between between) {
        int position = between.position();
        int boundUses = between.symmetric() ? 2 : 1;
        Expr operand = repeated(between.operand(), 2 * boundUses);
        Expr low = repeated(between.low(), boundUses);
        // The first comparison gives a parameter its type before the upper bound uses it.
        Expr fromLow = lowerBound(operand, low, between.negated(), position);
        Expr high = repeated(between.high(), boundUses);
        Expr inside = inside(operand, fromLow, high, between.negated(), position);
        if (!between.symmetric()) {
            return inside;
        }
        Expr reversed =
                inside(
                        operand,
                        lowerBound(operand, high, between.negated(), position),
                        low,
                        between.negated(),
                        position);
        return between.negated()
                ? new Expr.And(List.of(inside, reversed))
                : new Expr.Or(List.of(inside, reversed));
    }

    /// Binds an operand that will stand in several places.
    private Expr repeated(Expression operand, int uses) {
        Binding binding = expressions.binding();
        long before = binding.expressions();
        Expr bound = expressions.bind(operand);
        binding.repeat(binding.expressions() - before, uses - 1, operand.position());
        return bound;
    }

    private Expr lowerBound(Expr operand, Expr low, boolean negated, int position) {
        return compare(negated ? "<" : ">=", operand, low, position);
    }

    private Expr inside(Expr operand, Expr fromLow, Expr high, boolean negated, int position) {
        return negated
                ? new Expr.Or(List.of(fromLow, compare(">", operand, high, position)))
                : new Expr.And(List.of(fromLow, compare("<=", operand, high, position)));
    }

    /// One comparison of BETWEEN or IN. A user's operator may return any type.
    private Expr compare(String symbol, Expr left, Expr right, int position) {
        Expr comparison = operators.infix(symbol, left, right, position);
        if (!comparison.type().sameTypeAs(SqlType.BOOL)) {
            throw Errors.error(
                    ErrorCode.DATATYPE_MISMATCH,
                    "operator %s must yield type boolean, not type %s"
                            .formatted(symbol, comparison.type()),
                    position);
        }
        return comparison;
    }

    private Expr inList(Condition.InList list) {
        int position = list.position();
        if (list.operand() instanceof Compound.Row operand) {
            return inRows(list, operand);
        }
        Binding binding = expressions.binding();
        long before = binding.expressions();
        Expr operand = expressions.bind(list.operand());
        long operandSize = binding.expressions() - before;
        List<Expr> values =
                expressions.bindAll(list.values()).stream()
                        .map(value -> SavedTids.beside(operand, value))
                        .toList();
        SqlType ofAll = commonType(operand, values);
        if (hasUserOperator(list, operand, values, ofAll)) {
            binding.repeat(operandSize, values.size() - 1, position);
            return inOneByOne(list, operand, values, values.size() > 1 ? ofAll : null);
        }
        // As in PostgreSQL, only the values that read no column form a list. It is looked at first:
        // where it decides, the others are not computed, and raise no errors. Arrays all stay in
        // the list, which casts them to one type.
        boolean isOfArrays = ofAll != null && ofAll.isArray();
        List<Expr> fixed = new ArrayList<>();
        List<Expr> others = new ArrayList<>();
        for (Expr value : values) {
            (isOfArrays || Exprs.slots(value).isEmpty() ? fixed : others).add(value);
        }
        SqlType common =
                others.isEmpty() ? ofAll : fixed.size() > 1 ? commonType(operand, fixed) : null;
        if (common == null
                || new CollatedComparisons(binding, position).mixesEqualities(list, common)) {
            binding.repeat(operandSize, values.size() - 1, position);
            return inOneByOne(
                    list,
                    asNamed(operand, ofAll, position),
                    values.stream().map(value -> asNamed(value, ofAll, position)).toList(),
                    null);
        }
        Expr listed = inFixed(list, operand, fixed, common);
        if (others.isEmpty()) {
            return listed;
        }
        List<Expr> parts = new ArrayList<>(List.of(listed));
        binding.repeat(operandSize, others.size(), position);
        for (Expr value : others) {
            parts.add(compare(list.negated() ? "<>" : "=", operand, value, position));
        }
        return list.negated() ? and(parts) : or(parts);
    }

    private @Nullable SqlType commonType(Expr operand, List<Expr> values) {
        List<SqlType> types = new ArrayList<>(List.of(operand.type()));
        values.forEach(value -> types.add(value.type()));
        return CommonType.selectOrNull(types, coercer.rules());
    }

    /// Compares the operand with values of the common type, or with a single value of its own type.
    /// The operator is resolved as for `=`, so the operand is cast only where `=` would cast it.
    private Expr inFixed(Condition.InList list, Expr operand, List<Expr> values, SqlType common) {
        int position = list.position();
        SqlType listed = values.size() == 1 ? operandType(values.getFirst(), common) : common;
        Callee equality = operators.builtIn("=", operandType(operand, common), listed, position);
        List<Expr> children = new ArrayList<>();
        children.add(
                coercer.toArgument(
                        asListed(operand, common, values.size(), position),
                        equality.argumentTypes().getFirst(),
                        position));
        for (Expr value : values) {
            children.add(
                    coercer.toArgument(
                            asListed(value, common, values.size(), position),
                            equality.argumentTypes().getLast(),
                            position));
        }
        return new Expr.InList(equality, children, list.negated());
    }

    /// Reads a literal in a list of several values as their composite type. The operator takes any
    /// record, and so cannot read it.
    private Expr asListed(Expr value, SqlType common, int count, int position) {
        return count > 1 && common.kind() == TypeKind.RECORD && Coercer.isUnknown(value)
                ? coercer.toArgument(value, common, position)
                : asNamed(value, common, position);
    }

    /// Arrays have operators only within one type.
    private static SqlType operandType(Expr operand, SqlType common) {
        return Coercer.isUnknown(operand) || common.isArray() ? common : operand.type();
    }

    /// Several values are compared as of their common type, if they have one. NOT IN uses `<>`.
    private boolean hasUserOperator(
            Condition.InList list, Expr operand, List<Expr> values, @Nullable SqlType common) {
        OperatorName name = new OperatorName(list.negated() ? "<>" : "=", list.position());
        Operand left = operators.operand(operand);
        if (common != null && values.size() > 1) {
            return operators.isUserDefined(name, left, Operand.of(common));
        }
        return values.stream()
                .anyMatch(value -> operators.isUserDefined(name, left, operators.operand(value)));
    }

    /// Makes one comparison for each value. An [Expr.InList] has only one operator, a built-in one.
    ///
    /// @param common the type to give to the values; null if each keeps its own
    private Expr inOneByOne(
            Condition.InList list, Expr operand, List<Expr> values, @Nullable SqlType common) {
        int position = list.position();
        List<Expr> comparisons = new ArrayList<>();
        for (Expr value : values) {
            Expr right = common == null ? value : coercer.toArgument(value, common, position);
            comparisons.add(compare(list.negated() ? "<>" : "=", operand, right, position));
        }
        if (comparisons.stream().anyMatch(Exprs::hasSideEffects)) {
            expressions.binding().literals().refuse();
        }
        return list.negated() ? and(comparisons) : or(comparisons);
    }

    /// `regclass` and the like are compared as `oid`, which cannot read a name.
    private Expr asNamed(Expr value, @Nullable SqlType common, int position) {
        return common != null && common.kind() == TypeKind.OID && Coercer.isUnknown(value)
                ? coercer.toArgument(value, common, position)
                : value;
    }

    /// An IN list as comparisons, each of which evaluates the operand. Padding would repeat its side effects.
    private Expr anyOf(List<Expr> equalities, boolean negated) {
        Expr any = or(equalities);
        if (equalities.size() > 1 && Exprs.hasSideEffects(any)) {
            expressions.binding().literals().refuse();
        }
        return negated ? new Expr.Not(any) : any;
    }

    private Expr inRows(Condition.InList list, Compound.Row operand) {
        List<Expr> equalities = new ArrayList<>();
        for (Expression value : list.values()) {
            int position = list.position();
            equalities.add(
                    value instanceof Compound.Row row
                            ? rows(new OperatorName("=", position), operand, row, position)
                            : compare(
                                    "=",
                                    expressions.bind(operand),
                                    expressions.bind(value),
                                    position));
        }
        return anyOf(equalities, list.negated());
    }

    private Expr inQuery(Condition.InQuery in) {
        Expr any =
                quantified(
                        new OperatorName("=", in.position()),
                        SubqueryKind.ANY,
                        in.operand(),
                        in.query(),
                        in.position());
        return in.negated() ? new Expr.Not(any) : any;
    }

    private Expr quantified(
            OperatorName operator,
            SubqueryKind kind,
            Expression leftSide,
            Query query,
            int position) {

        List<Expr> left =
                leftSide instanceof Compound.Row row
                        ? elements(row)
                        : List.of(expressions.bind(leftSide));
        boolean equality = operator.symbol().equals("=") || operator.symbol().equals("<>");
        if (left.size() > 1 && !equality) {
            throw Errors.unsupported(
                    "a row compared with a subquery by " + operator.symbol(), position);
        }
        return expressions
                .subqueries(position)
                .quantified(query, expressions, kind, operator, left, position);
    }

    /// The type of the elements of an untyped array after ANY or ALL: what the operator takes on its right.
    private SqlType untypedElement(Condition.QuantifiedArray quantified, Expr left) {
        if (Coercer.isUnknown(left)) {
            return SqlType.TEXT;
        }
        List<SqlType> taken =
                operators
                        .resolve(
                                quantified.operator(),
                                operators.operand(left),
                                Operand.of(SqlType.UNKNOWN),
                                quantified.position())
                        .argumentTypes();
        // A type that borrows another's operator keeps its own input syntax, as `regclass` does
        // with names.
        return taken.getFirst().sameTypeAs(taken.getLast()) ? left.type() : taken.getLast();
    }

    /// Makes `attnum = ANY (ARRAY[indkey])` compare with the numbers of the vectors. Queries and views
    /// of release 0.5.0 rely on that.
    private static Expr stackVectors(Expr left, Expr array) {
        if (array instanceof Expr.ArrayOf(List<Expr> values, SqlType type)
                && !left.type().isArray()
                && !Coercer.isUnknown(left)
                && !values.isEmpty()) {
            SqlType element = values.getFirst().type();
            if (element.kind() == TypeKind.VECTOR && element.arrayOid() == type.oid()) {
                return new Expr.ArrayOf(values, element);
            }
        }
        return array;
    }

    private Expr quantifiedArray(Condition.QuantifiedArray quantified) {
        int position = quantified.position();

        Expr left = expressions.bind(quantified.left());
        Expr array =
                stackVectors(left, SavedTids.beside(left, expressions.bind(quantified.array())));
        DeclaredType declared = expressions.binding().declaredType(quantified.array());
        long domain =
                Coercer.isUnknown(array)
                        ? operators.operand(left).declared().domain()
                        : PolymorphicDomains.elementOf(
                                declared.domain(), expressions.binding().context().schema());
        if (Coercer.isUnknown(array)) {
            SqlType element = untypedElement(quantified, left);
            SqlType arrayType = SqlType.arrayOf(element.withTypmod(-1));
            if (arrayType != null) {
                array = coercer.to(array, arrayType, CastContext.IMPLICIT, position);
            }
        }
        SqlType element = array.type().element();
        if (element == null || !array.type().isArray()) {
            throw Errors.error(
                    ErrorCode.WRONG_OBJECT_TYPE,
                    "op ANY/ALL (array) requires array on right side",
                    position);
        }
        Callee callee =
                operators.resolve(
                        quantified.operator(),
                        operators.operand(left),
                        new Operand(element, declared.withDomain(domain)),
                        position);
        if (!callee.resultType().sameTypeAs(SqlType.BOOL)) {
            throw Errors.error(
                    ErrorCode.WRONG_OBJECT_TYPE,
                    "op ANY/ALL (array) requires operator to yield boolean",
                    position);
        }

        return new Expr.QuantifiedArray(
                callee,
                quantified.quantifier() == Condition.Quantifier.ALL,
                operators.argument(callee, 0, left, position),
                operators.rightArguments(callee, array, position));
    }

    /// `(start, end) OVERLAPS (start, length)` is a call of the function with that name.
    private Expr overlaps(Compound.Row left, Compound.Row right, int position) {
        for (Compound.Row side : List.of(left, right)) {
            if (side.elements().size() != 2) {
                throw Errors.error(
                        ErrorCode.SYNTAX_ERROR,
                        "wrong number of parameters on "
                                + (side == left ? "left" : "right")
                                + " side of OVERLAPS expression",
                        side.position());
            }
        }
        List<Expression> arguments = new ArrayList<>(left.elements());
        arguments.addAll(right.elements());
        return expressions.bind(Expression.FunctionCall.special("overlaps", arguments, position));
    }

    private List<Expr> elements(Compound.Row row) {
        return expressions.rows().operands(row);
    }

    /// `(a, b) op (c, d)`.
    Expr rows(OperatorName operator, Compound.Row left, Compound.Row right, int position) {
        return rows(operator, elements(left), elements(right), position);
    }

    /// `(a, b) op (SELECT c, d)`.
    Expr rowAndQuery(OperatorName operator, Compound.Row left, Query query, int position) {
        List<Expr> lefts = elements(left);
        List<Expr> rights = expressions.subqueries(position).columns(query, expressions, position);
        QueryBinder.requireWidth(rights.size(), lefts.size(), position);
        return rows(operator, lefts, rights, position);
    }

    private Expr rows(OperatorName operator, List<Expr> lefts, List<Expr> rights, int position) {

        if (lefts.size() != rights.size()) {
            throw Errors.error(
                    ErrorCode.SYNTAX_ERROR,
                    "unequal number of entries in row expressions",
                    position);
        }
        if (lefts.isEmpty()) {
            throw Errors.error(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "cannot compare rows of zero length",
                    position);
        }
        for (int i = 0; i < lefts.size(); i++) {
            if (operators.isUserDefined(
                    operator, operators.operand(lefts.get(i)), operators.operand(rights.get(i)))) {
                throw OperatorBinder.noRowComparison(operator.symbol(), position);
            }
        }
        return switch (operator.symbol()) {
            case "=" -> and(pairs(operator, lefts, rights, position));
            case "<>" -> or(pairs(operator, lefts, rights, position));
            case "<", "<=", ">", ">=" -> ordered(operator.symbol(), lefts, rights, position);
            default -> {
                for (Expr pair : pairs(operator, lefts, rights, position)) {
                    OperatorBinder.requireBoolean(pair.type(), position);
                }
                throw OperatorBinder.noRowComparison(operator.symbol(), position);
            }
        };
    }

    private static Expr and(List<Expr> conditions) {
        return conditions.size() == 1 ? conditions.getFirst() : new Expr.And(conditions);
    }

    private static Expr or(List<Expr> conditions) {
        return conditions.size() == 1 ? conditions.getFirst() : new Expr.Or(conditions);
    }

    private List<Expr> pairs(
            OperatorName operator, List<Expr> lefts, List<Expr> rights, int position) {
        List<Expr> pairs = new ArrayList<>();
        for (int i = 0; i < lefts.size(); i++) {
            pairs.add(operators.infix(operator, lefts.get(i), rights.get(i), position));
        }
        return pairs;
    }

    /// All pairs but the last are compared strictly: an equal pair leaves it to the next.
    private Expr ordered(String symbol, List<Expr> lefts, List<Expr> rights, int position) {
        String strict = symbol.substring(0, 1);
        List<Callee> operatorCallees = new ArrayList<>();
        List<Callee> equalities = new ArrayList<>();
        List<Expr> coercedLefts = new ArrayList<>();
        List<Expr> coercedRights = new ArrayList<>();
        int last = lefts.size() - 1;
        for (int i = 0; i <= last; i++) {
            Expr left = SavedTids.beside(rights.get(i), lefts.get(i));
            Expr right = SavedTids.beside(left, rights.get(i));
            Callee comparison =
                    operators.builtIn(
                            i == last ? symbol : strict, left.type(), right.type(), position);
            SqlType leftType = comparison.argumentTypes().get(0);
            SqlType rightType = comparison.argumentTypes().get(1);
            operatorCallees.add(comparison);
            equalities.add(operators.builtIn("=", leftType, rightType, position));
            coercedLefts.add(coercer.toArgument(left, leftType, position));
            coercedRights.add(coercer.toArgument(right, rightType, position));
        }
        coercedLefts.addAll(coercedRights);
        return new Expr.RowCompare(operatorCallees, equalities, coercedLefts);
    }
}
