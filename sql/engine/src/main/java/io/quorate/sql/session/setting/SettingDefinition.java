package io.quorate.sql.session.setting;

/// One configuration parameter.
///
/// @param name in the letter case that SHOW prints
record SettingDefinition(String name, String defaultValue, Effect effect, ValueRule rule) {
    /// What a change of the value does.
    enum Effect {
        APPLIED,

        /// The server behaves as the default value says. Any other value raises a notice.
        ALWAYS_DEFAULT,

        /// Tunes a mechanism that only PostgreSQL has. Every value raises a notice.
        NONE,

        READ_ONLY
    }

    boolean ignores(String value) {
        return effect == Effect.NONE
                || (effect == Effect.ALWAYS_DEFAULT && !value.equals(defaultValue));
    }

    String description() {
        return effect == Effect.NONE || effect == Effect.ALWAYS_DEFAULT ? "Has no effect." : "";
    }
}
