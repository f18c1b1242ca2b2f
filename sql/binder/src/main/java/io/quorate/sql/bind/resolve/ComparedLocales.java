package io.quorate.sql.bind.resolve;

import io.quorate.sql.algebra.DeclaredType;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.bind.scope.Errors;
import io.quorate.sql.catalog.CollationDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.collation.Collations;
import io.quorate.sql.function.collation.CollationFunction;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.collation.Collation;
import io.quorate.sql.type.collation.Derivation;
import io.quorate.sql.type.collation.ValueLocales;
import java.util.ArrayList;
import java.util.List;

/// Finds the locales under which values are compared.
public record ComparedLocales(Binding binding) {
    private static final String COMPARISON = "string comparison";

    /// One side of a comparison.
    record Side(SqlType type, DeclaredType declared) {
        static Side of(Expr value, DeclaredType declared) {
            return new Side(uncast(value).type(), declared);
        }
    }

    /// An operator takes a row of a named type as a `record`, whose fields are not known.
    static Expr uncast(Expr value) {
        return value instanceof Expr.Cast cast
                        && CollationFunction.scalar(cast.type()).sameTypeAs(SqlType.RECORD)
                ? cast.children().getFirst()
                : value;
    }

    /// The nondeterministic locales by which values of one column are told apart.
    public ValueLocales ofEquality(SqlType type, DeclaredType declared, int position) {
        return ofEquality(List.of(new Side(type, declared)), position);
    }

    ValueLocales ofEquality(List<Side> sides, int position) {
        return find(sides, true, position);
    }

    ValueLocales ofOrder(List<Side> sides, int position) {
        return find(sides, false, position);
    }

    private ValueLocales find(List<Side> sides, boolean isEquality, int position) {
        SqlType type = sides.getFirst().type();
        if (Collation.appliesTo(type)) {
            return ofStrings(sides, isEquality, position);
        }
        return switch (CollationFunction.scalar(type).kind()) {
            case JSONB ->
                    isEquality ? ValueLocales.NONE : ValueLocales.of(schema().defaultLocale());
            case RECORD -> ofRows(sides, isEquality, position);
            default -> ValueLocales.NONE;
        };
    }

    private ValueLocales ofStrings(List<Side> sides, boolean isEquality, int position) {
        Derivation all =
                sides.stream()
                        .map(side -> side.declared().ofType(side.type(), schema()).collation())
                        .reduce((one, other) -> Collations.combine(one, other, schema()))
                        .orElseThrow();
        boolean comparesBytes =
                isEquality
                        && !(all.equals(Derivation.HIDDEN) && hasNondeterministic())
                        && Collation.equalityOf(all.collation()) == null
                        && Collation.equalityOf(all.rival()) == null;
        return comparesBytes
                ? ValueLocales.NONE
                : ValueLocales.of(new Derivations(binding).locale(all, COMPARISON, position));
    }

    private ValueLocales ofRows(List<Side> sides, boolean isEquality, int position) {
        List<List<Side>> byField = new ArrayList<>();
        for (Side side : sides) {
            if (side.declared().hidesLocale() && (!isEquality || hasNondeterministic())) {
                throw Errors.unsupported(
                                (isEquality ? "comparing" : "ordering")
                                        + " records whose fields have unknown collations",
                                position)
                        .withHint(
                                (isEquality ? "Compare" : "Order by")
                                        + " the fields, or cast the record to a composite type.");
            }
            List<OutputColumn> fields =
                    side.declared().fieldsOf(CollationFunction.scalar(side.type()), schema());
            for (int i = 0; i < fields.size(); i++) {
                if (i == byField.size()) {
                    byField.add(new ArrayList<>());
                }
                byField.get(i)
                        .add(new Side(fields.get(i).type(), fields.get(i).declared().ofColumn()));
            }
        }
        ValueLocales locales =
                new ValueLocales(
                        isEquality || !byField.isEmpty() ? null : schema().defaultLocale(),
                        byField.stream().map(field -> find(field, isEquality, position)).toList());
        return locales.isEmpty() ? ValueLocales.NONE : locales;
    }

    private boolean hasNondeterministic() {
        return schema().collations().stream().anyMatch(CollationDescriptor::isNondeterministic);
    }

    private Schema schema() {
        return binding.context().schema();
    }
}
