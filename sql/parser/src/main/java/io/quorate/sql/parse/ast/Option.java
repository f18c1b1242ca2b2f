package io.quorate.sql.parse.ast;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// `name [value]`, of the option lists of COPY, EXPLAIN, VACUUM, WITH (…) and others. Which names
/// and values are good is not grammar.
///
/// @param name in lower case; with its namespace before a dot where it has one
///     (`toast.autovacuum_enabled`)
/// @param value null if only the name was written
public record Option(String name, @Nullable Value value, int position) implements Node {
    public sealed interface Value {
        /// A word, a number or a string, as text.
        record Text(String text) implements Value {}

        /// `(a, b)`.
        record Items(List<String> items) implements Value {
            public Items {
                items = List.copyOf(items);
            }
        }

        /// `*`.
        record Star() implements Value {}
    }

    /// Its value; 42601 where there is none, or one of another kind.
    public String text() {
        if (value instanceof Value.Text given) {
            return given.text();
        }
        throw wrong("a parameter");
    }

    /// Whether it is switched on, as it is when only its name was written.
    public boolean flag() {
        return value == null
                || switch (text().toLowerCase(Locale.ROOT)) {
                    case "true", "on", "1" -> true;
                    case "false", "off", "0" -> false;
                    default -> throw wrong("a Boolean value");
                };
    }

    private QuorateException wrong(String required) {
        return new QuorateException(ErrorCode.SYNTAX_ERROR, name + " requires " + required)
                .withPosition(position);
    }
}
