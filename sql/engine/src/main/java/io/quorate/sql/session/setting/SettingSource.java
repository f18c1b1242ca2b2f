package io.quorate.sql.session.setting;

/// Where the value of a setting comes from. A later source overrides an earlier one.
public enum SettingSource {
    DEFAULT("default"),
    SYSTEM("configuration file"),
    ALL_ROLES("global"),
    DATABASE("database"),
    ROLE("user"),
    ROLE_IN_DATABASE("database user"),
    CLIENT("client"),
    SESSION("session");

    private final String shown;

    SettingSource(String shown) {
        this.shown = shown;
    }

    /// The name in `pg_settings.source`.
    String shown() {
        return shown;
    }
}
