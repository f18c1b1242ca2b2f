package io.quorate.sql.type.cast;

import io.quorate.common.env.Cancellation;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.type.Coercion;
import io.quorate.sql.type.SessionFormat;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A string literal that was read with a session's settings and clock, such as `'today'::date`.
public record TypedLiteral(Object text, Coercion coercion, @Nullable Object value) {
    /// Whether it has the same value under this format.
    public boolean readsAlike(SessionFormat format) {
        try {
            return Objects.equals(value, coercion.apply(text, format));
        } catch (QuorateException refused) {
            Cancellation.check();
            return false;
        }
    }
}
