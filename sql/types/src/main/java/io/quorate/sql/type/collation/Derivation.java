package io.quorate.sql.type.collation;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import java.util.Objects;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/// The collation of an expression, and how strongly it has it.
///
/// @param collation null for the default, and where none is determined
/// @param rival the other collation of a conflict; else null
public record Derivation(
        Strength strength, @Nullable Collation collation, @Nullable Collation rival) {
    public static final Derivation DEFAULT = new Derivation(Strength.DEFAULT, null, null);

    /// Of a field that has a collation which is not known. Only a COLLATE clause overrides it.
    public static final Derivation HIDDEN = new Derivation(Strength.IMPLICIT_CONFLICT, null, null);

    /// From weak to strong.
    public enum Strength {
        DEFAULT,
        /// Of a subquery's column whose expression has a conflict.
        UNDETERMINED,
        /// From a column, variable or domain.
        IMPLICIT,
        IMPLICIT_CONFLICT,
        /// From a COLLATE clause.
        EXPLICIT,
        EXPLICIT_CONFLICT
    }

    /// @param collation null for the default
    public static Derivation implicit(@Nullable Collation collation) {
        return collation == null || collation.equals(Collation.DEFAULT)
                ? DEFAULT
                : new Derivation(Strength.IMPLICIT, collation, null);
    }

    public static Derivation explicit(Collation collation) {
        return new Derivation(Strength.EXPLICIT, collation, null);
    }

    /// Of an expression with both as inputs: the stronger one, or a conflict between equally strong ones.
    public Derivation and(Derivation other) {
        return and(other, Collation::conflict);
    }

    /// @param conflict whether two collations cannot stand for each other
    public Derivation and(Derivation other, BiPredicate<Collation, Collation> conflict) {
        Derivation stronger = strength.compareTo(other.strength) >= 0 ? this : other;
        if (stronger.equals(HIDDEN)) {
            return HIDDEN;
        }
        if (stronger.collation == null) {
            return DEFAULT;
        }
        if (strength != other.strength
                || isConflict()
                || !conflict.test(stronger.collation, Objects.requireNonNull(other.collation))) {
            return stronger;
        }
        return new Derivation(
                strength == Strength.EXPLICIT
                        ? Strength.EXPLICIT_CONFLICT
                        : Strength.IMPLICIT_CONFLICT,
                collation,
                other.collation);
    }

    /// Of a reference to a column that has this expression.
    public Derivation ofColumn() {
        if (isConflict()) {
            return new Derivation(Strength.UNDETERMINED, null, null);
        }
        return strength == Strength.EXPLICIT ? implicit(collation) : this;
    }

    public boolean isConflict() {
        return rival != null;
    }

    public boolean isDetermined() {
        return !isConflict() && strength != Strength.UNDETERMINED && !equals(HIDDEN);
    }

    /// Null for the default, and where none is determined.
    public @Nullable Collation result() {
        return isConflict() || Collation.DEFAULT.equals(collation) ? null : collation;
    }

    /// 42P22.
    public static QuorateException undetermined(String purpose) {
        return new QuorateException(
                        ErrorCode.INDETERMINATE_COLLATION,
                        "could not determine which collation to use for " + purpose)
                .withHint("Use the COLLATE clause to set the collation explicitly.");
    }
}
