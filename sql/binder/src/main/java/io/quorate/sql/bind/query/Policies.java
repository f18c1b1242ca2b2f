package io.quorate.sql.bind.query;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.bind.scope.Closure;
import io.quorate.sql.bind.scope.Place;
import io.quorate.sql.bind.scope.Scope;
import io.quorate.sql.catalog.part.PolicyDescriptor;
import io.quorate.sql.catalog.part.PolicyDescriptor.Command;
import io.quorate.sql.catalog.part.StoredQuery;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.build.Trees;
import io.quorate.sql.stored.PolicyConditions;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Binds the row-level security policies that apply to one use of a table. A row must satisfy one of the permissive
/// policies and all restrictive ones.
public final class Policies {
    private final Binding binding;
    private final Target target;
    private final List<PolicyDescriptor> policies;

    /// A condition over the table's row.
    ///
    /// @param policy the name of a restrictive policy; null for the permissive ones together
    public record Requirement(@Nullable String policy, Expr condition) {}

    private Policies(Binding binding, Target target, List<PolicyDescriptor> policies) {
        this.binding = binding;
        this.target = target;
        this.policies = policies;
    }

    /// Null if the role may use all rows. The policies of partitions and inheritors count only where those are named.
    public static @Nullable Policies of(Target target, Binding binding) {
        List<PolicyDescriptor> policies = binding.policiesOf(target.table(), target.named());
        return policies == null ? null : new Policies(binding, target, policies);
    }

    /// The relation with only those of the table's rows that all the commands may use.
    ///
    /// @param rel has the table's scan as its leftmost leaf, not counting common tables
    public Rel secure(Rel rel, List<Command> commands) {
        if (!(rel instanceof Rel.Scan scan)) {
            List<Rel> inputs = new ArrayList<>(rel.inputs());
            int next = rel instanceof Rel.With ? inputs.size() - 1 : 0;
            inputs.set(next, secure(inputs.get(next), commands));
            return rel.withInputs(inputs);
        }
        Check.that(scan.relation().oid() == target.table().oid(), "the scan is of the target");
        Set<Expr> conjuncts = new LinkedHashSet<>();
        for (Command command : commands) {
            using(command).forEach(each -> conjuncts.addAll(Exprs.conjuncts(each.condition())));
        }
        if (conjuncts.contains(Expr.Constant.FALSE)) {
            return new Rel.Filter(scan, Expr.Constant.FALSE);
        }
        return conjuncts.isEmpty()
                ? scan
                : new Rel.SecuredScan(scan, Exprs.and(List.copyOf(conjuncts)));
    }

    /// What a command asks of the rows that are there.
    public List<Requirement> using(Command command) {
        return requirements(command, PolicyDescriptor::using);
    }

    /// What a command asks of the rows that it writes.
    public List<Requirement> checks(Command command) {
        return requirements(
                command, policy -> policy.check() != null ? policy.check() : policy.using());
    }

    private List<Requirement> requirements(
            Command command, Function<PolicyDescriptor, @Nullable StoredQuery> clause) {
        List<Expr> permissive = new ArrayList<>();
        List<Requirement> requirements = new ArrayList<>();
        for (PolicyDescriptor policy : policies) {
            StoredQuery stored = policy.isFor(command) ? clause.apply(policy) : null;
            if (stored == null) {
                continue;
            }
            refuseRecursion(policy);
            if (policy.isPermissive()) {
                permissive.add(bind(stored));
            } else {
                requirements.add(new Requirement(policy.name(), bind(stored)));
            }
        }
        if (permissive.isEmpty()) {
            return List.of(new Requirement(null, Expr.Constant.FALSE));
        }
        requirements.addFirst(
                new Requirement(
                        null,
                        permissive.size() == 1 ? permissive.getFirst() : new Expr.Or(permissive)));
        return requirements;
    }

    /// A policy may read its own table, unless that applies a policy with a subquery again.
    private void refuseRecursion(PolicyDescriptor policy) {
        if (binding.isInPolicyOf(target.table())
                && policy.conditions().stream().anyMatch(Policies::hasSubquery)) {
            throw new QuorateException(
                    ErrorCode.INVALID_OBJECT_DEFINITION,
                    "infinite recursion detected in policy for relation \""
                            + target.table().name()
                            + "\"");
        }
    }

    private static boolean hasSubquery(StoredQuery stored) {
        return Trees.anyMatch(PolicyConditions.condition(parse(stored)), Query.class::isInstance);
    }

    private static Query parse(StoredQuery stored) {
        return (Query) Parser.parseStatement(stored.sql());
    }

    private Expr bind(StoredQuery stored) {
        Binding inner = binding.ofPolicy(stored, target.table(), target.named());
        Query query = parse(stored);
        FromBinder from = new FromBinder(inner, new QueryBinder(inner));
        Scope.Table row =
                RangeTable.restored(
                                inner,
                                PolicyConditions.table(query),
                                target.table(),
                                _ ->
                                        Target.of(target.table(), target.tree())
                                                .item(from, null, false))
                        .tables()
                        .getFirst();
        List<Scope.Column> columns = withoutPrivileges(row.columns());
        Scope scope =
                new Scope(
                        new Closure(),
                        List.of(
                                row.withNames(
                                        row.alias(),
                                        row.schema(),
                                        columns,
                                        withoutPrivileges(row.row()))),
                        columns,
                        List.of());
        return new ExpressionBinder(inner, scope, Place.POLICY)
                .bindCondition(PolicyConditions.condition(query), "POLICY");
    }

    /// A policy reads its own row whatever the role may select.
    private static List<Scope.Column> withoutPrivileges(List<Scope.Column> columns) {
        return columns.stream()
                .map(column ->
                        new Scope.Column(
                                column.name(),
                                column.expr(),
                                0,
                                0,
                                column.table(),
                                null,
                                column.declared()))
                .toList();
    }
}
