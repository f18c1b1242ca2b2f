package io.quorate.sql.bind.query;

import io.quorate.sql.algebra.BoundStatement.BoundCheck;
import io.quorate.sql.algebra.DeclaredType;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.bind.scope.Closure;
import io.quorate.sql.bind.scope.Place;
import io.quorate.sql.bind.scope.Scope;
import io.quorate.sql.catalog.CheckDescriptor;
import io.quorate.sql.catalog.ColumnDescriptor;
import io.quorate.sql.catalog.TypeDescriptor.DomainType;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.collation.Collation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Binds what domains ask of their values.
public final class Domains {
    private final Binding binding;

    /// Bound once for all rows of a statement.
    private final IdentityHashMap<DomainType, List<BoundCheck>> boundChecks =
            new IdentityHashMap<>(2);

    public Domains(Binding binding) {
        this.binding = binding;
    }

    /// A value for a column, which may be of a domain.
    public Expr checked(Expr value, ColumnDescriptor column) {
        DomainType domain = binding.context().schema().domain(column.domain());
        return domain == null ? value : checked(value, domain);
    }

    /// A value of the base type as one of the domain.
    Expr checked(Expr value, DomainType domain) {
        List<DomainType> chain = domain.chain(binding.context().schema());
        boolean notNull = chain.stream().anyMatch(DomainType::notNull);
        if (!notNull && chain.stream().allMatch(each -> each.checks().isEmpty())) {
            return value;
        }
        List<BoundCheck> checks = boundChecks.get(domain);
        if (checks == null) {
            checks = chain.stream().flatMap(each -> checksOf(each).stream()).toList();
            boundChecks.put(domain, checks);
        }
        return new Expr.DomainValue(value, domain.name(), notNull, checks);
    }

    private List<BoundCheck> checksOf(DomainType domain) {
        List<CheckDescriptor> sorted = new ArrayList<>(domain.checks());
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
