package io.quorate.sql.bind.resolve;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.DeclaredType;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.PolymorphicDomains;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.bind.scope.Errors;
import io.quorate.sql.bind.scope.ExtensionCalls;
import io.quorate.sql.bind.scope.Place;
import io.quorate.sql.catalog.AvailableExtension;
import io.quorate.sql.catalog.DeclaredDomains;
import io.quorate.sql.catalog.OperatorDescriptor;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.RoutineTypes;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.collation.Collations;
import io.quorate.sql.catalog.reference.BoundSql;
import io.quorate.sql.function.ResolvedOperator;
import io.quorate.sql.function.SqlOperator;
import io.quorate.sql.function.resolve.Operators;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.OperatorName;
import io.quorate.sql.stored.BoundForms;
import io.quorate.sql.type.CastContext;
import io.quorate.sql.type.Coercion;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.cast.Casts;
import io.quorate.sql.type.collation.Derivation;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Finds operators and brings their operands to the types they want.
///
/// A user's operator becomes a [Callee] without an operator: a plain function, whose symbol means nothing to the optimizer.
public final class OperatorBinder {
    private final Binding binding;
    private final Coercer coercer;
    private final Place place;

    /// Null if only built-in operators are wanted.
    private final @Nullable RoutineCaller routines;

    /// The expression whose operators are being resolved; null for JOIN … USING.
    private @Nullable Expression site;

    /// The innermost use of a user's operator in the stored definition that is being bound.
    private BoundSql.@Nullable UserOperator stored;

    /// Binds the call of an operator's function as any call of a user's routine.
    public interface RoutineCaller {
        Expr call(
                RoutineDescriptor function,
                List<Expr> operands,
                @Nullable Expression site,
                int position);

        /// Adds the checks of a domain, or of the array type of one.
        Expr checked(Expr value, long declared);
    }

    /// The type of an operand, with its domain and collation.
    public record Operand(SqlType type, DeclaredType declared) {
        public static Operand of(SqlType type) {
            return new Operand(type, DeclaredType.PLAIN);
        }
    }

    /// For comparisons that the binder adds by itself, which never use users' operators.
    public OperatorBinder(Binding binding, Coercer coercer) {
        this(binding, coercer, Place.SELECT, null);
    }

    public OperatorBinder(
            Binding binding, Coercer coercer, Place place, @Nullable RoutineCaller routines) {
        this.binding = binding;
        this.coercer = coercer;
        this.place = place;
        this.routines = routines;
    }

    /// Sets the expression that is being bound, and returns the previous one.
    public @Nullable Expression enter(@Nullable Expression expression) {
        Expression outer = site;
        site = expression;
        return outer;
    }

    /// Binds an expression with the operator that was stored for it.
    public Expr bindStored(BoundSql.UserOperator operator, Function<Expression, Expr> binder) {
        BoundSql.UserOperator outer = stored;
        stored = operator;
        try {
            return binder.apply(operator.use());
        } finally {
            stored = outer;
        }
    }

    public Expr infix(String symbol, Expr left, Expr right, int position) {
        return infix(new OperatorName(symbol, position), left, right, position);
    }

    public Expr infix(OperatorName name, Expr left, Expr right, int position) {
        Expr first = SavedTids.beside(right, left);
        Expr second = SavedTids.beside(left, right);
        return call(
                name, List.of(first, second), List.of(operand(first), operand(second)), position);
    }

    public Expr prefix(OperatorName name, Expr value, int position) {
        return call(name, List.of(value), List.of(operand(value)), position);
    }

    public Expr call(OperatorName name, List<Expr> values, List<Operand> operands, int position) {
        OperatorDescriptor own = use(name, operands, position);
        RoutineDescriptor function =
                own == null ? null : binding.context().schema().routine(own.function());
        if (function != null && routines != null) {
            return routines.call(function, values, site, position);
        }
        Callee callee = own == null ? builtIn(name, operands, position) : callee(own, operands);
        return ShortIds.call(callee, coercer.toArguments(values, callee.argumentTypes(), position));
    }

    /// Resolves the operator of an expression that calls it by itself, such as ANY.
    public Callee resolve(OperatorName name, Operand left, Operand right, int position) {
        List<Operand> operands = List.of(left, right);
        OperatorDescriptor own = use(name, operands, position);
        return own == null ? builtIn(name, operands, position) : callee(own, operands);
    }

    /// Resolves the `=` of a construct such as NULLIF.
    public Callee equality(Expr left, Expr right, String construct, int position) {
        Callee equality =
                resolve(new OperatorName("=", position), operand(left), operand(right), position);
        if (!equality.resultType().sameTypeAs(SqlType.BOOL)) {
            throw Errors.error(
                    ErrorCode.DATATYPE_MISMATCH,
                    construct + " requires = operator to yield boolean",
                    position);
        }
        return equality;
    }

    /// Converts an operand for a [resolved][#resolve] operator, and checks the domain of its parameter.
    public Expr argument(Callee operator, int index, Expr value, int position) {
        return inDomain(
                coercer.toArgument(value, operator.argumentTypes().get(index), position),
                domainOf(operator, index),
                position);
    }

    /// As [#argument], for the array after ANY or ALL.
    public Expr rightArguments(Callee operator, Expr array, int position) {
        SqlType wanted = SqlType.arrayOf(operator.argumentTypes().get(1));
        return wanted == null
                ? array
                : inDomain(
                        coercer.toArgument(array, wanted, position),
                        PolymorphicDomains.arrayOf(
                                domainOf(operator, 1), binding.context().schema()),
                        position);
    }

    /// Checks the domain that the branches want. The operand is evaluated once, so they must agree on it.
    public Expr caseOperand(Expr value, List<Callee> equalities, int position) {
        long own = operand(value).declared().domain();
        List<Long> domains = equalities.stream().map(each -> domainOf(each, 0)).distinct().toList();
        if (domains.stream().allMatch(domain -> domain == 0 || domain == own)) {
            return value;
        }
        if (domains.size() > 1
                || !value.type().sameTypeAs(equalities.getFirst().argumentTypes().getFirst())) {
            throw Errors.unsupported(
                            "an implicit cast of the operand of CASE to a domain", position)
                    .withHint("Cast the operand explicitly.");
        }
        return inDomain(value, domains.getFirst(), position);
    }

    private long domainOf(Callee operator, int index) {
        Schema schema = binding.context().schema();
        RoutineDescriptor function =
                operator.isUserDefined() ? schema.routine(operator.oid()) : null;
        return function == null
                ? 0
                : DeclaredDomains.oidOf(function.inputTypes().get(index), schema);
    }

    private Expr inDomain(Expr value, long domain, int position) {
        if (domain == 0 || routines == null || operand(value).declared().domain() == domain) {
            return value;
        }
        SqlType base = RoutineTypes.of(domain, binding.context().schema());
        return routines.checked(coercer.to(value, base, CastContext.ASSIGNMENT, position), domain);
    }

    public Operand operand(Expr value) {
        Expression written = binding.syntaxOf(value);
        return new Operand(
                value.type(), written == null ? DeclaredType.PLAIN : binding.declaredType(written));
    }

    /// Whether the operands select a user's operator.
    public boolean isUserDefined(OperatorName name, Operand left, Operand right) {
        return find(name, List.of(left, right), name.position()) != null;
    }

    private @Nullable OperatorDescriptor find(
            OperatorName name, List<Operand> operands, int position) {
        if (stored != null && stored.use() == site) {
            return BoundForms.operator(stored, binding.context().schema());
        }
        return routines == null || !binding.findsRoutinesAt(place)
                ? null
                : Errors.at(
                        position,
                        () -> new UserOperators(binding, coercer.rules()).choose(name, operands));
    }

    /// Finds a user's operator, and notes that the statement uses it.
    private @Nullable OperatorDescriptor use(
            OperatorName name, List<Operand> operands, int position) {
        OperatorDescriptor own = find(name, operands, position);
        binding.record(found -> found.operator(site, own == null ? 0 : own.oid()));
        if (own != null && binding.resolution() != null) {
            SqlOperator twin =
                    binding.functions().operators().exact(own.name(), own.operandTypes());
            if (twin != null && exists(twin.oid())) {
                binding.record(found -> found.hasBuiltInTwin(own.oid()));
            }
        }
        if (own != null) {
            binding.runsCodeOf(own);
        }
        if (own != null && own.isShell()) {
            throw Errors.error(
                    ErrorCode.UNDEFINED_FUNCTION,
                    "operator is only a shell: "
                            + UserOperators.describe(
                                    name.text(), own.operandTypes(), binding.context()),
                    position);
        }
        if (own != null && binding.findsRoutinesAt(place)) {
            binding.looksUpIn(own.schema());
        }
        return own;
    }

    private Callee callee(OperatorDescriptor operator, List<Operand> operands) {
        Derivation collation =
                Collations.combine(
                        operands.getFirst().declared().collation(),
                        operands.getLast().declared().collation(),
                        binding.context().schema());
        return UserFunctions.callee(
                operator.function(), typesOf(operands), collation.result(), binding, place);
    }

    public Callee builtIn(String symbol, SqlType left, SqlType right, int position) {
        return builtIn(
                new OperatorName(symbol, position),
                List.of(Operand.of(left), Operand.of(right)),
                position);
    }

    private Callee builtIn(OperatorName name, List<Operand> operands, int position) {
        if (!name.schema().isEmpty()) {
            requireBuiltInSchema(name, operands, position);
        }
        Operators all = binding.functions().operators();
        ResolvedOperator resolved =
                coercer.resolved(
                        typesOf(operands),
                        types ->
                                all.resolve(
                                        name.symbol(),
                                        types.size() == 1 ? null : types.getFirst(),
                                        types.getLast(),
                                        oid -> exists(oid) && !isShadowing(oid, name),
                                        coercer.rules()),
                        position);
        Callee callee = Callee.of(binding.revised().of(resolved));
        // A comparison that the binder adds by itself needs no privilege.
        return routines == null ? callee : ExtensionCalls.bind(callee, binding, place);
    }

    private static List<SqlType> typesOf(List<Operand> operands) {
        SqlType right = operands.getLast().type();
        return operands.size() == 1 ? List.of(right) : List.of(operands.getFirst().type(), right);
    }

    private boolean exists(int operator) {
        return AvailableExtension.provides(operator, binding.context().schema());
    }

    /// Whether an operator of `intarray` would take a name that means the one of `pg_catalog` for all arrays. It gets a plain name
    /// only from the search path, and never in a stored definition, which names the extension.
    private boolean isShadowing(int operator, OperatorName name) {
        if (AvailableExtension.owning(operator) != AvailableExtension.INTARRAY) {
            return false;
        }
        Schema schema = binding.context().schema();
        if (name.schema().isEmpty()) {
            return !binding.findsRoutinesAt(place)
                    || AvailableExtension.isOffPath(
                            operator, schema, binding.context().searchPath());
        }
        return BoundForms.extensionOf(name, schema) == null
                && !AvailableExtension.INTARRAY.isIn(name.schema().getLast(), schema);
    }

    private void requireBuiltInSchema(OperatorName name, List<Operand> operands, int position) {
        Schema schema = binding.context().schema();
        String namespace = String.join(".", name.schema());
        if (!namespace.equals(Schema.PG_CATALOG)
                && BoundForms.extensionOf(name, schema) == null
                && !AvailableExtension.hasOperators(namespace, schema)) {
            throw schema.hasNamespace(namespace)
                    ? Operators.noChoice(name.text(), typesOf(operands), false)
                            .withPosition(position)
                    : Errors.error(
                            ErrorCode.INVALID_SCHEMA_NAME,
                            "schema \"" + namespace + "\" does not exist",
                            position);
        }
    }

    /// The way from the operand of a CASE to what an operator wants; null where there is nothing to do.
    public static @Nullable Coercion operandCoercion(SqlType source, SqlType wanted, int position) {
        if (source.sameTypeAs(wanted)) {
            return null;
        }
        Coercion coercion = Casts.find(source, wanted, CastContext.IMPLICIT);
        if (coercion == null) {
            throw Errors.unsupported(
                            "an implicit user-defined cast of the operand of CASE", position)
                    .withHint("Cast the operand explicitly.");
        }
        return coercion.isIdentity() ? null : coercion;
    }

    public static void requireBoolean(SqlType result, int position) {
        if (!result.sameTypeAs(SqlType.BOOL)) {
            throw Errors.error(
                    ErrorCode.DATATYPE_MISMATCH,
                    "row comparison operator must yield type boolean, not type " + result.format(),
                    position);
        }
    }

    /// The error for an operator that cannot compare rows, because it is in no B-tree operator family.
    public static QuorateException noRowComparison(String symbol, int position) {
        return Errors.error(
                        ErrorCode.FEATURE_NOT_SUPPORTED,
                        "could not determine interpretation of row comparison operator " + symbol,
                        position)
                .withHint(
                        "Row comparison operators must be associated with btree operator families.");
    }
}
