package io.quorate.sql.session.setting;

/// One configuration parameter.
///
/// @param name in the letter case that SHOW prints
record SettingDefinition(String name, String defaultValue, Effect effect, ValueRule rule) {
    /// What a change of the value does.
    enum Effect {
        APPLIED,

        /// Tunes a mechanism that only PostgreSQL has. Every value raises a notice.
        NONE,

        READ_ONLY
    }

    String description() {
        return effect == Effect.NONE ? "Has no effect." : "";
    }
}
