package io.quorate.sql.session.setting;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.SystemView.SettingType;
import io.quorate.sql.internal.login.HostRules;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Validates a setting's new value and puts it into the form that SHOW prints.
interface ValueRule {
    /// Throws INVALID_PARAMETER_VALUE, or FEATURE_NOT_SUPPORTED for a value that only PostgreSQL implements.
    String accept(Input input);

    /// Describes the values for `pg_settings`.
    default SettingType type() {
        return SettingType.STRING;
    }

    /// Converts a value that [#accept] returned to the form of `pg_settings`, where a number has no unit.
    default String inBaseUnit(String accepted) {
        return accepted;
    }

    /// A rule that checks values with `check`, and describes them as `model` does.
    record Described(ValueRule check, ValueRule model) implements ValueRule {
        @Override
        public String accept(Input input) {
            return check.accept(input);
        }

        @Override
        public SettingType type() {
            return model.type();
        }

        @Override
        public String inBaseUnit(String accepted) {
            return model.inBaseUnit(accepted);
        }
    }

    /// Accepts one of some words, in any letter case.
    record Words(List<String> allowed) implements ValueRule {
        @Override
        public String accept(Input input) {
            if (!allowed.contains(input.folded())) {
                throw input.invalid()
                        .withHint("Available values: " + String.join(", ", allowed) + ".");
            }
            return input.folded();
        }

        @Override
        public SettingType type() {
            return new SettingType("enum", null, null, null, allowed);
        }
    }

    /// Accepts any unambiguous prefix of a truth value.
    record Truth() implements ValueRule {
        @Override
        public String accept(Input input) {
            String truth = onOrOff(input.folded());
            if (truth == null) {
                throw new QuorateException(
                        ErrorCode.INVALID_PARAMETER_VALUE,
                        "parameter \"" + input.name() + "\" requires a Boolean value");
            }
            return truth;
        }

        @Override
        public SettingType type() {
            return SettingType.BOOL;
        }
    }

    /// @param current the value that is being replaced
    record Input(String name, String value, String current) {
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
        return new Words(List.of(words));
    }

    static ValueRule bool() {
        return new Truth();
    }

    /// Accepts lines in the syntax of `pg_hba.conf`, and keeps them as they are written.
    static ValueRule hostRules() {
        return input -> {
            HostRules.checkNew(input.value());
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
        return checkedBy(input -> {
            if (!accept(input).equalsIgnoreCase(supported)) {
                throw new QuorateException(
                                ErrorCode.FEATURE_NOT_SUPPORTED,
                                "parameter \"%s\" set to \"%s\" is not supported"
                                        .formatted(input.name(), input.value()))
                        .withHint("The only supported value is \"" + supported + "\".");
            }
            return supported;
        });
    }

    /// Keeps this rule's description, and lets another rule decide what is accepted.
    default ValueRule checkedBy(ValueRule check) {
        return new Described(check, this);
    }
}
