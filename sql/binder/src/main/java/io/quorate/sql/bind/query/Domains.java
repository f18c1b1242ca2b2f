package io.quorate.sql.bind.query;

import io.quorate.sql.algebra.BoundStatement.BoundCheck;
import io.quorate.sql.algebra.BoundStatement.BoundQuery;
import io.quorate.sql.algebra.DeclaredType;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Expr.DomainValue.PartCheck;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.algebra.PolymorphicDomains;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.bind.resolve.Coercer;
import io.quorate.sql.bind.resolve.TypeBinder;
import io.quorate.sql.bind.resolve.UserCasts;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.bind.scope.Closure;
import io.quorate.sql.bind.scope.DeclaredParameters;
import io.quorate.sql.bind.scope.Place;
import io.quorate.sql.bind.scope.Scope;
import io.quorate.sql.catalog.DeclaredDomains;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TypeDescriptor.DomainType;
import io.quorate.sql.catalog.part.CheckDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.function.Routine;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Node;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.collation.Collation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Binds what domains ask of their values.
public final class Domains {
    private static final Set<String> ROW_FILLERS =
            Set.of(
                    "populate_record",
                    "json_populate_record",
                    "jsonb_populate_record",
                    "json_populate_recordset",
                    "jsonb_populate_recordset");

    private final Binding binding;
    private final boolean skipsNotValid;

    /// Bound once for all rows of a statement.
    private final IdentityHashMap<DomainType, List<BoundCheck>> boundChecks =
            new IdentityHashMap<>(2);

    public Domains(Binding binding) {
        this(binding, false);
    }

    private Domains(Binding binding, boolean skipsNotValid) {
        this.binding = binding;
        this.skipsNotValid = skipsNotValid;
    }

    /// For stored values, which are exempt from NOT VALID constraints.
    public static Domains ofStoredValues(Binding binding) {
        return new Domains(binding, true);
    }

    /// Whether it calls a function that reads the fields of a row from text, without regard to their domains.
    static boolean fillsRow(Expr value) {
        return value instanceof Expr.Call call && ROW_FILLERS.contains(call.callee().name());
    }

    /// The result of a call that [#fillsRow]. It has the declared type of the first argument.
    Expr filled(Expression written, Expr call) {
        Expression base =
                switch (written) {
                    case Expression.FunctionCall function when !function.arguments().isEmpty() ->
                            function.arguments().getFirst().value();
                    case Expression.BinaryOperator operator -> operator.left();
                    default -> written;
                };
        return checked(call, binding.declaredType(base).domain());
    }

    /// Declares an array to be of the domain that all its elements have.
    void declareArray(Expression array, List<? extends Node> elements, UserCasts rules) {
        long domain = binding.declaredType(elements.getFirst()).domain();
        if (domain != 0
                && elements.stream()
                        .allMatch(each -> binding.declaredType(each).domain() == domain)) {
            refuseArrayOf(domain, rules, array.position());
            declare(array, PolymorphicDomains.arrayOf(domain, binding.context().schema()));
        }
    }

    /// Throws 0A000 for an array whose elements are of a domain over an array. They would become a
    /// further dimension, as they still do in a stored definition.
    void refuseArrayOf(long element, UserCasts rules, int position) {
        DomainType domain = binding.context().schema().domain(element);
        if (domain != null && domain.type().isArray() && !rules.readsStoredText()) {
            throw TypeBinder.arrayOfArrayDomain(position);
        }
    }

    /// Declares the polymorphic result of a built-in function or operator to be of its arguments' domain.
    ///
    /// @param given the arguments before they were coerced
    /// @return the coerced arguments, with untyped literals checked against that domain
    List<Expr> declareResult(
            Expression call,
            Routine routine,
            List<Expression> written,
            List<Expr> given,
            List<Expr> coerced) {
        List<SqlType> parameters = routine.argumentTypes();
        int count = Math.min(written.size(), parameters.size());
        PolymorphicDomains domains = new PolymorphicDomains(binding.context().schema());
        for (int i = 0; i < count; i++) {
            if (!Coercer.isUnknown(given.get(i))) {
                domains.add(parameters.get(i), binding.declaredType(written.get(i)).domain());
            }
        }
        declare(call, domains.of(routine.resultType()));
        List<Expr> arguments = new ArrayList<>(coerced);
        for (int i = 0; i < count; i++) {
            long domain = domains.of(parameters.get(i));
            if (domain != 0 && Coercer.isUnknown(given.get(i))) {
                arguments.set(i, checked(coerced.get(i), domain));
            }
        }
        return arguments;
    }

    private void declare(Expression expression, long domain) {
        binding.declare(expression, binding.declaredType(expression).withDomain(domain));
    }

    /// The query that fails if a domain refuses one of the statement's parameters.
    public BoundQuery parameterChecks(DeclaredParameters declared) {
        List<Expr> checks = new ArrayList<>();
        for (int i = 0; i < declared.types().size(); i++) {
            Expr check = checked(binding.parameters().reference(i + 1), declared.domainOf(i));
            if (check instanceof Expr.DomainValue) {
                checks.add(check);
            }
        }
        return new BoundQuery(
                new Rel.Project(Rel.Values.ONE_ROW, checks),
                checks.stream().map(check -> OutputColumn.computed("value", check.type())).toList(),
                binding.parameters().finished(),
                false);
    }

    /// A value for a column, which may be of a domain or have parts that are.
    public Expr checked(Expr value, ColumnDescriptor column) {
        return checked(value, column.domain());
    }

    /// Checks the value that a statement gives a column. A generated column gets a placeholder
    /// there, and is checked when it is computed.
    public Expr checkedAsWritten(Expr value, ColumnDescriptor column) {
        return column.isGenerated() ? value : checked(value, column);
    }

    /// A value of the base type as one of a [declared type][DeclaredDomains]. It stays as it is if nothing can refuse it.
    public Expr checked(Expr value, long declared) {
        return checked(value, declared, partChecks(value, declared));
    }

    /// Checks each field of an anonymous record against a declared type.
    Expr checkedFields(Expr record, List<Long> declared) {
        List<DeclaredDomains.Part> parts = new ArrayList<>();
        for (SqlType.Field field : record.type().fields()) {
            parts.add(
                    new DeclaredDomains.Part(
                            parts.size(), field.type(), declared.get(parts.size())));
        }
        return checked(record, 0, checksOf(parts));
    }

    /// Checks only the domains of the nested parts on a path. The other parts of a variable may still lack their values.
    public Expr checkedAlong(Expr value, long declared, List<DeclaredDomains.Part> path) {
        List<PartCheck> parts = List.of();
        if (!path.isEmpty()) {
            DeclaredDomains.Part part = path.getFirst();
            Expr check =
                    checkedAlong(
                            new Expr.ColumnRef(0, part.type()),
                            part.declared(),
                            path.subList(1, path.size()));
            if (check instanceof Expr.DomainValue) {
                parts = List.of(new PartCheck(part.field(), check));
            }
        }
        return checked(value, declared, parts);
    }

    private Expr checked(Expr value, long declared, List<PartCheck> parts) {
        Schema schema = binding.context().schema();
        List<DomainType> chain = DeclaredDomains.ofWhole(declared, schema);
        if (chain.isEmpty()) {
            return parts.isEmpty()
                    ? value
                    : new Expr.DomainValue(
                            value, null, value.type().format(), false, List.of(), parts);
        }
        chain.forEach(binding::runsCodeOf);
        DomainType domain = chain.getLast();
        boolean notNull = chain.stream().anyMatch(DomainType::notNull);
        List<BoundCheck> checks = boundChecks.get(domain);
        if (checks == null) {
            checks = chain.stream().flatMap(each -> checksOf(each).stream()).toList();
            boundChecks.put(domain, checks);
        }
        return !notNull && checks.isEmpty() && parts.isEmpty()
                ? value
                : new Expr.DomainValue(
                        value, domain.schema(), domain.name(), notNull, checks, parts);
    }

    private List<PartCheck> partChecks(Expr value, long declared) {
        List<DeclaredDomains.Part> parts =
                DeclaredDomains.partsOf(value.type(), declared, binding.context().schema());
        if (parts.isEmpty()
                || (value instanceof Expr.Constant constant && constant.value() == null)) {
            return List.of();
        }
        return checksOf(parts);
    }

    private List<PartCheck> checksOf(List<DeclaredDomains.Part> parts) {
        List<PartCheck> checks = new ArrayList<>(0);
        for (DeclaredDomains.Part part : parts) {
            Expr check = checked(new Expr.ColumnRef(0, part.type()), part.declared());
            if (check instanceof Expr.DomainValue) {
                checks.add(new PartCheck(part.field(), check));
            }
        }
        return List.copyOf(checks);
    }

    private List<BoundCheck> checksOf(DomainType domain) {
        List<CheckDescriptor> sorted = new ArrayList<>(domain.checks());
        sorted.removeIf(check -> skipsNotValid && !check.validated());
        sorted.sort(Comparator.comparing(CheckDescriptor::name));
        List<BoundCheck> checks = new ArrayList<>();
        for (CheckDescriptor check : sorted) {
            Expression condition = Parser.parseExpression(check.expressionSql());
            checks.add(
                    new BoundCheck(
                            check.name(),
                            condition(
                                    condition,
                                    domain.type(),
                                    domain.collationOfValue(binding.context().schema()))));
        }
        return List.copyOf(checks);
    }

    /// A condition over a row of `VALUE` alone.
    ///
    /// @param collation of `VALUE`; null for the default
    public Expr condition(Expression condition, SqlType type, @Nullable Collation collation) {
        Scope.Column value =
                new Scope.Column("value", new Expr.ColumnRef(0, type), 0, 0, null)
                        .withDeclared(DeclaredType.of(0, collation));
        Scope scope = new Scope(new Closure(), List.of(), List.of(value), List.of());
        return new ExpressionBinder(binding, scope, Place.CHECK).bindCondition(condition, "CHECK");
    }
}
