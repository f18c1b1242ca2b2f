package io.quorate.sql.stored;

import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.parse.ast.Compound;
import io.quorate.sql.parse.ast.Condition;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Node;
import io.quorate.sql.parse.ast.build.Trees;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The implicit casts that PostgreSQL would record in a bound expression over a table, by the identity of their operands.
/// The expression must be [without BETWEEN][Normalizer#withoutBetween], which uses one operand twice.
public final class ImplicitCasts {
    private static final List<SqlType> TAKE_DOMAINS =
            List.of(SqlType.ANY, SqlType.ANYELEMENT, SqlType.ANYNONARRAY);
    private static final List<SqlType> TAKE_COMMON_TYPE =
            List.of(
                    SqlType.ANYCOMPATIBLE,
                    SqlType.ANYCOMPATIBLENONARRAY,
                    SqlType.ANYCOMPATIBLEARRAY);

    private final Function<Callee, List<SqlType>> declaredTypes;
    private final Set<Expr> polymorphicArguments =
            Collections.newSetFromMap(new IdentityHashMap<>());
    private final Resolution resolution;
    private final TableDescriptor table;
    private final Map<Expr, SqlType> boundCasts = new IdentityHashMap<>();
    private final Map<Node, SqlType> targets = new IdentityHashMap<>();

    public ImplicitCasts(
            Expression tree,
            Expr bound,
            Resolution resolution,
            TableDescriptor table,
            Function<Callee, List<SqlType>> declaredTypes) {
        this.declaredTypes = declaredTypes;
        this.resolution = resolution;
        this.table = table;
        collectBound(bound);
        collect(tree);
    }

    /// The type that the node is cast to; null if it is used as it is.
    public @Nullable SqlType targetOf(Node node) {
        return targets.get(node);
    }

    /// Whether the node has this type once its cast, if any, is applied.
    public boolean isUsedAs(Node node, SqlType type) {
        SqlType target = targets.get(node);
        if (target != null) {
            return target.sameTypeAs(type);
        }
        Expr value = resolution.values.get(node);
        return value != null && value.type().sameTypeAs(type);
    }

    private void collectBound(Expr value) {
        if (value instanceof Expr.Cast cast && !cast.explicit()) {
            boundCasts.put(cast.operand(), cast.type());
        }
        if (value instanceof Expr.Call call) {
            collectPolymorphic(call.children(), declaredTypes.apply(call.callee()));
        }
        value.children().forEach(this::collectBound);
    }

    /// Finds the arguments that keep their domain. Those of a common type keep it only if they all have it.
    /// A domain over an array loses it where the parameter must be an array.
    private void collectPolymorphic(List<Expr> arguments, List<SqlType> declared) {
        List<Expr> ofCommonType = new ArrayList<>();
        Set<Long> domains = new HashSet<>();
        for (int i = 0; !declared.isEmpty() && i < arguments.size(); i++) {
            SqlType type = declared.get(Math.min(i, declared.size() - 1));
            Expr argument = arguments.get(i);
            // Variadic arguments are bound as one array.
            boolean isList = argument instanceof Expr.ArrayOf;
            List<Expr> values = isList ? argument.children() : List.of(argument);
            if (TAKE_DOMAINS.contains(type) || (isList && type.equals(SqlType.ANYARRAY))) {
                polymorphicArguments.addAll(values);
            } else if (!isList && type.equals(SqlType.ANYCOMPATIBLEARRAY)) {
                domains.add(0L);
            } else if (TAKE_COMMON_TYPE.contains(type)) {
                ofCommonType.addAll(values);
                values.forEach(value -> domains.add(domainOf(value)));
            }
        }
        if (domains.size() == 1) {
            polymorphicArguments.addAll(ofCommonType);
        }
    }

    /// 0 unless the value is a column of a domain.
    private long domainOf(Expr value) {
        return value instanceof Expr.ColumnRef column && column.slot() < table.columns().size()
                ? table.columns().get(column.slot()).domain()
                : 0;
    }

    private Node collect(Node parent) {
        return Trees.mapChildren(
                parent,
                child -> {
                    SqlType target = castOf(child, parent);
                    if (target != null && target.kind() != TypeKind.RECORD) {
                        targets.put(child, target.withTypmod(-1));
                    }
                    return collect(child);
                });
    }

    private @Nullable SqlType castOf(Node operand, Node parent) {
        Expr value = resolution.values.get(operand);
        if (value == null || parent instanceof Expression.Cast) {
            return null;
        }
        SqlType target = boundCasts.get(value);
        if (target != null && !(isOperator(parent) && sharesOperators(value.type(), target))) {
            return target;
        }
        // An argument of the base type is cast to its parameter's domain, whose checks can remain
        // implicit.
        if (resolution.domainArguments.contains(operand)) {
            return value.type();
        }
        // Operators and functions take a column of a domain as its base type.
        ColumnDescriptor column =
                operand instanceof Expression.ColumnReference reference
                        ? table.column(reference.last())
                        : null;
        return column != null
                        && column.domain() != 0
                        && !polymorphicArguments.contains(value)
                        && (isOperator(parent) || parent instanceof Expression.Argument)
                ? column.type()
                : null;
    }

    private static boolean isOperator(Node node) {
        return switch (node) {
            case Expression.BinaryOperator _,
                    Condition.InList _,
                    Condition.IsDistinct _,
                    Condition.Like _,
                    Condition.QuantifiedArray _,
                    Compound.NullIf _ ->
                    true;
            default -> false;
        };
    }

    /// PostgreSQL has operators between these types, where the binder may widen one operand instead.
    private static boolean sharesOperators(SqlType from, SqlType to) {
        return switch (from.kind()) {
            case INT2, INT4 -> to.kind().isInteger();
            case FLOAT4 -> to.kind() == TypeKind.FLOAT8;
            case DATE, TIMESTAMP ->
                    to.kind() == TypeKind.TIMESTAMP || to.kind() == TypeKind.TIMESTAMPTZ;
            default -> false;
        };
    }
}
