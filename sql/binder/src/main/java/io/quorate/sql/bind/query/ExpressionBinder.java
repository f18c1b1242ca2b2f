package io.quorate.sql.bind.query;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.memory.StatementMemory;
import io.quorate.sql.algebra.DeclaredType;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Expr.Constant;
import io.quorate.sql.bind.json.JsonOperands;
import io.quorate.sql.bind.resolve.Coercer;
import io.quorate.sql.bind.resolve.CollationBinder;
import io.quorate.sql.bind.resolve.CursorRows;
import io.quorate.sql.bind.resolve.Derivations;
import io.quorate.sql.bind.resolve.OperatorBinder;
import io.quorate.sql.bind.resolve.TypeBinder;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.bind.scope.Errors;
import io.quorate.sql.bind.scope.Place;
import io.quorate.sql.bind.scope.Scope;
import io.quorate.sql.bind.scope.SystemColumns;
import io.quorate.sql.catalog.DeclaredDomains;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.dialect.MissingFeatures;
import io.quorate.sql.catalog.part.Partitioning;
import io.quorate.sql.catalog.reference.BoundSql;
import io.quorate.sql.function.SqlOperator;
import io.quorate.sql.parse.ast.Compound;
import io.quorate.sql.parse.ast.Condition;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.TypeName;
import io.quorate.sql.stored.BoundForms;
import io.quorate.sql.type.BitString;
import io.quorate.sql.type.CastContext;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.collation.Collation;
import io.quorate.sql.type.collation.Derivation;
import io.quorate.sql.type.encoding.TypeText;
import io.quorate.sql.type.numeric.Numeric;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Binds the expressions of one place of one query block.
public final class ExpressionBinder {
    private final Binding binding;
    private final Scope scope;
    private final Place place;
    private final Windows windows;
    private final Coercer coercer;
    private final OperatorBinder operators;
    private final ConditionBinder conditions;
    private final CompoundBinder compounds;
    private final CallBinder calls;
    private final RowBinder rows;

    /// Of a place that names no windows.
    public ExpressionBinder(Binding binding, Scope scope, Place place) {
        this(binding, scope, place, new Windows());
    }

    ExpressionBinder(Binding binding, Scope scope, Place place, Windows windows) {
        this.binding = binding;
        this.scope = scope;
        this.place = place;
        this.windows = windows;
        this.coercer = new Coercer(binding, place);
        this.calls = new CallBinder(this, coercer);
        this.operators = new OperatorBinder(binding, coercer, place, calls);
        this.conditions = new ConditionBinder(this, operators, coercer);
        this.compounds = new CompoundBinder(this, operators, coercer);

        this.rows = new RowBinder(this, coercer);
    }

    /// For a select list that is bound apart from its block. It may name the block's windows.
    public static ExpressionBinder ofSelectList(Binding binding, Scope scope, Query.Select select) {
        ExpressionBinder expressions = new ExpressionBinder(binding, scope, Place.SELECT);
        expressions.windows.define(select.windows(), expressions);
        return expressions;
    }

    public Binding binding() {
        return binding;
    }

    Scope scope() {
        return scope;
    }

    Place place() {
        return place;
    }

    /// For a subquery; 0A000 where there must be none.
    public QueryBinder subqueries(int position) {
        if (place.isDefinition() || place == Place.CALL_ARGUMENT) {
            String one = place.name().substring(0, place.name().length() - 1);
            throw Errors.error(
                    ErrorCode.FEATURE_NOT_SUPPORTED, "cannot use subquery in " + one, position);
        }
        return new QueryBinder(binding);
    }

    OperatorBinder operators() {
        return operators;
    }

    JsonOperands json() {
        return new JsonOperands(binding, coercer, calls);
    }

    Windows windows() {
        return windows;
    }

    /// The same block at another place.
    ExpressionBinder at(Place otherPlace) {
        return new ExpressionBinder(binding, scope, otherPlace, windows);
    }

    /// May be of type unknown, for untyped literals and parameters.
    public Expr bind(Expression expression) {
        binding.countExpression();
        StatementMemory.addToPlan(
                expression instanceof Expression.Atom
                        ? StatementMemory.EXPRESSION_BYTES
                        : 2 * StatementMemory.EXPRESSION_BYTES);
        Expression outer = operators.enter(expression);
        Expr bound =
                switch (expression) {
                    case Expression.Atom atom -> atom(atom);
                    case Condition condition -> conditions.bind(condition);
                    case Compound compound -> compounds.bind(compound);
                };
        operators.enter(outer);
        binding.record(found -> found.bound(expression, bound));
        Expr finished = CollationBinder.finished(expression, bound, binding);

        finished = binding.literals().array(finished);
        if (Domains.fillsRow(bound)) {
            finished = new Domains(binding).filled(expression, finished);
        }
        binding.noteSyntax(finished, expression);
        return finished;
    }

    List<Expr> bindAll(List<Expression> expressions) {
        List<Expr> bound = new ArrayList<>(expressions.size());
        expressions.forEach(expression -> bound.add(bind(expression)));
        return bound;
    }

    /// A row constructor or a row of VALUES with `t.*` and `(record).*` written out.
    public Compound.Row expanded(Compound.Row row) {
        return rows.expanded(row);
    }

    RowBinder rows() {
        return rows;
    }

    /// A condition, such as that of WHERE.
    public Expr bindCondition(Expression expression, String name) {
        return coercer.toBoolean(bind(expression), name, expression.position());
    }

    private Expr atom(Expression.Atom atom) {
        return switch (atom) {
            case Expression.NullLiteral literal -> Constant.nullOf(SqlType.UNKNOWN);
            case Expression.BooleanLiteral literal -> new Constant(literal.value(), SqlType.BOOL);
            case Expression.NumberLiteral literal ->
                    binding.literals().number(literal, number(literal));
            case Expression.StringLiteral literal -> binding.literals().string(literal);
            case Expression.BitStringLiteral literal ->
                    new Constant(
                            Errors.at(
                                    literal.position(),
                                    () -> BitString.parse(literal.digits(), literal.hexadecimal())),
                            SqlType.BIT);
            case Expression.Parameter parameter -> {
                VariableReferences variables = VariableReferences.of(this);
                yield variables == null ? parameter(parameter) : variables.numbered(parameter);
            }
            case Expression.ColumnReference column -> column(column);
            case Expression.Star star -> rows.wholeRow(star);
            case Expression.Default value ->
                    throw Errors.error(
                            ErrorCode.SYNTAX_ERROR,
                            "DEFAULT is not allowed in this context",
                            value.position());
            case Expression.CurrentOf current -> CursorRows.condition(current, scope, binding);
            case Expression.UnaryOperator unary ->
                    operators.prefix(unary.operator(), bind(unary.operand()), unary.position());
            case Expression.BinaryOperator binary -> binary(binary);
            case Expression.Cast cast -> cast(cast);
            case Expression.Collate collate -> collate(collate);
            case Expression.Indirection indirection -> rows.indirection(indirection);
            case Expression.FunctionCall call -> call(call);
        };
    }

    private Expr parameter(Expression.Parameter written) {
        Expr reference = binding.parameters().reference(written.number());
        long domain = binding.parameters().domainOf(written.number() - 1);
        if (domain != 0) {
            binding.declare(written, DeclaredType.ofDomain(domain, binding.context().schema()));
        }
        return reference;
    }

    private Expr call(Expression.FunctionCall call) {
        return switch (BoundSql.read(call)) {
            case null -> calls.bind(call, 0);
            case BoundSql.RoutineCall routine -> {
                Expr bound = calls.bind(routine.call(), routine.oid());
                binding.record(found -> found.bound(routine.call(), bound));
                binding.declare(call, binding.declaredType(routine.call()));
                yield bound;
            }
            case BoundSql.UserOperator operator -> {
                Expr bound = operators.bindStored(operator, this::bind);
                binding.declare(call, binding.declaredType(operator.use()));
                yield bound;
            }
            case BoundSql.UserCast cast ->
                    coercer.rules().apply(cast.conversion(), bind(cast.operand()));
            case BoundSql.Value value -> BoundForms.constant(value, binding.context().schema());
            case BoundSql.CompositeRow row -> bind(BoundForms.row(row, binding.context().schema()));
            case BoundSql.OwnRow _ -> rows.wholeRow(scope.tables().getFirst(), call);
            case BoundSql.Expansion expansion -> bind(expansion.call());
            case BoundSql.PartitionValue value -> {
                SqlType type = bind(value.key()).type().withTypmod(-1);
                yield type.kind().isString()
                        ? new Constant(value.text(), SqlType.UNKNOWN)
                        : new Constant(Partitioning.value(type, value.text()), type);
            }
        };
    }

    private static Constant number(Expression.NumberLiteral literal) {
        if (literal.isInteger()) {
            try {
                long value = Long.parseLong(literal.text());
                boolean small = value == (int) value;
                return new Constant(value, small ? SqlType.INT4 : SqlType.INT8);
            } catch (NumberFormatException tooLarge) {
                return numeric(literal);
            }
        }
        return numeric(literal);
    }

    private static Constant numeric(Expression.NumberLiteral literal) {
        Numeric value =
                Errors.at(
                        literal.position(),
                        () ->
                                (Numeric)
                                        TypeText.decode(
                                                SqlType.NUMERIC,
                                                literal.text(),
                                                SessionFormat.DEFAULT));
        return new Constant(value, SqlType.NUMERIC);
    }

    private Expr binary(Expression.BinaryOperator binary) {
        if (binary.left() instanceof Compound.Row left
                && binary.right() instanceof Compound.Row right) {
            return conditions.rows(binary.operator(), left, right, binary.position());
        }
        if (binary.left() instanceof Compound.Row left
                && binary.right() instanceof Compound.ScalarQuery right) {
            return conditions.rowAndQuery(
                    binary.operator(), left, right.query(), binary.position());
        }
        Expr left = bind(binary.left());
        Expr right = bind(binary.right());
        Expr bound = operators.infix(binary.operator(), left, right, binary.position());
        SqlOperator operator = bound instanceof Expr.Call call ? call.callee().operator() : null;
        if (operator != null && operator.function().resultType().isPolymorphic()) {
            return bound.withChildren(
                    new Domains(binding)
                            .declareResult(
                                    binary,
                                    operator.function(),
                                    List.of(binary.left(), binary.right()),
                                    List.of(left, right),
                                    bound.children()));
        }
        return bound;
    }

    private Expr cast(Expression.Cast cast) {
        SqlType type = type(cast.type());
        long declared = domain(cast.type());
        Expr value =
                hasDomainElements(type, declared)
                                && !(cast.operand() instanceof Compound.ArrayConstructor)
                        ? castToDomainArray(type, bind(cast.operand()), cast.position())
                        : castTo(type, cast.operand(), cast.position());
        if (declared != 0) {
            binding.declare(cast, DeclaredType.ofDomain(declared, binding.context().schema()));
        }
        return new Domains(binding).checked(value, declared);
    }

    private boolean hasDomainElements(SqlType type, long declared) {
        return declared != 0
                && type.kind() == TypeKind.ARRAY
                && DeclaredDomains.partsOf(type, declared, binding.context().schema()).stream()
                        .anyMatch(part -> part.declared() != 0);
    }

    /// Casts a value to an array of a domain. A text is read as input, which refuses an element that is too long.
    private Expr castToDomainArray(SqlType type, Expr value, int position) {
        if (Coercer.isUnknown(value)) {
            return coercer.to(value, type, CastContext.ASSIGNMENT, position);
        }
        return value.type().kind().isString()
                ? coercer.to(
                        coercer.to(value, type.withTypmod(-1), CastContext.EXPLICIT, position),
                        type,
                        CastContext.ASSIGNMENT,
                        position)
                : coercer.to(value, type, CastContext.EXPLICIT, position);
    }

    /// The [declared type][DeclaredDomains] of a written type; 0 if it has no domain.
    long domain(TypeName name) {
        return DeclaredDomains.oidOf(
                TypeBinder.made(binding.typeNameAt(place, name), binding.context()),
                name.isArray());
    }

    /// A written type; a definition that is being stored will refer to a user's type by its id.
    SqlType type(TypeName name) {
        TypeName meant = binding.typeNameAt(place, name);
        SqlType type = TypeBinder.resolve(meant, binding.context());
        TypeDescriptor made = TypeBinder.made(meant, binding.context());
        SqlType element = Objects.requireNonNullElse(type.element(), type);
        if (made != null || element.hasKnownFields()) {
            binding.record(
                    found -> found.userType(name, made == null ? element.oid() : made.oid()));
        }
        return type;
    }

    /// The elements of `ARRAY[…]::t[]` are cast one by one, so that literals among them become constants.
    private Expr castTo(SqlType type, Expression operand, int position) {
        SqlType element = type.elementWithTypmod();
        if (!(operand instanceof Compound.ArrayConstructor array)
                || type.kind() != TypeKind.ARRAY
                || element == null) {
            return coercer.to(bind(operand), type, CastContext.EXPLICIT, position);
        }
        List<Expr> elements = new ArrayList<>();
        for (Expression each : array.elements()) {
            elements.add(
                    each instanceof Compound.ArrayConstructor
                            ? castTo(type, each, position)
                            : bind(each));
        }
        for (Expression each : array.elements()) {
            new Domains(binding)
                    .refuseArrayOf(binding.declaredType(each).domain(), coercer.rules(), position);
        }
        SqlType target =
                elements.stream().anyMatch(each -> isSubarray(each, element, position))
                        ? type
                        : element;
        elements.replaceAll(each -> coercer.to(each, target, CastContext.EXPLICIT, position));
        return new Expr.ArrayOf(elements, type);
    }

    /// An `oidvector` or `int2vector` is one element, unless it has no cast to the element type.
    private boolean isSubarray(Expr value, SqlType element, int position) {
        return value.type().kind() == TypeKind.ARRAY
                || (value.type().kind() == TypeKind.VECTOR
                        && coercer.toOrNull(value, element, CastContext.EXPLICIT, position)
                                == null);
    }

    private Expr collate(Expression.Collate collate) {
        Expr value = bind(collate.operand());
        Collation collation = new Derivations(binding).named(collate.collation(), value.type());
        DeclaredType declared = binding.declaredType(collate.operand());
        binding.declare(
                collate,
                collation == null
                        ? declared
                        : declared.withCollation(Derivation.explicit(collation)));
        return value;
    }

    private Expr column(Expression.ColumnReference reference) {
        if (place == Place.DEFAULT) {
            throw Errors.error(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "cannot use column reference in DEFAULT expression",
                    reference.position());
        }
        List<String> parts = reference.parts();
        int position = reference.position();
        Scope.Column column = lookup(reference);
        if (column == null) {
            Expr row =
                    parts.size() == 1
                            ? rows.wholeRow(parts.getFirst(), reference)
                            : new AttributeCalls(this).ofTable(reference);
            if (row != null) {
                return row;
            }
            throw undefined(parts, position);
        }
        if (parts.size() == 1) {
            binding.noteBareName(column, scope.closure().outer() != null);
        }
        binding.record(found -> found.columns(reference, List.of(column.resolved())));
        binding.declare(reference, column.declared());
        return placed(column, position);
    }

    /// The column that is named; null if there is none of that name.
    Scope.@Nullable Column lookup(Expression.ColumnReference reference) {
        SystemColumns.noteUse(reference.last(), binding.context().schema());
        Scope.Column pinned = binding.pinned(reference);
        if (pinned != null) {
            return pinned;
        }
        VariableReferences variables = VariableReferences.of(this);
        return variables == null
                ? findInScope(reference)
                : variables.lookup(reference, () -> findInScope(reference));
    }

    /// The columns that `*` or `name.*` stands for.
    List<Scope.Column> columnsOf(Expression.Star star) {
        VariableReferences variables = VariableReferences.of(this);
        List<Scope.Column> fields = variables == null ? null : variables.fields(star);
        return fields == null ? Selection.columnsOf(star, scope) : fields;
    }

    private Scope.@Nullable Column findInScope(Expression.ColumnReference reference) {
        List<String> parts = reference.parts();
        int position = reference.position();
        if (parts.size() > 1
                && binding.bindsDefinition()
                && BoundSql.columnIndex(reference.last()) >= 0) {
            List<Scope.Column> all =
                    Selection.columnsOf(
                            new Expression.Star(parts.subList(0, parts.size() - 1), position),
                            scope);
            int index = BoundSql.columnIndex(reference.last());
            // A column may really have such a name.
            if (index < all.size()
                    && all.stream().noneMatch(each -> each.name().equals(reference.last()))) {
                return all.get(index);
            }
        }
        return switch (parts.size()) {
            case 1 -> scope.find(parts.getFirst(), position);
            case 2 -> scope.find(null, parts.get(0), parts.get(1), position);
            case 3 -> scope.find(parts.get(0), parts.get(1), parts.get(2), position);
            default -> throw Errors.unsupported("a column name with a database", position);
        };
    }

    /// A reference of its own, so that its place can be told from others'.
    Expr placed(Scope.Column column, int position) {
        column.use();
        // A table's own constraints and generated columns need no privilege.
        if (place != Place.CHECK && place != Place.GENERATED) {
            binding.reads(column);
        }
        Expr expr = column.expr();
        if (expr instanceof Expr.ColumnRef reference) {
            expr = new Expr.ColumnRef(reference.slot(), reference.type());
            binding.place(expr, column.display(), position);
        } else if (expr instanceof Expr.Correlated reference) {
            expr = new Expr.Correlated(reference.index(), reference.type());
            binding.place(expr, column.display(), position);
        }

        return expr;
    }

    private QuorateException undefined(List<String> parts, int position) {
        if (parts.size() == 1) {
            MissingFeatures.VALUE_FUNCTION.refuse(
                    parts.getFirst(), binding.context().schema().postgresVersion(), position);
            return Errors.error(
                    ErrorCode.UNDEFINED_COLUMN,
                    "column \"" + parts.getFirst() + "\" does not exist",
                    position);
        }
        String alias = parts.get(parts.size() - 2);
        return scope.findHere(null, alias, position) == null
                ? missingTable(alias, position)
                : unreachableTable(alias, position);
    }

    /// For a table that is in FROM, but not under that name or for this place.
    public static QuorateException unreachableTable(String alias, int position) {
        return Errors.error(
                        ErrorCode.UNDEFINED_TABLE,
                        "invalid reference to FROM-clause entry for table \"" + alias + "\"",
                        position)
                .withHint(
                        "There is an entry for table \""
                                + alias
                                + "\", but it cannot be referenced from this part of the query.");
    }

    public static QuorateException missingTable(String alias, int position) {
        return Errors.error(
                ErrorCode.UNDEFINED_TABLE,
                "missing FROM-clause entry for table \"" + alias + "\"",
                position);
    }
}
