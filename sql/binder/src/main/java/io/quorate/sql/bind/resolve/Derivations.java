package io.quorate.sql.bind.resolve;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.DeclaredType;
import io.quorate.sql.bind.scope.BindContext;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.bind.scope.Errors;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.collation.Collations;
import io.quorate.sql.catalog.reference.BoundSql;
import io.quorate.sql.parse.ast.Compound;
import io.quorate.sql.parse.ast.Condition;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.SortItem;
import io.quorate.sql.stored.CollationNames;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.collation.Collation;
import io.quorate.sql.type.collation.Derivation;
import io.quorate.sql.type.collation.IcuLocale;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Derives the collation of each expression from those of its parts, by PostgreSQL's rules, and notes it in the
/// expression's [DeclaredType].
public record Derivations(Binding binding) {
    /// The collation that a COLLATE clause gives values of a type; null if it has no effect.
    public @Nullable Collation named(QualifiedName name, SqlType type) {
        BindContext context = binding.context();
        Collation collation =
                CollationNames.resolveFor(type, name, context.schema(), context.searchPath());
        if (collation != null
                && (context.schema().collation(collation.oid()) != null
                        || Collations.isExtended(collation))) {
            binding.record(found -> found.collation(name, collation.oid()));
        }
        return collation;
    }

    /// For an expression whose parts are bound. References, COLLATE, fields and the forms that return one of their
    /// parts, such as CASE, have been declared already.
    void derive(Expression written, SqlType type) {
        DeclaredType declared = binding.declaredType(written);
        List<Expression> parts = parts(written);
        Derivation input = parts.isEmpty() ? declared.collation() : of(parts);
        requireOneExplicit(input, written.position());
        if (Collation.appliesTo(type)) {
            binding.declare(
                    written,
                    declared.withCollation(result(written, declared.collation(), input))
                            .ofType(type, binding.context().schema()));
        }
    }

    /// @param own of the domain that the expression returns
    private static Derivation result(Expression written, Derivation own, Derivation input) {
        if (written instanceof Expression.Cast) {
            return ofDomainValue(own, input);
        }
        return input.equals(Derivation.DEFAULT) ? own : input;
    }

    /// A domain's collation replaces that of a value, unless that is explicit.
    public static Derivation ofDomainValue(Derivation domain, Derivation value) {
        return domain.equals(Derivation.DEFAULT) || value.strength() == Derivation.Strength.EXPLICIT
                ? value
                : domain;
    }

    /// The collation that an operator or function works with.
    Derivation input(Expression written) {
        return of(parts(written));
    }

    private Derivation of(List<Expression> parts) {
        Derivation all = Derivation.DEFAULT;
        for (Expression part : parts) {
            // A cast binds the elements of its array, but not the array itself.
            all =
                    Collations.combine(
                            all,
                            part instanceof Compound.ArrayConstructor array
                                    ? of(array.elements())
                                    : binding.declaredType(part).collation(),
                            binding.context().schema());
        }
        return all;
    }

    List<Expression> parts(Expression written) {
        return switch (written) {
            case Expression.Cast cast -> List.of(cast.operand());
            case Expression.UnaryOperator unary -> List.of(unary.operand());
            case Expression.BinaryOperator binary -> List.of(binary.left(), binary.right());
            case Expression.FunctionCall call ->
                    arguments(
                            BoundSql.read(call) instanceof BoundSql.RoutineCall routine
                                    ? routine.call()
                                    : call);
            case Compound.NullIf nullIf -> List.of(nullIf.left(), nullIf.right());
            case Compound.ArrayConstructor array -> array.elements();
            case Condition.IsDistinct distinct -> List.of(distinct.left(), distinct.right());
            case Condition.Like like -> List.of(like.operand(), like.pattern());
            case Condition.QuantifiedArray any -> List.of(any.left(), any.array());
            case Condition.InList list ->
                    Stream.concat(Stream.of(list.operand()), list.values().stream()).toList();
            default -> List.of();
        };
    }

    private static List<Expression> arguments(Expression.FunctionCall call) {
        return Stream.concat(
                        call.arguments().stream().map(Expression.Argument::value),
                        call.withinGroup().stream().map(SortItem::expression))
                .toList();
    }

    /// 42P21 for two COLLATE clauses that disagree.
    public void requireOneExplicit(Derivation derivation, int position) {
        if (derivation.strength() == Derivation.Strength.EXPLICIT_CONFLICT) {
            requireNoConflict(derivation, position);
        }
    }

    /// 42P21 for any conflict.
    public void requireNoConflict(Derivation derivation, int position) {
        if (!derivation.isConflict()) {
            return;
        }
        Schema schema = binding.context().schema();
        boolean isExplicit = derivation.strength() == Derivation.Strength.EXPLICIT_CONFLICT;
        QuorateException error =
                Errors.error(
                        ErrorCode.COLLATION_MISMATCH,
                        "collation mismatch between %s collations \"%s\" and \"%s\""
                                .formatted(
                                        isExplicit ? "explicit" : "implicit",
                                        Collations.describe(derivation.collation(), schema).name(),
                                        Collations.describe(derivation.rival(), schema).name()),
                        position);
        throw isExplicit
                ? error
                : error.withHint(
                        "You can choose the collation by applying the COLLATE clause to one or both"
                                + " expressions.");
    }

    /// The locale for an operation; null for the order of code points. Throws 42P21 or 42P22 for a conflict.
    @Nullable IcuLocale locale(Derivation derivation, String purpose, int position) {
        requireOneExplicit(derivation, position);
        if (!derivation.isDetermined()) {
            throw Derivation.undetermined(purpose);
        }
        return localeOf(derivation.collation());
    }

    /// @param collation null for the default
    public @Nullable IcuLocale localeOf(@Nullable Collation collation) {
        return collation == null || collation.isDefault()
                ? binding.context().schema().defaultLocale()
                : collation.locale();
    }
}
