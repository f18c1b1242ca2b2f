package io.quorate.sql.session.setting;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.internal.login.HostRules;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Validates a setting's new value and puts it into the form that SHOW prints.
interface ValueRule {
    /// Throws INVALID_PARAMETER_VALUE, or FEATURE_NOT_SUPPORTED for a value that only PostgreSQL implements.
    String accept(Input input);

    /// @param current the value that is being replaced
    /// @param warnings receives the problems that do not fail the statement
    record Input(String name, String value, String current, Consumer<String> warnings) {
        String folded() {
            return value.toLowerCase(Locale.ROOT);
        }

        QuorateException invalid() {
            return new QuorateException(
                    ErrorCode.INVALID_PARAMETER_VALUE,
                    "invalid value for parameter \"" + name + "\": \"" + value + "\"");
        }
    }

    static ValueRule oneOf(String... words) {
        List<String> allowed = List.of(words);
        return input -> {
            if (!allowed.contains(input.folded())) {
                throw input.invalid()
                        .withHint("Available values: " + String.join(", ", allowed) + ".");
            }
            return input.folded();
        };
    }

    /// Accepts any unambiguous prefix of a truth value.
    static ValueRule bool() {
        return input -> {
            String truth = onOrOff(input.folded());
            if (truth == null) {
                throw new QuorateException(
                        ErrorCode.INVALID_PARAMETER_VALUE,
                        "parameter \"" + input.name() + "\" requires a Boolean value");
            }
            return truth;
        };
    }

    /// Accepts lines in the syntax of `pg_hba.conf`, and keeps them as they are written.
    static ValueRule hostRules() {
        return input -> {
            HostRules.parse(input.value()).warn(input.warnings());
            return input.value();
        };
    }

    /// The normal form of a truth value in lower case; null for any other word.
    static @Nullable String onOrOff(String word) {
        return switch (word) {
            case "on", "1", "t", "tr", "tru", "true", "y", "ye", "yes" -> "on";
            case "of", "off", "0", "f", "fa", "fal", "fals", "false", "n", "no" -> "off";
            default -> null;
        };
    }

    /// Refuses every valid value but one.
    default ValueRule only(String supported) {
        return input -> {
            if (!accept(input).equalsIgnoreCase(supported)) {
                throw new QuorateException(
                        ErrorCode.FEATURE_NOT_SUPPORTED,
                        "parameter \"%s\" set to \"%s\" is not supported"
                                .formatted(input.name(), input.value()));
            }
            return supported;
        };
    }

    /// Ignores an invalid value with a warning, for settings where existing programs may rely on success.
    default ValueRule orWarn() {
        return input -> {
            try {
                return accept(input);
            } catch (QuorateException invalid) {
                input.warnings().accept(invalid.message() + "; the value is ignored");
                return input.current();
            }
        };
    }
}
