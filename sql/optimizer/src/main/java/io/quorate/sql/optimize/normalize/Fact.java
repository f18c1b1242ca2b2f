package io.quorate.sql.optimize.normalize;

import io.quorate.sql.algebra.Expr;
import org.jspecify.annotations.Nullable;

/// A statement about the value of an expression that only parameters decide. Folding asks for facts where it would
/// otherwise look at a constant. None holds of an expression that fails.
public record Fact(Expr expr, Kind kind) {
    public enum Kind {
        NULL,
        NOT_NULL,
        TRUE,
        FALSE,
        POSITIVE;

        public boolean holdsOf(@Nullable Object value) {
            return switch (this) {
                case NULL -> value == null;
                case NOT_NULL -> value != null;
                case TRUE -> Boolean.TRUE.equals(value);
                case FALSE -> Boolean.FALSE.equals(value);
                case POSITIVE -> value instanceof Long number && number > 0;
            };
        }
    }
}
